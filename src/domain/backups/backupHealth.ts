import { formatNameList } from '../../base/format.ts';
import { joinSentences, plainText } from '../../base/text.ts';
import type { Guest } from '../../contract/model/guests/guest.ts';
import { isExemptFromBackups } from '../../contract/model/guests/testCopy.ts';
import type { BackupAvailability } from '../../contract/model/storage/backupAvailability.ts';
import type { BackupCopy, BackupHealth } from '../../contract/model/storage/backupCopy.ts';
import type { GuestCoverage } from '../../contract/model/storage/backupCoverage.ts';
import type { StateView } from '../../contract/stateView.ts';
import {
  backupJobState,
  backupVerdictState,
  exemptBackupState,
  explainAwaitingFirst,
  guestBackupState,
  hasUsableBackup,
} from '../states/backupStates.ts';
import { stateView, withLabel } from '../states/states.ts';
import { backupHealthMessages as messages } from './backupHealthMessages.ts';

/** Combines the verdict on a guest's backups with its jobs and copies into one result. */

/** The results of a guest's backups, worst first. */
export const backupHealths: readonly BackupHealth[] = ['missing', 'unknown', 'atRisk', 'awaitingFirst', 'ok'];

type HealthInput = Pick<GuestCoverage, 'backup' | 'state' | 'reason' | 'isTemplate' | 'isReplaced'> & {
  readonly copies?: readonly BackupCopy[] | undefined;
};

/** Names the place of a copy, such as `nas`, `local@pve1` or `offsite:main`. */
export function placeLabel({ storage, node, server, datastore }: BackupCopy): string {
  return plainText(
    storage === null ? `${server}:${datastore}` : node === null ? storage : `${storage}@${node}`,
    130,
  );
}

/** Extends the result for a cluster's storages by the synced copies that can be restored now. */
export function withSyncedCopies(
  result: BackupAvailability,
  copies: readonly BackupCopy[],
): BackupAvailability {
  const copy = copies.find(({ usableCount, staleReason }) => usableCount > 0 && staleReason === null);
  if (copy === undefined || hasUsableBackup({ backup: result }) === true) return result;
  return {
    state: result.state === 'corrupt' ? 'newestCorrupt' : 'usable',
    reason: joinSentences(result.reason, messages.onlyCopy({ place: placeLabel(copy) })),
  };
}

/** Returns the overall result of a guest's backups. */
export function backupHealthOf(guest: HealthInput): BackupHealth {
  const { backup, state } = guest;
  const isUsable = hasUsableBackup(guest);
  if (isUsable === null) return 'unknown';
  if (!isUsable)
    return backup?.state === 'none' && (state === 'notRun' || state === 'running' || backup.isNew === true)
      ? 'awaitingFirst'
      : 'missing';
  const isJobHealthy =
    guest.isReplaced === true ||
    state === 'unknown' ||
    ['running', 'notRun', 'ok'].includes(state) ||
    isTemplateWithoutJob(guest);
  if (!isJobHealthy || backup?.state === 'newestCorrupt' || findRisks(guest).length > 0) return 'atRisk';
  return state === 'unknown' || (backup?.reason ?? backup?.possiblySharedStorage) != null ? 'unknown' : 'ok';
}

/** Returns what keeps a guest's result from being `ok`, as whole sentences. */
export function explainBackupHealth(guest: HealthInput): string[] {
  const { backup, state, reason } = guest;
  if (backupHealthOf(guest) === 'awaitingFirst') return [explainAwaitingFirst(backup)];
  const stored = backup?.state === 'usable' ? backup.reason : guestBackupState(guest).explanation;
  const jobs = {
    noJob: () => (guest.isReplaced || isTemplateWithoutJob(guest) ? null : messages.noJob()),
    tooOld: messages.tooOld,
    ok: () => null,
    running: () => null,
    notRun: () => null,
    corrupt: () => null,
    unusable: () => null,
  };
  const job =
    state === 'failed' ||
    state === 'stalled' ||
    state === 'missed' ||
    state === 'missing' ||
    state === 'unknown'
      ? backupJobState({ state, reason }).explanation
      : jobs[state]();
  const storage = backup?.possiblySharedStorage;
  const doubt =
    storage === undefined ? null : messages.possiblySharedHardware({ storage: plainText(storage, 80) });
  return [...new Set([stored, job, doubt, ...findRisks(guest)].filter((problem) => problem !== null))];
}

