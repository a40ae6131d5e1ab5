import { maxWarnings } from '../../../base/backupWarnings.ts';
import { formatAge } from '../../../base/format.ts';
import { formatDayAndTime } from '../../../base/formatTime.ts';
import type { Message } from '../../../base/messageCatalog.ts';
import { joinSentences, plainText, plainTextWithEnd } from '../../../base/text.ts';
import type { FleetAlarm } from '../../../contract/model/alarms/fleetAlarm.ts';
import { needsBackup } from '../../../contract/model/guests/testCopy.ts';
import type { FailedBackup } from '../../../contract/model/storage/failedBackup.ts';
import { failedBackupsOf, failedThawsOf } from '../../../contract/model/storage/failedThaw.ts';
import { intentionallyOffMarkOf } from '../../model/intentionallyOff.ts';
import { adviceForError, isLastingError } from '../../states/errorAdvice.ts';
import { nameText } from '../../text/labels.ts';
import { commandButtons } from '../../text/operationButtons.ts';
import { type Alarm, type AlarmGuest, clusterAlarm } from '../alarm.ts';
import type { AlarmContext } from '../alarmContext.ts';
import { alarmIdOf } from '../alarmIds.ts';
import { alarmMessages } from '../alarmMessages.ts';
import { namesOf } from '../guestNames.ts';
import { retryButton } from './backupJobAlarms.ts';
import { dataProtectionAlarmMessages as messages } from './dataProtectionAlarmMessages.ts';

/** The alarm rules for failed backups and expiring certificates. */

/** A certificate or token raises an alarm 14 days before it expires. */
export const expiryWarningMs = 14 * 24 * 3_600_000;

/** Returns how long before its expiry a warning starts. A short-lived certificate is renewed with a third of its time left. */
export function warningPeriodMs(lifetimeMs: number | undefined): number {
  return Math.min(expiryWarningMs, Math.floor((lifetimeMs ?? Number.POSITIVE_INFINITY) / 4));
}

/**
 * Returns alarms for backups that failed or completed with warnings. Warnings are only informational, because the
 * backup was still written.
 */
export function backupAlarms(input: AlarmContext): Alarm[] {
  const { entry } = input;
  const backups = failedBackupsOf(entry.record);
  return backups.flatMap((backup) => {
    const { vmid, endMs, status, hasFailed, isPruneFailure, isHookFailure, warnings = [] } = backup;
    const canIgnore = !hasFailed && !isPruneFailure && warnings.length > 0 && warnings.length < maxWarnings;
    const texts = warnings.filter(
      (text) => intentionallyOffMarkOf(entry.record, 'warning', text) === undefined,
    );
    if (canIgnore && texts.length === 0) return [];
    const guests = guestsWithoutBackup(input, backup);
    const [guest] = guests;
    const common = describeTask(input, backup, guest);
    const reason = backup.guests?.[0]?.reason ?? status;
    const ended = describeEnd(input, endMs, reason);
    const advice = adviceForError(reason);
    const retry = reason === status ? messages.backupNextStep() : messages.quotedNextStep();
    return clusterAlarm(entry, {
      ...common,
      kind: hasFailed ? 'backupFailed' : 'backupWarning',
      id: alarmIdOf(hasFailed ? 'backupFailed' : 'backupWarning', entry.id, alarmKey(backup, backups)),
      tone: 'warn',
      condition: hasFailed ? messages.failed : messages.completedWithWarnings,
      impact: backupImpact(backup, guests.length),
      explanation: `${ended} ${describeMissingBackups(backup, guests.length)}`,
      nextStep: hasFailed ? joinSentences(advice, retry) : messages.backupWarningNextStep(),
      ...(isPruneFailure && {
        condition: messages.pruneFailed,
        impact: null,
        explanation: `${ended} ${messages.pruneFailedExplanation()}`,
        nextStep: messages.pruneNextStep(),
      }),
      ...(isHookFailure && {
        condition: messages.hookFailed,
        impact: null,
        explanation: `${ended} ${messages.hookExplanation()}`,
        nextStep: messages.hookNextStep(),
      }),
      guests: hasFailed && !isHookFailure ? guests : [],
      actions: [
        ...common.actions,
        ...(!hasFailed ||
        isPruneFailure ||
        isHookFailure ||
        (vmid === null && backup.guests === null) ||
        guest === undefined
          ? []
          : [
              {
                ...retryButton(input, guests, backup.storage),
                ...(isLastingError(reason) && { isPremature: true }),
              },
            ]),
        ...(canIgnore
          ? [
              {
                label: alarmMessages.ignoreWarning(),
                action: { kind: 'ignoreWarnings' as const, id: entry.id, texts },
              },
            ]
          : []),
      ],
    });
  });
}

