import { formatNameList } from '../../base/format.ts';
import { plainText } from '../../base/text.ts';
import type { IntentRun, RunItem } from '../../contract/intent/run.ts';
import type { StateView } from '../../contract/stateView.ts';
import { timedText } from '../../contract/timedText.ts';
import { notReportedState, stateView } from '../../domain/states/states.ts';
import { formatGuestLabel } from './planText.ts';
import { runStateMessages } from './runStateMessages.ts';

/** Maps runs and their items to display states. */

/** Returns the state of a run item. `sinceMs` is its start, in local time. */
export function runItemState(
  item: Pick<RunItem, 'status' | 'outcome'>,
  sinceMs: number | null = null,
): StateView {
  const outcome = outcomeState(item.outcome);
  if (outcome !== null && isItemFinished(item)) return outcome;
  switch (item.status) {
    case 'queued':
      return stateView(
        runStateMessages.waiting,
        'off',
        'circle-large-outline',
        runStateMessages.waitingExplanation(),
      );
    case 'running':
      return stateView(
        runStateMessages.running,
        'busy',
        'sync',
        runStateMessages.runningExplanation(),
        null,
        sinceMs,
      );
    case 'succeeded':
      return stateView(
        runStateMessages.completed,
        'neutral',
        'pass',
        runStateMessages.completedExplanation(),
      );
    case 'skipped':
      return stateView(
        runStateMessages.noChange,
        'off',
        'circle-slash',
        runStateMessages.noChangeExplanation(),
      );
    case 'not_implemented':
      return stateView(
        runStateMessages.notSupported,
        'warn',
        'circle-slash',
        runStateMessages.notSupportedExplanation(),
      );
    case 'cancelled':
      return stateView(
        runStateMessages.canceled,
        'off',
        'circle-slash',
        runStateMessages.canceledExplanation(),
      );
    case 'failed':
      return stateView(
        runStateMessages.failed,
        'fail',
        'error',
        runStateMessages.failedExplanation(),
        runStateMessages.seeMessage(),
      );
    case 'outcome_unknown':
      return stateView(
        runStateMessages.outcomeUnknown,
        'unknown',
        'question',
        runStateMessages.outcomeUnknownExplanation(),
        runStateMessages.checkGuestBeforeRetry(),
      );
    case 'delete-pending-approval':
      return stateView(
        runStateMessages.approvalRequested,
        'notice',
        'inbox',
        runStateMessages.approvalRequestedExplanation(),
        runStateMessages.openRequest(),
      );
    case 'unknown':
      return notReportedState(runStateMessages.itemStateNotReported());
  }
}

/** Returns the state for an outcome that is more specific than the item's status; otherwise `null`. */
export function outcomeState(outcome: RunItem['outcome']): StateView | null {
  switch (outcome) {
    case 'done_with_warnings':
      return stateView(
        runStateMessages.completedWithWarnings,
        'warn',
        'warning',
        runStateMessages.completedExplanation(),
        runStateMessages.seeTaskLog(),
      );
    case 'waits_for_restart':
      return stateView(
        runStateMessages.pendingRestart,
        'notice',
        'debug-restart',
        runStateMessages.pendingRestartExplanation(),
        runStateMessages.restartGuest(),
      );
    case 'refused':
      return stateView(
        runStateMessages.rejected,
        'fail',
        'error',
        runStateMessages.rejectedExplanation(),
        runStateMessages.seeMessage(),
      );
    case 'partly_done':
      return stateView(
        runStateMessages.partiallyCompleted,
        'fail',
        'error',
        runStateMessages.partiallyCompletedExplanation(),
        runStateMessages.seeMessage(),
      );
    default:
      return null;
  }
}

/** Whether an item succeeded, needed no change, or created an approval request. */
export function isItemSuccessful(item: Pick<RunItem, 'status'>): boolean {
  return (
    item.status === 'succeeded' || item.status === 'skipped' || item.status === 'delete-pending-approval'
  );
}

/** Whether all items of a run were successful and had no warnings. */
export function isRunSuccessful({ results }: Pick<IntentRun, 'results'>): boolean {
  return results.every((item) => isItemSuccessful(item) && item.outcome !== 'done_with_warnings');
}

/** Whether an item has a final status. */
export function isItemFinished(item: Pick<RunItem, 'status'>): boolean {
  return item.status !== 'queued' && item.status !== 'running' && item.status !== 'unknown';
}

/** Returns why the next step of a run has not started; `null` if no step is blocked. */
export function waitingMessage({ results }: Pick<IntentRun, 'results'>): string | null {
  const message = results.find((item) => item.status === 'queued' && item.message !== null)?.message ?? null;
  return message === null ? null : plainText(message);
}

