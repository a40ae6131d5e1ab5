import { plainText } from '../../base/text.ts';
import type { IntentRun, RunItem } from '../../contract/intent/run.ts';
import type { StateView } from '../../contract/stateView.ts';
import { notReportedState, stateView } from '../../domain/states/states.ts';
import { changeLabel } from './planWords.ts';

/** Result of an item as the console words it. `sinceMs` is the console clock. */
export function runItemState(
  item: Pick<RunItem, 'status' | 'outcome'>,
  sinceMs: number | null = null,
): StateView {
  const outcome = outcomeState(item.outcome);
  if (outcome !== null && isItemEnded(item)) return outcome;
  switch (item.status) {
    case 'queued':
      return stateView('waiting', 'off', 'circle-large-outline', 'Not started.');
    case 'running':
      return stateView('running', 'busy', 'sync', 'Proxmox is working on it.', null, sinceMs);
    case 'succeeded':
      return stateView('done', 'calm', 'pass', 'Proxmox finished.');
    case 'skipped':
      return stateView('no change', 'off', 'circle-slash', 'Already in place, or skipped.');
    case 'not_implemented':
      return stateView('not supported', 'warn', 'circle-slash', 'The server cannot do it.');
    case 'cancelled':
      return stateView('cancelled', 'off', 'circle-slash', 'Cancelled before it started.');
    case 'failed':
      return stateView('failed', 'fail', 'error', 'Proxmox or the server refused it.', 'Read the message.');
    case 'outcome_unknown':
      return stateView(
        'outcome unknown',
        'unknown',
        'question',
        'Contact was lost after sending: it may have happened.',
        'Check the guest before repeating.',
      );
    case 'delete-pending-approval':
      return stateView(
        'asked for',
        'held',
        'inbox',
        'A second person decides. The request shows the state.',
        'Open Request',
      );
    case 'unknown':
      return notReportedState('The server did not report the state of this change.');
  }
}

/** What is true of the guest now; `null` where the status alone tells. */
export function outcomeState(outcome: RunItem['outcome']): StateView | null {
  switch (outcome) {
    case 'done_with_warnings':
      return stateView('done with warnings', 'warn', 'warning', 'Proxmox finished.', 'Read the task log.');
    case 'waits_for_restart':
      return stateView(
        'waits for the next start',
        'held',
        'debug-restart',
        'Saved; it takes effect at the next start of the guest.',
        'Restart the guest when convenient.',
      );
    case 'refused':
      return stateView('refused', 'fail', 'error', 'Nothing was changed.', 'Read the message.');
    case 'partly_done':
      return stateView(
        'partly done',
        'fail',
        'error',
        'A part was done; the message names what is left.',
        'Read the message.',
      );
    default:
      return null;
  }
}

/** Items that ended as wanted: done, nothing to do, or filed as a request. */
export function isItemGood(item: Pick<RunItem, 'status'>): boolean {
  return (
    item.status === 'succeeded' || item.status === 'skipped' || item.status === 'delete-pending-approval'
  );
}

/** A run that went as wanted and left nothing to read. */
export function isRunGood({ results }: Pick<IntentRun, 'results'>): boolean {
  return results.every((item) => isItemGood(item) && item.outcome !== 'done_with_warnings');
}

export function isItemEnded(item: Pick<RunItem, 'status'>): boolean {
  return item.status !== 'queued' && item.status !== 'running' && item.status !== 'unknown';
}

/** Returns why the next step of a run does not start; `null` when no step is held up. */
export function waitingMessage({ results }: Pick<IntentRun, 'results'>): string | null {
  const message = results.find((item) => item.status === 'queued' && item.message !== null)?.message ?? null;
  return message === null ? null : plainText(message);
}

/** A run as a whole. `sinceMs` is when it began, console clock, for its stopwatch. */
export function runState(run: IntentRun, sinceMs: number | null = null): StateView {
  const total = run.results.length;
  const ended = run.results.filter(isItemEnded).length;
  if (run.state === 'queued') return stateView('queued', 'busy', 'clock', 'It starts soon.');
  if (run.state === 'running' && run.is_paused)
    return stateView(
      `paused · ${ended} of ${total}`,
      'held',
      'debug-pause',
      plainText(run.pause_reason ?? 'No further change starts until a user resumes it.'),
      'Resume or cancel it.',
    );
  const waiting = run.state === 'running' ? waitingMessage(run) : null;
  if (waiting !== null) return stateView(`waiting · ${ended} of ${total}`, 'held', 'clock', waiting);
  if (run.state === 'running')
    return stateView(`running · ${ended} of ${total}`, 'busy', 'sync', 'It is being applied.', null, sinceMs);
  if (run.state === 'unknown') return notReportedState('The server did not report the state of this run.');
  if (run.drain_node != null && run.remaining_guests?.length !== 0)
    return stateView(
      'drain incomplete',
      'warn',
      'warning',
      run.remaining_guests == null
        ? `The guests on ${plainText(run.drain_node, 63)} could not be read at the end of the drain.`
        : `Still on ${plainText(run.drain_node, 63)} at the end of the drain: ${run.remaining_guests.map(changeLabel).join(', ')}.`,
      'Drain the node again.',
    );
  const good = run.results.filter(isItemGood).length;
  switch (run.overall) {
    case 'succeeded': {
      const left = run.results.filter(({ outcome }) => outcome === 'done_with_warnings').length;
      const waiting = run.results.filter(({ outcome }) => outcome === 'waits_for_restart').length;
      if (left > 0)
        return stateView(
          'applied with warnings',
          'warn',
          'warning',
          'Proxmox wrote warnings.',
          'Read the task logs.',
        );
      return waiting > 0
        ? stateView(
            `applied · ${waiting} ${waiting === 1 ? 'waits' : 'wait'} for a restart`,
            'held',
            'debug-restart',
            'Pending changes take effect at the next start of the guest.',
          )
        : stateView('applied', 'ok', 'pass-filled', 'Everything went as planned.');
    }
    case 'partial': {
      const open = run.results.filter(({ status }) => status === 'outcome_unknown').length;
      if (open === total)
        return stateView(
          'outcome unknown',
          'unknown',
          'question',
          'It may have happened.',
          'Read the rows below, and look at the guests.',
        );
      return stateView(
        `${good === 0 ? 'not applied as planned' : 'applied in part'} ${good}/${total}`,
        'warn',
        'warning',
        open === 0 ? 'Some changes were not applied.' : `What became of ${open} is not known.`,
        'Read the rows below.',
      );
    }
    case 'failed':
      return run.results.some(({ outcome }) => outcome === 'partly_done')
        ? stateView(
            'partly done',
            'fail',
            'error',
            'No change was applied as planned; some were applied in part.',
            'Read the rows below.',
          )
        : stateView('failed', 'fail', 'error', 'No change was applied.', 'Read the rows below.');
    case 'no_op':
      return stateView('nothing to do', 'off', 'pass', 'Everything was already in place.');
    default:
      return notReportedState('The server did not report the result of this run.');
  }
}
