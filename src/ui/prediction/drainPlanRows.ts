import { plainText } from '../../base/text.ts';
import type { MaintenanceReadiness } from '../../contract/model/maintenance.ts';
import type { ResourceOutcome, TargetNode } from '../../contract/model/whatIf.ts';
import type { DrainPlan, DrainStep } from '../../contract/operate/drain.ts';
import { stateView } from '../../domain/states/states.ts';
import type { ClusterSnapshot } from '../../ha/prediction/clusterSnapshot.ts';
import { guestsBySid, sidOf } from '../../ha/prediction/guestIds.ts';
import { predictTargetLoads } from '../../ha/prediction/targetLoads.ts';
import { predictionPageMessages as messages } from './predictionPageMessages.ts';
import type { GuestOutcome } from './predictionReport.ts';

/** Adds what the aggregator's drain plan says about the guests that HA does not move, and the load that they cause. */
export function withDrainPlan(
  snapshot: ClusterSnapshot,
  { node, resources, remainingGuests, targets }: MaintenanceReadiness,
  rows: readonly GuestOutcome[],
  plan: DrainPlan | undefined,
): { readonly rows: readonly GuestOutcome[]; readonly targets: TargetNode[] } {
  if (plan === undefined) return { rows, targets };
  const remaining = new Set(remainingGuests.map(({ sid }) => sid));
  const steps = new Map(
    plan.steps.flatMap((step) => (remaining.has(sidOf(step)) ? [[sidOf(step), step]] : [])),
  );
  const migrations = [...steps].flatMap(([sid, { action, name, target }]): ResourceOutcome[] =>
    action === 'migrate' ? [{ sid, name, from: node, outcome: 'moves', to: target, reason: null }] : [],
  );
  const guests = guestsBySid(snapshot.guests);
  return {
    rows: rows.map((row) => plannedRow(row, steps.get(row.id))),
    targets: predictTargetLoads(snapshot.nodes, (sid) => guests.get(sid), new Set([node]), [
      ...resources,
      ...migrations,
    ]),
  };
}

function plannedRow(row: GuestOutcome, step: DrainStep | undefined): GuestOutcome {
  if (step?.action === 'migrate' && step.target !== null) {
    const label = messages.drainMigrates.message({ node: plainText(step.target, 60) });
    return { ...row, to: step.target, state: stateView(label, 'busy', 'arrow-swap', row.reason) };
  }
  if (step?.action !== 'shutdown' && step?.action !== 'undecided') return row;
  const reason = plainText(step.reason ?? row.reason, 200);
  const label = step.action === 'shutdown' ? messages.drainShutsDown : messages.drainAsks;
  return { ...row, reason, state: stateView(label, 'warn', 'warning', reason) };
}