/** Returns alarms for backups that could not thaw a VM. They are critical, because the VM may be unable to write. */
export function failedThawAlarms(input: AlarmContext): Alarm[] {
  const { entry } = input;
  return failedThawsOf(entry.record).map((thaw) => {
    const { upid, node, endMs, status, unthawedVmids } = thaw;
    const guests = unthawedVmids.flatMap((vmid) => guestsOf(input, { vmid, node }));
    const common = describeTask(input, thaw, guests[0]);
    const thawButtons = unthawedVmids.slice(0, 1).flatMap((vmid) => {
      const current = input.source.guest(input.source.guestId(entry.id, vmid))?.node ?? node;
      return commandButtons(
        input.source.nodeId(entry.id, current),
        `qm guest cmd ${vmid} fsfreeze-thaw`,
        alarmMessages.thaw(),
      );
    });
    return clusterAlarm(entry, {
      ...common,
      actions: [...common.actions, ...thawButtons],
      kind: 'backupWarning',
      id: alarmIdOf('backupWarning', entry.id, upid),
      tone: 'fail',
      condition: messages.thawFailed,
      impact: null,
      explanation: [
        ...(status === null ? [] : [describeEnd(input, endMs, status)]),
        messages.thawExplanation(),
        ...quoteWarnings(thaw),
      ].join(' '),
      nextStep: messages.thawNextStep(),
      guests,
    });
  });
}

/** Returns the fields that all alarms about a backup task share. */
function describeTask(
  { source, entry }: AlarmContext,
  { upid, node, vmid }: Pick<FailedBackup, 'upid' | 'node' | 'vmid'>,
  guest: AlarmGuest | undefined,
) {
  return {
    icon: 'archive',
    recordId: source.nodeId(entry.id, node),
    subject:
      vmid === null
        ? messages.backupOnNode({ node: nameText(node) })
        : messages.backupOfGuest({ guest: guest?.label ?? vmid }),
    headlineIncludesGuest: vmid !== null,
    textIncludesAllGuests: vmid !== null,
    actions: [
      { label: alarmMessages.openTaskLog(), action: { kind: 'taskLog', id: entry.id, upid } },
      { label: alarmMessages.openTimeline(), action: { kind: 'timeline', id: entry.id } },
    ],
  } as const;
}

function describeEnd({ source, entry }: AlarmContext, endMs: number, status: string | null): string {
  return messages.backupEnded({
    time: formatDayAndTime(source.toLocalTime(entry.connection.id, endMs)),
    status: plainTextWithEnd(status ?? '', 200),
  });
}

/**
 * Returns the part of an alarm's id that identifies a backup. A job that fails again keeps its alarm, so that the
 * earlier failure is not reported as resolved.
 */
function alarmKey(backup: FailedBackup, all: readonly FailedBackup[]): string {
  const keyOf = ({ node, storage, vmid }: FailedBackup): string => `${node}/${storage ?? ''}/${vmid ?? ''}`;
  const first = all.find((other) => other.hasFailed && keyOf(other) === keyOf(backup));
  // Older servers report no storage, and store acknowledgments by UPID.
  return first === backup && backup.storage !== undefined ? keyOf(backup) : backup.upid;
}

function storageOfFailure(alarmId: string): string | null {
  return / [^ /]+\/([^ /]+)\/\d*$/.exec(alarmId)?.[1] ?? null;
}

/** The job or the storage that an alarm about backups concerns, and the alarm's start. */
export interface BackupProblemTarget {
  readonly jobId: string | null;
  readonly storage: string | null;
  readonly sinceMs: number;
}

/** Returns the target of an alarm about failed, missed or missing backups, or `null` for any other alarm. */
export function backupTargetOf({
  id,
  kind,
  sinceMs,
}: Pick<FleetAlarm, 'id' | 'kind' | 'sinceMs'>): BackupProblemTarget | null {
  if (kind === 'backupFailed') return { jobId: null, storage: storageOfFailure(id), sinceMs };
  if (kind !== 'backupMissed' && kind !== 'backupMissing') return null;
  return { jobId: id.split(' ')[2] ?? null, storage: null, sinceMs };
}

/** Whether two alarms may be about failed backups to one storage. The ID changes with the node and the kind of task. */
export function mayBeSameBackupFailure(
  ...alarms: readonly { readonly id: string; readonly kind: string }[]
): boolean {
  const storages = alarms.flatMap(({ id }) => storageOfFailure(id) ?? []);
  return alarms.every(({ kind }) => kind === 'backupFailed') && new Set(storages).size <= 1;
}

