import { randomBytes } from 'node:crypto';
import { Emitter, type Event } from '../../../base/event.ts';
import type { Disposable } from '../../../base/lifecycle.ts';
import { type ClusterLimit, canAccessCluster } from '../../../contract/access/clusterLimit.ts';
import type { FleetDelta, FleetRecords, FleetSnapshot } from '../../../contract/model/fleet.ts';
import type { ClusterReader, FleetCollector } from '../../collect/collector.ts';
import { limitChanges, limitRecords } from '../access/limitedFleet.ts';

/** Wraps the collector so that it exposes only some clusters. */

/** The part of a collector that snapshots and streams are built from. */
export type StreamSource = Pick<FleetCollector, 'readers' | 'snapshot' | 'records' | 'onDidChange' | 'watch'>;

/**
 * A view of a collector that contains only some clusters. It numbers its own deltas under its own epoch, so the
 * sequence has no gaps, reveals nothing about other clusters, and cannot be resumed with a different limit.
 */
export class LimitedCollector implements StreamSource, Disposable {
  readonly onDidChange: Event<FleetDelta>;
  readonly #source: StreamSource;
  readonly #limit: ClusterLimit;
  readonly #epoch = randomBytes(8).toString('hex');
  readonly #changeEmitter = new Emitter<FleetDelta>();
  readonly #subscription: Disposable;
  /** The filtered form of each cluster's records, so that unchanged records keep their identity. */
  readonly #filtered = new WeakMap<FleetRecords, FleetRecords>();
  #seq = 0;

  constructor(source: StreamSource, limit: ClusterLimit) {
    this.#source = source;
    this.#limit = limit;
    this.onDidChange = this.#changeEmitter.event;
    this.#subscription = source.onDidChange((delta) => {
      const changes = limitChanges(delta, limit);
      if (changes === null) return;
      this.#seq += 1;
      const { schemaVersion, serverTimeMs } = delta;
      this.#changeEmitter.fire({
        schemaVersion,
        epoch: this.#epoch,
        seq: this.#seq,
        serverTimeMs,
        ...changes,
      });
    });
  }

  get readers(): readonly ClusterReader[] {
    return this.#source.readers.filter(({ key }) => canAccessCluster(this.#limit, key));
  }

  snapshot(): FleetSnapshot {
    const all = this.#source.snapshot();
    const { schemaVersion, serverTimeMs, aggregatorVersion } = all;
    const header = { schemaVersion, epoch: this.#epoch, seq: this.#seq, serverTimeMs, aggregatorVersion };
    return { ...header, ...limitRecords(all, this.#limit) };
  }

  records(clusterKey: string): FleetRecords | null {
    const records = canAccessCluster(this.#limit, clusterKey) ? this.#source.records(clusterKey) : null;
    if (records === null) return null;
    const filtered = this.#filtered.get(records) ?? limitRecords(records, this.#limit);
    this.#filtered.set(records, filtered);
    return filtered;
  }

  watch(options?: Parameters<StreamSource['watch']>[0]): Disposable {
    return this.#source.watch(options);
  }

  dispose(): void {
    this.#subscription.dispose();
    this.#changeEmitter.dispose();
  }
}
