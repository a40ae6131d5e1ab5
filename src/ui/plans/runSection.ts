import { formatDuration } from '../../base/format.ts';
import { formatTimeWithSeconds } from '../../base/formatTime.ts';
import { plainText } from '../../base/text.ts';
import type { IntentRun, RunItem } from '../../contract/intent/run.ts';
import type { StateView } from '../../contract/stateView.ts';
import { lastKnownState, notReportedState, stateText, withLabel } from '../../domain/states/states.ts';
import { itemStatus, type PolledRequests } from '../changes/itemStatus.ts';
import { formatGuestLabel, formatGuestTitle, shortId } from '../changes/planText.ts';
import { runStateMessages } from '../changes/runStateMessages.ts';
import {
  isDrainIncomplete,
  isItemFinished,
  isItemSuccessful,
  runItemState,
  runState,
} from '../changes/runStates.ts';
import { planPageMessages } from './planPageMessages.ts';
import { operationSign, verdictState } from './planStates.ts';
import type { PlanRow, PlanRowRun, RunSection } from './planView.ts';

/** Builds the run section of the plan page, the summary of a run's result, and its Markdown report. */

/** The last known state of a run that is being followed. */
export interface RunSnapshot {
  readonly uuid: string;
  /** `null` until the server reports the run. */
  readonly run: IntentRun | null;
  /** Why live updates are interrupted, if they are. The run is then stale. */
  readonly failure: string | null;
  /** Whether the user has canceled the remaining items and the run has not finished yet. */
  readonly isCanceling: boolean;
  /** The display name of the cluster. */
  readonly cluster: string;
  /** Add this to a server time to get the local time. */
  readonly clockOffsetMs: number;
}

/**
 * Builds the run section of the page.
 *
 * @param requests the server's approval requests, which track the run's deletions
 */
export function runSection(snapshot: RunSnapshot, requests: PolledRequests | null): RunSection {
  const { run } = snapshot;
  const runId = shortId(snapshot.uuid) ?? '';
  const items = run?.results ?? [];
  const finishedCount = items.filter(isItemFinished).length;
  const isDone = run?.state === 'done';
  const startedMs = toLocalMs(snapshot, run?.created_at ?? null);
  const title = [
    planPageMessages.runId({ id: runId }),
    run?.actor == null ? null : planPageMessages.startedBy({ user: plainText(run.actor, 60) }),
    startedMs === null ? null : formatTimeWithSeconds(startedMs),
  ]
    .filter((part) => part !== null)
    .join(' · ');
  return {
    name: runId,
    title,
    state: sectionState(snapshot, startedMs),
    done: finishedCount,
    total: items.length,
    resultText: isDone && run !== null ? runResultText(run) : null,
    cancel: isDone
      ? null
      : {
          label: planPageMessages.cancelRemaining(),
          disabledReason: snapshot.isCanceling
            ? planPageMessages.canceling()
            : items.some(({ status }) => status === 'queued') || run === null
              ? null
              : planPageMessages.nothingToCancel(),
        },
    report: runReport(snapshot, requests),
  };
}

/** Summarizes the result of a run, including the first failure and the first warning. */
export function runResultText(run: IntentRun): string {
  if (isDrainIncomplete(run)) return runState(run).explanation;
  const deletionCount = run.results.filter(({ status }) => status === 'delete-pending-approval').length;
  const failed = run.results.find(
    (item) => isItemFinished(item) && !isItemSuccessful(item) && item.status !== 'cancelled',
  );
  const withWarnings = run.results.find(({ outcome }) => outcome === 'done_with_warnings');
  const pendingRestartCount = run.results.filter(({ outcome }) => outcome === 'waits_for_restart').length;
  const unknownCount = run.results.filter(
    (item) => item.status === 'outcome_unknown' && item !== failed,
  ).length;
  const canceledCount = run.results.filter(({ status }) => status === 'cancelled').length;
  return [
    overallResultText(run),
    failed === undefined ? null : itemResultText(failed),
    withWarnings === undefined ? null : itemResultText(withWarnings),
    pendingRestartCount === 0 ? null : planPageMessages.pendingRestart({ count: pendingRestartCount }),
    unknownCount === 0 ? null : planPageMessages.moreOutcomesUnknown({ count: unknownCount }),
    canceledCount === 0 ? null : runStateMessages.stepsCanceled({ count: canceledCount }),
    deletionCount === 0 ? null : planPageMessages.deletionsRequested({ count: deletionCount }),
  ]
    .filter((part) => part !== null)
    .join(' ');
}