/** Whether a run is a finished drain that may have left guests on its node. */
export function isDrainIncomplete(run: IntentRun): run is IntentRun & { readonly drain_node: string } {
  return run.state === 'done' && run.drain_node != null && run.remaining_guests?.length !== 0;
}

/** Returns the overall state of a run. `sinceMs` is its start, in local time. */
export function runState(run: IntentRun, sinceMs: number | null = null): StateView {
  if (run.state === 'queued')
    return stateView(runStateMessages.queued, 'busy', 'clock', runStateMessages.queuedExplanation());
  if (run.state === 'running') return activeRunState(run, sinceMs);
  if (run.state === 'unknown') return notReportedState(runStateMessages.runStateNotReported());
  if (isDrainIncomplete(run)) {
    const node = plainText(run.drain_node, 63);
    const explanation =
      run.remaining_guests == null
        ? runStateMessages.drainGuestsUnknown({ node })
        : runStateMessages.drainGuestsRemain({
            node,
            guests: formatNameList(run.remaining_guests.map(formatGuestLabel), 5),
          });
    return stateView(
      runStateMessages.drainIncomplete,
      'warn',
      'warning',
      explanation,
      runStateMessages.drainAgain(),
    );
  }
  switch (run.overall) {
    case 'succeeded':
      return succeededRunState(run);
    case 'partial':
      return partialRunState(run);
    case 'failed':
      return run.results.some(({ outcome }) => outcome === 'partly_done')
        ? stateView(
            runStateMessages.partiallyCompleted,
            'fail',
            'error',
            runStateMessages.onlyPartiallyApplied(),
            runStateMessages.seeRows(),
          )
        : stateView(
            runStateMessages.failed,
            'fail',
            'error',
            runStateMessages.noneApplied(),
            runStateMessages.seeRows(),
          );
    case 'no_op':
      return stateView(
        runStateMessages.nothingToDo,
        'off',
        'pass',
        runStateMessages.nothingToDoExplanation(),
      );
    default:
      return notReportedState(runStateMessages.runResultNotReported());
  }
}

function activeRunState(run: IntentRun, sinceMs: number | null): StateView {
  const progress = { done: run.results.filter(isItemFinished).length, total: run.results.length };
  if (run.is_paused)
    return stateView(
      runStateMessages.runPaused.message(progress),
      'notice',
      'debug-pause',
      plainText(run.pause_reason ?? runStateMessages.runPausedExplanation()),
      runStateMessages.resumeOrCancel(),
    );
  const waitReason = waitingMessage(run);
  if (waitReason !== null)
    return stateView(runStateMessages.runWaiting.message(progress), 'notice', 'clock', waitReason);
  return {
    ...stateView(
      runStateMessages.runRunning.message(progress),
      'busy',
      'sync',
      runStateMessages.runRunningExplanation(),
      null,
      sinceMs,
    ),
    timedLabel: timedText((age) => runStateMessages.runRunningWithDuration({ age, ...progress })),
  };
}

function succeededRunState({ results }: IntentRun): StateView {
  if (results.some(({ outcome }) => outcome === 'done_with_warnings'))
    return stateView(
      runStateMessages.appliedWithWarnings,
      'warn',
      'warning',
      runStateMessages.appliedWithWarningsExplanation(),
      runStateMessages.seeTaskLog(),
    );
  const count = results.filter(({ outcome }) => outcome === 'waits_for_restart').length;
  return count > 0
    ? stateView(
        runStateMessages.appliedPendingRestart.message({ count }),
        'notice',
        'debug-restart',
        runStateMessages.appliedPendingRestartExplanation(),
      )
    : stateView(runStateMessages.applied, 'ok', 'pass-filled', runStateMessages.appliedExplanation());
}

function partialRunState({ results }: IntentRun): StateView {
  const total = results.length;
  const succeeded = results.filter(isItemSuccessful).length;
  const unknown = results.filter(({ status }) => status === 'outcome_unknown').length;
  if (unknown === total)
    return stateView(
      runStateMessages.outcomeUnknown,
      'unknown',
      'question',
      runStateMessages.runOutcomeUnknownExplanation(),
      runStateMessages.seeRowsAndGuests(),
    );
  return stateView(
    succeeded === 0
      ? runStateMessages.notAppliedAsPlanned.message({ total })
      : runStateMessages.partiallyApplied.message({ succeeded, total }),
    'warn',
    'warning',
    unknown === 0
      ? runStateMessages.someNotApplied()
      : runStateMessages.someOutcomesUnknown({ count: unknown }),
    runStateMessages.seeRows(),
  );
}
