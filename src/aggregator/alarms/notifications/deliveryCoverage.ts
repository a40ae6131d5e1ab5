import type { FleetAlarm } from '../../../contract/model/alarms/fleetAlarm.ts';
import type { ChannelWorker } from './channelWorker.ts';
import { coverageAlarm } from './deliveryAlarms.ts';

/** Determines whether an alarm of each cluster would be delivered. */

/** How long a gap lasts before it raises an alarm. Aggregators do not start or reload at the same moment. */
const gapDelayMs = 10_000;

export interface CoverageInputs {
  readonly workers: readonly ChannelWorker[];
  readonly clusters: readonly string[];
}

/** Returns the clusters, including those of standbys, that have no working channel. `null` stands for the aggregator. */
export function undeliverableClusters({ workers, clusters }: CoverageInputs): (string | null)[] {
  // Without channels, the alarms are read through the API or the metrics.
  if (workers.length === 0) return [];
  const all = [...new Set([...clusters, ...workers.flatMap(({ gaps }) => gaps)])];
  return (all.length === 0 ? [null] : all).filter(
    (cluster) => !workers.some((worker) => worker.wouldDeliver(cluster)),
  );
}

/** Raises an alarm for each cluster that gets no notifications although no channel is failing. */
export class CoverageAlarms {
  #sinceMs = new Map<string, number>();

  /** Whether the last evaluation has found a gap. */
  get hasGaps(): boolean {
    return this.#sinceMs.size > 0;
  }

  /** Whether an alarm is absent only because its delay has started again, as after a restart. */
  isPending({ kind, subject }: FleetAlarm): boolean {
    return kind === 'clusterNotCovered' && this.#sinceMs.has(subject);
  }

  /** @param hasHeartbeat whether every cluster needs a channel. */
  evaluate({ workers, clusters }: CoverageInputs, hasHeartbeat: boolean, nowMs: number): FleetAlarm[] {
    const gaps = workers.flatMap((worker) => worker.gaps);
    const omitted =
      hasHeartbeat && workers.length > 0
        ? clusters.filter((cluster) => !workers.some((worker) => worker.covers(cluster)))
        : [];
    this.#sinceMs = new Map(
      [...gaps, ...omitted]
        .sort()
        .map((cluster) => [cluster, Math.min(this.#sinceMs.get(cluster) ?? nowMs, nowMs)]),
    );
    return [...this.#sinceMs]
      .filter(([cluster, sinceMs]) => omitted.includes(cluster) || nowMs - sinceMs >= gapDelayMs)
      .map(([cluster, sinceMs]) =>
        coverageAlarm(cluster, gaps.includes(cluster) ? 'senderLacksCluster' : 'noChannel', sinceMs),
      );
  }
}
