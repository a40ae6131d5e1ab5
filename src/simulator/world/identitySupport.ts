import { registrationIn } from './guestUid.ts';
import type { SimCluster, SimGuest } from './model.ts';
import { hasManagerVersion, managerVersion } from './packages.ts';

/** Keeps guests away from the nodes that would drop their identity. */

const requiredVersion = '9.2.33';

/** Proxmox's reason for refusing an older node. */
export interface IdentityRefusal {
  readonly version: string;
  readonly 'required-version': string;
}

/** Returns why a guest's node refuses to create a guest on a target, or `null`. An older node refuses nothing. */
export function cloneRefusal(cluster: SimCluster, guest: SimGuest, target: string): IdentityRefusal | null {
  const from = cluster.nodes.get(cluster.store.guestNodes.get(guest.vmid) ?? '')?.packages;
  const to = cluster.nodes.get(target)?.packages;
  if (from === undefined || to === undefined) return null;
  return hasManagerVersion(from, requiredVersion) && !hasManagerVersion(to, requiredVersion)
    ? { version: managerVersion(to), 'required-version': requiredVersion }
    : null;
}

/** Like {@link cloneRefusal}, for the guest itself. A container gets an identity when its pending changes are applied. */
export function moveRefusal(cluster: SimCluster, guest: SimGuest, target: string): IdentityRefusal | null {
  const getsIdentity = guest.type === 'lxc' && guest.startedAtMs !== null && guest.pending.size > 0;
  return getsIdentity || registrationIn(guest.config) !== undefined
    ? cloneRefusal(cluster, guest, target)
    : null;
}

/** Returns Proxmox's error for a refused node. */
export function identityError(node: string, { version }: IdentityRefusal): string {
  return `node '${node}' runs Proxmox VE ${version}, keeping the guest identity requires ${requiredVersion} or newer - upgrade the node first\n`;
}
