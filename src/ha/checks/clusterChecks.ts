import { isChangeTimeKnown } from '../../contract/model/changeTime.ts';
import type { ClusterSnapshot } from '../prediction/clusterSnapshot.ts';
import { checkMessages } from './checkMessages.ts';
import { type CheckResult, type FindingsInput, findingId, subjectsOf, titleFields } from './finding.ts';
import { missingDataMessages } from './missingDataMessages.ts';

/** Cluster-wide HA checks: the number of votes, and how long HA has been disarmed. */

const emptyResult: CheckResult = { findings: [], missingInputs: [] };

/** Reports a cluster with only two votes, which loses quorum if either node fails. */
export function checkTwoVotes({ cluster: { mode, quorum } }: ClusterSnapshot): CheckResult {
  if (mode !== 'cluster') return emptyResult;
  const { expectedVotes, device } = quorum;
  if (device.state === 'unknown')
    return { ...emptyResult, missingInputs: [missingDataMessages.quorumDeviceMissing()] };
  if (expectedVotes === null)
    return { ...emptyResult, missingInputs: [missingDataMessages.expectedVotesMissing()] };
  if (device.state !== 'none' || expectedVotes !== 2) return emptyResult;
  return {
    findings: [
      {
        id: 'two-votes',
        code: 'two-votes',
        severity: 'information',
        ...titleFields(checkMessages.twoVotesTitle.message()),
        explanation: checkMessages.twoVotes(),
        nextStep: checkMessages.twoVotesStep(),
        subjects: subjectsOf({}),
      },
    ],
    missingInputs: [],
  };
}

/** Reports HA that has been disarmed for longer than the limit. */
export function checkDisarmedTooLong({ snapshot, nowMs, disarmedLimitMs }: FindingsInput): CheckResult {
  const { state, sinceMs, lastArmedMs } = snapshot.cluster.fencing;
  if (state === 'unknown') return { ...emptyResult, missingInputs: [missingDataMessages.armStateMissing()] };
  if (state !== 'disarmed' && state !== 'disarming') return emptyResult;
  if (sinceMs === null) return { ...emptyResult, missingInputs: [missingDataMessages.disarmTimeMissing()] };
  if (nowMs - sinceMs < disarmedLimitMs)
    return isChangeTimeKnown(sinceMs, lastArmedMs)
      ? emptyResult
      : { ...emptyResult, missingInputs: [missingDataMessages.disarmedBeforeMonitoring()] };
  const minutes = Math.round(disarmedLimitMs / 60_000);
  return {
    findings: [
      {
        id: findingId('disarmed-too-long'),
        code: 'disarmed-too-long',
        severity: 'error',
        ...titleFields(checkMessages.disarmedTooLongTitle.message({ minutes })),
        explanation: checkMessages.disarmedTooLong(),
        nextStep: checkMessages.disarmedTooLongStep(),
        subjects: subjectsOf({}),
      },
    ],
    missingInputs: [],
  };
}

/**
 * Returns when the disarm limit will be reached, on the server's clock. Returns `null` if HA is armed or the limit
 * has passed.
 */
export function disarmLimitReachedAtMs({ snapshot, nowMs, disarmedLimitMs }: FindingsInput): number | null {
  const { state, sinceMs } = snapshot.cluster.fencing;
  if ((state !== 'disarmed' && state !== 'disarming') || sinceMs === null) return null;
  const limitAtMs = sinceMs + disarmedLimitMs;
  return limitAtMs > nowMs ? limitAtMs : null;
}
