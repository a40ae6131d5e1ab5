import { systemClock } from '../../base/clock.ts';
import { type Disposable, DisposableStore } from '../../base/lifecycle.ts';
import type { Services } from '../services.ts';

/** Foresees in the background what the loss of each node would mean. Its code is loaded once a cluster is known. */
export class SurvivalFeature implements Disposable {
  readonly #services: Services;
  readonly #owned = new DisposableStore();

  constructor(services: Services) {
    this.#services = services;
    const firstNews = this.#owned.add(
      services.model.onDidChange(() => {
        if (services.model.clusters().length === 0) return;
        firstNews.dispose();
        void this.#watch().catch((error: unknown) =>
          services.logger.error('the loss of nodes cannot be foreseen', { error }),
        );
      }),
    );
  }

  dispose(): void {
    this.#owned.dispose();
  }

  async #watch(): Promise<void> {
    const { SurvivalWatch } = await import('../../domain/prediction/survivalWatch.ts');
    this.#owned.add(new SurvivalWatch(this.#services.model, systemClock));
  }
}
