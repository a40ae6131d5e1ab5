import type { IntentDocument } from '../../contract/intent/intentDocument.ts';
import type { PlanReply } from '../../contract/intent/plan.ts';
import type { ClusterEntry, FleetModel } from '../../domain/fleet/fleetModel.ts';
import { movedSince, type SeenGuests, seenGuests } from './movedState.ts';
import { sameData } from './planFindings.ts';
import type { PlanStatus } from './planStates.ts';

/** Stores a plan with its inputs, and determines whether it is still valid. */

/** A plan with the document and guest states that it was created from. */
export interface Planned {
  readonly plan: PlanReply;
  readonly document: IntentDocument;
  readonly clusterId: string;
  /** In local time; `null` if the server reported no expiration. */
  readonly expiresAtMs: number | null;
  readonly seen: SeenGuests;
  readonly moved: string | null;
  /** `sending` until the server accepts or rejects the plan. */
  readonly use: 'none' | 'sending' | 'applied';
}

/** Stores a newly received plan along with the current states of its guests. */
export function takePlan(
  plan: PlanReply,
  document: IntentDocument,
  entry: ClusterEntry,
  model: FleetModel,
  nowMs: number,
): Planned {
  return {
    plan,
    document,
    clusterId: entry.id,
    expiresAtMs: expiryOf(plan, nowMs, model.clockOffsetMs(entry.connection.id)),
    seen: seenGuests(model, entry.id, plan.verdicts),
    moved: null,
    use: 'none',
  };
}

/** Returns the plan marked as outdated if one of its guests has changed; otherwise the same object. */
export function noteMoved(planned: Planned, model: FleetModel): Planned {
  if (planned.moved !== null || planned.use !== 'none') return planned;
  // Stale data cannot show that a guest was changed or deleted.
  if (model.lastKnown(planned.clusterId) !== null || model.cluster(planned.clusterId) === undefined)
    return planned;
  const moved = movedSince(planned.seen, seenGuests(model, planned.clusterId, planned.plan.verdicts));
  return moved === null ? planned : { ...planned, moved };
}

/** The inputs that determine the status of a plan. */
export interface PlanStatusInput {
  readonly planned: Planned | null;
  /** `null` unless a plan request is in progress. */
  readonly planningSinceMs: number | null;
  /** The error of the last plan request. */
  readonly failure: string | null;
  /** The current document; `null` while it has errors. */
  readonly document: IntentDocument | null;
  readonly nowMs: number;
}

/** Returns the current status of a plan. */
export function planStatus(facts: PlanStatusInput): PlanStatus {
  const { planned, planningSinceMs, failure, document, nowMs } = facts;
  if (planningSinceMs !== null) return { kind: 'planning', sinceMs: planningSinceMs };
  if (planned === null) return failure === null ? { kind: 'none' } : { kind: 'failed', message: failure };
  if (planned.use !== 'none') return { kind: planned.use };
  if (document === null) return { kind: 'unreadable' };
  if (!sameData(document, planned.document)) return { kind: 'documentChanged' };
  if (planned.expiresAtMs !== null && nowMs >= planned.expiresAtMs)
    return { kind: 'expired', sinceMs: planned.expiresAtMs };
  return planned.moved === null ? { kind: 'ready' } : { kind: 'moved', what: planned.moved };
}

/** Counts the plan's lifetime from its arrival where possible, so that clock skew does not matter. */
function expiryOf(plan: PlanReply, nowMs: number, clockOffsetMs: number): number | null {
  if (plan.expires_at === null) return null;
  if (plan.created_at !== null) return nowMs + (plan.expires_at - plan.created_at) * 1000;
  return plan.expires_at * 1000 + clockOffsetMs;
}