/** Whether a guest is a template that no job backs up, which is normal. */
export function isTemplateWithoutJob({
  isTemplate,
  state,
}: Pick<GuestCoverage, 'isTemplate' | 'state'>): boolean {
  return isTemplate === true && state === 'noJob';
}

function findRisks(guest: HealthInput): string[] {
  const { sharedStorage: storage, unsavedDisks = [] } = guest.backup ?? {};
  return [
    ...(storage === undefined ? [] : [messages.sharedHardware({ storage: plainText(storage, 80) })]),
    ...(unsavedDisks.length === 0 ? [] : [messages.unsavedDisks({ disks: formatNameList(unsavedDisks, 5) })]),
    ...copyProblems(guest),
  ];
}

/** The verdict reports damage on a cluster's storages itself, but only on those that are enabled. */
function copyProblems({ backup, state, copies = [] }: HealthInput): string[] {
  const isReported = backup?.state === 'corrupt' || backup?.state === 'newestCorrupt';
  return copies.flatMap((copy) => [
    ...((copy.verdict === 'damaged' || copy.verdict === 'doubtful') && (copy.storage === null || !isReported)
      ? [messages.copyDamaged({ place: placeLabel(copy) })]
      : []),
    ...(copy.lastFailure === null || state === 'failed' ? [] : [explainFailure(copy)]),
    ...(copy.behindSinceMs === null ? [] : [explainLag(copy)]),
  ]);
}

function explainLag(copy: BackupCopy): string {
  return (copy.isJobOff ? messages.copyStopped : messages.copyBehind)({ place: placeLabel(copy) });
}

function explainFailure(copy: BackupCopy): string {
  return messages.lastFailure({
    place: placeLabel(copy),
    error: plainText(copy.lastFailure?.reason ?? '', 200),
  });
}

/** Returns the result in a guest's record. An older server reports only whether a backup is usable. */
export function recordedHealth({ backup }: Pick<Guest, 'backup'>): BackupHealth {
  return backup?.health ?? backupHealthOf({ backup, state: 'ok', reason: null });
}

/** Returns a guest's result as its server reports it. An older server reports only the inputs. */
export function reportedHealth(guest: GuestCoverage): BackupHealth {
  return guest.health ?? backupHealthOf(guest);
}

/** Returns the search for the guests whose result is `missing`. Older clients know only its short form. */
export function missingBackupQuery(hasAwaitingGuests: boolean): string {
  return hasAwaitingGuests ? 'is:no-backup -is:awaiting-backup' : 'is:no-backup';
}

/** Counts each result. */
export function countHealths(healths: readonly BackupHealth[]): Record<string, number> {
  return Object.fromEntries(
    backupHealths.map((health) => [health, healths.filter((other) => other === health).length]),
  );
}

/** Returns the state that shows a guest's result. */
export function backupHealthState(guest: GuestCoverage): StateView {
  const health = reportedHealth(guest);
  if (health !== 'ok' && isExemptFromBackups(guest)) return exemptBackupState();
  const explanation =
    joinSentences(...(guest.problems ?? explainBackupHealth(guest))) || messages.okExplanation();
  const looks = {
    missing: ['fail', 'error'],
    unknown: ['unknown', 'question'],
    atRisk: ['warn', 'warning'],
    awaitingFirst: ['notice', 'history'],
    ok: ['ok', 'pass'],
  } as const;
  const [tone, icon] = looks[health];
  return stateView(messages[health], tone, icon, explanation);
}

