import { type Disposable, toDisposable } from '../../base/lifecycle.ts';
import type { BackgroundQueue } from '../../domain/model/backgroundQueue.ts';
import type { PageController } from './pageController.ts';

/**
 * Calls `update` after a page has changed, in a separate turn of the event loop. One change of the model would
 * otherwise rebuild the tree and every open page at once.
 */
export function watchPage(page: PageController, queue: BackgroundQueue, update: () => void): Disposable {
  let pending: Disposable | null = null;
  const run = (): void => {
    pending = null;
    update();
  };
  const subscription = page.onDidChange(() => {
    pending ??= queue.schedule(0, run, true);
  });
  return toDisposable(() => {
    subscription.dispose();
    pending?.dispose();
  });
}
