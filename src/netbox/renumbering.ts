import { hostOf } from './addressObjects.ts';
import { findLeftovers } from './leftovers.ts';
import { isCertainlyNew } from './match.ts';
import type { Matching } from './matching.ts';
import type { FieldChange } from './plan.ts';
import { fieldOf, type PresentObject, type PresentObjects, textOf } from './present.ts';
import { vrfOf } from './vrfChoice.ts';
import type { WantedObject, WantedObjects } from './wanted.ts';

/**
 * Takes an address that would be removed from a card for one that would be made there. That is one write instead of five: what
 * names the address, as the machine's primary one or inside the guest, goes on naming it.
 *
 * All addresses must have been looked for before, since one that has moved to another guest is not free.
 */
export function matchRenumbered(wanted: WantedObjects, present: PresentObjects, matching: Matching): void {
  const fresh = wanted
    .ofKind('ipAddress')
    .filter(({ key, parent }) => isCertainlyNew(matching.of(key)) && matching.idOf(parent ?? '') !== null);
  if (fresh.length === 0) return;
  const leaving = new Map<unknown, PresentObject[]>();
  for (const { kind, id } of findLeftovers(wanted, present, matching).removals) {
    const address = kind === 'ipAddress' && id !== null ? present.get(kind, id) : undefined;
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

/** Whether a change gives an address another host, not only another length of its prefix. */
export function isRenumbering({ field, before, afterText }: FieldChange): boolean {
  return field === 'address' && before !== null && hostOf(before) !== hostOf(afterText);
}

/** Of the same family, and with nothing on it that a new address would not have. */
function canBecome(former: PresentObject, { fields }: WantedObject): boolean {
  return (
    textOf(former, 'address').includes(':') === String(fields.address?.value).includes(':') &&
    ['status', 'dns_name'].every(
      (name) => fields[name]?.upkeep === 'always' || textOf(former, name) === (fields[name]?.value ?? ''),
    )
  );
}
