import type { Disposable } from '../../base/lifecycle.ts';
import type { IntentDiff } from '../../contract/intent/diff.ts';
import type { PlanReply } from '../../contract/intent/plan.ts';
import type { IntentRun, RunItem } from '../../contract/intent/run.ts';
import type { OperationStep } from '../../contract/operate/operationRoutes.ts';
import type { RiskKind } from '../../contract/operate/risks.ts';

/**
 * The server API for planning and applying changes. Its promises reject with errors whose messages can be shown to
 * the user.
 */
export interface IntentApi {
  plan(cluster: string, diffs: readonly IntentDiff[], isReadOnly?: boolean): Promise<PlanReply>;
  /** Starts a run for a plan. Idempotent for the same `run_uuid`. */
  apply(cluster: string, request: ApplyRequest): Promise<IntentRun>;
  /** Returns a run by its ID; `null` if the server does not know it. */
  run(runUuid: string): Promise<IntentRun | null>;
  cancelRun(runUuid: string): Promise<IntentRun>;
  followRun(runUuid: string, handlers: RunHandlers): Disposable;
}

export interface ApplyRequest {
  readonly runUuid: string;
  readonly diffs: readonly IntentDiff[];
  readonly planHash: string;
  readonly acceptedRisks: readonly RiskKind[];
}

/** The server API for plans and for operations on guests, nodes and HA. */
export interface OperationsApi extends IntentApi {
  /** Starts a run. Idempotent for the same `run_uuid`. */
  operate(cluster: string, request: OperateRequest): Promise<IntentRun>;
}

export interface OperateRequest {
  readonly runUuid: string;
  readonly steps: readonly OperationStep[];
  /** Number of steps that run concurrently. Defaults to 1. */
  readonly concurrency?: number;
  /** The `node` of the drain plan that the steps come from. */
  readonly drainNode?: string;
}

export interface RunHandlers {
  readonly onRun: (run: IntentRun) => void;
  readonly onItem: (item: RunItem) => void;
  /**
   * Called once, unless the subscription was disposed first. The argument is the error, or `null` if the stream ended
   * normally.
   */
  readonly onEnd: (failure: string | null) => void;
}

/** Thrown when the server received a request and rejected it, so no changes were made. */
export class IntentRejectedError extends Error {
  /** A stable code such as `plan_expired`; `null` if the server sent none. */
  readonly reason: string | null;

  constructor(message: string, reason: string | null) {
    super(message);
    this.name = 'IntentRejectedError';
    this.reason = reason;
  }
}
