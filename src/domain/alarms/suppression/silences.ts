import type { Silence } from '../../../contract/model/alarms/acknowledgement.ts';
import type { FleetAlarm } from '../../../contract/model/alarms/fleetAlarm.ts';
import { hasExpired } from '../../../contract/model/alarms/suppressionScope.ts';
import type { ClusterEntry, FleetRecordLookup } from '../../model/fleetRecordLookup.ts';
import { actorName } from '../../text/actorName.ts';
import type { Alarm } from '../alarm.ts';
import { storageOfStartAlarm } from '../alarmIds.ts';
import { alarmKind } from '../alarmKinds.ts';
import { backupServerKinds } from '../kinds/serverKinds.ts';
import type { Acknowledgement } from './acknowledgement.ts';

/** Matches silences against alarms. */

/** What a silence is compared with: an alarm's subject, or one of the guests that the alarm is about. */
type Target = Pick<Silence, 'node' | 'vmid' | 'storage'>;

/**
 * Returns the silence that covers an alarm, with times on the local clock; `null` if there is none. An alarm about
 * several guests is covered only if each of them is.
 */
export function findSilence(
  source: FleetRecordLookup,
  { record, connection }: ClusterEntry,
  alarm: Alarm,
  nowMs: number,
): Acknowledgement | null {
  const toLocal = (ms: number): number => source.toLocalTime(connection.id, ms);
  const serverNowMs = nowMs - toLocal(0);
  const active = record.silences.filter((silence) => appliesToKind(silence, alarm.kind, serverNowMs));
  if (active.length === 0) return null;
  // The attention view needs to know whether a silence names an advisory's kind.
  if (alarm.advisory !== undefined) active.sort((a, b) => Number(a.kind === null) - Number(b.kind === null));
  const silenceOf = (target: Target): Silence | undefined => active.find((item) => matches(item, target));
  const guestSilences = guestTargets(source, alarm).map(silenceOf);
  const silence =
    silenceOf(subjectTarget(source, alarm)) ??
    (guestSilences.includes(undefined) ? undefined : guestSilences[0]);
  if (silence === undefined) return null;
  return {
    by: actorName(silence.by),
    atMs: toLocal(silence.atMs),
    comment: silence.comment,
    expiresAtMs: silence.expiresAtMs === null ? null : toLocal(silence.expiresAtMs),
    silenceId: silence.id,
  };
}

/**
 * Returns the backup server and the kind in an alarm's ID, or `null` if it is about something else. Clients give all
 * alarms without a cluster the kind `aggregator`.
 */
export function backupServerCriteria(
  id: string,
): { readonly backupServer: string; readonly kind: string } | null {
  const [, kind = '', backupServer = ''] = /(?:^| )(\w+) backupServer:(\S+)/.exec(id) ?? [];
  return Object.hasOwn(backupServerKinds, kind) ? { backupServer, kind } : null;
}

/** Returns the silence that covers an alarm of a backup server. */
export function findBackupServerSilence(
  silences: readonly Silence[],
  alarm: FleetAlarm,
  nowMs: number,
): Silence | undefined {
  const server = backupServerCriteria(alarm.id)?.backupServer ?? null;
  return silences.find(
    (silence) => silence.backupServer === server && appliesToKind(silence, alarm.kind, nowMs),
  );
}

/** Whether an alarm can be silenced. Those about the aggregator itself cannot. */
export function canBeSilenced(alarm: Alarm): boolean {
  return alarm.clusterId !== null || backupServerCriteria(alarm.id) !== null;
}

function appliesToKind(silence: Silence, kind: string, serverNowMs: number): boolean {
  return (
    // A silence that was not scheduled for later applies immediately, even if the clocks differ slightly.
    (silence.startsAtMs <= silence.atMs || silence.startsAtMs <= serverNowMs) &&
    !hasExpired(silence, serverNowMs) &&
    (silence.kind === null || silence.kind === kind)
  );
}

/** Above this number of guests, an alarm is silenced by its subject instead of guest by guest. */
const maxGuestSilences = 20;

/** Returns the criteria of the narrowest silences that together cover an alarm. */
export function silencesCovering(
  source: FleetRecordLookup,
  alarm: Alarm,
): (Target & Pick<Silence, 'kind'>)[] {
  const guests = guestTargets(source, alarm);
  const isPerGuest =
    guests.length > 0 && guests.length <= maxGuestSilences && guests.every(({ vmid }) => vmid !== null);
  const targets = isPerGuest
    ? guests.map((guest) => ({ ...guest, node: null }))
    : [subjectTarget(source, alarm)];
  return targets.map((target) => ({ ...target, kind: alarm.kind }));
}

function matches(silence: Silence, target: Target): boolean {
  return (['node', 'vmid', 'storage'] as const).every(
    (field) => silence[field] === null || silence[field] === target[field],
  );
}

function subjectTarget(source: FleetRecordLookup, { id, recordId, kind, params, advisory }: Alarm): Target {
  if (advisory !== undefined) {
    const [node = null, ...others] = advisory.nodes;
    // The worst node is not the subject of a lost failure tolerance.
    return {
      node: others.length > 0 || kind === 'failureTolerance' ? null : node,
      vmid: null,
      storage: advisory.storage,
    };
  }
  // A disabled storage has no record.
  if (kind === 'storageDisabled') return { node: null, vmid: null, storage: String(params.storage) };
  const storage = source.storage(recordId);
  return {
    node: source.node(recordId)?.name ?? storage?.node ?? null,
    vmid: null,
    storage: storage?.name ?? storageOfStartAlarm(id),
  };
}

/** Returns the guests that an alarm is about. Silencing a guest must not hide the failure of its node or storage. */
function guestTargets(source: FleetRecordLookup, { kind, recordId, guests }: Alarm): Target[] {
  const { scope, notification } = alarmKind(kind);
  const concernsGuests =
    scope === 'guests' || notification?.kind === 'backup' || /^(guest|ha):/.test(recordId);
  if (!concernsGuests) return [];
  return guests.map(({ id }) => {
    const guest = source.guest(id);
    return { node: guest?.node ?? null, vmid: guest?.vmid ?? null, storage: null };
  });
}
