import type { IntentDocument } from '../../contract/intent/intentDocument.ts';
import type { PlanReply } from '../../contract/intent/plan.ts';
import type { ClusterEntry, FleetModel } from '../../domain/fleet/fleetModel.ts';
import { captureGuestStates, describeStateChange, type GuestStates } from './guestStateChanges.ts';
import { isJsonEqual } from './planDiagnostics.ts';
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
  readonly applyState: 'none' | 'sending' | 'applied';
}

/** Stores a newly received plan along with the current states of its guests. */
export function createStoredPlan(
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
    applyState: 'none',
  };
}

/** Returns the plan marked as outdated if one of its guests has changed; otherwise the same object. */
export function detectStateChange(storedPlan: StoredPlan, model: FleetModel): StoredPlan {
  if (storedPlan.stateChange !== null || storedPlan.applyState !== 'none') return storedPlan;
  // Stale data cannot show that a guest was changed or deleted.
  if (model.staleReason(storedPlan.clusterId) !== null || model.cluster(storedPlan.clusterId) === undefined)
    return storedPlan;
  const stateChange = describeStateChange(
    storedPlan.guestStates,
    captureGuestStates(model, storedPlan.clusterId, storedPlan.plan.verdicts),
  );
  return stateChange === null ? storedPlan : { ...storedPlan, stateChange };
}

/** The inputs that determine the status of a plan. */
export interface PlanStatusInput {
  readonly storedPlan: StoredPlan | null;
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
  const { storedPlan, planningSinceMs, failure, document, nowMs } = input;
  if (planningSinceMs !== null) return { kind: 'planning', sinceMs: planningSinceMs };
  if (storedPlan === null) return failure === null ? { kind: 'none' } : { kind: 'failed', message: failure };
  if (storedPlan.applyState !== 'none') return { kind: storedPlan.applyState };
  if (document === null) return { kind: 'documentErrors' };
  if (!isJsonEqual(document, storedPlan.document)) return { kind: 'documentChanged' };
  if (storedPlan.expiresAtMs !== null && nowMs >= storedPlan.expiresAtMs)
    return { kind: 'expired', sinceMs: storedPlan.expiresAtMs };
  return storedPlan.stateChange === null
    ? { kind: 'ready' }
    : { kind: 'clusterChanged', description: storedPlan.stateChange };
}

/** Counts the plan's lifetime from its arrival where possible, so that clock skew does not matter. */
function expiryOf(plan: PlanReply, nowMs: number, clockOffsetMs: number): number | null {
  if (plan.expires_at === null) return null;
  if (plan.created_at !== null) return nowMs + (plan.expires_at - plan.created_at) * 1000;
  return plan.expires_at * 1000 + clockOffsetMs;
}
