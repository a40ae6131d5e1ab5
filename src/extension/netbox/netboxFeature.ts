import { type Disposable, DisposableStore } from '../../base/lifecycle.ts';
import { loadOnce } from '../../base/loadOnce.ts';
import type { Services } from '../services.ts';

/** Loads the NetBox view when the first cluster appears or a command needs it. */
export class NetBoxFeature implements Disposable {
  readonly #services: Services;
  readonly #disposables = new DisposableStore();
  readonly load = loadOnce(async () => {
    const { NetBoxViews } = await import('../monitoring.ts');
    return this.#disposables.add(new NetBoxViews(this.#services));
  });

  constructor(services: Services) {
    this.#services = services;
    const firstClusterListener = this.#disposables.add(
      services.model.onDidChange(() => {
        if (services.model.clusters().length === 0) return;
        firstClusterListener.dispose();
        void this.load().catch((error: unknown) =>
          services.logger.error('Failed to load the NetBox view', { error }),
        );
      }),
    );
  }

  dispose(): void {
    this.#disposables.dispose();
  }
}
