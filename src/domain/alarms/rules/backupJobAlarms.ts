import { formatNameList } from '../../../base/format.ts';
import { formatDayAndTime } from '../../../base/formatTime.ts';
import { joinSentences, plainText } from '../../../base/text.ts';
import type { BackupJob, BackupStatus, StalledBackup } from '../../../contract/model/storage/backupStatus.ts';
import type { LostMount } from '../../../contract/model/storage/storageNeeds.ts';
import type { ActionButton } from '../../../contract/pages/pageElements.ts';
import { lostMountsOf } from '../../model/dependencies.ts';
import { backupStateMessages } from '../../states/backupStateMessages.ts';
import { hasUsableBackup } from '../../states/backupStates.ts';
import { nameText } from '../../text/labels.ts';
import { presetButton } from '../../text/operationButtons.ts';
import { type Alarm, type AlarmGuest, clusterAlarm } from '../alarm.ts';
import type { AlarmContext } from '../alarmContext.ts';
import { alarmIdOf } from '../alarmIds.ts';
import { alarmMessages } from '../alarmMessages.ts';
import { guestsWithVmids } from '../guestNames.ts';
import { backupAlarmMessages as messages } from './backupAlarmMessages.ts';
import { backupJobButtons, isStorageUsable, withStorageAdvice } from './backupJobButtons.ts';
import { dataProtectionAlarmMessages } from './dataProtectionAlarmMessages.ts';
import { mountButtons } from './lostMountAlarms.ts';
import { lostMountMessages } from './lostMountMessages.ts';

/**
 * Returns alarms for backups that hang, miss their schedule, are missing or are too old, and lists the guests in no
 * job.
 */
export function backupJobAlarms(input: AlarmContext): Alarm[] {
  const { backups } = input.entry.record;
  if (backups === null) return [];
  return [
    ...backups.stalled.map((task) => stalledAlarm(input, task)),
    ...(backups.jobs ?? []).flatMap((job) => [
      ...missedRunAlarms(input, job),
      ...missingBackupAlarms(input, job),
    ]),
    ...storedBackupAlarms(input, 'corrupt', backups.corruptVmids),
    ...storedBackupAlarms(input, 'unusable', backups.unusableVmids),
    ...backupAgeAlarms(input, backups),
    ...lostJobAlarms(input, backups),
    ...noBackupJobAlarms(input, backups),
  ];
}

function stalledAlarm(input: AlarmContext, { upid, node, startMs, vmids, frozenVmid }: StalledBackup): Alarm {
  const { source, entry } = input;
  const guests = guestsWithVmids(input, vmids);
  const [frozen] = guestsWithVmids(input, frozenVmid === undefined ? [] : [frozenVmid]);
  return clusterAlarm(entry, {
    kind: 'backupStalled',
    tone: 'warn',
    icon: 'archive',
    recordId: source.nodeId(entry.id, node),
    subject: dataProtectionAlarmMessages.backupOnNode({ node: nameText(node) }),
    condition: messages.stalled,
    impact:
      guests.length === 0
        ? null
        : dataProtectionAlarmMessages.maxNotBackedUp.message({ count: guests.length }),
    explanation: messages.stalledExplanation({ time: timeText(input, startMs) }),
    nextStep: messages.stalledNextStep(),
    guests,
    actions: [{ label: alarmMessages.openTaskLog(), action: { kind: 'taskLog', id: entry.id, upid } }],
    ...(frozen !== undefined && {
      id: alarmIdOf('backupStalled', source.nodeId(entry.id, node), 'frozen'),
      tone: 'fail',
      impact: messages.frozenImpact.message({ guest: frozen.label }),
      explanation: messages.frozenExplanation({ guest: frozen.label }),
      nextStep: messages.frozenNextStep(),
      guests: [frozen],
    }),
  });
}

function missedRunAlarms(
  input: AlarmContext,
  { id, schedule, lastRunMs, missedAtMs, missedVmids, isOverrunning, storage }: BackupJob,
): Alarm[] {
  const { entry } = input;
  // The backup of a returned original would pass for the newest state of a guest that now runs elsewhere.
  const originals = entry.record.checks?.returnedOriginals ?? [];
  const guests = guestsWithVmids(
    input,
    missedVmids.filter((vmid) => !originals.includes(vmid)),
  );
  if (missedAtMs === null || guests.length === 0) return [];
  return [
    clusterAlarm(entry, {
      kind: 'backupMissed',
      id: alarmIdOf('backupMissed', entry.id, id),
      tone: 'warn',
      icon: 'archive',
      subject: messages.job({ job: nameText(id) }),
      condition: isOverrunning ? messages.overrun : messages.missed,
      impact: dataProtectionAlarmMessages.notBackedUp.message({ count: guests.length }),
      explanation: [
        messages.missedRun({ schedule: plainText(schedule ?? '', 60), time: timeText(input, missedAtMs) }),
        lastRunMs === null ? messages.noRun() : messages.lastRun({ time: timeText(input, lastRunMs) }),
      ].join(' '),
      nextStep: isOverrunning ? messages.overrunNextStep() : messages.missedNextStep(),
      guests,
      actions: isOverrunning ? [] : [retryButton(input, guests, storage)],
    }),
  ];
}

