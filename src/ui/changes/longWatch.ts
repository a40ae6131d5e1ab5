import type { Clock } from '../../base/clock.ts';
import type { Disposable } from '../../base/lifecycle.ts';

/** How long something is watched before it is asked whether to go on, milliseconds. */
export const watchLimitMs = 120_000;

export const longWatchButtons = ['Keep Waiting', 'Stop Watching', 'Open Task Log'] as const;
export type LongWatchButton = (typeof longWatchButtons)[number];

export interface LongWatchOptions {
  readonly clock: Clock;
  readonly limitMs: number;
  /** Resolves once the end was seen, or nothing can be seen any more. */
  readonly ended: Promise<unknown>;
  /** Shows the progress until the promise resolves. */
  readonly show: (until: Promise<unknown>) => PromiseLike<unknown>;
  /** Asks what to do about something that takes longer; `undefined` when the question was put away. */
  readonly ask: (watchedMs: number) => PromiseLike<LongWatchButton | undefined>;
  readonly openLog: () => PromiseLike<unknown>;
}

/**
 * Shows something until its end was seen, or somebody stops watching. Past the limit it asks which, and asks again as long
 * as somebody waits on. The progress stays beside the question, because the editor hides questions after seconds: one that
 * is put away or never seen stops nothing. `stopped` says nothing about the end: nobody saw one.
 */
export async function watchLong(options: LongWatchOptions): Promise<'ended' | 'stopped'> {
  const { clock, limitMs, ended, show, ask, openLog } = options;
  const beganMs = clock.monotonicMs();
  let isOver = false;
  let stop = (): void => undefined;
  const over = new Promise<'ended' | 'stopped'>((resolve) => {
    stop = () => resolve('stopped');
    void ended.then(() => resolve('ended'));
  });
  const askOnce = async (): Promise<void> => {
    const choice = await ask(clock.monotonicMs() - beganMs);
    // The question may still be on screen after the end; its button opens the log all the same.
    if (choice === 'Open Task Log') await openLog();
    if (isOver) return;
    if (choice === 'Open Task Log') return askOnce();
    if (choice === 'Stop Watching') stop();
    if (choice === 'Keep Waiting') timer = askLater();
  };
  const askLater = (): Disposable => clock.setTimeout(() => void askOnce(), limitMs);
  let timer = askLater();
  await show(over);
  isOver = true;
  timer.dispose();
  return over;
}

/** What is asked about: "lab/vm 105 db-01: not ended after 2:00.", with what that means. */
export function longWatchSentence(who: string, watched: string): string {
  return `${who}: not ended after ${watched}. It continues in Proxmox whether or not you watch.`;
}
