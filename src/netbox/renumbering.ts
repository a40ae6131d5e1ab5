import { hostOf } from './addressObjects.ts';
import { findLeftovers } from './leftovers.ts';
import { isCertainlyNew } from './match.ts';
import type { Matching } from './matching.ts';
import type { FieldChange } from './plan.ts';
import { fieldOf, type ActualObject, type ActualObjects, textOf } from './present.ts';
import { vrfOf } from './vrfChoice.ts';
import type { DesiredObject, DesiredObjects } from './wanted.ts';

/**
 * Reuses an address object that would be removed from an interface for a new address on the same interface. This
 * takes one write instead of five, because the primary address field and the plugin's records keep referring to it.
 *
 * All addresses must be matched first, because one that moved to another guest is not available.
 */
export function matchRenumbered(desired: DesiredObjects, actual: ActualObjects, matching: Matching): void {
  const fresh = desired
    .ofKind('ipAddress')
    .filter(({ key, parent }) => isCertainlyNew(matching.of(key)) && matching.idOf(parent ?? '') !== null);
  if (fresh.length === 0) return;
  const leaving = new Map<unknown, ActualObject[]>();
  for (const { kind, id } of findLeftovers(desired, actual, matching).removals) {
    const address = kind === 'ipAddress' && id !== null ? actual.get(kind, id) : undefined;
    if (address === undefined) continue;
    const card = matching.keyOf('vmInterface', Number(fieldOf(address, 'assigned_object_id')));
    leaving.set(card, [...(leaving.get(card) ?? []), address]);
  }
  for (const address of fresh) {
    const former = leaving
      .get(address.parent)
      ?.find(
        (object) =>
          matching.keyOf('ipAddress', object.id) === null &&
          vrfOf(object) === matching.addresses.vrfOf(address.key) &&
          canBecome(object, address),
      );
    if (former !== undefined) matching.take(address.key, former);
  }
}

/** Whether a change alters the host part of an address, rather than only its prefix length. */
export function isRenumbering({ field, before, afterText }: FieldChange): boolean {
  return field === 'address' && before !== null && hostOf(before) !== hostOf(afterText);
}

/** Whether an old address has the same family as the new one, and no status or DNS name that would carry over. */
function canBecome(former: ActualObject, { fields }: DesiredObject): boolean {
  return (
    textOf(former, 'address').includes(':') === String(fields.address?.value).includes(':') &&
    ['status', 'dns_name'].every(
      (name) => fields[name]?.upkeep === 'always' || textOf(former, name) === (fields[name]?.value ?? ''),
    )
  );
}