function overallResultText({ overall, results }: IntentRun): string {
  const total = results.length;
  const succeeded = results.filter(isItemSuccessful).length;
  switch (overall) {
    case 'succeeded':
      return planPageMessages.resultApplied({ succeeded, total });
    case 'no_op':
      return planPageMessages.resultNothingToDo();
    case 'partial':
      return succeeded === 0
        ? planPageMessages.resultUnverified({ total })
        : planPageMessages.resultPartial({ succeeded, total });
    case 'failed':
      return planPageMessages.resultFailed({ succeeded, total });
    default:
      return runStateMessages.runResultNotReported();
  }
}

/** Returns the result of an item for its row. */
export function itemResult(
  item: RunItem,
  snapshot: RunSnapshot,
  requests: PolledRequests | null,
): PlanRowRun {
  const { state, message, upid } = itemStatus(item, requests, toLocalMs(snapshot, item.started_at));
  return {
    state:
      snapshot.failure !== null && !isItemFinished(item) ? lastKnownState(state) : withDuration(state, item),
    message: message === null ? '' : plainText(message),
    ratio: item.status === 'running' ? item.progress : null,
    upid,
    requestId: item.deletion_request_id,
  };
}

/** Builds the row for an item of a run whose plan is not available. */
export function itemRow(item: RunItem, snapshot: RunSnapshot, requests: PolledRequests | null): PlanRow {
  return {
    index: item.index,
    label: formatGuestTitle(item),
    sign: operationSign(item.op),
    verdict: verdictState('permitted'),
    node: item.node === null ? '' : plainText(item.node, 60),
    summary: operationSign(item.op).label,
    changes: '',
    fields: [],
    isPreviewed: false,
    otherProblems: [],
    notes: [],
    line: null,
    hasDiff: false,
    run: itemResult(item, snapshot, requests),
  };
}

function sectionState(snapshot: RunSnapshot, startedMs: number | null): StateView {
  const { run } = snapshot;
  if (run === null) return notReportedState(snapshot.failure ?? planPageMessages.runNotReported());
  const state = runState(run, startedMs);
  return snapshot.failure !== null && run.state !== 'done' ? lastKnownState(state) : state;
}

/** Adds the duration to the label of a successful item. */
function withDuration(state: StateView, item: RunItem): StateView {
  if (item.status !== 'succeeded' || item.started_at === null || item.ended_at === null) return state;
  const duration = formatDuration((item.ended_at - item.started_at) * 1000);
  return withLabel(state, planPageMessages.completedIn({ state: state.label, duration }));
}

function itemResultText(item: RunItem): string {
  const result = planPageMessages.itemResult({
    guest: formatGuestLabel(item),
    state: runItemState(item).label,
  });
  return item.message === null || item.message === ''
    ? result
    : `${result} ${withPeriod(plainText(item.message))}`;
}

function withPeriod(text: string): string {
  return /[.!?]$/.test(text) ? text : `${text}.`;
}

function toLocalMs({ clockOffsetMs }: RunSnapshot, serverSeconds: number | null): number | null {
  return serverSeconds === null ? null : serverSeconds * 1000 + clockOffsetMs;
}

/** Formats the whole run as Markdown. */
function runReport(snapshot: RunSnapshot, requests: PolledRequests | null): string {
  const { run } = snapshot;
  if (run === null)
    return `${planPageMessages.reportEmpty({ id: snapshot.uuid, cluster: snapshot.cluster })}\n`;
  const time =
    run.created_at === null ? planPageMessages.unknownTime() : new Date(run.created_at * 1000).toISOString();
  const user = plainText(run.actor ?? planPageMessages.unknownUser(), 60);
  const columns = [
    planPageMessages.changeColumn(),
    planPageMessages.operationColumn(),
    planPageMessages.resultColumn(),
    planPageMessages.messageColumn(),
    planPageMessages.taskColumn(),
  ];
  const lines = [
    planPageMessages.reportHeader({
      id: snapshot.uuid,
      cluster: plainText(snapshot.cluster, 60),
      user,
      time,
    }),
    '',
    run.state === 'done' ? runResultText(run) : stateText(runState(run), 0),
    '',
    `| ${columns.join(' | ')} |`,
    '| --- | --- | --- | --- | --- |',
    ...run.results.map((item) => {
      const { state, message, upid } = itemStatus(item, requests);
      const cells = [
        formatGuestLabel(item),
        operationSign(item.op).label,
        state.label,
        message ?? '',
        upid ?? '',
      ];
      return `| ${cells.map(escapeTableCell).join(' | ')} |`;
    }),
  ];
  return `${lines.join('\n')}\n`;
}

function escapeTableCell(text: string): string {
  return plainText(text).replaceAll('|', '\\|');
}
