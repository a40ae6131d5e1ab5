import type { ClusterApi } from '../../facts/clusterAccess.ts';
import type { RestoreCall } from '../guestCalls/restoreCall.ts';

/**
 * Restores a backup over the guest that has its VMID, which deletes that guest's disks and snapshots. Returns the
 * task's UPID. It is called only for approved requests.
 */
export function sendOverwrite(api: ClusterApi, { path, params }: RestoreCall): Promise<unknown> {
  return api.write('POST', path, { ...params, force: 1 });
}
