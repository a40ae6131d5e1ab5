import { formatAge } from '../../base/format.ts';
import { formatTime } from '../../base/formatTime.ts';
import type { Message } from '../../base/messageCatalog.ts';
import { plainText } from '../../base/text.ts';
import type { FailedBackup } from '../../contract/model/failedBackup.ts';
import type { FailedReplication } from '../../contract/model/failedReplication.ts';
import { nameText } from '../text/labels.ts';
import { operationButton } from '../text/operationButtons.ts';
import { type Alarm, type AlarmGuest, clusterAlarm } from './alarm.ts';
import type { AlarmContext } from './alarmContext.ts';
import { alarmMessages } from './alarmMessages.ts';
import { namesOf } from './guestNames.ts';
import { upkeepAlarmMessages as messages } from './upkeepAlarmMessages.ts';

/** A certificate raises an alarm 14 days before it expires. */
const expiryWarningMs = 14 * 24 * 3_600_000;

/**
 * Returns alarms for backups that failed or completed with warnings. The latter are only listed, because data was
 * saved.
 */
export function backupAlarms(input: AlarmContext): Alarm[] {
  const { source, entry } = input;
  return (entry.record.failedBackups ?? []).map((backup) => {
    const { node, vmid, endMs, status, hasFailed, upid } = backup;
    const guests = guestsWithoutBackup(input, backup);
    const [guest] = guests;
    const subject =
      vmid === null
        ? messages.backupOnNode({ node: nameText(node) })
        : messages.backupOfGuest({ guest: guest?.label ?? vmid });
    const ended = messages.backupEnded({
      time: formatTime(source.toLocalTime(entry.connection.id, endMs)),
      status: plainText(backup.guests?.[0]?.reason ?? status ?? '', 120),
    });
    return clusterAlarm(entry, {
      kind: hasFailed ? 'backupFailed' : 'backupWarned',
      id: `${hasFailed ? 'backupFailed' : 'backupWarned'} ${entry.id} ${upid}`,
      tone: 'warn',
      icon: 'archive',
      recordId: source.nodeId(entry.id, node),
      subject,
      condition: hasFailed ? messages.failed : messages.completedWithWarnings,
      impact: backupImpact(backup, guests.length),
      explanation: `${ended} ${describeMissingBackups(backup, guests.length)}`,
      nextStep: messages.backupNextStep(),
      guests: hasFailed ? guests : [],
      namesGuestInHeadline: vmid !== null,
      namesAllGuests: vmid !== null,
      actions: [
        { label: alarmMessages.openTaskLog(), action: { kind: 'taskLog', id: entry.id, upid } },
        { label: alarmMessages.openTimeline(), action: { kind: 'timeline', id: entry.id } },
        ...((vmid === null && backup.guests === null) || guest === undefined
          ? []
          : [
              operationButton(
                'backup',
                guests.slice(0, 100).map(({ id }) => id),
              ),
            ]),
      ],
    });
  });
}

/** Returns the guests that were not backed up. A job that completed with warnings has backed up all of its guests. */
function guestsWithoutBackup(
  input: AlarmContext,
  { node, vmid, hasFailed, guests }: FailedBackup,
): AlarmGuest[] {
  if (vmid === null && !hasFailed) return [];
  return (guests ?? [{ vmid }]).flatMap((failed) => guestsOf(input, { vmid: failed.vmid, node }));
}

function backupImpact({ vmid, guests, mayBeFewer }: FailedBackup, count: number): Message | null {
  if (vmid !== null || count === 0) return null;
  return (guests === null || mayBeFewer ? messages.maxNotBackedUp : messages.notBackedUp).message({ count });
}

function describeMissingBackups(
  { vmid, hasFailed, guests, mayBeFewer }: FailedBackup,
  count: number,
): string {
  if (!hasFailed) return messages.backupIncomplete();
  if (vmid === null && guests === null) return messages.anyGuestNotBackedUp();
  if (count === 0) return messages.unlistedGuest();
  return mayBeFewer ? messages.guestsMayLackBackup({ count }) : messages.guestsLackBackup({ count });
}

/**
 * Returns one alarm per target node of failing replication jobs. Offline targets are skipped, because they have their
 * own alarm.
 */
export function replicationAlarms({ source, entry, nowMs }: AlarmContext): Alarm[] {
  const byTarget = new Map<string, FailedReplication[]>();
  for (const job of entry.record.failedReplications ?? [])
    if (!source.isOffline(entry.id, job.target))
      byTarget.set(job.target, [...(byTarget.get(job.target) ?? []), job]);
  return [...byTarget].map(([target, jobs]) => {
    const guests = jobs.flatMap(({ vmid }) => guestsOf({ source, entry }, { vmid, node: target }));
    const oldest = jobs.reduce(
      (earliest, { lastSyncMs }) => Math.min(earliest, lastSyncMs ?? 0),
      Number.POSITIVE_INFINITY,
    );
    const ageMs = nowMs - source.toLocalTime(entry.connection.id, oldest);
    const error = jobs[0]?.error ?? null;
    return clusterAlarm(entry, {
      kind: 'replicationFailed',
      id: `replicationFailed ${entry.id} ${target}`,
      tone: 'warn',
      icon: 'sync-ignored',
      recordId: source.nodeId(entry.id, target),
      subject: messages.replication({ node: nameText(target) }),
      condition: messages.failed,
      impact: messages.notReplicated.message({ count: jobs.length }),
      explanation: [
        oldest === 0 ? messages.neverReplicated() : messages.oldestReplica({ age: formatAge(ageMs) }),
        messages.replicationRisk(),
        ...(error === null ? [] : [messages.replicationError({ error: nameText(error) })]),
      ].join(' '),
      nextStep: messages.replicationNextStep(),
      guests,
    });
  });
}

/** Returns the guest of a job, or all guests on its node if the job covers several. */
function guestsOf(
  { source, entry }: Pick<AlarmContext, 'source' | 'entry'>,
  { vmid, node }: Pick<FailedBackup, 'vmid' | 'node'>,
): AlarmGuest[] {
  const ids = vmid === null ? [...source.index(entry.id).guestsOn(node)] : [source.guestId(entry.id, vmid)];
  return ids.flatMap((id) => {
    const guest = source.guest(id);
    return guest === undefined || guest.template ? [] : [{ id, ...namesOf(guest) }];
  });
}

/** Returns the alarm for a certificate that has expired or is about to. */
export function certificateAlarms({ source, entry, nowMs }: AlarmContext): Alarm[] {
  const { certificateEndMs, certificateNode, quorum } = entry.record;
  if (certificateEndMs === null) return [];
  const remainingMs = source.toLocalTime(entry.connection.id, certificateEndMs) - nowMs;
  if (remainingMs > expiryWarningMs) return [];
  const isExpired = remainingMs <= 0;
  const node = certificateNode ?? quorum.answeringNode;
  return [
    clusterAlarm(entry, {
      kind: 'certificateEnds',
      ...(node === null ? {} : { recordId: source.nodeId(entry.id, node) }),
      tone: isExpired ? 'fail' : 'warn',
      icon: 'shield',
      subject: node === null ? messages.certificateUnnamed() : messages.certificate({ node: nameText(node) }),
      condition: isExpired
        ? messages.certificateExpired.message({ age: formatAge(-remainingMs) })
        : messages.certificateExpires.message({ duration: formatAge(remainingMs) }),
      impact: isExpired ? messages.certificateRejected : null,
      explanation: isExpired
        ? messages.certificateExpiredExplanation()
        : messages.certificateExpiresExplanation(),
      nextStep: messages.certificateNextStep(),
    }),
  ];
}
