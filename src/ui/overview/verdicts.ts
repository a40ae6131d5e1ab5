import { formatAge, formatCount } from '../../base/format.ts';
import { capitalize, joinSentences } from '../../base/text.ts';
import type { Tone } from '../../contract/stateView.ts';
import { alarmKind } from '../../domain/alarms/alarmKinds.ts';
import { staticHeadline } from '../../domain/alarms/alarmText.ts';
import { missingBackupQuery } from '../../domain/backups/backupHealth.ts';
import { recordedHealthCounts } from '../../domain/backups/recordedHealthCounts.ts';
import { isBlockedWithoutQuorum } from '../../domain/effective/cephStorageState.ts';
import { quorumLossMessages } from '../../domain/effective/displayedStateMessages.ts';
import { hasLostQuorum } from '../../domain/effective/quorumLoss.ts';
import { hasCephStorage } from '../../domain/fleet/cephStorage.ts';
import type { FleetModel } from '../../domain/fleet/fleetModel.ts';
import { backupStateMessages } from '../../domain/states/backupStateMessages.ts';
import { cephStateMessages } from '../../domain/states/cephStateMessages.ts';
import { cephState } from '../../domain/states/cephStates.ts';
import { failureToleranceMessages } from '../../domain/states/failureToleranceMessages.ts';
import { quorumStateMessages } from '../../domain/states/quorumStateMessages.ts';
import type { ClusterStats } from '../../domain/summary/clusterStats.ts';
import { commonMessages } from '../text/commonMessages.ts';
import { toleratedLabel } from '../text/toleratedLabel.ts';
import { overviewMessages as messages } from './overviewMessages.ts';

/** Summarizes a cluster's quorum, failure tolerance, Ceph and backups for the cells of the Overview. */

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

/** Returns the present and expected votes of a cluster. */
export function votesVerdict({ context }: ClusterStats): Verdict {
  const { quorum, staleReason, cluster } = context;
  const { votes, expectedVotes: expected, state } = cluster.quorum;
  if (staleReason === 'stale' || staleReason === 'neverLoaded') return stale;
  if (cluster.onlyMyGuests) return notMonitored;
  if (state === 'standalone') return notApplicable(messages.standalone());
  if (quorum.tone === 'unknown') return unknown(quorum.explanation);
  const hasVotes = votes !== null && expected !== null;
  const tone = quorum.tone === 'ok' ? (hasVotes && votes < expected ? 'warn' : 'neutral') : quorum.tone;
  return {
    label: hasVotes ? messages.voteCounts({ votes, expected }) : quorum.shortLabel,
    tone,
    hint: quorum.label,
  };
}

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

/** Labels the worst of a cluster's backup alarms, job states and recorded guest results. */
export function backupVerdict(model: FleetModel, stats: ClusterStats, nowMs: number): Verdict {
  const { entry, context, alarms, guests } = stats;
  if (context.staleReason !== null) return stale;
  if (entry.record.onlyMyGuests) return notMonitored;
  for (const alarm of alarms) {
    const { area, name, isInformational } = alarmKind(alarm.kind);
    if (area === 'backups' && isInformational !== true)
      return { label: name, tone: alarm.tone, hint: staticHeadline(alarm) };
  }
  if (guests?.total === 0) return notApplicable(messages.noGuests());
  const { backups } = entry.record;
  if (backups?.jobs == null || backups.uncoveredCount === null || guests === null)
    return unknown(backups?.unknown[0] ?? messages.backupsUnknown());
  const { jobs, uncoveredCount: count, oldestSuccessMs } = backups;
  const hasJob = (expectedState: string): boolean => jobs.some(({ state }) => state === expectedState);
  for (const state of ['failed', 'stalled', 'missed', 'missing'] as const)
    if (hasJob(state))
      return {
        label: backupStateMessages[state](),
        tone: 'warn',
        hint: backupStateMessages[`${state}Explanation`](),
      };
  if (!backups.isComplete || hasJob('unknown'))
    return unknown(backups.unknown[0] ?? backupStateMessages.unknownExplanation());
  const {
    missing = 0,
    atRisk = 0,
    awaitingFirst = 0,
    unknown: uncheckedCount = 0,
  } = recordedHealthCounts(backups);
  // The totals above the table count these guests, so their row names them first.
  if (missing > 0)
    return {
      label: messages.withoutBackupCount({ count: formatCount(missing) }),
      tone: 'warn',
      hint: messages.backupsNotFound({ count: missing }),
      query: missingBackupQuery(awaitingFirst > 0),
    };
  // A guest without a job is at risk too, and has a more specific label.
  if (atRisk > count)
    return {
      label: messages.attentionCount({ count: formatCount(atRisk) }),
      tone: 'warn',
      hint: messages.backupsAtRiskHint({ count: atRisk }),
      query: 'is:backup-at-risk',
    };
  if (count > 0)
    return {
      label: messages.noJobCount({ count }),
      tone: 'notice',
      hint: messages.noJobHint({ count }),
      query: 'is:no-backup-job',
    };
  if (awaitingFirst > 0 || jobs.some(({ state, guestCount }) => state === 'notRun' && guestCount !== 0))
    return {
      label: backupStateMessages.notRun(),
      tone: 'notice',
      hint: backupStateMessages.notRunExplanation(),
    };
  if (uncheckedCount > 0)
    return {
      label: backupStateMessages.notChecked(),
      tone: 'notice',
      hint: messages.backupsNotChecked({ count: uncheckedCount }),
    };
  const oldest =
    oldestSuccessMs === null
      ? null
      : messages.oldestBackup({
          age: formatAge(nowMs - model.toLocalTime(entry.connection.id, oldestSuccessMs)),
        });
  return {
    label: backupStateMessages.ok(),
    tone: 'neutral',
    hint: joinSentences(messages.backupsOk(), oldest),
  };
}
