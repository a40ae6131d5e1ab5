import type { Clock } from '../../base/clock.ts';
import { Emitter } from '../../base/event.ts';
import type { Disposable } from '../../base/lifecycle.ts';
import { productVersion } from '../../base/productVersion.ts';
import type { ConnectionState, FleetSource } from '../../domain/store/fleetSource.ts';
import { FleetStore } from '../../domain/store/fleetStore.ts';
import type { FleetCollector } from '../collector.ts';

/** The connection id in the fleet ids of the aggregator's own model. It never leaves the process. */
export const ownConnectionId = 'self';

/** Presents the collector's records to the fleet model. The store refers to the same objects and copies none. */
export class CollectorSource implements FleetSource, Disposable {
  readonly store = new FleetStore();
  readonly capabilities = { version: productVersion, fleet: true, ha: true };
  readonly #stateChanged = new Emitter<ConnectionState>();
  readonly onDidChangeState = this.#stateChanged.event;
  readonly #collector: Pick<FleetCollector, 'snapshot' | 'onDidChange'>;
  readonly #clock: Clock;
  #state: ConnectionState = { kind: 'idle' };
  #subscription: Disposable | null = null;

  constructor(collector: Pick<FleetCollector, 'snapshot' | 'onDidChange'>, clock: Clock) {
    this.#collector = collector;
    this.#clock = clock;
  }

  get state(): ConnectionState {
    return this.#state;
  }

  /** Loads the collector's current records and follows its changes. */
  start(): void {
    this.#loadSnapshot();
    this.#subscription ??= this.#collector.onDidChange((delta) => {
      if (!this.store.applyDelta(delta, null)) this.#loadSnapshot();
    });
    this.#setState({ kind: 'live', via: 'stream', intervalMs: 0 });
  }

  /** Stops following changes. The records are kept. */
  stop(): void {
    this.#subscription?.dispose();
    this.#subscription = null;
    this.#setState({ kind: 'idle' });
  }

  dispose(): void {
    this.#subscription?.dispose();
    this.#stateChanged.dispose();
  }

  #loadSnapshot(): void {
    const nowMs = this.#clock.now();
    this.store.applySnapshot({ ...this.#collector.snapshot(), serverTimeMs: nowMs }, nowMs);
  }

  #setState(state: ConnectionState): void {
    this.#state = state;
    this.#stateChanged.fire(state);
  }
}
