import { isRecord } from '../../base/parseJson.ts';
import { type ActualObject, type ActualObjects, fieldOf, textOf } from '../actual.ts';
import type { DesiredObjects } from '../desired/desired.ts';
import type { Matching } from '../matching/matching.ts';
import { isRenumbering } from '../matching/renumbering.ts';
import { netboxChangeMessages } from '../netboxChangeMessages.ts';
import type { Change } from './plan.ts';

/** Finds outdated guest agent data in the NetBox plugin's records, so that the sync can delete it. */

type AgentRecordKind = 'guestInterface' | 'guestAddress';
type Owner = Pick<Change, 'cluster' | 'subject'>;

/**
 * Returns removals for the plugin's guest interface and guest address records that the agent no longer reports, or
 * that refer to an address which is removed or moved. NetBox cannot delete an address, interface or VM while such a
 * record refers to it.
 *
 * @param changes the planned changes to NetBox's own objects
 */
export function findObsoleteAgentRecords(
  desired: DesiredObjects,
  actual: ActualObjects,
  matching: Matching,
  changes: readonly Change[],
): Change[] {
  // If a kind could not be read, an unmatched record is not necessarily obsolete.
  const isComparable = (['vmInterface', 'ipAddress', 'guestInterface'] as const).every(
    (kind) => !actual.readErrors.has(kind),
  );
  const ownerIfFullyReported = (kind: AgentRecordKind, nic: ActualObject | undefined): Owner | undefined => {
    const key = nic === undefined ? null : matching.keyOf('vm', Number(fieldOf(nic, 'virtual_machine')));
    const vm = desired.get(key ?? '');
    const isComplete = desired.get(`vmState:${vm?.sourceInfo?.id}`)?.completeKinds.includes(kind) === true;
    return isComparable && isComplete && vm !== undefined ? { cluster: vm.cluster, subject: key } : undefined;
  };
  const findUnmatched = (kind: AgentRecordKind): ActualObject[] =>
    actual.all(kind).filter(({ id }) => matching.keyOf(kind, id) === null);
  const released = releasedAddresses(actual, changes);
  return [
    ...findUnmatched('guestAddress').flatMap((link) => {
      const owner =
        released.get(fieldOf(link, 'ip_address')) ??
        ownerIfFullyReported('guestAddress', guestInterfaceOf(link, actual));
      return owner === undefined ? [] : [removalOf(link, owner, netboxChangeMessages.notReported())];
    }),
    ...findUnmatched('guestInterface').flatMap((nic) => {
      const owner = ownerIfFullyReported('guestInterface', nic);
      return owner === undefined ? [] : [removalOf(nic, owner, netboxChangeMessages.notReported())];
    }),
  ];
}

/** Groups the guest address records by the ID of their VM. */
export function addressRecordsByVm(actual: ActualObjects): ReadonlyMap<unknown, readonly ActualObject[]> {
  const records = new Map<unknown, ActualObject[]>();
  for (const link of actual.all('guestAddress')) {
    const nic = guestInterfaceOf(link, actual);
    const vmId = nic === undefined ? null : fieldOf(nic, 'virtual_machine');
    records.set(vmId, [...(records.get(vmId) ?? []), link]);
  }
  return records;
}

/** Returns the change that removes a guest interface or guest address record. */
export function removalOf(record: ActualObject, { cluster, subject }: Owner, reason: string): Change {
  const { kind, id, row } = record;
  const label = isRecord(row.ip_address) ? String(row.ip_address.address) : textOf(record, 'name');
  return { action: 'remove', kind, key: `${kind}#${id}`, id, cluster, subject, label, reason, fields: [] };
}

function guestInterfaceOf(link: ActualObject, actual: ActualObjects): ActualObject | undefined {
  return actual.get('guestInterface', Number(fieldOf(link, 'guest_interface')));
}

/** Returns the changes that move, renumber or remove an address (also with its interface), by address ID. */
function releasedAddresses(actual: ActualObjects, changes: readonly Change[]): ReadonlyMap<unknown, Owner> {
  const released = new Map<unknown, Owner>();
  const nics = new Map<unknown, Owner>();
  for (const change of changes) {
    const { kind, action, id, fields } = change;
    if (kind === 'vmInterface' && action === 'remove') nics.set(id, change);
    const isMoved = fields.some(
      (candidate) => candidate.field === 'assigned_object_id' || isRenumbering(candidate),
    );
    if (kind === 'ipAddress' && (action === 'remove' || isMoved)) released.set(id, change);
  }
  for (const address of actual.all('ipAddress')) {
    const isOnVm = fieldOf(address, 'assigned_object_type') === 'virtualization.vminterface';
    const removal = isOnVm ? nics.get(fieldOf(address, 'assigned_object_id')) : undefined;
    if (removal !== undefined) released.set(address.id, removal);
  }
  return released;
}
