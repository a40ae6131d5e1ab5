import { createMemoryAlarmStore } from '../../aggregator/alarms/engine/memoryAlarmStore.ts';
import { RuleStates } from '../../aggregator/alarms/engine/ruleStates.ts';
import type { ResolvedConfig } from '../../aggregator/config/config.ts';
import { type OpenedAggregator, openAggregator } from '../../aggregator/openAggregator.ts';
import { delay, systemClock } from '../../base/clock.ts';
import { nullLogger } from '../../base/logger.ts';
import { alarmKinds } from '../../domain/alarms/alarmKinds.ts';
import { summarizeCluster } from '../../domain/queries/fleetQueries.ts';
import type { FleetData } from './fleetStatus.ts';
import { type StoredState, withStoredState } from './storedState.ts';

/** Reads the clusters and evaluates their alarms for the `status` command, without a running aggregator. */

/** The pause between rounds, in which backups, replication and Ceph are read in the background. */
const pauseMs = 500;
/** Polling stops after this many rounds without an increase in the number of alarm rules that can be evaluated. */
const stableRounds = 2;

/**
 * Reads the clusters of a configuration and evaluates their alarms in this process. It sends no notification and does
 * not write to the store, so an aggregator can be running at the same time.
 */
export function readDirectly(config: ResolvedConfig, timeoutMs: number): Promise<FleetData> {
  return withStoredState(config, (stored) => evaluate(config, stored, timeoutMs));
}

async function evaluate(config: ResolvedConfig, stored: StoredState, timeoutMs: number): Promise<FleetData> {
  const { clusters, ruleStates = new Map(), records, failure, unwatchedClusters } = stored;
  const aggregator = await openAggregator({
    config: {
      ...config,
      clusters,
      store: null,
      netbox: null,
      pluginEncryptionKey: null,
      notifications: { channels: [], heartbeat: null },
    },
    clock: systemClock,
    logger: nullLogger,
    random: Math.random,
    allowedHosts: [],
    inspectedStore: records,
  });
  try {
    const states = new RuleStates({
      collector: aggregator.collector,
      engine: aggregator.alarms,
      store: { ...createMemoryAlarmStore(), ruleStates: async () => ruleStates },
      clock: systemClock,
    });
    await states.restore();
    states.dispose();
    aggregator.alarms.setServerAlarms('store', failure === undefined ? [] : [failure]);
    await readUntilStable(aggregator, systemClock.monotonicMs() + timeoutMs / 2);
    const alarms = await aggregator.alarms.read();
    const summaries = aggregator.alarms
      .entries()
      .map((entry) => summarizeCluster(aggregator.alarms.model, entry, systemClock.now()));
    return { ...aggregator.collector.snapshot(), alarms, summaries, unwatchedClusters };
  } finally {
    await aggregator.dispose();
  }
}

/** Polls until no more data arrives. The first round has only the main lists, and would miss a failed backup. */
async function readUntilStable({ collector, alarms }: OpenedAggregator, deadlineMs: number): Promise<void> {
  let maxRuleCount = -1;
  let keys = collector.readers.map(({ key }) => key);
  for (let unchangedRounds = 0; ; ) {
    await alarms.ensureCurrent();
    // Drop the clusters whose refresh failed, so that later rounds do not wait for them.
    keys = (await Promise.all(keys.map((key) => collector.refresh(key)))).flat();
    await alarms.ensureCurrent();
    const ruleCount = keys.flatMap((cluster) =>
      alarmKinds.filter((kind) => alarms.canConfirmEnd({ cluster, kind })),
    ).length;
    unchangedRounds = ruleCount > maxRuleCount ? 0 : unchangedRounds + 1;
    maxRuleCount = Math.max(maxRuleCount, ruleCount);
    if (keys.length === 0 || unchangedRounds >= stableRounds || systemClock.monotonicMs() >= deadlineMs)
      return;
    await delay(systemClock, pauseMs);
  }
}
