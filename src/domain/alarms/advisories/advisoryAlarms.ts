import { deepEqual } from '../../../base/deepEqual.ts';
import type { ClusterEntry } from '../../model/fleetRecordLookup.ts';
import { RevisionCache } from '../../model/revisionCache.ts';
import { type Alarm, type AlarmGuest, clusterAlarm } from '../alarm.ts';
import { alarmIdOf } from '../alarmIds.ts';
import { alarmKind } from '../alarmKinds.ts';
import type { AlarmSource } from '../alarmSource.ts';
import { guestsWithVmids, vmidOf } from '../guestNames.ts';
import { isAdvisoryKind } from '../kinds/advisoryKinds.ts';
import { isRemedy } from '../remedies.ts';
import type { Advisory } from './advisory.ts';
import { advisoryFix, storageIdOf } from './advisoryFixes.ts';
import { describeGuests } from './guestAdvisory.ts';
import { checkRecords, recordedFillingStorages } from './recordChecks.ts';

/** Turns the findings of the checks into alarms. */

/** Whether a cluster's data is current enough for the checks. */
export function canBeChecked(source: AlarmSource, { id, record }: ClusterEntry): boolean {
  return source.staleReason(id) === null && record.sections.resources.state === 'read';
}

/**
 * Returns the advisories that a cluster has besides these alarms. A client also calls it, because an older server
 * reports none, and because the report of a current one arrives a moment after the records.
 *
 * @param previous the cluster's last alarms.
 */
export function advisoryAlarms(
  source: AlarmSource,
  entry: ClusterEntry,
  alarms: readonly Alarm[],
  previous: readonly Alarm[],
  nowMs: number,
): Alarm[] {
  const known = new Set(alarms.map(({ advisory }) => advisory?.id));
  const isAbsent = ({ advisory }: Alarm): boolean => advisory !== undefined && !known.has(advisory.id);
  // An outage does not end their causes, but no fix can work during it.
  if (!canBeChecked(source, entry))
    return alarms.some(({ isPlaceholder }) => isPlaceholder)
      ? []
      : previous
          .filter(isAbsent)
          .map((alarm) => ({ ...alarm, actions: alarm.actions.filter((button) => !isRemedy(button)) }));
  const { items = [], expiresAtMs = nowMs } = source.advisoryChecks(entry.id) ?? {};
  const ordinary = alarms.filter(({ advisory }) => advisory === undefined);
  const found = [
    ...(expiresAtMs < nowMs ? [] : items),
    ...checkRecords(source, entry, ordinary).items,
    ...recordedFillingStorages(entry),
  ];
  const current = found.flatMap((item) => {
    if (known.has(item.id)) return [];
    known.add(item.id);
    const guests = guestsOf(source, entry, item);
    // A guest can be deleted after the check.
    return guests.length === 0 && item.vmids.length > 0 ? [] : toAlarm(source, entry, item, guests);
  });
  const unconfirmed = previous.filter((alarm) => isAbsent(alarm) && isUnconfirmed(source, entry, alarm));
  return [...current, ...unconfirmed];
}

/** Caches the guest lists, because an advisory can name thousands of guests for months. */
const guestLists = new RevisionCache<Pick<Advisory, 'vmids'> & Pick<Alarm, 'guests'>>();

/** Returns the listed guests of an advisory. The same array instance is returned until its contents change. */
function guestsOf(source: AlarmSource, entry: ClusterEntry, { id, vmids }: Advisory): readonly AlarmGuest[] {
  return guestLists.get(
    source.index(entry.id),
    id,
    () => ({ vmids, guests: guestsWithVmids({ source, entry }, vmids) }),
    (last) => deepEqual(last.vmids, vmids),
  ).guests;
}

/** Whether an advisory about backups is absent only because a backup storage cannot be read. */
function isUnconfirmed(source: AlarmSource, entry: ClusterEntry, { kind, guests }: Alarm): boolean {
  if (kind !== 'noBackup' && kind !== 'backupsAtRisk') return false;
  const isUnknown = (id: string): boolean => source.guest(id)?.backup?.health === 'unknown';
  const isUnreachable = (id: string): boolean => {
    const storage = source.storage(id);
    return storage?.content.includes('backup') === true && storage.unresponsiveNodes.length > 0;
  };
  const unknown = guests.filter(({ id }) => isUnknown(id));
  // A listing fails before the resource list shows the outage.
  if (unknown.some(({ id }) => source.guest(id)?.backup?.state === 'unknown')) return true;
  return unknown.length > 0 && [...source.index(entry.id).ids.storage].some(isUnreachable);
}

function toAlarm(
  source: AlarmSource,
  entry: ClusterEntry,
  item: Advisory,
  guests: readonly AlarmGuest[],
): Alarm {
  const { kind, message, explanation, vmids: _vmids, dismissed, ...advisory } = item;
  const { description, remedy, isInformational } = alarmKind(kind);
  const { buttons, instruction } = advisoryFix(source, entry.id, item, guests);
  return clusterAlarm(entry, {
    kind,
    id: alarmIdOf(kind, entry.id, item.id === kind ? undefined : item.id),
    recordId: (kind === 'storageFilling' ? storageIdOf(source, entry.id, item) : undefined) ?? entry.id,
    tone: 'warn',
    icon: isInformational ? 'info' : 'warning',
    condition: { ...message, text: message.text.replace(/\.$/, '') },
    explanation: explanation ?? description,
    nextStep: instruction || remedy.description.replaceAll('`', ''),
    guests,
    actions: buttons,
    advisory: { ...advisory, ...(dismissed && { dismissed }) },
  });
}

/** Returns an advisory for the page of one of its guests or nodes, with a text and fixes for that object alone. */
export function narrowAdvisory(source: AlarmSource, alarm: Alarm, objectId: string): Alarm | undefined {
  const { kind, advisory, clusterId } = alarm;
  const entry = source.clusterEntry(clusterId ?? '');
  if (advisory === undefined || entry === undefined || !isAdvisoryKind(kind)) return undefined;
  const guest = source.guest(objectId);
  const node = source.node(objectId)?.name;
  const guests = guest === undefined ? [...alarm.guests] : alarm.guests.filter(({ id }) => id === objectId);
  if (guest === undefined ? node === undefined || !advisory.nodes.includes(node) : guests.length === 0)
    return undefined;
  const { dismissed: _dismissed, ...fields } = advisory;
  const item: Advisory = {
    ...fields,
    kind,
    message: (guest && describeGuests(kind, [guest])) ?? {
      code: alarm.code,
      params: alarm.params,
      text: alarm.condition,
    },
    explanation: alarm.explanation,
    // Any other detail names the other guests.
    detail: guest === undefined || advisory.detail === alarm.explanation ? advisory.detail : null,
    vmids: guests.map(({ id }) => vmidOf(id)),
    nodes: node === undefined ? advisory.nodes : [node],
  };
  const { sinceMs, acknowledged } = alarm;
  return { ...alarm, ...toAlarm(source, entry, item, guests), sinceMs, acknowledged };
}
