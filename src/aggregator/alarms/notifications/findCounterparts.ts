import type { BackupServers } from '../../collect/backupServers/backupServers.ts';
import type { MutableFleetCollector } from '../../collect/fleetCollector.ts';
import type { StorageConfig } from '../../collect/storage/storageSites.ts';
import type { ClusterObject, FindCounterparts } from './relatedAlarms.ts';

/** Finds the same guest or storage in other clusters, from data that has already been read. */
export function createCounterpartFinder(
  collector: MutableFleetCollector,
  servers: Pick<BackupServers, 'storagesOf'>,
): FindCounterparts {
  const findCopies = ({ cluster, name }: ClusterObject): ClusterObject[] =>
    collector
      .copiesOf(cluster, Number(name))
      .map((copy) => ({ type: 'guest', cluster: copy.cluster, name: String(copy.vmid) }));

  const findMounts = ({ cluster, name }: ClusterObject): ClusterObject[] => {
    const own = servers.storagesOf(cluster)?.find((config) => config.name === name);
    const share = own === undefined ? null : shareOf(own);
    if (share === null) return [];
    return collector.readers.flatMap(({ key }) =>
      (key === cluster ? [] : (servers.storagesOf(key) ?? []))
        .filter((config) => shareOf(config) === share && config.options?.disable == null)
        .map((config): ClusterObject => ({ type: 'storage', cluster: key, name: config.name })),
    );
  };

  return (object) => (object.type === 'guest' ? findCopies(object) : findMounts(object));
}

/** Identifies the server of a storage, and its export, share, datastore or pool. Returns `null` if it has none. */
function shareOf({
  type,
  address,
  port,
  exportPath,
  share,
  datastore,
  options,
}: StorageConfig): string | null {
  const volume = exportPath?.replace(/\/+$/, '') ?? share ?? datastore ?? options?.pool;
  return address == null || volume == null
    ? null
    : JSON.stringify([type, address.toLowerCase(), port, volume]);
}
