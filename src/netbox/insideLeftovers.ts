import type { Matching } from './matching.ts';
import { netboxChangeMessages } from './netboxChangeMessages.ts';
import type { Change } from './plan.ts';
import { fieldOf, isRecord, type ActualObject, type ActualObjects, textOf } from './present.ts';
import { isRenumbering } from './renumbering.ts';
import type { DesiredObjects } from './wanted.ts';

type Owner = Pick<Change, 'cluster' | 'subject'>;

/**
 * Returns removals for the plugin's guest interface and guest address records that the agent no longer reports, or
 * that refer to an address which is removed or moved. NetBox cannot delete an address, interface or VM while such a
 * record refers to it.
 *
 * @param changes the planned changes to NetBox's own objects
 */
export function findInsideLeftovers(
  desired: DesiredObjects,
  actual: ActualObjects,
  matching: Matching,
  changes: readonly Change[],
): Change[] {
  // If a kind could not be read, an unmatched record is not necessarily obsolete.
  const isComparable = (['vmInterface', 'ipAddress', 'guestInterface'] as const).every(
    (kind) => !actual.unread.has(kind),
  );
  const reporter = (card: ActualObject | undefined): Owner | undefined => {
    const key = card === undefined ? null : matching.keyOf('vm', Number(fieldOf(card, 'virtual_machine')));
    const vm = desired.get(key ?? '');
    const isWhole = desired.get(`vmState:${vm?.memory?.id}`)?.whole.includes('guestInterface') === true;
    return isComparable && isWhole && vm !== undefined ? { cluster: vm.cluster, subject: key } : undefined;
  };
  const left = (kind: 'guestInterface' | 'guestAddress'): ActualObject[] =>
    actual.all(kind).filter(({ id }) => matching.keyOf(kind, id) === null);
  const leaving = leavingAddresses(actual, changes);
  return [
    ...left('guestAddress').flatMap((link) => {
      const owner = leaving.get(fieldOf(link, 'ip_address')) ?? reporter(cardOf(link, actual));
      return owner === undefined ? [] : [removalOf(link, owner, netboxChangeMessages.notReported())];
    }),
    ...left('guestInterface').flatMap((card) => {
      const owner = reporter(card);
      return owner === undefined ? [] : [removalOf(card, owner, netboxChangeMessages.notReported())];
    }),
  ];
}

/** Groups the guest address records by the ID of their VM. */
export function addressRecordsByMachine(
  actual: ActualObjects,
): ReadonlyMap<unknown, readonly ActualObject[]> {
  const records = new Map<unknown, ActualObject[]>();
  for (const link of actual.all('guestAddress')) {
    const card = cardOf(link, actual);
    const machine = card === undefined ? null : fieldOf(card, 'virtual_machine');
    records.set(machine, [...(records.get(machine) ?? []), link]);
  }
  return records;
}

/** Returns the change that removes a guest interface or guest address record. */
export function removalOf(record: ActualObject, { cluster, subject }: Owner, reason: string): Change {
  const { kind, id, row } = record;
  const label = isRecord(row.ip_address) ? String(row.ip_address.address) : textOf(record, 'name');
  return { action: 'remove', kind, key: `${kind}#${id}`, id, cluster, subject, label, reason, fields: [] };
}

function cardOf(link: ActualObject, actual: ActualObjects): ActualObject | undefined {
  return actual.get('guestInterface', Number(fieldOf(link, 'guest_interface')));
}

/** Returns the changes that move, renumber or remove an address (also with its interface), by address ID. */
function leavingAddresses(actual: ActualObjects, changes: readonly Change[]): ReadonlyMap<unknown, Owner> {
  const leaving = new Map<unknown, Owner>();
  const cards = new Map<unknown, Owner>();
  for (const change of changes) {
    const { kind, action, id, fields } = change;
    if (kind === 'vmInterface' && action === 'remove') cards.set(id, change);
    const isMoved = fields.some((one) => one.field === 'assigned_object_id' || isRenumbering(one));
    if (kind === 'ipAddress' && (action === 'remove' || isMoved)) leaving.set(id, change);
  }
  for (const address of actual.all('ipAddress')) {
    const isOfGuest = fieldOf(address, 'assigned_object_type') === 'virtualization.vminterface';
    const removal = isOfGuest ? cards.get(fieldOf(address, 'assigned_object_id')) : undefined;
    if (removal !== undefined) leaving.set(address.id, removal);
  }
  return leaving;
}
