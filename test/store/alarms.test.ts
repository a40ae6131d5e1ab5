import assert from 'node:assert/strict';
import { createMemoryAlarmStore } from '../../src/aggregator/alarms/engine/memoryAlarmStore.ts';
import type { AlarmStore, OccurrenceFilter } from '../../src/aggregator/store/records/alarmStore.ts';
import { alarmSeverities } from '../../src/contract/model/alarms/alarmSeverity.ts';
import { type FleetAlarm, fleetAlarmSchema } from '../../src/contract/model/alarms/fleetAlarm.ts';
import { parseResponse } from '../support/parseResponse.ts';
import { changeResource, openEngine, setOnline } from '../unit/aggregator/alarms/engineHarness.ts';
import { FakeProxmox, failure } from '../unit/aggregator/collect/harness.ts';
import { describeOnEngines } from './support/engines.ts';

type Aggregator = Awaited<ReturnType<typeof openEngine>>;

const everything: OccurrenceFilter = {
  clusters: null,
  severities: alarmSeverities,
  sinceMs: undefined,
  untilMs: undefined,
  beforeRow: undefined,
};

function buildAlarm(id: string, change: Partial<FleetAlarm> = {}): FleetAlarm {
  const fields = { id, kind: 'nodeLost', severity: 'critical', cluster: 'east', subject: id, summary: id };
  return parseResponse(fleetAlarmSchema, { ...fields, sinceMs: 100, ...change });
}

