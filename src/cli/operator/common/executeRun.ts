import { randomUUID } from 'node:crypto';
import { delay, systemClock } from '../../../base/clock.ts';
import { formatPercent } from '../../../base/format.ts';
import { joinSentences } from '../../../base/text.ts';
import { ServerRejectionError } from '../../../client/apiCaller.ts';
import { intentRoutes } from '../../../contract/intent/intentRoutes.ts';
import { type IntentRun, runSchema } from '../../../contract/intent/run.ts';
import { riskNotAccepted } from '../../../contract/operate/risks.ts';
import { toWire } from '../../../contract/wireNames.ts';
import { itemLabel, operationName } from '../../../ui/changes/operationText.ts';
import { formatGuestLabel } from '../../../ui/changes/planText.ts';
import {
  isItemFinished,
  isItemSuccessful,
  runItemState,
  waitingMessage,
} from '../../../ui/changes/runStates.ts';
import { hostMessages } from '../../../ui/host/hostMessages.ts';
import { UnknownAnswerError } from '../../commandLine.ts';
import { exitCodes } from '../../exitCodes.ts';
import { isTransient } from '../../retryDuringOutage.ts';
import type { ServerConnection } from '../../serverConnection.ts';
import type { CommonOptions } from './operatorCommand.ts';
import { operatorMessages as messages } from './operatorMessages.ts';
import { printResult, showProgress } from './output.ts';
import { tableLines } from './table.ts';

/** Starts a change on the aggregator and waits for its result. */

const firstIntervalMs = 100;
const maxIntervalMs = 1_000;

interface Tracking<State> {
  /** What the user can look up if the connection is lost. */
  readonly subject: string;
  start(): Promise<State>;
  read(): Promise<State>;
  /** Returns `null` once there is nothing more to wait for. */
  progress(state: State): string | null;
}

/** Starts a change once, and polls it to its end. @throws UnknownAnswerError */
export async function trackChange<State>(
  server: ServerConnection,
  { subject, start, read, progress }: Tracking<State>,
): Promise<State> {
  let hasStarted = false;
  try {
    let state = await start();
    hasStarted = true;
    for (let waitMs = firstIntervalMs; ; waitMs = Math.min(2 * waitMs, maxIntervalMs)) {
      const text = progress(state);
      if (text === null) return state;
      showProgress(text);
      await delay(systemClock, waitMs);
      state = await server.retry(read);
    }
  } catch (error) {
    const isRefused = error instanceof ServerRejectionError && error.reason !== null;
    if (!hasStarted && (isRefused || !isTransient(error))) throw error;
    throw new UnknownAnswerError(messages.resultUnknown({ reason: server.explain(error), subject }));
  } finally {
    showProgress('');
  }
}

interface RunHooks {
  /** Returns the lines to print below the steps. */
  readonly summarize?: (run: IntentRun) => string[];
  readonly onEnd?: (run: IntentRun) => void;
}

/** Starts a run, prints the result of each step, and returns the exit code. */
export async function executeRun(
  server: ServerConnection,
  options: CommonOptions,
  start: (runUuid: string) => Promise<IntentRun>,
  { summarize = () => [], onEnd }: RunHooks = {},
): Promise<number> {
  const uuid = randomUUID();
  const run = await trackChange(server, {
    subject: `run ${uuid}`,
    start: () => start(uuid),
    read: () => server.call(intentRoutes.run, { params: { run_uuid: uuid } }),
    progress: progressText,
  });
  onEnd?.(run);
  printResult(options, toWire(runSchema, run), () => [
    ...runLines(run),
    ...(run.state === 'done'
      ? summarize(run)
      : [joinSentences(run.pause_reason, messages.runPaused({ uuid }))]),
  ]);
  if (run.results.some(({ status, outcome }) => status === 'outcome_unknown' || outcome === 'unknown'))
    return exitCodes.unknown;
  if (run.results.length > 0 && run.results.every(({ reason }) => reason === riskNotAccepted))
    return exitCodes.blocked;
  const hasSucceeded =
    (run.overall === 'succeeded' || run.overall === 'no_op') && run.results.every(isItemSuccessful);
  return hasSucceeded ? exitCodes.ok : exitCodes.incomplete;
}

/** Returns a table of the steps of a run. */
export function runLines({ results }: IntentRun): string[] {
  return tableLines(
    messages.runColumns(),
    results.map((item) => [
      itemLabel(item, formatGuestLabel),
      operationName(item.op),
      runItemState(item).label,
      item.message,
    ]),
  );
}

function progressText(run: IntentRun): string | null {
  const active = run.results.filter(({ status }) => status === 'running');
  if (run.state === 'done' || (run.is_paused && active.length === 0)) return null;
  return [
    hostMessages.progressCount({
      done: run.results.filter(isItemFinished).length,
      total: run.results.length,
    }),
    ...active.map((item) =>
      joinSentences(
        itemLabel(item, formatGuestLabel),
        item.progress === null ? null : formatPercent(item.progress),
      ),
    ),
    waitingMessage(run),
  ]
    .filter((part) => part !== null)
    .join(', ');
}
