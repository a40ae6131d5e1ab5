import type { FleetRecord } from '../../contract/model/fleet.ts';
import type { Thresholds } from '../../contract/model/thresholds.ts';
import { hasNews } from './hasNews.ts';

/** Remembers which records of each cluster were replaced without an evaluation, because they had no news. */

/** A record with its previous version. */
export interface RecordUpdate {
  readonly id: string;
  readonly before: FleetRecord;
  readonly after: FleetRecord;
}

interface QuietPeriod {
  /** When the cluster was last evaluated as a whole, on the monotonic clock. */
  readonly sinceMs: number;
  /** The last evaluated version of each replaced record. A slow drift becomes news when it is compared with that. */
  readonly evaluated: Map<string, FleetRecord>;
}

/** Tracks the time for which each cluster has had no news. Times are on the monotonic clock. */
export class QuietRounds {
  readonly #maxQuietMs: number;
  readonly #periods = new Map<string, QuietPeriod>();

  /** @param maxQuietMs after this long, a cluster is evaluated even without news. */
  constructor(maxQuietMs: number) {
    this.#maxQuietMs = maxQuietMs;
  }

  /** Whether a cluster has gone without an evaluation for too long. */
  isOverdue(clusterId: string, nowMs: number): boolean {
    return nowMs - (this.#periods.get(clusterId)?.sinceMs ?? Number.NEGATIVE_INFINITY) >= this.#maxQuietMs;
  }

  /** Defers the evaluation of a cluster's updates if none has news, and returns whether it did. */
  defer(clusterId: string, updates: readonly RecordUpdate[], thresholds: Thresholds): boolean {
    const evaluated = this.#periods.get(clusterId)?.evaluated;
    if (evaluated === undefined) return false;
    if (updates.some(({ id, before, after }) => hasNews(evaluated.get(id) ?? before, after, thresholds)))
      return false;
    // No state depends on the readings of a guest.
    for (const { id, before } of updates)
      if (!('haManaged' in before) && !evaluated.has(id)) evaluated.set(id, before);
    return true;
  }

  /** Starts a new period, and returns the IDs of the records that must now be evaluated. */
  restart(clusterId: string, nowMs: number): string[] {
    const deferred = [...(this.#periods.get(clusterId)?.evaluated.keys() ?? [])];
    this.#periods.set(clusterId, { sinceMs: nowMs, evaluated: new Map() });
    return deferred;
  }

  delete(clusterId: string): void {
    this.#periods.delete(clusterId);
  }
}
