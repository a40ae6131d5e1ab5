import { formatCount } from '../../base/format.ts';
import { capitalize, joinSentences } from '../../base/text.ts';
import type { Tone } from '../../contract/stateView.ts';
import { alarmKind } from '../../domain/alarms/alarmKinds.ts';
import { countedAlarms } from '../../domain/alarms/alarmProminence.ts';
import { staticHeadline } from '../../domain/alarms/alarmText.ts';
import { missingBackupQuery, summarizeBackups } from '../../domain/backups/backupHealth.ts';
import { isBlockedWithoutQuorum } from '../../domain/effective/cephStorageState.ts';
import { quorumLossMessages } from '../../domain/effective/displayedStateMessages.ts';
import { hasLostQuorum } from '../../domain/effective/quorumLoss.ts';
import { hasCephStorage } from '../../domain/fleet/cephStorage.ts';
import type { FleetModel } from '../../domain/fleet/fleetModel.ts';
import { backupJobState } from '../../domain/states/backupStates.ts';
import { cephStateMessages } from '../../domain/states/cephStateMessages.ts';
import { cephState } from '../../domain/states/cephStates.ts';
import { failureToleranceMessages } from '../../domain/states/failureToleranceMessages.ts';
import { quorumStateMessages } from '../../domain/states/quorumStateMessages.ts';
import type { ClusterStats } from '../../domain/summary/clusterStats.ts';
import { commonMessages } from '../text/commonMessages.ts';
import { toleratedLabel } from '../text/toleratedLabel.ts';
import { overviewMessages as messages } from './overviewMessages.ts';

/** Summarizes a cluster's failure tolerance, Ceph and backups for the cells of the Overview. */

/** The result of a check, short enough for a table cell. */
export interface Verdict {
  /** `null` if the result is unknown. */
  readonly label: string | null;
  readonly tone: Tone;
  readonly hint: string;
  /** Whether the result is unknown because the cluster's data is stale. */
  readonly isStale?: boolean;
  /** The search for the guests that the label counts. */
  readonly query?: string;
}

const unknown = (hint: string): Verdict => ({ label: null, tone: 'unknown', hint });
const checkingVerdict = (hint: string): Verdict => ({ label: messages.checking(), tone: 'unknown', hint });
const notApplicable = (hint: string): Verdict => ({ label: '–', tone: 'off', hint });
/** The verdict on anything but guests, for a connection that has only those. */
export const notMonitored = notApplicable(quorumStateMessages.onlyMyGuestsExplanation());
const stale: Verdict = { ...unknown(messages.valueStale()), isStale: true };

const causeLabels = {
  quorum: messages.noBecauseQuorum(),
  ceph: messages.noBecauseCeph(),
  guests: messages.noBecauseGuests(),
};
const toleranceLabels: ReadonlyMap<string, string> = new Map([
  [failureToleranceMessages.probablyTolerated.code, messages.probably()],
  [failureToleranceMessages.disarmed.code, messages.noBecauseDisarmed()],
  [failureToleranceMessages.lowMemory.code, messages.lowMemory()],
]);

/** Returns whether a cluster tolerates the failure of any one node. */
export function toleranceVerdict(model: FleetModel, { entry, context }: ClusterStats): Verdict {
  if (hasLostQuorum(model, entry.id))
    return { label: commonMessages.no(), tone: 'fail', hint: quorumLossMessages.explanation() };
  if (context.staleReason !== null) return stale;
  if (entry.record.onlyMyGuests) return notMonitored;
  if (entry.record.mode === 'standalone') return notApplicable(messages.standalone());
  const tolerance = model.failureTolerance(entry.id);
  if (tolerance === undefined) return checkingVerdict(messages.calculating());
  const { cause, code, tone, badge, explanation } = tolerance;
  const toleranceLabel = cause === undefined ? toleranceLabels.get(code) : causeLabels[cause];
  const label =
    code === failureToleranceMessages.tolerated.code
      ? toleratedLabel(model, entry.id, model.index(entry.id).guestCounts.notManaged)
      : toleranceLabel;
  if (label === undefined)
    return (entry.record.configProgress === undefined ? unknown : checkingVerdict)(explanation);
  return { label, tone: tone === 'warn' ? tone : 'neutral', hint: `${badge}. ${explanation}` };
}

/** Returns the health of a cluster's Ceph. */
export function cephVerdict(model: FleetModel, { entry, context, storage }: ClusterStats): Verdict {
  if (entry.record.onlyMyGuests) return notMonitored;
  const { ceph } = entry.record;
  const state = ceph && cephState(ceph, model.offlineNodes(entry.id));
  if (context.staleReason !== null && !(state && isBlockedWithoutQuorum(model, entry.id, state)))
    return stale;
  if (ceph === null || state === null) {
    // If the storage list is unavailable, Ceph cannot be ruled out.
    return hasCephStorage(model, entry.id) || storage === null
      ? unknown(messages.valueUnknown())
      : notApplicable(messages.noCeph());
  }
  const { code, label, tone, explanation: hint } = state;
  if (tone === 'unknown')
    return (ceph.state === 'pending' || ceph.state === 'notLoaded' ? checkingVerdict : unknown)(hint);
  if (tone === 'off') return { label: messages.cephExternal(), tone, hint };
  if (code === cephStateMessages.check.code)
    return { label: tone === 'fail' ? messages.cephError() : messages.cephWarning(), tone, hint };
  return { label: capitalize(label), tone: tone === 'ok' ? 'neutral' : tone, hint };
}

/** Counts the guests of a cluster that are backed up. The color and the hint give the worst problem of the others. */
export function backupVerdict({
  entry,
  context,
  alarms,
  guests,
  health,
  backups: counts,
}: ClusterStats): Verdict {
  if (context.staleReason !== null) return stale;
  const { backups, onlyMyGuests } = entry.record;
  if (onlyMyGuests) return notMonitored;
  const { ok, total, missing, atRisk, awaitingFirst } = counts;
  const label = counts.unknown === total ? null : backedUpFraction(ok, total);
  const alarm = countedAlarms(alarms).find(
    ({ kind, advisory }) => advisory === undefined && alarmKind(kind).area === 'backups',
  );
  if (alarm !== undefined)
    return { label: label ?? alarmKind(alarm.kind).name, tone: alarm.tone, hint: staticHeadline(alarm) };
  if (guests?.total === 0) return notApplicable(messages.noGuests());
  const job = backups?.jobs?.map(backupJobState).find(({ tone }) => tone === 'warn');
  if (job !== undefined) return { label: label ?? job.label, tone: 'warn', hint: job.explanation };
  const cause = backups?.readFailure ?? backups?.unknown[0] ?? null;
  if (label === null)
    return (health.health === 'loading' ? checkingVerdict : unknown)(cause ?? messages.backupsUnknown());
  const hint = joinSentences(`${summarizeBackups({ ...counts, excluded: 0 })}.`, cause);
  if (missing > 0) return { label, hint, tone: 'warn', query: missingBackupQuery(awaitingFirst > 0) };
  if (atRisk > 0) return { label, hint, tone: 'warn', query: 'is:backup-at-risk' };
  const isComplete = counts.unknown === 0 && guests !== null && backups?.isComplete === true;
  return { label, hint, tone: isComplete ? 'neutral' : 'unknown' };
}

/** Formats how many guests are backed up: "11 / 12". */
export function backedUpFraction(ok: number, total: number): string {
  return messages.onlineOfTotal({ online: formatCount(ok), total: formatCount(total) });
}
