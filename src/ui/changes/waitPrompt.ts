import type { Clock } from '../../base/clock.ts';
import type { Disposable } from '../../base/lifecycle.ts';
import { runStateMessages } from './runStateMessages.ts';

/** Shows the progress of a long operation and periodically asks the user whether to keep waiting. */

/** Time after which the user is asked whether to keep waiting. */
export const promptAfterMs = 120_000;

/** The IDs of the prompt's buttons. */
export type WaitPromptButton = 'keepWaiting' | 'stopWatching' | 'openTaskLog';

export interface WaitPromptOptions {
  readonly clock: Clock;
  readonly limitMs: number;
  /** Resolves when the operation has finished or can no longer be observed. */
  readonly ended: Promise<unknown>;
  /** Shows the progress until the promise resolves. */
  readonly showProgress: (until: Promise<unknown>) => PromiseLike<unknown>;
  /** Shows the prompt. Resolves with `undefined` if the user dismisses it. */
  readonly prompt: (watchedMs: number) => PromiseLike<WaitPromptButton | undefined>;
  readonly openLog: () => PromiseLike<unknown>;
}

/**
 * Shows progress until the operation finishes or the user stops watching, and prompts the user each time the limit
 * passes. The progress stays visible, because the editor hides prompts after a few seconds and a dismissed prompt
 * must not stop the watch. `stopped` means that the outcome is unknown.
 */
export async function watchWithPrompt(options: WaitPromptOptions): Promise<'ended' | 'stopped'> {
  const { clock, limitMs, ended, showProgress, prompt, openLog } = options;
  const startedMs = clock.monotonicMs();
  let isFinished = false;
  let stop = (): void => undefined;
  const result = new Promise<'ended' | 'stopped'>((resolve) => {
    stop = () => resolve('stopped');
    void ended.then(() => resolve('ended'));
  });
  const promptOnce = async (): Promise<void> => {
    const choice = await prompt(clock.monotonicMs() - startedMs);
    // The prompt can still be visible after the operation has finished, and its button must still open the log.
    if (choice === 'openTaskLog') await openLog();
    if (isFinished) return;
    if (choice === 'openTaskLog') return promptOnce();
    if (choice === 'stopWatching') stop();
    if (choice === 'keepWaiting') timer = schedulePrompt();
  };
  const schedulePrompt = (): Disposable => clock.setTimeout(() => void promptOnce(), limitMs);
  let timer = schedulePrompt();
  await showProgress(result);
  isFinished = true;
  timer.dispose();
  return result;
}

/** Formats the prompt for an operation that is still running after the given duration. */
export function stillRunningText(subject: string, duration: string): string {
  return runStateMessages.stillRunning({ subject, duration });
}
