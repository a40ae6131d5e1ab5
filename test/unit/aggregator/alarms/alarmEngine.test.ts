import assert from 'node:assert/strict';
import { alarmEngineMessages } from '../../../../src/aggregator/alarms/engine/alarmEngineMessages.ts';
import { FakeClock } from '../../../support/fakeClock.ts';
import { FakeProxmox, failure, healthyLists, never, rowsOf } from '../collect/harness.ts';
import { changeResource, openEngine, setOnline } from './engineHarness.ts';

describe('alarm engine', () => {
  let clock: FakeClock;
  let east: FakeProxmox;
  let west: FakeProxmox;
  let aggregator: Awaited<ReturnType<typeof openEngine>>;
  const kindsOf = (alarms: readonly { kind: string; cluster: string | null }[], key: string): string[] =>
    alarms.filter(({ cluster }) => cluster === key).map(({ kind }) => kind);

  beforeEach(async () => {
    clock = new FakeClock();
    east = new FakeProxmox(healthyLists('east'));
    west = new FakeProxmox(healthyLists('west', ['w1', 'w2', 'w3']));
    aggregator = await openEngine(clock, { east, west });
  });
  afterEach(() => aggregator.close());

  it('sends no request until it is asked, and stops polling after the last request', async () => {
    await clock.advance(120_000);
    assert.deepEqual(east.calls, []);
    await aggregator.read();
    await clock.advance(80_000);
    east.calls.length = 0;
    await clock.advance(120_000);
    assert.deepEqual(east.calls, []);
  });

  it('includes predictions and failed backups in the first reply', async () => {
    const upid = 'UPID:w2:00000001:00000001:00000001:vzdump:101:root@pam:';
    const endtime = clock.now() / 1_000 - 600;
    west.lists['/cluster/tasks'] = [
      { upid, node: 'w2', type: 'vzdump', id: '101', starttime: endtime - 60, endtime, status: 'no space' },
    ];
    setOnline(east, 'n3', false);
    const alarms = await aggregator.read();
    assert.ok(kindsOf(alarms, 'east').includes('nodeLost'));
    assert.ok(kindsOf(alarms, 'west').includes('noFailureTolerance'));
    assert.ok(kindsOf(alarms, 'west').includes('backupFailed'));
  });

  it('waits for the lists of a slow cluster before the first reply', async () => {
    const resources = west.lists['/cluster/ha/resources'];
    west.lists['/cluster/ha/resources'] = new Promise((resolve) =>
      clock.setTimeout(() => resolve(resources), 2_500),
    );
    const kinds = kindsOf(await aggregator.read(), 'west');
    assert.deepEqual(
      [kinds.includes('haStatusIncomplete'), kinds.includes('noFailureTolerance')],
      [false, true],
    );
  });

  it('reports a cluster that has not responded in replies, but not to channels', async () => {
    west.lists['/cluster/status'] = never;
    west.lists['/cluster/ha/status/current'] = never;
    assert.deepEqual(kindsOf(await aggregator.read(), 'west'), ['dataPending']);
    assert.deepEqual(kindsOf(aggregator.engine.all(), 'west'), []);
    assert.equal(aggregator.engine.canConfirmEnd({ cluster: 'west', kind: 'nodeLost' }), false);
    assert.equal(aggregator.engine.canConfirmEnd({ cluster: 'east', kind: 'nodeLost' }), true);
  });

  it('says in a reply that the backups have not been read yet', async () => {
    Object.assign(west.lists, {
      '/cluster/backup': new Promise((resolve) => clock.setTimeout(() => resolve([]), 8_000)),
    });
    const first = await aggregator.read();
    assert.deepEqual(
      first.filter(({ kind }) => kind === 'dataPending').map(({ cluster, summary }) => [cluster, summary]),
      [['west', alarmEngineMessages.backupsNotLoaded()]],
    );
    await clock.advance(10_000);
    assert.equal(kindsOf(await aggregator.read(), 'west').includes('dataPending'), false);
  });

  const rbd = {
    id: 'storage/w1/ceph',
    type: 'storage',
    storage: 'ceph',
    node: 'w1',
    plugintype: 'rbd',
    shared: 1,
    status: 'available',
    content: 'images',
  };
  for (const [path, summary] of [
    ['/cluster/ceph/status', alarmEngineMessages.cephNotPolled()],
    ['/nodes/w2/disks/list', alarmEngineMessages.disksNotLoaded()],
    ['/nodes/w2/disks/zfs', alarmEngineMessages.disksNotLoaded()],
  ] as const)
    it(`marks a reply as incomplete until ${path} has responded`, async () => {
      Object.assign(west.lists, {
        '/cluster/resources': [...rowsOf(west.lists['/cluster/resources']), rbd],
        [path]: new Promise((resolve) => clock.setTimeout(() => resolve([]), 8_000)),
      });
      const dataPending = async () =>
        (await aggregator.read()).flatMap((alarm) =>
          alarm.kind === 'dataPending' ? [[alarm.cluster, alarm.summary]] : [],
        );
      assert.deepEqual(await dataPending(), [['west', summary]]);
      await clock.advance(10_000);
      assert.deepEqual(await dataPending(), []);
    });

  it('does not report old data as a failure when polling resumes', async () => {
    await aggregator.read();
    const seen = new Set<string>();
    aggregator.engine.onDidChange(() => {
      for (const { kind } of aggregator.engine.all()) seen.add(kind);
    });
    await clock.advance(600_000);
    const status = east.lists['/cluster/status'];
    east.lists['/cluster/status'] = new Promise((resolve) => clock.setTimeout(() => resolve(status), 400));
    await aggregator.read();
    assert.ok(seen.has('noFailureTolerance'));
    assert.equal(seen.has('unreachable'), false);
  });

  it('neither ends nor restarts an alarm while its cluster is unreachable', async () => {
    aggregator.collector.watch();
    changeResource(east, 'qemu/101', { status: 'io-error' });
    await clock.advance(6_000);
    const halted = aggregator.find('guestHalted');
    assert.ok(halted !== undefined);

    east.forcedError = failure('connectionRefused');
    await clock.advance(40_000);
    assert.deepEqual(kindsOf(aggregator.engine.all(), 'east'), ['unreachable', 'failureTolerance']);
    assert.equal(aggregator.engine.canConfirmEnd(halted), false);

    east.forcedError = null;
    await clock.advance(20_000);
    assert.equal(aggregator.find('guestHalted')?.sinceMs, halted.sinceMs);

    changeResource(east, 'qemu/101', { status: 'running' });
    await clock.advance(6_000);
    assert.equal(aggregator.find('guestHalted'), undefined);
    assert.equal(aggregator.engine.canConfirmEnd(halted), true);
  });

  it("does not end a guest's alarm because the guest's status has become unknown", async () => {
    aggregator.collector.watch();
    changeResource(east, 'qemu/101', { status: 'io-error' });
    await clock.advance(6_000);
    const halted = aggregator.find('guestHalted');
    assert.ok(halted !== undefined);
    changeResource(east, 'qemu/101', { status: 'unknown' });
    await clock.advance(6_000);
    assert.equal(aggregator.engine.canConfirmEnd(halted), false);
  });

  it('raises and ends the alarms of a full and unavailable storage independently', async () => {
    for (const node of ['n1', 'n2', 'n3']) changeResource(east, `node/${node}`, { uptime: 86_400, cpu: 0.1 });
    const local = {
      id: 'storage/n3/local',
      type: 'storage',
      storage: 'local',
      node: 'n3',
      status: 'available',
    };
    const others = [...rowsOf(east.lists['/cluster/resources']), local];
    const report = async (...usages: (number | null)[]): Promise<void> => {
      const rows = usages.map((disk, index) => ({
        id: `storage/n${index + 1}/nas`,
        type: 'storage',
        storage: 'nas',
        node: `n${index + 1}`,
        shared: 1,
        ...(disk === null ? { status: 'unknown' } : { status: 'available', disk, maxdisk: 100 }),
      }));
      east.lists['/cluster/resources'] = [...others, ...rows];
      await clock.advance(12_000);
    };
    aggregator.collector.watch();
    await report(92, 92, 92);
    assert.equal(aggregator.find('storageUnavailable'), undefined);
    await report(92, 92, null);
    const away = aggregator.find('storageUnavailable');
    const full = aggregator.find('storageFull');
    assert.ok(away !== undefined && full !== undefined);
    assert.equal(aggregator.engine.canConfirmEnd(away), false);
    await report(null, null, null);
    assert.equal(aggregator.engine.canConfirmEnd(full), false);
    await report(50, 50, 50);
    assert.ok([away, full].every((alarm) => aggregator.engine.canConfirmEnd(alarm)));
  });

  it('warns about a disabled replication job only if HA manages its guest', async () => {
    const job = (guest: number, disable: number) => ({ id: `${guest}-0`, guest, target: 'n3', disable });
    await aggregator.read();
    const managed = aggregator.collector
      .records('east')
      ?.guests.find((guest) => guest.haManaged === 'managed');
    assert.ok(managed !== undefined);
    const unmanaged = {
      id: 'qemu/900',
      type: 'qemu',
      vmid: 900,
      name: 'spare',
      node: 'n1',
      status: 'running',
    };
    east.lists['/cluster/resources'] = [...rowsOf(east.lists['/cluster/resources']), unmanaged];
    const reportedVmids = async (disable: number): Promise<number[] | undefined> => {
      Object.assign(east.lists, {
        '/cluster/replication': [job(managed.vmid, disable), job(unmanaged.vmid, 1)],
      });
      void aggregator.collector.refresh('east', true);
      await clock.advance(12_000);
      return aggregator.find('replicationDisabled')?.guests.map(({ vmid }) => vmid);
    };
    assert.deepEqual(await reportedVmids(1), [managed.vmid]);
    assert.equal(await reportedVmids(0), undefined);
  });

  it('does not end an alarm that depends on a pending prediction, or that is newer than its data', async () => {
    aggregator.collector.watch();
    await clock.advance(500);
    const lost = { cluster: 'east', kind: 'nodeLost' };
    assert.equal(aggregator.find('noFailureTolerance'), undefined);
    assert.equal(aggregator.engine.canConfirmEnd({ cluster: 'east', kind: 'noFailureTolerance' }), false);
    assert.equal(aggregator.engine.canConfirmEnd(lost), true);
    assert.equal(aggregator.engine.canConfirmEnd({ ...lost, sinceMs: clock.now() }), false);
  });

  it('confines an exception in a rule to its cluster, and reports it until the rule works again', async () => {
    const { model } = aggregator.engine;
    const findings = model.findings.bind(model);
    model.findings = (id) => {
      if (id === aggregator.engine.clusterId('east')) throw new Error('broken rule');
      return findings(id);
    };
    setOnline(east, 'n3', false);
    aggregator.collector.watch();
    await clock.advance(6_000);
    assert.equal(aggregator.find('evaluationFailed')?.cluster, 'east');
    assert.match(aggregator.find('evaluationFailed')?.explanation ?? '', /broken rule/);
    assert.equal(aggregator.find('nodeLost')?.cluster, 'east');
    assert.equal(aggregator.find('noFailureTolerance')?.cluster, 'west');
    assert.equal(aggregator.engine.canConfirmEnd({ cluster: 'east', kind: 'ruleViolated' }), false);

    model.findings = findings;
    await clock.advance(6_000);
    assert.equal(aggregator.find('evaluationFailed'), undefined);
  });

  it('reports an exception in a prediction instead of the previous result', async () => {
    aggregator.engine.model.setDrains = () => {
      throw new Error('broken prediction');
    };
    assert.deepEqual(
      kindsOf(await aggregator.read(), 'east').filter((kind) =>
        ['evaluationFailed', 'noFailureTolerance'].includes(kind),
      ),
      ['evaluationFailed'],
    );
  });

  it("applies a guest's load late, but at once when a node goes offline", async () => {
    const cpuRatio = (): number | null | undefined =>
      aggregator.engine.model.guest('guest:self.east/101')?.cpuRatio;
    changeResource(east, 'qemu/101', { cpu: 0.1 });
    aggregator.collector.watch();
    await clock.advance(6_000);
    changeResource(east, 'qemu/101', { cpu: 0.9 });
    await clock.advance(6_000);
    assert.equal(cpuRatio(), 0.1);
    setOnline(east, 'n3', false);
    await clock.advance(6_000);
    assert.equal(cpuRatio(), 0.9);
  });

  it('drops the alarms of a removed cluster without confirming their end', async () => {
    setOnline(east, 'n3', false);
    await aggregator.read();
    aggregator.collector.remove('east');
    await clock.advance(100);
    assert.deepEqual(kindsOf(aggregator.engine.all(), 'east'), []);
    assert.equal(aggregator.engine.canConfirmEnd({ cluster: 'east', kind: 'nodeLost' }), false);
  });
});
