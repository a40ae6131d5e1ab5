import { PveError } from '../pveError.ts';
import type { GuestType } from '../world/guestType.ts';
import { parseOptions } from '../world/propertyString.ts';
import { requirePrivileges, type WriteContext } from './writeContext.ts';

/** Checks the bridge privileges and the MTU of a guest's network interfaces. */

/**
 * Throws 403 unless the caller may use each NIC's bridge. Since Proxmox VE 8, this needs SDN.Use on the bridge, or on
 * the VLAN for a tagged NIC.
 */
export function requireBridgeAccess(
  context: Pick<WriteContext, 'hasPrivilege' | 'parameters'>,
  entries: Iterable<readonly [key: string, value: string]>,
): void {
  for (const [key, value] of entries) {
    if (!/^net\d+$/.test(key)) continue;
    const options = parseOptions(value, 'model');
    const bridge = options.get('bridge');
    if (bridge === undefined) continue;
    const path = `/sdn/zones/localnetwork/${bridge}`;
    const tag = options.get('tag');
    if (tag !== undefined && context.hasPrivilege(`${path}/${tag}`, 'SDN.Use')) continue;
    requirePrivileges(context, { path, privileges: ['SDN.Use'] });
  }
}

/**
 * Rejects a container NIC whose MTU exceeds the default MTU of the simulated bridges. A VM's MTU is checked when it
 * starts.
 */
export function requireValidMtu(
  type: GuestType,
  entries: Iterable<readonly [key: string, value: string]>,
): void {
  for (const [key, value] of type === 'lxc' ? entries : []) {
    const mtu = /^net\d+$/.test(key) ? Number(parseOptions(value, 'name').get('mtu')) : 0;
    if (mtu > bridgeMtu)
      throw new PveError(500, `${key}: MTU size '${mtu}' is bigger than bridge MTU '${bridgeMtu}'\n`);
  }
}

const bridgeMtu = 1500;