/** Returns the ID that the alarm about a failed backup has while its task's log, which names the storage, cannot be read. */
export function backupIdWithoutStorage(id: string): string {
  return id.replace(/^(backupFailed \S+ [^ /]+)\/[^ /]+\//, '$1//');
}

/** Whether a guest of an ended alarm about a backup job is now in no job, so that the end is no recovery. */
export function hasLeftItsJob(
  { id, kind, cluster, guests }: FleetAlarm,
  active: readonly FleetAlarm[],
): boolean {
  // The ID of a failed task for one guest ends with its VMID.
  const concernsJob =
    kind === 'backupFailed'
      ? !/\/\d+$/.test(id)
      : ['backupMissed', 'backupMissing', 'backupTooOld', 'backupJobLost'].includes(kind);
  const uncovered =
    active.find((other) => other.kind === 'noBackupJob' && other.cluster === cluster)?.guests ?? [];
  return concernsJob && uncovered.some(({ vmid }) => guests.some((guest) => guest.vmid === vmid));
}

/** Returns the guests that were not backed up. A job that completed with warnings has backed up all of its guests. */
function guestsWithoutBackup(
  input: AlarmContext,
  { node, vmid, hasFailed, guests }: FailedBackup,
): AlarmGuest[] {
  if (vmid === null && !hasFailed) return [];
  return (guests ?? [{ vmid }]).flatMap((failed) => guestsOf(input, { vmid: failed.vmid, node }));
}

function backupImpact({ vmid, guests, isUpperBound }: FailedBackup, count: number): Message | null {
  if (vmid !== null || count === 0) return null;
  return (guests === null || isUpperBound ? messages.maxNotBackedUp : messages.notBackedUp).message({
    count,
  });
}

function quoteWarnings({ warnings = [] }: Pick<FailedBackup, 'warnings'>): string[] {
  return warnings.map((text) => messages.backupWarning({ warning: plainText(text, 200) }));
}

function describeMissingBackups(backup: FailedBackup, count: number): string {
  const { vmid, hasFailed, guests, isUpperBound, storage } = backup;
  if (!hasFailed) return [messages.backupCompleted(), ...quoteWarnings(backup)].join(' ');
  if (vmid === null && guests === null) return messages.someGuestsNotBackedUp();
  if (count === 0) return messages.unlistedGuest();
  if (isUpperBound) return messages.guestsPossiblyNotBackedUp({ count });
  return storage == null
    ? messages.guestsNotBackedUp({ count })
    : messages.guestsNotBackedUpToStorage({ count, storage: nameText(storage) });
}

/** Returns the guest of a job, or all guests on its node if the job covers several. */
function guestsOf(
  { source, entry }: Pick<AlarmContext, 'source' | 'entry'>,
  { vmid, node }: Pick<FailedBackup, 'vmid' | 'node'>,
): AlarmGuest[] {
  const ids = vmid === null ? [...source.index(entry.id).guestsOn(node)] : [source.guestId(entry.id, vmid)];
  return ids.flatMap((id) => {
    const guest = source.guest(id);
    return guest === undefined || !needsBackup(guest) ? [] : [{ id, ...namesOf(guest) }];
  });
}

/** Returns the alarm for a certificate that has expired or is about to. */
export function certificateAlarms({ source, entry, nowMs, due }: AlarmContext): Alarm[] {
  const { certificateExpiryMs, certificateLifetimeMs, certificateNode, isCertificateCustom, quorum } =
    entry.record;
  if (certificateExpiryMs === null) return [];
  const expiryMs = source.toLocalTime(entry.connection.id, certificateExpiryMs);
  if (!due.hasReached(expiryMs - warningPeriodMs(certificateLifetimeMs))) return [];
  const isExpired = due.hasReached(expiryMs);
  const remainingMs = expiryMs - nowMs;
  const node = certificateNode ?? quorum.respondingNode;
  return [
    clusterAlarm(entry, {
      kind: 'certificateExpiry',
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
      nextStep: isCertificateCustom ? messages.customCertificateNextStep() : messages.certificateNextStep(),
      actions:
        node === null
          ? []
          : commandButtons(
              source.nodeId(entry.id, node),
              isCertificateCustom
                ? 'pvenode acme cert renew'
                : 'pvecm updatecerts --force && systemctl restart pveproxy',
              isCertificateCustom ? alarmMessages.renewWithAcme() : alarmMessages.renew(),
            ),
    }),
  ];
}
