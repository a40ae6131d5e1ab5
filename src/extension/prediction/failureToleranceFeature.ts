import { systemClock } from '../../base/clock.ts';
import { type Disposable, DisposableStore } from '../../base/lifecycle.ts';
import type { Services } from '../services.ts';

/** Predicts the effect of each node's failure in the background. The code is loaded when the first cluster appears. */
export class FailureToleranceFeature implements Disposable {
  readonly #services: Services;
  readonly #disposables = new DisposableStore();

  constructor(services: Services) {
    this.#services = services;
    // The first clusters are displayed before the monitor has been loaded.
    services.model.expectFailureTolerance();
    const firstClusterListener = this.#disposables.add(
      services.model.onDidChange(() => {
        if (services.model.clusters().length === 0) return;
        firstClusterListener.dispose();
        void this.#startMonitoring().catch((error: unknown) =>
          services.logger.error('Failed to load the failure tolerance check', { error }),
        );
      }),
    );
  }

  dispose(): void {
    this.#disposables.dispose();
  }

  async #startMonitoring(): Promise<void> {
    const { PredictionMonitor } = await import('../monitoring.ts');
    this.#disposables.add(new PredictionMonitor(this.#services.model, systemClock));
  }
}
