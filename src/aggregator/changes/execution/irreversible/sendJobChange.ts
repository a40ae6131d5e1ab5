import type { PveParams } from '../../../../pve/pveClient.ts';
import type { ClusterApi } from '../../facts/clusterAccess.ts';

/**
 * Changes a backup job, or creates one if `id` is `undefined`, so that its runs remove existing backups. It starts no
 * task, and is called only for approved requests.
 */
export function sendJobChange(api: ClusterApi, id: string | undefined, params: PveParams): Promise<unknown> {
  return id === undefined
    ? api.write('POST', '/cluster/backup', params)
    : api.write('PUT', `/cluster/backup/${encodeURIComponent(id)}`, params);
}
