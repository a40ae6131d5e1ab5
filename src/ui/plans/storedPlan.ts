import type { IntentDocument } from '../../contract/intent/intentDocument.ts';
import type { PlanReply } from '../../contract/intent/plan.ts';
import type { ClusterEntry, FleetModel } from '../../domain/fleet/fleetModel.ts';
import { captureGuestStates, describeStateChange, type GuestStates } from './guestStateChanges.ts';
import { isSameData } from './planDiagnostics.ts';
import type { PlanStatus } from './planStates.ts';

/** Stores a plan with its inputs, and determines whether it is still valid. */

/** A plan with the document and guest states that it was created from. */
export interface StoredPlan {
  readonly plan: PlanReply;
  readonly document: IntentDocument;
  readonly clusterId: string;
  /** In local time; `null` if the server reported no expiration. */
  readonly expiresAtMs: number | null;
  readonly guestStates: GuestStates;
  readonly stateChange: string | null;
  /** `sending` until the server accepts or rejects the plan. */
  readonly usage: 'none' | 'sending' | 'applied';
}

/** Stores a newly received plan along with the current states of its guests. */
export function storePlan(
  plan: PlanReply,
  document: IntentDocument,
  entry: ClusterEntry,
  model: FleetModel,
  nowMs: number,
): StoredPlan {
  return {
    plan,
    document,
    clusterId: entry.id,
    expiresAtMs: expiryOf(plan, nowMs, model.clockOffsetMs(entry.connection.id)),
    guestStates: captureGuestStates(model, entry.id, plan.verdicts),
    stateChange: null,
    usage: 'none',
  };
}

/** Returns the plan marked as outdated if one of its guests has changed; otherwise the same object. */
export function detectStateChange(planned: StoredPlan, model: FleetModel): StoredPlan {
  if (planned.stateChange !== null || planned.usage !== 'none') return planned;
  // Stale data cannot show that a guest was changed or deleted.
  if (model.staleReason(planned.clusterId) !== null || model.cluster(planned.clusterId) === undefined)
    return planned;
  const stateChange = describeStateChange(
    planned.guestStates,
    captureGuestStates(model, planned.clusterId, planned.plan.verdicts),
  );
  return stateChange === null ? planned : { ...planned, stateChange };
}

/** The inputs that determine the status of a plan. */
export interface PlanStatusInput {
  readonly planned: StoredPlan | null;
  /** `null` unless a plan request is in progress. */
  readonly planningSinceMs: number | null;
  /** The error of the last plan request. */
  readonly failure: string | null;
  /** The current document; `null` while it has errors. */
  readonly document: IntentDocument | null;
  readonly nowMs: number;
}

/** Returns the current status of a plan. */
export function planStatus(input: PlanStatusInput): PlanStatus {
  const { planned, planningSinceMs, failure, document, nowMs } = input;
  if (planningSinceMs !== null) return { kind: 'planning', sinceMs: planningSinceMs };
  if (planned === null) return failure === null ? { kind: 'none' } : { kind: 'failed', message: failure };
  if (planned.usage !== 'none') return { kind: planned.usage };
  if (document === null) return { kind: 'unreadable' };
  if (!isSameData(document, planned.document)) return { kind: 'documentChanged' };
  if (planned.expiresAtMs !== null && nowMs >= planned.expiresAtMs)
    return { kind: 'expired', sinceMs: planned.expiresAtMs };
  return planned.stateChange === null
    ? { kind: 'ready' }
    : { kind: 'moved', description: planned.stateChange };
}

/** Counts the plan's lifetime from its arrival where possible, so that clock skew does not matter. */
function expiryOf(plan: PlanReply, nowMs: number, clockOffsetMs: number): number | null {
  if (plan.expires_at === null) return null;
  if (plan.created_at !== null) return nowMs + (plan.expires_at - plan.created_at) * 1000;
  return plan.expires_at * 1000 + clockOffsetMs;
}
