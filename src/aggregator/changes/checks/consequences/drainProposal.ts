import type { DrainPlan } from '../../../../contract/operate/drain.ts';
import type { OperationStep } from '../../../../contract/operate/operationRoutes.ts';
import type { ClusterSnapshot } from '../../../../ha/prediction/clusterSnapshot.ts';
import { sidOf } from '../../../../ha/prediction/guestIds.ts';
import { simulateDrain } from '../../../../ha/prediction/simulateRounds.ts';
import type { Proposal } from './proposal.ts';

/** Returns the migrations of a drain, including those that HA makes in maintenance mode and those left to the user. */
export function drainProposal(
  { steps }: DrainPlan,
  node: string,
  snapshot: ClusterSnapshot | null,
): Proposal {
  const needsHa = snapshot !== null && steps.some(({ action }) => action === 'maintenance');
  const records = needsHa ? simulateDrain(snapshot, node).round.records : {};
  return {
    guests: [],
    steps: steps.flatMap((step): OperationStep[] => {
      const target =
        step.action === 'maintenance' ? records[sidOf(step)]?.node : (step.target ?? step.possible_target);
      return target === undefined ? [] : [{ operation: 'migrate', vmid: step.vmid, options: { target } }];
    }),
  };
}
