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

/** The steps of a drain plan, by the ID of their guest. */
export type PlannedSteps = ReadonlyMap<string, DrainStep>;

/**
 * Returns the steps of a plan that still apply. A drain migrates most HA guests itself, so its steps replace the
 * prediction for maintenance mode, except where HA is already moving guests.
 */
export function plannedSteps(
  { node, drain, resources, remainingGuests }: MaintenanceReadiness,
  plan: DrainPlan | undefined,
): PlannedSteps {
  const undrained = resources.filter(
    ({ from, outcome }) =>
      from === node && outcome !== 'waits' && (outcome !== 'moves' || drain.state === 'inUse'),
  );
  const sids = new Set([...undrained, ...remainingGuests].map(({ sid }) => sid));
  return new Map(plan?.steps.flatMap((step) => (sids.has(sidOf(step)) ? [[sidOf(step), step]] : [])));
}

/** Whether the drain, and not HA, decides what happens to a guest. */
export function isHandledByDrain(step: DrainStep | undefined): boolean {
  return step?.action === 'migrate' || step?.action === 'shutdown' || step?.action === 'undecided';
}

/** Applies the steps of a drain to the predicted rows, and to the load of the other nodes. */
export function withDrainPlan(
  snapshot: ClusterSnapshot,
  { node, resources, targets }: MaintenanceReadiness,
  rows: readonly GuestOutcome[],
  steps: PlannedSteps,
): { readonly rows: readonly GuestOutcome[]; readonly targets: TargetNode[] } {
  if (steps.size === 0) return { rows, targets };
  const migrations = [...steps].flatMap(([sid, { action, name, target }]): ResourceOutcome[] =>
    action === 'migrate' ? [{ sid, name, from: node, outcome: 'moves', to: target, reason: null }] : [],
  );
  const guests = guestsBySid(snapshot.guests);
  return {
    rows: rows.map((row) => plannedRow(row, steps.get(row.id))),
    targets: predictTargetLoads(snapshot.nodes, (sid) => guests.get(sid), new Set([node]), [
      ...resources.filter(({ sid }) => !isHandledByDrain(steps.get(sid))),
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
  const tone = row.state.tone === 'fail' ? 'fail' : 'warn';
  return { ...row, to: null, reason, state: stateView(label, tone, 'warning', reason) };
}
