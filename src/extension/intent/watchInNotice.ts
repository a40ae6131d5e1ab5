import * as vscode from 'vscode';
import { systemClock } from '../../base/clock.ts';
import type { Event } from '../../base/event.ts';
import { formatDuration } from '../../base/format.ts';
import type { TaskAddress } from '../../domain/model/taskAddress.ts';
import { longWatchButtons, longWatchSentence, watchLimitMs, watchLong } from '../../ui/changes/longWatch.ts';
import { showWarning, withNotice } from '../messages.ts';

export interface WatchedWork {
  /** Begins the sentence that asks: "prod/vm 105 db-01". */
  readonly who: string;
  readonly ended: Promise<unknown>;
  /** The task that it is at, as far as known when asked. */
  readonly task: () => TaskAddress | null;
  readonly progress: {
    readonly tell: () => { readonly words: string; readonly share: number };
    readonly onDidChange: Event<void>;
    /** Left out where nothing can be called off. */
    readonly cancel?: () => void;
  };
}

/**
 * Shows work in a progress notice until its end was seen. What takes longer than two minutes is asked about: keep
 * waiting, stop watching, or look at the task's log first.
 */
export function watchInNotice(title: string, work: WatchedWork): Promise<'ended' | 'stopped'> {
  const { who, ended, task, progress } = work;
  return watchLong({
    clock: systemClock,
    limitMs: watchLimitMs,
    ended,
    show: (until) =>
      withNotice(
        title,
        async (report, token) => {
          let reported = 0;
          const tell = (): void => {
            const now = progress.tell();
            report(now.words, Math.max(0, now.share - reported));
            reported = Math.max(reported, now.share);
          };
          const changes = progress.onDidChange(tell);
          token.onCancellationRequested(() => progress.cancel?.());
          tell();
          await until;
          changes.dispose();
        },
        { cancellable: progress.cancel !== undefined },
      ),
    ask: (watchedMs) =>
      showWarning(
        longWatchSentence(who, formatDuration(watchedMs)),
        ...longWatchButtons.filter((button) => button !== 'Open Task Log' || task() !== null),
      ),
    openLog: async () => {
      const address = task();
      if (address !== null) await vscode.commands.executeCommand('proxbox.intent.openTaskLog', address);
    },
  });
}