/** Whether a sync job writes to a place whose content has never been seen. */
export function isUnlistedCopy({ verdict, newestMs, server }: BackupCopy): boolean {
  return verdict === 'unknown' && newestMs === null && server !== null;
}

/** Returns the state of the newest backup in one place. */
export function copyState(copy: BackupCopy): StateView {
  if (isUnlistedCopy(copy))
    return copy.behindSinceMs === null
      ? stateView(messages.unknown, 'unknown', 'question', copy.staleReason ?? '')
      : stateView(messages.behind, 'warn', 'warning', joinSentences(copy.staleReason, explainLag(copy)));
  const state = currentCopyState(copy);
  if (copy.staleReason === null) return state;
  return {
    ...withLabel(state, messages.lastKnown({ state: state.label })),
    ...(state.tone !== 'warn' && { tone: 'off', icon: 'history' }),
    explanation: joinSentences(copy.staleReason, state.explanation),
  };
}

function currentCopyState(copy: BackupCopy): StateView {
  const place = placeLabel(copy);
  const problem = backupVerdictState({
    storage: place,
    verdict: copy.verdict ?? undefined,
    unproven: copy.unproven,
  });
  if (problem !== null && copy.verdict !== 'unfinished') return problem;
  if (copy.lastFailure !== null) return stateView(messages.failed, 'warn', 'warning', explainFailure(copy));
  if (copy.behindSinceMs !== null) return stateView(messages.behind, 'warn', 'warning', explainLag(copy));
  if (problem !== null) return problem;
  if (
    copy.verification !== 'ok' &&
    copy.lastTest?.result === 'intact' &&
    copy.lastTest.backup === copy.backup
  )
    return stateView(messages.tested, 'ok', 'verified', messages.testedExplanation());
  if (copy.verification === null)
    return stateView(messages.listed, 'neutral', 'archive', messages.listedExplanation());
  if (copy.verification === 'ok')
    return stateView(messages.verified, 'ok', 'verified', messages.verifiedExplanation());
  const explanation =
    copy.verification === 'inherited' ? messages.inheritedExplanation : messages.notVerifiedExplanation;
  return stateView(messages.notVerified, 'neutral', 'unverified', explanation());
}

/** The numbers of guests by result, without templates, the originals of recovered guests, and those that need no backup. */
export interface BackupTotals extends Readonly<Record<BackupHealth, number>> {
  readonly total: number;
  readonly excluded: number;
}

/** Counts guests by result. */
export function backupTotals(all: readonly GuestCoverage[]): BackupTotals {
  const guests = all.filter(
    (guest) => guest.isTemplate !== true && guest.isReplaced !== true && !isExemptFromBackups(guest),
  );
  const count = (health: BackupHealth): number =>
    guests.filter((guest) => reportedHealth(guest) === health).length;
  return {
    total: guests.length,
    missing: count('missing'),
    unknown: count('unknown'),
    atRisk: count('atRisk'),
    awaitingFirst: count('awaitingFirst'),
    ok: count('ok'),
    excluded: guests.filter(({ excludedDisks }) => (excludedDisks?.length ?? 0) > 0).length,
  };
}

/** Summarizes the totals: "26 of 27 backed up, 1 awaits its first backup, 1 has an excluded disk". */
export function summarizeBackups(totals: BackupTotals): string {
  return [
    messages.backedUpCount({ count: totals.ok, total: totals.total }),
    ...(['missing', 'atRisk', 'unknown', 'awaitingFirst', 'excluded'] as const)
      .filter((name) => totals[name] > 0)
      .map((name) => messages[`${name}Count`]({ count: totals[name] })),
  ].join(', ');
}

/** Returns the sentence about guests whose backups await their inspection, if there are any. */
export function describeUninspected(count: number): string[] {
  return count === 0 ? [] : [messages.uninspected({ count })];
}
