import { createMemoryAlarmStore } from '../../../../src/aggregator/alarms/engine/memoryAlarmStore.ts';
import { startAlarmService } from '../../../../src/aggregator/alarms/engine/startAlarmService.ts';
import { createFleetCollector } from '../../../../src/aggregator/collect/fleetCollector.ts';
import type { AlarmStore } from '../../../../src/aggregator/store/records/alarmStore.ts';
import { nullLogger } from '../../../../src/base/logger.ts';
import type { FleetAlarm } from '../../../../src/contract/model/alarms/fleetAlarm.ts';
import type { FakeClock } from '../../../support/fakeClock.ts';
import { createReader, type FakeProxmox, rowsOf } from '../collect/harness.ts';

/** Runs a collector and an alarm engine over fake clusters, by key. The collector is idle at first. */
export async function openEngine(
  clock: FakeClock,
  clusters: Readonly<Record<string, FakeProxmox>>,
  store: AlarmStore = createMemoryAlarmStore(),
) {
  const collector = createFleetCollector({
    readers: Object.entries(clusters).map(([key, proxmox]) => createReader([proxmox], clock, key)),
    clock,
    logger: nullLogger,
    random: () => 0.5,
    pollIntervalMs: 5_000,
  });
  const retention = { retentionDays: 30, maxRows: 1_000 };
  const alarms = await startAlarmService({
    collector,
    clock,
    logger: nullLogger,
    maxAgeMs: 5_000,
    waitMs: 2_000,
    store,
    retention,
  });
  const { engine, recorder } = alarms;
  return {
    collector,
    engine,
    recorder,
    find: (kind: string): FleetAlarm | undefined => engine.all().find((alarm) => alarm.kind === kind),
    /** Reads the alarms as a request does, and advances the clock until the reply is ready. */
    async read(): Promise<readonly FleetAlarm[]> {
      const reply = engine.read();
      let isDone = false;
      void reply.finally(() => {
        isDone = true;
      });
      while (!isDone) await clock.advance(50);
      return reply;
    },
    async close(): Promise<void> {
      await alarms.dispose();
      collector.dispose();
    },
  };
}

/** Sets whether a node is a member of the cluster. */
export function setOnline({ lists }: FakeProxmox, node: string, isOnline: boolean): void {
  lists['/cluster/status'] = rowsOf(lists['/cluster/status']).map((row) =>
    row.id === `node/${node}` ? { ...row, online: Number(isOnline) } : row,
  );
  changeResource({ lists }, `node/${node}`, { status: isOnline ? 'online' : 'offline' });
}

/** Changes a row of the resource list. */
export function changeResource({ lists }: Pick<FakeProxmox, 'lists'>, id: string, change: object): void {
  lists['/cluster/resources'] = rowsOf(lists['/cluster/resources']).map((row) =>
    row.id === id ? { ...row, ...change } : row,
  );
}
