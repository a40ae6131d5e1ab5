import { sendDestroy } from '../../../pve/pveClient.ts';
import type { IntentCluster } from '../intentCluster.ts';

/** What verbs may remove: a snapshot, a task that is under way, and what HA was told. Never a guest. */
const removable = [
  /^\/nodes\/[^/]+\/(?:qemu|lxc)\/\d+\/snapshot\/[^/?]+$/,
  /^\/nodes\/[^/]+\/tasks\/UPID[^/?]+$/,
  /^\/cluster\/ha\/resources\/(?:vm|ct):\d+$/,
  /^\/cluster\/ha\/(?:groups|rules)\/[^/?]+$/,
];

/** Sends a removal that verbs may order. Answers with what Proxmox answers; rejects with `HttpFailure`. */
export function sendRemoval({ destroyer }: IntentCluster, path: string): Promise<unknown> {
  if (!removable.some((form) => form.test(path)))
    throw new Error(`refused before Proxmox got it: DELETE ${path}`);
  return destroyer[sendDestroy](path);
}
