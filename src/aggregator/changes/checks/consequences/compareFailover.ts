import type { RankedMessage } from '../../../../contract/operate/findingCatalog.ts';
import { evaluateFailureTolerance } from '../../../../domain/states/failureTolerance.ts';
import type { ClusterSnapshot } from '../../../../ha/prediction/clusterSnapshot.ts';
import { unreportedInputs } from '../../../../ha/prediction/missingInputs.ts';
import { compareCapacity } from './compareCapacity.ts';
import { compareRecovery } from './compareRecovery.ts';
import { type FailureScenarios, simulateFailures } from './failureScenarios.ts';
import { withGuests, withPlannedLoad } from './guestRecords.ts';
import type { GuestTransition } from './guestTransitions.ts';
import { haEffectMessages } from './haEffectMessages.ts';
import type { ClusterEffect } from './proposal.ts';

/** Compares the failure tolerance before and after a change, with one run of What If for each. */

export interface FailoverComparison {
  readonly consequences: readonly ClusterEffect[];
  /** Says how the tolerance of one failed node changes; `null` if that was not simulated. */
  readonly summary: RankedMessage | null;
}

/**
 * @param changed the cluster with its new HA configuration.
 * @param failedNodes the nodes that fail together. Default: each node fails alone.
 */
export async function compareFailover(
  current: ClusterSnapshot,
  changed: ClusterSnapshot,
  transitions: readonly GuestTransition[],
  failedNodes?: readonly string[],
): Promise<FailoverComparison> {
  if (current.nodes.length === 1 || current.resources.length + changed.resources.length === 0)
    return { consequences: [], summary: null };
  const planned = withPlannedLoad(current, withGuests(changed, transitions, 'after'), transitions);
  const before = await simulateFailures(current, failedNodes);
  const after = await simulateFailures(planned, failedNodes);
  const stranded = compareRecovery(before, after, transitions);
  const isReported = ({ vmid, code }: ClusterEffect) =>
    stranded.some((other) => other.vmid === vmid && other.code === code);
  return {
    consequences: [
      ...stranded,
      ...compareCapacity(before, after, transitions).filter((found) => !isReported(found)),
    ],
    summary: failedNodes === undefined ? summarize(before, after) : null,
  };
}

function summarize(before: FailureScenarios, after: FailureScenarios): RankedMessage {
  const old = evaluateFailureTolerance(before.predictions, unreportedInputs(before.snapshot));
  const { label, explanation } = evaluateFailureTolerance(
    after.predictions,
    unreportedInputs(after.snapshot),
  );
  const describe = old.label === label ? haEffectMessages.toleranceStays : haEffectMessages.toleranceChanges;
  return describe.ranked({ before: old.label, after: label, explanation });
}
