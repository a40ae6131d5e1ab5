import { plainText } from '../../../base/text.ts';
import type { IntentRun } from '../../../contract/intent/run.ts';
import type { OperationStep } from '../../../contract/operate/operationRoutes.ts';
import { IntentRejectedError } from '../../changes/intentApi.ts';
import { operationResultText } from '../../changes/operationText.ts';
import { isItemFinished, isRunSuccessful, waitingMessage } from '../../changes/runStates.ts';
import { taskOfRun } from '../../changes/taskLogText.ts';
import { hostMessages } from '../../host/hostMessages.ts';
import { UserFacingError } from '../../host/userFacingError.ts';
import { runPageKey } from '../../plans/planPage.ts';
import { RunFollower } from '../../plans/runFollower.ts';
import { createOperationsApi } from '../createOperationsApi.ts';
import type { FlowContext } from '../flowContext.ts';
import { watchWithProgress } from '../watchWithProgress.ts';
import { confirmRefusedRisks } from './confirmRefusedRisks.ts';
import { operationCommandMessages } from './operationCommandMessages.ts';

/** Starts a run of operations and reports its progress and result in notifications. */

export interface RunRequest {
  readonly connection: { readonly id: string; readonly name: string };
  /** The cluster's key. */
  readonly cluster: string;
  readonly steps: readonly OperationStep[];
  readonly concurrency?: number;
  /** The start of the progress title, such as "Shutting down". */
  readonly progressTitle: string;
  /** The rest of the progress title, such as "VM 105 (db-01)". */
  readonly targetLabel: string;
  readonly isCancellable: boolean;
  /** The node that is being drained, if the steps come from a drain plan. */
  readonly drainNode?: string | null;
  /** Called once the server has accepted the run, with the key of its page. */
  readonly didStart?: ((runPageKey: string) => void) | undefined;
  /** Reports the result in a custom way. Resolves to `false` to show the default notification instead. */
  readonly report?: (run: IntentRun, summary: string) => Promise<boolean>;
}

/** Starts a run, shows a progress notification until it finishes, and then shows the result. */
export async function startAndTrackRun(context: FlowContext, request: RunRequest): Promise<void> {
  const { connection, cluster, steps, concurrency, drainNode, progressTitle, targetLabel } = request;
  const api = createOperationsApi(context, connection.id);
  if (api === null)
    throw new UserFacingError(hostMessages.connectionDisabled({ name: plainText(connection.name, 60) }));
  const runUuid = context.newUuid();
  const startedRun = await api
    .operate(cluster, {
      runUuid,
      steps,
      ...(concurrency === undefined ? {} : { concurrency }),
      ...(drainNode == null ? {} : { drainNode }),
    })
    .catch((error: unknown) => {
      // Servers before 0.6.0 do not know `guest_from`.
      const isInvalid = error instanceof IntentRejectedError && error.reason === 'request_invalid';
      if (!isInvalid || steps.every((step) => step.guest_from === undefined)) throw error;
      throw new UserFacingError(
        operationCommandMessages.dependentStepsUnsupported({ connection: plainText(connection.name, 60) }),
      );
    });
  request.didStart?.(runPageKey({ connectionId: connection.id, runUuid }));
  const follower = new RunFollower({
    uuid: runUuid,
    cluster,
    api,
    clock: context.clock,
    clockOffsetMs: context.model.clockOffsetMs(connection.id),
    initialRun: startedRun,
  });
  void context.poller.refresh();
  const task = () => taskOfRun(connection.id, follower.run);
  try {
    const watchResult = await watchWithProgress(context, `${progressTitle} ${targetLabel}`, {
      label: targetLabel,
      isOnPage: request.didStart !== undefined,
      ended: follower.waitForEnd(),
      task,
      progress: {
        read: () => progressOf(follower),
        onDidChange: follower.onDidChange,
        ...(request.isCancellable ? { cancel: () => void follower.cancelRemaining() } : {}),
      },
    });
    void context.poller.refresh();
    context.runFinished.fire();
    const { run } = follower;
    if (watchResult !== 'ended' || run === null || run.state !== 'done') return;
    const retry = await confirmRefusedRisks(context, request, run);
    if (retry !== null) return await startAndTrackRun(context, { ...request, steps: retry });
    const taskReference = task();
    const text = operationResultText(run, `${progressTitle} ${targetLabel}`);
    if ((await request.report?.(run, text)) === true) return;
    const choice = isRunSuccessful(run)
      ? await context.host.notify('info', text)
      : await context.host.notify('warning', text, {
          openLog: taskReference === null ? null : hostMessages.openTaskLog(),
        });
    if (choice !== undefined) await context.host.runCommand('proxbox.intent.openTaskLog', taskReference);
  } finally {
    follower.dispose();
  }
}

function progressOf({ run }: RunFollower): { readonly message: string; readonly percent: number } {
  const items = run?.results ?? [];
  const finishedCount = items.filter(isItemFinished).length;
  const partialProgress = items.reduce(
    (sum, { status, progress }) => sum + (status === 'running' ? (progress ?? 0) : 0),
    0,
  );
  const count =
    items.length > 1 ? hostMessages.progressCount({ done: finishedCount, total: items.length }) : null;
  return {
    message: [count, waitingMessage({ results: items })].filter((part) => part !== null).join('. '),
    percent: items.length === 0 ? 0 : (100 * (finishedCount + partialProgress)) / items.length,
  };
}
