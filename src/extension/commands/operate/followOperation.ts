import { randomUUID } from 'node:crypto';
import * as vscode from 'vscode';
import { systemClock } from '../../../base/clock.ts';
import { plainText } from '../../../base/text.ts';
import type { IntentRun } from '../../../contract/intent/run.ts';
import type { OperateStep } from '../../../contract/operate/operateRoutes.ts';
import { operatedSentence } from '../../../ui/changes/operateWords.ts';
import { isItemEnded, isRunGood, waitingMessage } from '../../../ui/changes/runStates.ts';
import { taskOfRun } from '../../../ui/changes/taskLogText.ts';
import { RunFollower } from '../../../ui/plans/runFollower.ts';
import type { WriteViews } from '../../deletion/writeViews.ts';
import { createIntentPort } from '../../intent/intentPorts.ts';
import { watchInNotice } from '../../intent/watchInNotice.ts';
import { showInfo, showWarning } from '../../messages.ts';
import { OperatorError } from '../commandRegistry.ts';

export interface Operation {
  readonly connection: { readonly id: string; readonly name: string };
  /** Key of the cluster. */
  readonly cluster: string;
  readonly steps: readonly OperateStep[];
  readonly atOnce?: number;
  /** "Shutting down". */
  readonly doing: string;
  /** "vm 105 db-01". */
  readonly whom: string;
  readonly isCancellable: boolean;
  /** The `node` of the drain plan that the steps come from. */
  readonly drainNode?: string | null;
  /** Reports the end of the run in its own way; resolves to `false` to get the usual notification instead. */
  readonly report?: (run: IntentRun, summary: string) => Promise<boolean>;
}

/** Begins a run, shows it in a notice until its end, and says how it ended. */
export async function followOperation(views: WriteViews, operation: Operation): Promise<void> {
  const { connection, cluster, steps, atOnce, drainNode, doing, whom } = operation;
  const port = createIntentPort(views.services, connection.id);
  if (port === null)
    throw new OperatorError(`${plainText(connection.name, 60)} is switched off. Switch it on first.`);
  const runUuid = randomUUID();
  const first = await port.operate(cluster, {
    runUuid,
    steps,
    ...(atOnce === undefined ? {} : { atOnce }),
    ...(drainNode == null ? {} : { drainNode }),
  });
  const follower = new RunFollower({
    uuid: runUuid,
    cluster,
    port,
    clock: systemClock,
    clockOffsetMs: views.services.model.clockOffsetMs(connection.id),
    first,
  });
  void views.desk.refresh();
  const task = () => taskOfRun(connection.id, follower.run);
  try {
    const watched = await watchInNotice(`${doing} ${whom}`, {
      who: whom,
      ended: follower.ended(),
      task,
      progress: {
        tell: () => progressOf(follower),
        onDidChange: follower.onDidChange,
        ...(operation.isCancellable ? { cancel: () => void follower.cancelRest() } : {}),
      },
    });
    void views.desk.refresh();
    const { run } = follower;
    if (watched !== 'ended' || run === null || run.state !== 'done') return;
    const address = task();
    const text = operatedSentence(run, `${doing} ${whom}`);
    if ((await operation.report?.(run, text)) === true) return;
    const choice = isRunGood(run)
      ? await showInfo(text)
      : await showWarning(text, ...(address === null ? [] : ['Open Task Log']));
    if (choice !== undefined) await vscode.commands.executeCommand('proxbox.intent.openTaskLog', address);
  } finally {
    follower.dispose();
  }
}

function progressOf({ run }: RunFollower): { readonly words: string; readonly share: number } {
  const items = run?.results ?? [];
  const ended = items.filter(isItemEnded).length;
  const parts = items.reduce(
    (sum, { status, progress }) => sum + (status === 'running' ? (progress ?? 0) : 0),
    0,
  );
  const count = items.length > 1 ? `${ended} of ${items.length}` : null;
  return {
    words: [count, waitingMessage({ results: items })].filter((part) => part !== null).join('. '),
    share: items.length === 0 ? 0 : (100 * (ended + parts)) / items.length,
  };
}
