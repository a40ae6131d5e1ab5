import type { IntentRun } from '../../contract/intent/run.ts';
import { type ApplyRequest, type IntentApi, IntentRejectedError } from '../changes/intentApi.ts';
import { applyBlockerMessages } from './applyBlockerMessages.ts';
import { messageOf, PlanError } from './planError.ts';

/** Submits a plan to the server, and handles a lost response. */

/**
 * The result of submitting a plan. If the server cannot be reached to find out, the run counts as started, with an
 * unknown state.
 */
export type SubmitResult =
  | { readonly kind: 'started'; readonly initialRun: IntentRun | null }
  | { readonly kind: 'refused'; readonly error: IntentRejectedError }
  | { readonly kind: 'notStarted'; readonly error: PlanError };

/**
 * Submits a plan. If the connection is lost, the run is looked up by its ID, so that it is neither lost nor started
 * twice.
 */
export async function submitPlan(
  api: IntentApi,
  cluster: string,
  request: ApplyRequest,
): Promise<SubmitResult> {
  try {
    return { kind: 'started', initialRun: await api.apply(cluster, request) };
  } catch (error) {
    if (error instanceof IntentRejectedError) return { kind: 'refused', error };
    if (!(await isUnknownToServer(api, request.runUuid))) return { kind: 'started', initialRun: null };
    return {
      kind: 'notStarted',
      error: new PlanError(applyBlockerMessages.runNotStarted({ error: messageOf(error) })),
    };
  }
}

/** Whether the server confirms that it does not know the run. A failed request confirms nothing. */
async function isUnknownToServer(api: IntentApi, runUuid: string): Promise<boolean> {
  try {
    return (await api.run(runUuid)) === null;
  } catch {
    return false;
  }
}
