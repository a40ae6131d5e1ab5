import { type ActualObject, type ActualObjects, interfaceOf, textOf } from '../actual.ts';
import { hostOf } from '../desired/addressObjects.ts';
import type { DesiredObject, DesiredObjects } from '../desired/desired.ts';
import { vrfOf } from '../desired/vrfSelector.ts';
import { findObsoleteParts } from '../reconcile/obsoleteParts.ts';
import type { FieldChange } from '../reconcile/plan.ts';
import { willBeCreated } from './match.ts';
import type { Matching } from './matching.ts';

/** Handles a changed IP address by updating the interface's existing address object in NetBox. */

/**
 * Reuses an address object that would be removed from an interface for a new address on the same interface. This
 * takes one write instead of five, because the primary address field and the plugin's records keep referring to it.
 *
 * All addresses must be matched first, because one that moved to another guest is not available.
 */
export function matchRenumbered(desired: DesiredObjects, actual: ActualObjects, matching: Matching): void {
  const newAddresses = desired
    .listByKind('ipAddress')
    .filter(({ key, parent }) => willBeCreated(matching.get(key)) && matching.idOf(parent ?? '') !== null);
  if (newAddresses.length === 0) return;
  const released = new Map<unknown, ActualObject[]>();
  for (const { kind, id } of findObsoleteParts(desired, actual, matching).removals) {
    const address = kind === 'ipAddress' && id !== null ? actual.get(kind, id) : undefined;
    if (address === undefined) continue;
    const owner = interfaceOf(address);
    const nic = owner && matching.keyOf(owner.kind, owner.id);
    released.set(nic, [...(released.get(nic) ?? []), address]);
  }
  for (const address of newAddresses) {
    const previous = released
      .get(address.parent)
      ?.find(
        (object) =>
          matching.keyOf('ipAddress', object.id) === null &&
          vrfOf(object) === matching.addresses.vrfOf(address.key) &&
          canBeRenumbered(object, address),
      );
    if (previous !== undefined) matching.assign(address.key, previous);
  }
}

/** Whether a change alters the host part of an address, rather than only its prefix length. */
export function isRenumbering({ field, before, afterText }: FieldChange): boolean {
  return field === 'address' && before !== null && hostOf(before) !== hostOf(afterText);
}

/** Whether an old address has the same family as the new one, and no status or DNS name that would carry over. */
function canBeRenumbered(previous: ActualObject, { fields }: DesiredObject): boolean {
  return (
    textOf(previous, 'address').includes(':') === String(fields.address?.value).includes(':') &&
    ['status', 'dns_name'].every(
      (name) =>
        (fields[name]?.updatePolicy ?? 'once') !== 'once' ||
        textOf(previous, name) === (fields[name]?.value ?? ''),
    )
  );
}
