import { type ActualObject, sourceInfoOf, textOf } from '../actual.ts';
import type { DesiredObject } from '../desired/desired.ts';
import { isSameName } from '../desired/hostNames.ts';
import { recordedOwnership } from '../reconcile/ownership.ts';

/** Determines whether a Proxmox guest and a NetBox VM are the same machine. */

/** Whether a guest and a VM that the sync maintains are the same machine. */
export type Verdict = 'same' | 'likely' | 'different';

/** Whether the UUID, MAC address and name of a guest and a VM match. `null` if either side is unknown. */
export interface Similarity {
  readonly uuid: boolean | null;
  readonly mac: boolean | null;
  readonly name: boolean;
}

/**
 * Compares a guest with a NetBox VM.
 *
 * @param macs MAC addresses of the VM's interfaces in NetBox
 */
export function compareGuest(guest: DesiredObject, vm: ActualObject, macs: readonly string[]): Similarity {
  const { uuid = null, macs: guestMacs = [], isContainer = false } = guest.identity ?? {};
  const recorded = recordedOwnership(vm)?.uuid;
  const names = [sourceInfoOf(vm)?.name ?? '', textOf(vm, 'name')];
  return {
    uuid: recorded === undefined || (uuid === null && !isContainer) ? null : recorded === uuid,
    mac: guestMacs.length === 0 || macs.length === 0 ? null : guestMacs.some((mac) => macs.includes(mac)),
    name: names.some((name) => isSameName(name, guest.label)),
  };
}

/** Evaluates a VM with the guest's cluster and VMID. Proxmox suggests the lowest free VMID, so VMIDs are often reused. */
export function verdictForSameVmid({ uuid, mac, name }: Similarity): Verdict {
  if (uuid === null) return mac === false && !name ? 'different' : 'same';
  if (uuid) return 'same';
  // A different UUID does not rule out a match. It also changes when a guest is restored with the `unique` option or is
  // rebuilt under its old name.
  return mac === true || name ? 'likely' : 'different';
}

/** Evaluates a VM whose guest no longer exists under its cluster and VMID. */
export function verdictAfterMove({ uuid, mac, name }: Similarity): Verdict {
  if (uuid !== false && [uuid, mac, name].filter((matches) => matches === true).length >= 2) return 'same';
  return uuid === true || mac === true ? 'likely' : 'different';
}

/**
 * Evaluates a VM whose cluster was not read, so the guest may have moved or may be a copy.
 *
 * @param hasSameVmid if true, the name must match too, because clusters built from one image share VMIDs and UUIDs
 */
export function verdictForUnavailableCluster({ uuid, mac, name }: Similarity, hasSameVmid: boolean): Verdict {
  const isSimilar = uuid === true || (uuid === null && mac === true);
  return isSimilar && (name || !hasSameVmid) ? 'likely' : 'different';
}
