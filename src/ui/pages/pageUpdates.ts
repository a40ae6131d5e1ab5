import type { Disposable } from '../../base/lifecycle.ts';
import type { FleetModel } from '../../domain/fleet/fleetModel.ts';
import type { PageController } from './pageController.ts';

/** Schedules the updates of one page until it is disposed. */
export interface PageWatcher extends Disposable {
  /** Schedules an update even if the page has not changed. */
  requestUpdate(): void;
}

/**
 * Calls `update` after a page has changed, in a separate turn of the event loop. One change of the model would
 * otherwise rebuild the tree and every open page at once. The alarms and the page's caches are prepared first,
 * unless the page is hidden.
 */
export function watchPage(
  page: PageController,
  model: FleetModel,
  update: () => void,
  isVisible = (): boolean => true,
): PageWatcher {
  let pending: Disposable | null = null;
  function* prepare(): Iterable<void> {
    if (!isVisible()) return;
    yield* model.prepareAlarms();
    yield* page.prepare?.() ?? [];
  }
  const requestUpdate = (): void => {
    pending ??= model.background.schedulePrepared(0, prepare, () => {
      pending = null;
      update();
    });
  };
  const subscription = page.onDidChange(requestUpdate);
  return {
    requestUpdate,
    dispose: () => {
      subscription.dispose();
      pending?.dispose();
    },
  };
}