describeOnEngines('stored alarms', (stores) => {
  let store: AlarmStore;
  let proxmox: FakeProxmox;
  const running = new Set<Aggregator>();

  beforeEach(async () => {
    store = (await stores.fresh()).alarms;
    proxmox = new FakeProxmox();
  });
  afterEach(async () => {
    for (const aggregator of running) await stop(aggregator);
  });

  async function start(east = proxmox, alarmStore = store): Promise<Aggregator> {
    const aggregator = await openEngine(stores.clock, { east }, alarmStore);
    aggregator.collector.watch({ guestConfigs: true });
    running.add(aggregator);
    return aggregator;
  }
  async function stop(aggregator: Aggregator): Promise<void> {
    running.delete(aggregator);
    await aggregator.close();
  }
  /** Advances the clock, and lets the aggregators process their task lists and finish their writes at each step. */
  async function pass(seconds: number): Promise<void> {
    for (let left = seconds; left > 0; left -= 3) {
      await stores.clock.advance(3_000);
      for (const { collector, recorder } of running) {
        collector.recordTasks('east', {
          state: 'read',
          rows: [],
          count: 0,
          parsed: { rows: [], dropped: 0 },
        });
        await recorder.flush();
      }
    }
  }
  /** Returns whether each occurrence of a kind has ended, oldest first. */
  const ends = async (kind: string): Promise<boolean[]> =>
    (await store.page(everything, 100))
      .filter(({ alarm }) => alarm.kind === kind)
      .map(({ endedMs }) => endedMs !== null)
      .reverse();

  it('keep their start and their guests across a restart, and end only on recovery', async () => {
    const first = await start();
    await pass(6);
    setOnline(proxmox, 'n1', false);
    await pass(6);
    const before = first.find('nodeLost');
    assert.deepEqual(
      before?.guests.map(({ vmid }) => vmid),
      [100, 101],
    );
    await stop(first);

    changeResource(proxmox, 'qemu/101', { status: 'unknown' });
    proxmox.forcedError = failure('connectionRefused');
    await pass(300);
    const second = await start();
    await pass(90);
    assert.deepEqual(await ends('nodeLost'), [false]);

    proxmox.forcedError = null;
    await pass(15);
    assert.equal(second.find('nodeLost')?.sinceMs, before?.sinceMs);
    assert.deepEqual(second.find('nodeLost')?.guests, before?.guests);

    setOnline(proxmox, 'n1', true);
    await pass(6);
    assert.deepEqual(await ends('nodeLost'), [true]);
  });

  it('name the guests of a node that failed while no aggregator was running', async () => {
    const first = await start();
    await pass(6);
    await stop(first);
    setOnline(proxmox, 'n1', false);
    changeResource(proxmox, 'qemu/101', { status: 'unknown' });
    await pass(300);
    const second = await start();
    await pass(3);
    assert.ok(second.find('nodeLost')?.guests.some(({ vmid }) => vmid === 101));
    assert.deepEqual(
      second.engine.model.outageOf('node:self.east/n1')?.runningGuests.has('guest:self.east/101'),
      true,
    );
  });

  it('report a guest that crashed during a restart, also after the next restart', async () => {
    const first = await start();
    await pass(6);
    await stop(first);
    changeResource(proxmox, 'qemu/101', { status: 'stopped' });
    const second = await start();
    await pass(45);
    const crashed = second.find('guestStopped');
    assert.deepEqual(
      crashed?.guests.map(({ vmid }) => vmid),
      [101],
    );
    await stop(second);

    const third = await start();
    await pass(3);
    assert.deepEqual(third.find('guestStopped'), crashed);
    assert.deepEqual(await ends('guestStopped'), [false]);
  });

  it('report a crashed guest again if the store returns only after the restart', async () => {
    const first = await start();
    await pass(6);
    changeResource(proxmox, 'qemu/101', { status: 'stopped' });
    await pass(45);
    await stop(first);
    const down = (): Promise<never> => Promise.reject(new Error('down'));
    const late: AlarmStore = { ...store, ruleStates: down, listOpen: down };
    const second = await start(proxmox, late);
    await pass(30);
    Object.assign(late, store);
    await pass(24);
    assert.equal(second.find('guestStopped')?.guests[0]?.vmid, 101);
  });

  it('count the departures of a flapping node across restarts', async () => {
    for (let departure = 0; departure < 3; departure += 1) {
      const aggregator = await start();
      for (const isOnline of [true, false, true]) {
        setOnline(proxmox, 'n3', isOnline);
        await pass(6);
      }
      await stop(aggregator);
    }
    const last = await start();
    await pass(3);
    assert.equal(last.find('nodeFlapping')?.subject, 'n3');
    assert.deepEqual(await ends('nodeFlapping'), [false]);
    assert.deepEqual(await ends('nodeLost'), [true, true, true]);
  });

  it('are raised again without their delay after a restart', async () => {
    changeResource(proxmox, 'node/n2', { mem: 99, maxmem: 100 });
    const first = await start();
    await pass(400);
    const exhausted = first.find('nodeExhausted');
    assert.ok(exhausted !== undefined);
    await stop(first);
    const second = await start();
    await pass(3);
    assert.equal(second.find('nodeExhausted')?.sinceMs, exhausted.sinceMs);
  });

  it('start anew if they ended during a restart', async () => {
    setOnline(proxmox, 'n3', false);
    const first = await start();
    await pass(6);
    await stop(first);
    await pass(3);
    setOnline(proxmox, 'n3', true);
    const second = await start();
    await pass(6);
    const failedMs = stores.clock.now();
    setOnline(proxmox, 'n3', false);
    await pass(6);
    assert.ok((second.find('nodeLost')?.sinceMs ?? 0) >= failedMs);
    assert.deepEqual(await ends('nodeLost'), [true, false]);
  });

  it('are recorded once by aggregators that poll at different times, with the same start', async () => {
    const first = await start();
    await pass(3);
    const second = await start();
    for (const isOnline of [false, true, false]) {
      setOnline(proxmox, 'n3', isOnline);
      await pass(12);
    }
    assert.deepEqual(await ends('nodeLost'), [true, false]);
    assert.equal(first.find('nodeLost')?.sinceMs, second.find('nodeLost')?.sinceMs);
  });

  it('stay open while one aggregator reports them, and end after it has gone', async () => {
    const isolated = new FakeProxmox();
    isolated.forcedError = failure('connectionRefused');
    const first = await start(isolated);
    await start();
    await pass(120);
    assert.deepEqual(await ends('unreachable'), [false]);
    await stop(first);
    await pass(90);
    assert.deepEqual(await ends('unreachable'), [true]);
  });

  it('are evaluated while the store fails, and recorded once it works', async () => {
    let isBroken = true;
    const broken = (): Promise<never> => Promise.reject(new Error('disk full'));
    const flaky: AlarmStore = {
      ...store,
      ruleStates: broken,
      listOpen: () => (isBroken ? broken() : store.listOpen()),
    };
    setOnline(proxmox, 'n3', false);
    const aggregator = await start(proxmox, flaky);
    await pass(12);
    assert.ok(aggregator.find('nodeLost') !== undefined);
    assert.deepEqual(await ends('nodeLost'), []);
    isBroken = false;
    await pass(6);
    assert.deepEqual(await ends('nodeLost'), [false]);
  });

  for (const backend of ['store', 'memory'] as const)
    it(`are filtered, not reopened from older data, and pruned (${backend})`, async () => {
      const history = backend === 'store' ? store : createMemoryAlarmStore();
      const idsOf = async (filter: Partial<OccurrenceFilter> = {}): Promise<string[]> =>
        (await history.page({ ...everything, ...filter }, 10)).map(({ alarm }) => alarm.id);
      await history.open(buildAlarm('open'), 100);
      await history.open(buildAlarm('ended', { cluster: 'west' }), 100);
      await history.open(buildAlarm('own', { cluster: null, severity: 'warning', sinceMs: 300 }), 300);
      const [, ended] = await history.page(everything, 10);
      await history.end(ended?.row ?? 0, 200);
      await history.open(buildAlarm('ended', { cluster: 'west' }), 150);
      await history.open(buildAlarm('open'), 400);

      assert.deepEqual(await idsOf(), ['own', 'ended', 'open']);
      assert.deepEqual(await idsOf({ clusters: ['east', 'west'] }), ['ended', 'open']);
      assert.deepEqual(await idsOf({ ids: ['ended', 'other'] }), ['ended']);
      assert.deepEqual(await idsOf({ severities: ['warning'] }), ['own']);
      assert.deepEqual(await idsOf({ sinceMs: 250 }), ['own', 'open']);
      assert.deepEqual(await idsOf({ untilMs: 250 }), ['ended', 'open']);
      assert.deepEqual(await idsOf({ beforeRow: ended?.row }), ['open']);
      await history.prune(0, 1);
      assert.deepEqual(await idsOf(), ['own', 'open']);
    });
});
