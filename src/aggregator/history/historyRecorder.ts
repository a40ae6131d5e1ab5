import type { Clock } from '../../base/clock.ts';
import type { Disposable } from '../../base/lifecycle.ts';
import type { Logger } from '../../base/logger.ts';
import type { HistoryConfig } from '../../contract/aggregatorConfig.ts';
import { emptyRecords, type FleetRecords } from '../../contract/model/fleet.ts';
import { fleetListNames } from '../../contract/model/fleetLists.ts';
import type { FleetCollector, Reading } from '../collector.ts';
import { ClusterEventRecorder } from './clusterEventRecorder.ts';
import type { HistoryStore } from './historyStore.ts';

export interface HistoryRecorderOptions {
  readonly collector: Pick<FleetCollector, 'snapshot' | 'onDidChange' | 'watch'>;
  /** Those that are read now. */
  readonly clusters: readonly { readonly key: string; readonly readTasks: () => Promise<Reading> }[];
  readonly store: HistoryStore;
  readonly config: HistoryConfig;
  readonly clock: Clock;
  /** What time the clusters have, milliseconds since the epoch; `null` when none reports. */
  readonly askTime: () => Promise<number | null>;
  readonly logger: Logger;
}

export interface HistoryRecorder {
  readonly store: HistoryStore;
  readonly config: HistoryConfig;
  /** Resolves when what was seen so far is written. */
  settle(): Promise<void>;
  dispose(): Promise<void>;
}

const pruneEveryMs = 3_600_000;
/** Pause before the clusters are asked for the time again when none reported it, milliseconds. */
const askAgainMs = 300_000;

/** Writes the timeline of every cluster from the changes that the collector reports, and removes what is too old. */
export function recordHistory(options: HistoryRecorderOptions): HistoryRecorder {
  const { collector, store, config, clock, logger } = options;
  const chronicles = new Map<string, ClusterEventRecorder>();
  const chronicleOf = (key: string): ClusterEventRecorder | null => {
    const known = chronicles.get(key);
    if (known !== undefined) return known;
    const cluster = options.clusters.find((candidate) => candidate.key === key);
    if (cluster === undefined) return null;
    const { readTasks } = cluster;
    const chronicle = new ClusterEventRecorder({ key, store, clock, logger, readTasks });
    chronicles.set(key, chronicle);
    return chronicle;
  };
  let closing: Promise<unknown> = Promise.resolve();
  /** That a cluster is no longer read says nothing of what it consists of. */
  const close = (key: string): void => {
    const chronicle = chronicles.get(key);
    if (chronicle === undefined) return;
    chronicles.delete(key);
    chronicle.dispose();
    closing = Promise.all([closing, chronicle.settle()]);
  };
  const take = (records: FleetRecords, removed: readonly string[]): void => {
    const parts = byCluster(records, removed);
    for (const id of removed) {
      const key = /^cluster:(.+)$/.exec(id)?.[1];
      if (key === undefined) continue;
      close(key);
      parts.delete(key);
    }
    for (const [key, part] of parts) chronicleOf(key)?.note(part.records, part.removed);
  };
  take(collector.snapshot(), []);
  const changes = collector.onDidChange((delta) => take(delta.upserted, delta.removed));
  const watch = config.readAlways ? collector.watch() : null;

  let pruning: Disposable | null = null;
  let running: Promise<void> = Promise.resolve();
  let isDisposed = false;
  const retentionMs = config.retentionDays * 86_400_000;
  /**
   * Removes by age only what is old by the time of a cluster as well: this machine may have started with a wrong clock. No
   * cluster is asked while nothing is that old.
   */
  const removeOld = async (): Promise<void> => {
    const recorded = await store.recorded().catch(() => []);
    const hasOld = recorded.some(({ sinceMs }) => sinceMs < clock.now() - retentionMs);
    const timeMs = hasOld && !isDisposed ? await options.askTime() : null;
    if (isDisposed) return;
    const beforeMs = timeMs === null ? 0 : Math.min(timeMs, clock.now()) - retentionMs;
    pruning = clock.setTimeout(prune, hasOld && timeMs === null ? askAgainMs : pruneEveryMs);
    running = store
      .prune(beforeMs, config.maxRows)
      .catch((error) => logger.warn('old events of the timeline could not be removed', { error }));
  };
  const prune = (): void => {
    void removeOld();
  };
  prune();

  const settle = async (): Promise<void> => {
    await Promise.all([closing, ...[...chronicles.values()].map((chronicle) => chronicle.settle())]);
  };
  return {
    store,
    config,
    settle,
    async dispose() {
      isDisposed = true;
      changes.dispose();
      watch?.dispose();
      pruning?.dispose();
      for (const chronicle of chronicles.values()) chronicle.dispose();
      await settle();
      await running;
    },
  };
}

interface Part {
  readonly records: FleetRecords;
  readonly removed: string[];
}

function byCluster(records: FleetRecords, removed: readonly string[]): Map<string, Part> {
  const parts = new Map<string, Part>();
  const of = (key: string): Part => {
    const part = parts.get(key) ?? { records: emptyRecords(), removed: [] };
    parts.set(key, part);
    return part;
  };
  for (const name of fleetListNames) {
    for (const record of records[name]) {
      const list: unknown[] = of('key' in record ? record.key : record.cluster).records[name];
      list.push(record);
    }
  }
  for (const id of removed) {
    const key = /^[a-z]+:([^/]+)\//.exec(id)?.[1];
    if (key !== undefined) of(key).removed.push(id);
  }
  return parts;
}
