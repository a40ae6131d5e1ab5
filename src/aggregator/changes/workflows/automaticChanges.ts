import type { Disposable } from '../../../base/lifecycle.ts';
import type { Logger } from '../../../base/logger.ts';
import { HttpFailure } from '../../../http/httpFailure.ts';
import type { FleetCollector } from '../../collect/collector.ts';
import { isStoreFailure } from '../../store/storeFailure.ts';
import { ChangeRejectedError } from '../facts/changeRejectedError.ts';
import type { IntentCluster } from '../facts/clusterAccess.ts';
import type { IntentService } from './intentService.ts';

/** A service that changes a cluster without a click. */
export interface AutomaticChange {
  /** Starts what is due. It runs after every change of the fleet, so it must be cheap if nothing is. */
  check(cluster: IntentCluster): Promise<void>;
}

export interface AutomaticChangesOptions {
  readonly intent: Pick<IntentService, 'clusters'>;
  readonly collector: Pick<FleetCollector, 'onDidChange'>;
  readonly logger: Logger;
}

/** Runs services after each change of the fleet, with at most one check in progress per service and cluster. */
export class AutomaticChanges {
  readonly #services: Readonly<Record<string, AutomaticChange>>;
  readonly #options: AutomaticChangesOptions;
  readonly #checks = new Map<string, Promise<void>>();
  #subscription: Disposable | undefined;

  /** @param services by their name in the log. */
  constructor(services: Readonly<Record<string, AutomaticChange>>, options: AutomaticChangesOptions) {
    this.#services = services;
    this.#options = options;
  }

  start(): void {
    this.#subscription = this.#options.collector.onDidChange(() => this.#checkAll());
    this.#checkAll();
  }

  async dispose(): Promise<void> {
    this.#subscription?.dispose();
    await Promise.all(this.#checks.values());
  }

  #checkAll(): void {
    const { intent, logger } = this.#options;
    for (const cluster of intent.clusters)
      for (const [name, service] of Object.entries(this.#services)) {
        const key = `${name} ${cluster.key}`;
        if (this.#checks.has(key)) continue;
        const check = service.check(cluster).catch((error: unknown) => {
          // The alarm that asks for the change remains, and the next check repeats it.
          if (error instanceof HttpFailure || error instanceof ChangeRejectedError || isStoreFailure(error))
            return;
          logger.error('could not make an automatic change', { service: name, cluster: cluster.key, error });
        });
        this.#checks.set(
          key,
          check.finally(() => this.#checks.delete(key)),
        );
      }
  }
}
