import type { IntentRun } from '../../contract/intent/run.ts';
import { type ApplyRequest, type IntentPort, IntentRejectedError } from '../changes/intentPort.ts';
import { applyBlockerMessages } from './applyBlockerMessages.ts';
import { messageOf, NotDone } from './notDone.ts';

/**
 * The result of submitting a plan. If the server cannot be reached to find out, the run counts as started, with an
 * unknown state.
 */
export type Sent =
  | { readonly kind: 'begun'; readonly first: IntentRun | null }
  | { readonly kind: 'refused'; readonly error: IntentRejectedError }
  | { readonly kind: 'notBegun'; readonly error: NotDone };

/**
 * Submits a plan. If the connection is lost, the run is looked up by its ID, so that it is neither lost nor started
 * twice.
 */
export async function submitApply(port: IntentPort, cluster: string, request: ApplyRequest): Promise<Sent> {
  try {
    return { kind: 'begun', first: await port.apply(cluster, request) };
  } catch (error) {
    if (error instanceof IntentRejectedError) return { kind: 'refused', error };
    if (!(await isUnknownThere(port, request.runUuid))) return { kind: 'begun', first: null };
    return {
      kind: 'notBegun',
      error: new NotDone(applyBlockerMessages.runNotStarted({ error: messageOf(error) })),
    };
  }
}

/** Whether the server confirms that it does not know the run. A failed request confirms nothing. */
async function isUnknownThere(port: IntentPort, runUuid: string): Promise<boolean> {
  try {
    return (await port.run(runUuid)) === null;
  } catch {
    return false;
  }
}
