import type { Outcome } from '../../../contract/intent/outcome.ts';

/** Derives the outcome of a change from the observed state and from what Proxmox reported. */

/**
 * How much of the desired state is visible in Proxmox. `pending`: all of it, but some only after the next start.
 * `unknown`: it cannot be read, or may be another user's change.
 */
export type ObservedState = 'all' | 'pending' | 'partial' | 'none' | 'unknown';

/** Proxmox's result for the call. `noReply`: the response was lost, and there is no task for it. */
export type ReportedResult = 'success' | 'warnings' | 'error' | 'noReply';

/** Determines the outcome of a change in Proxmox. All outcomes are derived here. */
export function deriveOutcome(observed: ObservedState, reported: ReportedResult): Outcome {
  switch (observed) {
    case 'all':
      return reported === 'warnings' || reported === 'error' ? 'done_with_warnings' : 'done';
    case 'pending':
      // A value that Proxmox failed to apply also stays pending, and may fail again at the next start.
      return reported === 'error' ? 'partly_done' : 'waits_for_restart';
    case 'partial':
      return 'partly_done';
    case 'none':
      // A change that Proxmox reported as done but does not show may still appear, or may have been reverted.
      return reported === 'error' || reported === 'noReply' ? 'refused' : 'unknown';
    case 'unknown':
      return 'unknown';
  }
}

/** The result of a change: its outcome, and the corresponding proxbox-api status. */
export interface ChangeResult {
  /** `null` if the step was skipped. */
  readonly outcome: Outcome | null;
  readonly status: 'succeeded' | 'failed' | 'outcome_unknown' | 'skipped' | 'cancelled';
  readonly reason: string | null;
  readonly message: string;
}

const statusByOutcome: Readonly<Record<Outcome, Pick<ChangeResult, 'status' | 'reason'>>> = {
  done: { status: 'succeeded', reason: null },
  done_with_warnings: { status: 'succeeded', reason: 'task_warnings' },
  waits_for_restart: { status: 'succeeded', reason: 'waits_for_restart' },
  refused: { status: 'failed', reason: 'proxmox_error' },
  partly_done: { status: 'failed', reason: 'partly_done' },
  unknown: { status: 'outcome_unknown', reason: 'outcome_unknown' },
};

/**
 * Builds the result of a change.
 *
 * @param reason overrides the outcome's default reason
 */
export function changeResult(
  observed: ObservedState,
  reported: ReportedResult,
  message: string,
  reason: string | null | undefined = undefined,
): ChangeResult {
  const outcome = deriveOutcome(observed, reported);
  const { status, reason: defaultReason } = statusByOutcome[outcome];
  return { outcome, status, reason: reason === undefined ? defaultReason : reason, message };
}
