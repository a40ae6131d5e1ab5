import { systemClock } from '../../base/clock.ts';
import { type Disposable, DisposableStore } from '../../base/lifecycle.ts';
import type { Notice } from '../../domain/notifications/noticeKinds.ts';
import type { Services } from '../services.ts';
import { showNotice } from './showNotice.ts';

/**
 * Shows what changed for the worse as messages of the editor. It holds no need for data of its own: with the status bar
 * item on there is always something to watch, without it only what a view or page on screen has read.
 */
export class NoticeFeature implements Disposable {
  readonly #services: Services;
  readonly #owned = new DisposableStore();

  /** @param isWatched whether somebody looks at a cluster's own page now. */
  constructor(services: Services, isWatched: (clusterId: string) => boolean) {
    this.#services = services;
    const firstNews = this.#owned.add(
      services.model.onDidChange(() => {
        if (services.model.clusters().length === 0) return;
        firstNews.dispose();
        void this.#watch(isWatched).catch((error: unknown) =>
          services.logger.error('notices cannot be shown', { error }),
        );
      }),
    );
  }

  dispose(): void {
    this.#owned.dispose();
  }

  async #watch(isWatched: (clusterId: string) => boolean): Promise<void> {
    const [{ NoticeWatch }, { tellAtStart }, { noticeSettings }] = await Promise.all([
      import('../../domain/notifications/noticeWatch.ts'),
      import('../../domain/notifications/startSummary.ts'),
      import('./noticeSettings.ts'),
    ]);
    const options = {
      model: this.#services.model,
      clock: systemClock,
      settings: noticeSettings,
      isWatched,
      tell: (notice: Notice) => void showNotice(this.#services.logger, notice),
    };
    const watch = this.#owned.add(new NoticeWatch(options));
    this.#owned.add(tellAtStart({ ...options, isWatched: (id) => isWatched(id) || watch.hasReported(id) }));
  }
}
