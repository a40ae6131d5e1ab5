import { sendDestroy } from '../../../../pve/pveClient.ts';
import type { IntentCluster } from '../../facts/clusterAccess.ts';

/** Sends the DELETE requests of operations, restricted to an allowlist. */

/** The paths that operations may delete: snapshots, running tasks, HA configuration and replication jobs, but never a guest. */
const deletablePaths = [
  /^\/nodes\/[^/]+\/(?:qemu|lxc)\/\d+\/snapshot\/[^/?]+$/,
  /^\/nodes\/[^/]+\/tasks\/UPID[^/?]+$/,
  /^\/cluster\/ha\/resources\/(?:vm|ct):\d+$/,
  /^\/cluster\/ha\/(?:groups|rules)\/[^/?]+$/,
  /^\/cluster\/replication\/\d+-\d+$/,
];

/** Sends an allowed DELETE request and returns Proxmox's response. Rejects with `HttpFailure`. */
export function sendDelete({ deleteClient }: IntentCluster, path: string): Promise<unknown> {
  if (!deletablePaths.some((pattern) => pattern.test(path)))
    throw new Error(`The call is not on the allowlist: DELETE ${path}`);
  return deleteClient[sendDestroy](path);
}