function missingBackupAlarms(input: AlarmContext, { id, storage, missingVmids }: BackupJob): Alarm[] {
  const guests = guestsWithVmids(input, missingVmids);
  const count = guests.length;
  if (count === 0) return [];
  const mount = findLostMount(input, guests, storage);
  const params = { storage: nameText(storage ?? ''), count };
  return [
    clusterAlarm(input.entry, {
      kind: 'backupMissing',
      id: alarmIdOf('backupMissing', input.entry.id, id),
      tone: 'warn',
      icon: 'archive',
      subject: messages.job({ job: nameText(id) }),
      condition: messages.missing,
      impact: alarmMessages.guestsAffected.message({ count }),
      explanation: messages.missingExplanation(params),
      nextStep: messages.missingNextStep(),
      guests,
      actions: [retryButton(input, guests, storage)],
      ...(mount && {
        explanation: lostMountMessages.hiddenBackups(params),
        nextStep: lostMountMessages.mountFirst(params),
        actions: mountButtons(input, mount),
      }),
    }),
  ];
}

function storedBackupAlarms(
  input: AlarmContext,
  problem: 'corrupt' | 'unusable',
  vmids: readonly number[] = [],
): Alarm[] {
  const guests = guestsWithVmids(input, vmids);
  if (guests.length === 0) return [];
  const results = guests.flatMap(({ id }) => input.source.guest(id)?.backup ?? []);
  const count = results.filter((backup) => hasUsableBackup({ backup }) === false).length;
  return [
    clusterAlarm(input.entry, {
      kind: problem === 'corrupt' ? 'backupCorrupt' : 'backupUnusable',
      tone: 'warn',
      icon: 'archive',
      subject: dataProtectionAlarmMessages.backupOfGuest({
        guest: formatNameList(
          guests.map(({ label }) => label),
          2,
        ),
      }),
      condition: messages[problem],
      impact: count === 0 ? null : messages.withoutUsableBackup.message({ count }),
      explanation: plainText(joinSentences(...new Set(results.map(({ reason }) => reason))), 500),
      nextStep: backupStateMessages[`${problem}NextStep`](),
      guests,
      headlineIncludesGuest: true,
      actions: [backupButton(guests)],
    }),
  ];
}

function backupAgeAlarms(input: AlarmContext, { tooOldVmids, tooOldHours }: BackupStatus): Alarm[] {
  const hours = tooOldHours ?? input.entry.record.thresholds.backupAgeHours;
  const guests = guestsWithVmids(input, tooOldVmids);
  if (hours === null || guests.length === 0) return [];
  return [
    clusterAlarm(input.entry, {
      kind: 'backupTooOld',
      tone: 'warn',
      icon: 'archive',
      subject: messages.backups(),
      condition: messages.tooOld.message({ hours }),
      impact: alarmMessages.guestsAffected.message({ count: guests.length }),
      explanation: messages.tooOldExplanation({ count: guests.length, hours }),
      nextStep: messages.tooOldNextStep(),
      guests,
      actions: [backupButton(guests)],
    }),
  ];
}

function lostJobAlarms(input: AlarmContext, { lostJobVmids = [], jobs }: BackupStatus): Alarm[] {
  const guests = guestsWithVmids(input, lostJobVmids);
  const count = guests.length;
  if (count === 0) return [];
  const actions = backupJobButtons(input.source, input.entry.id, jobs ?? [], lostJobVmids);
  return [
    clusterAlarm(input.entry, {
      kind: 'backupJobLost',
      tone: 'warn',
      icon: 'archive',
      condition: messages.jobLost.message({ count }),
      explanation: messages.jobLostExplanation({ count }),
      nextStep: withStorageAdvice(messages.jobLostNextStep({ count }), actions),
      guests,
      actions,
    }),
  ];
}

function noBackupJobAlarms(
  input: AlarmContext,
  { uncoveredCount: count, uncoveredVmids, jobs }: BackupStatus,
): Alarm[] {
  if (count === null || count === 0) return [];
  const actions = backupJobButtons(input.source, input.entry.id, jobs ?? [], uncoveredVmids);
  return [
    clusterAlarm(input.entry, {
      kind: 'noBackupJob',
      tone: 'warn',
      icon: 'archive',
      condition: messages.uncovered.message({ count }),
      explanation: messages.uncoveredExplanation({ count }),
      nextStep: withStorageAdvice(messages.uncoveredNextStep(), actions),
      guests: guestsWithVmids(input, uncoveredVmids),
      actions,
    }),
  ];
}

/** Returns the button that backs up the first 100 of these guests, which is enough for a picker. Without `storage`, it asks for one. */
export function backupButton(
  guests: readonly Pick<AlarmGuest, 'id'>[],
  storage: string | null = null,
): ActionButton {
  const ids = guests.slice(0, 100).map(({ id }) => id);
  // A storage that a job prunes is normally at its limit.
  return presetButton('backup', ids, { ...(storage !== null && { storage }), at_limit: 'exceed' });
}

/** Returns the button that repeats a job's backups. While the job's storage does not work, it asks for another. */
export function retryButton(
  input: AlarmContext,
  guests: readonly AlarmGuest[],
  storage: string | null = null,
): ActionButton {
  const { source, entry } = input;
  if (findLostMount(input, guests, storage) !== undefined) return backupButton(guests);
  const node = source.guest(guests[0]?.id ?? '')?.node ?? null;
  return backupButton(
    guests,
    storage !== null && isStorageUsable(source, entry.id, storage, node) ? storage : null,
  );
}

/** Returns the mount that a storage has lost on the node of one of these guests. */
function findLostMount(
  { source, entry }: AlarmContext,
  guests: readonly AlarmGuest[],
  storage: string | null,
): LostMount | undefined {
  return lostMountsOf(entry.record, storage, null).find(({ node }) =>
    guests.some(({ id }) => source.guest(id)?.node === node),
  );
}

function timeText({ source, entry }: AlarmContext, atMs: number): string {
  return formatDayAndTime(source.toLocalTime(entry.connection.id, atMs));
}
