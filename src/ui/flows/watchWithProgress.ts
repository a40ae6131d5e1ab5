import type { Event } from '../../base/event.ts';
import { formatDuration } from '../../base/format.ts';
import type { TaskReference } from '../../domain/model/taskReference.ts';
import { runStateMessages } from '../changes/runStateMessages.ts';
import { promptAfterMs, stillRunningText, watchWithPrompt } from '../changes/waitPrompt.ts';
import type { FlowContext } from './flowContext.ts';

/** Shows a progress notification for a long-running task. */

export interface WatchedTask {
  /** Identifies the task in the prompt about a long-running task, such as "VM 105 (db-01)". */
  readonly label: string;
  readonly ended: Promise<unknown>;
  /** Whether a page shows the progress, and offers to cancel. */
  readonly isOnPage?: boolean;
  /** Returns the current Proxmox task, if known. */
  readonly task: () => TaskReference | null;
  readonly progress: {
    readonly read: () => { readonly message: string; readonly percent: number };
    readonly onDidChange: Event<void>;
    /** Omitted if the task cannot be canceled. */
    readonly cancel?: () => void;
  };
}

/**
 * Shows a progress notification until the task finishes. After two minutes, asks whether to keep waiting, stop
 * watching or open the task log.
 */
export function watchWithProgress(
  context: FlowContext,
  title: string,
  work: WatchedTask,
): Promise<'ended' | 'stopped'> {
  const { label, ended, task, progress } = work;
  return watchWithPrompt({
    clock: context.clock,
    limitMs: promptAfterMs,
    ended,
    showProgress: (until) =>
      context.host.progress(
        title,
        async (report, onDidCancel) => {
          let reported = 0;
          const update = (): void => {
            const current = progress.read();
            report(current.message, Math.max(0, current.percent - reported));
            reported = Math.max(reported, current.percent);
          };
          const changes = progress.onDidChange(update);
          onDidCancel(() => progress.cancel?.());
          update();
          await until;
          changes.dispose();
        },
        { cancellable: progress.cancel !== undefined, isOnPage: work.isOnPage === true },
      ),
    prompt: (watchedMs) =>
      context.host.notify('warning', stillRunningText(label, formatDuration(watchedMs)), {
        keepWaiting: runStateMessages.keepWaiting(),
        stopWatching: runStateMessages.stopWatching(),
        openTaskLog: task() === null ? null : runStateMessages.openTaskLog(),
      }),
    openLog: async () => {
      const taskReference = task();
      if (taskReference !== null) await context.host.runCommand('proxbox.intent.openTaskLog', taskReference);
    },
  });
}
