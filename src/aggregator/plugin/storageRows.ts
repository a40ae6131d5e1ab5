import { isRecord } from '../../base/parseJson.ts';

/** Builds the storage list that the aggregator returns to the NetBox plugin. */

type Row = Readonly<Record<string, unknown>>;

/**
 * Returns the configured storages with their usage. A storage of unknown size is omitted, because the plugin would
 * show it as empty.
 *
 * @param configured the response of `/storage`
 * @param resources the response of `/cluster/resources`
 */
export function storageRows(cluster: string, configured: unknown, resources: unknown): Row[] {
  const sizes = rowsOf(resources).filter(({ type }) => type === 'storage');
  return rowsOf(configured).flatMap((storage) => {
    const matching = sizes.filter((row) => row.storage === storage.storage && Number(row.maxdisk) > 0);
    // A shared storage is the same on all nodes. A local one exists once per node.
    const rowsToSum = matching.some(({ shared }) => Number(shared) === 1) ? matching.slice(0, 1) : matching;
    if (rowsToSum.length === 0) return [];
    const sum = (field: string): number =>
      rowsToSum.reduce((total, row) => total + Number(row[field] ?? 0), 0);
    return [{ ...storage, cluster, total: sum('maxdisk'), used: sum('disk') }];
  });
}

function rowsOf(response: unknown): Row[] {
  return Array.isArray(response) ? response.filter(isRecord) : [];
}
