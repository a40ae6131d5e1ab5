import { type ClusterApi, guestPath } from '../intentCluster.ts';

/**
 * Turns a guest back to a snapshot; what was written since is lost. Answers with the task's UPID. Called for approved requests
 * only.
 *
 * @param isStarted whether the guest is started afterwards: Proxmox switches it off for this, and leaves it so by itself
 */
export function sendRollback(
  api: ClusterApi,
  { node, kind, vmid }: { readonly node: string; readonly kind: 'qemu' | 'lxc'; readonly vmid: number },
  snapshot: string,
  isStarted: boolean,
): Promise<unknown> {
  const path = `${guestPath(node, kind, vmid)}/snapshot/${encodeURIComponent(snapshot)}/rollback`;
  return api.write('POST', path, isStarted ? { start: 1 } : {});
}
