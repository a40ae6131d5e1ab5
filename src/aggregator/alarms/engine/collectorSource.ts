import type { Clock } from '../../../base/clock.ts';
import { Emitter } from '../../../base/event.ts';
import type { Disposable } from '../../../base/lifecycle.ts';
import { productVersion } from '../../../base/productVersion.ts';
import type { FleetDelta } from '../../../contract/model/fleet.ts';
import { differsOnlyInLoad } from '../../../domain/model/indexedFields.ts';
import type { ConnectionState, FleetSource } from '../../../domain/store/fleetSource.ts';
import { FleetStore } from '../../../domain/store/fleetStore.ts';
import type { FleetCollector } from '../../collect/collector.ts';

/** Adapts the collector to the `FleetSource` interface, so that the fleet model can read it. */

/** The connection id in the fleet ids of the aggregator's own model. It never leaves the process. */
export const ownConnectionId = 'self';

type Source = Pick<FleetCollector, 'snapshot' | 'records' | 'onDidChange'>;

/** The maximum age of the CPU and memory usage of guests, which only predictions use. */
const guestLoadMaxAgeMs = 5 * 60_000;

/** Presents the collector's records to the fleet model. The store refers to the same objects and copies none. */
export class CollectorSource implements FleetSource, Disposable {
  readonly store = new FleetStore();
  readonly capabilities = { version: productVersion, fleet: true, ha: true };
  readonly #stateChanged = new Emitter<ConnectionState>();
  readonly onDidChangeState = this.#stateChanged.event;
  readonly #collector: Source;
  readonly #clock: Clock;
  /** When the load of each cluster's guests was last applied, on the monotonic clock. */
  readonly #loadAppliedMs = new Map<string, number>();
  #state: ConnectionState = { kind: 'idle' };
  #subscription: Disposable | null = null;

  constructor(collector: Source, clock: Clock) {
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
      if (!this.store.applyDelta(this.#withDeferredLoad(delta), null)) this.#loadSnapshot();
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

  /**
   * Omits guest updates that only change CPU or memory usage, which make up most of a delta. They are applied together
   * every few minutes, and before the recovery of an offline node is predicted.
   */
  #withDeferredLoad(delta: FleetDelta): FleetDelta {
    const { clusters, nodes, guests } = delta.upserted;
    const key = clusters[0]?.key;
    const nowMs = this.#clock.monotonicMs();
    const isDue =
      key !== undefined &&
      (nodes.some(({ online }) => online === false) ||
        nowMs - (this.#loadAppliedMs.get(key) ?? Number.NEGATIVE_INFINITY) >= guestLoadMaxAgeMs);
    if (isDue) this.#loadAppliedMs.set(key, nowMs);
    const storedGuests = this.store.list('guests');
    const applied = isDue
      ? (this.#collector.records(key)?.guests ?? guests)
      : guests.filter((guest) => !differsOnlyInLoad(storedGuests.get(guest.id), guest));
    return { ...delta, upserted: { ...delta.upserted, guests: applied } };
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
