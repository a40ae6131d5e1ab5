import { type Disposable, DisposableStore } from '../../base/lifecycle.ts';
import { loadOnce } from '../../base/loadOnce.ts';
import type { RollingEvent } from '../../ui/rolling/rollingEvents.ts';
import type { Services } from '../services.ts';

/** Loads the Approvals and Activity views when the first connection is live, or a command or page needs them. */
export class ChangesFeature implements Disposable {
  readonly #services: Services;
  readonly #disposables = new DisposableStore();
  readonly #onRollingEvent: (event: RollingEvent) => Promise<void>;
  readonly load = loadOnce(async () => {
    const { ChangeViews } = await import('../monitoring.ts');
    return this.#disposables.add(new ChangeViews(this.#services, this.#onRollingEvent));
  });

  constructor(services: Services, onRollingEvent: (event: RollingEvent) => Promise<void>) {
    this.#services = services;
    this.#onRollingEvent = onRollingEvent;
    const liveConnectionListener = this.#disposables.add(
      services.model.onDidChange(() => {
        if (!this.#hasLiveConnection()) return;
        liveConnectionListener.dispose();
        void this.load().catch((error: unknown) =>
          services.logger.error('Failed to load the Approvals and Activity views', { error }),
        );
      }),
    );
  }

  dispose(): void {
    this.#disposables.dispose();
  }

  #hasLiveConnection(): boolean {
    return [...this.#services.registry.active.values()].some(
      ({ connection }) => connection.state.kind === 'live' && connection.capabilities?.fleet === true,
    );
  }
}
