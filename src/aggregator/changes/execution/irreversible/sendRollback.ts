import { guestPath } from '../../../../pve/api/paths.ts';
import type { ClusterApi } from '../../facts/clusterAccess.ts';

/**
 * Rolls a guest back to a snapshot, which discards all data written since. Returns the task's UPID. It is called only
 * for approved requests.
 *
 * @param shouldStart whether to start the guest afterward; Proxmox stops it for the rollback and otherwise leaves it
 * off
 */
export function sendRollback(
  api: ClusterApi,
  { node, kind, vmid }: { readonly node: string; readonly kind: 'qemu' | 'lxc'; readonly vmid: number },
  snapshot: string,
  shouldStart: boolean,
): Promise<unknown> {
  const path = `${guestPath(node, kind, vmid)}/snapshot/${encodeURIComponent(snapshot)}/rollback`;
  return api.write('POST', path, shouldStart ? { start: 1 } : {});
}
