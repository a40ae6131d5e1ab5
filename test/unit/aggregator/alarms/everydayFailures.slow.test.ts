import assert from 'node:assert/strict';
import { resolveThresholds } from '../../../../src/aggregator/collect/fleetThresholds.ts';
import type { SavedState } from '../../../../src/aggregator/collect/savedState.ts';
import { savedStateSchema } from '../../../../src/aggregator/collect/savedState.ts';
import type { ThresholdsConfig } from '../../../../src/contract/config/thresholdsConfig.ts';
import { intentionallyOffMarkSchema } from '../../../../src/contract/model/alarms/acknowledgement.ts';
import { measureIdleRequests } from '../../../support/alarmSimulation/idleRequests.ts';
import { withLocalPools } from '../../../support/alarmSimulation/storageRequests.ts';
import type { WatchedClusterOptions } from '../../../support/alarmSimulation/watchedCluster.ts';
import { WatchedCluster } from '../../../support/alarmSimulation/watchedCluster.ts';

const minuteMs = 60_000;

describe('everyday failures', () => {
  let cluster: WatchedCluster;

  async function start(
    options: WatchedClusterOptions = {},
    thresholds: ThresholdsConfig = {},
    saved?: SavedState,
  ) {
    cluster = new WatchedCluster({
      ha: 0,
      addressing: 'firstNode',
      customize: withLocalPools,
      startsIdle: true,
      ...options,
    });
    cluster.collector.setThresholds(resolveThresholds({ thresholds, clusters: [] }));
    if (saved) cluster.collector.restoreState('sim', saved, cluster.clock.now());
    const world = cluster.actualState;
    const running = [...world.guests.values()].filter(({ status }) => status === 'running');
    const [vm, container] = ['qemu', 'lxc'].map((kind) => running.find(({ type }) => type === kind));
    const node = [...world.nodes.values()].at(-1);
    assert.ok(vm && container && node);
    vm.config.set('agent', '1');
    await cluster.startNotifying();
    return { world, node, vm, container };
  }
  /** Replaces the aggregator with one that has only the saved state. */
  async function restart(options: WatchedClusterOptions = {}) {
    const saved = cluster.collector.saveState('sim');
    assert.ok(saved);
    await cluster.dispose();
    return start(options, {}, savedStateSchema.parse(JSON.parse(JSON.stringify(saved))));
  }
  afterEach(async () => {
    await cluster.dispose();
    assert.deepEqual(cluster.errors, []);
  });

  async function expectAfter(minutes: number, ...expected: string[]): Promise<void> {
    await cluster.run(minutes * minuteMs);
    assert.deepEqual(
      cluster.alarms().flatMap(({ kind, severity }) => (severity === 'info' ? [] : `${kind} ${severity}`)),
      expected,
    );
  }
  const skipped = (cause: string) =>
    cluster.collector
      .records('sim')
      ?.clusters[0]?.checks?.notChecked.flatMap((entry) => (entry.cause === cause ? entry.check : []));
  const setPower = (node: string, isOn: boolean) =>
    cluster.command((behavior, nowMs) => behavior.setNodePower(node, isOn, nowMs));
  const singleHost: WatchedClusterOptions = {
    nodes: 1,
    customize: (spec) => ({ ...spec, guests: spec.guests.map((guest) => ({ ...guest, onboot: true })) }),
  };

  it('report the errors of an online pool until a read shows that they are gone', async () => {
    const { node } = await start();
    await expectAfter(1);
    node.diskFaults = { checksumErrors: 3 };
    await expectAfter(11, 'zfsErrors warning');
    node.diskFaults = { dataErrors: 2 };
    await expectAfter(3, 'zfsErrors critical');
    node.diskFaults = {};
    cluster.faults.set({ kind: '500', path: `/nodes/${node.name}/disks/zfs/` });
    await expectAfter(3, 'zfsErrors critical');
    assert.deepEqual(skipped('failed'), ['zfsErrors']);
    cluster.faults.set({ kind: 'none' });
    await expectAfter(3);
    assert.equal(cluster.notifications.length, 3);
  });

  it('keep a failed disk that stops responding, also after a restart', async () => {
    (await start()).node.diskFaults = { smartHealth: 'FAILED!' };
    await expectAfter(1, 'diskFailing warning');
    (await restart()).node.diskFaults = { smartHealth: 'UNKNOWN' };
    await expectAfter(1, 'diskFailing warning');
    await restart();
    await expectAfter(1);
  });

  it('read neither SMART nor guest agents if they are turned off', async () => {
    const { node } = await start({}, { smartIntervalHours: 0, guestAgentIntervalMinutes: 0 });
    node.diskFaults = { smartHealth: 'FAILED!' };
    await expectAfter(1);
    assert.deepEqual(skipped('off'), ['smart', 'guestDisks']);
    assert.ok(!cluster.requests.some((path) => path.includes('/agent/')));
  });

  it('send one message for a disk that hovers around its threshold', async () => {
    const { node, container } = await start();
    for (const ratio of [0.905, 0.895, 0.905, 0.875]) {
      node.diskFaults = { systemDiskRatio: ratio };
      container.filesystemRatio = ratio;
      await cluster.run(minuteMs);
      assert.deepEqual(
        [cluster.alarms('systemDiskFull').length, cluster.alarms('guestDiskFull').length],
        [1, 1],
      );
    }
    assert.ok(cluster.notifications.length <= 2);
    node.diskFaults = { systemDiskRatio: 0.865 };
    container.filesystemRatio = 0.865;
    await expectAfter(1);
  });

  it('apply the overrides of a node and a guest at once', async () => {
    const { container } = await start();
    container.filesystemRatio = 0.92;
    await expectAfter(1, 'guestDiskFull warning');
    const guests = { [container.vmid]: { guestDisk: { warning: 99 } } };
    const nodes = { [cluster.nodes[0] ?? '']: { systemDisk: { critical: 2 } } };
    cluster.collector.setThresholds(resolveThresholds({ thresholds: { guests, nodes }, clusters: [] }));
    await expectAfter(0.25, 'systemDiskFull critical');
  });

  it('keep a full file system of a VM while its agent is down', async () => {
    const { vm } = await start();
    vm.filesystemRatio = 0.99;
    await expectAfter(2, 'guestDiskFull critical');
    Object.assign(vm, { filesystemRatio: 0.5, isAgentStopped: true });
    await expectAfter(5, 'guestDiskFull critical');
    assert.equal(cluster.alarms('notChecked').length, 1);
    vm.isAgentStopped = false;
    await expectAfter(4);
    assert.equal(cluster.notifications.length, 2);
  });

  it('skip only the checks whose privilege is missing', async () => {
    const { vm, container } = await start({
      permissions: [{ path: '/', privileges: ['Sys.Audit', 'VM.Audit', 'Datastore.Audit'] }],
    });
    vm.filesystemRatio = 1;
    container.filesystemRatio = 0.91;
    await expectAfter(3, 'guestDiskFull warning');
    assert.deepEqual([...new Set(skipped('failed'))], ['backups', 'guestDisks']);
    assert.equal(cluster.alarms('notChecked')[0]?.severity, 'info');
  });

  it('report a lock without a task, but not a hibernated VM', async () => {
    const { vm, container } = await start();
    vm.lock = 'suspended';
    container.lock = 'snapshot';
    await expectAfter(4);
    await expectAfter(3, 'staleLock warning');
    container.lock = null;
    await expectAfter(1);
  });

  it('report a wrong clock and a stopped service until they are read again', async () => {
    const { node } = await start();
    Object.assign(node, { clockOffsetSeconds: -300, stoppedServices: ['chrony', 'spiceproxy'] });
    await expectAfter(3, 'clockDrift warning', 'serviceStopped warning');
    assert.ok(cluster.alarms('clockDrift')[0]?.id.endsWith(node.name));
    Object.assign(node, { clockOffsetSeconds: 0, stoppedServices: [] });
    cluster.faults.set({ kind: '500', path: `/nodes/${node.name}/time` });
    await expectAfter(2, 'clockDrift warning');
    cluster.faults.set({ kind: 'none' });
    await expectAfter(2);
  });

  it("blame no node if all differ from the aggregator's clock", async () => {
    for (const node of (await start()).world.nodes.values()) node.clockOffsetSeconds = 600;
    await expectAfter(1, 'clockDrift warning');
    assert.equal(cluster.alarms('clockDrift')[0]?.id, 'clockDrift cluster:sim');
  });

  it('give the services of a booting node time to start', async () => {
    const { node } = await start();
    Object.assign(node, { bootedAtMs: cluster.clock.now() - minuteMs, stoppedServices: ['pvescheduler'] });
    await expectAfter(12);
    await expectAfter(6, 'serviceStopped warning');
  });

  it('report a vanished quorum device, also after a restart', async () => {
    const { world } = await start({ nodes: 2 });
    world.qdevice = 'connected';
    await expectAfter(1);
    world.isQdeviceHidden = true;
    await expectAfter(1, 'quorumDeviceLost warning');
    await restart({ nodes: 2 });
    await expectAfter(1, 'quorumDeviceLost warning');
  });

  it('tell the crash of a single host from a network gap and a reboot', async () => {
    const { node } = await start(singleHost);
    await cluster.run(minuteMs);
    cluster.faults.set({ kind: 'hang' });
    for (let second = 0; second < 30; second += 1) {
      await cluster.clock.advance(1_000);
      assert.deepEqual(cluster.alarms('haStatusIncomplete'), []);
    }
    cluster.faults.set({ kind: 'none' });
    await expectAfter(1);
    await cluster.post('operator', `/nodes/${node.name}/status`, { command: 'reboot' });
    await expectAfter(4);
    setPower(node.name, false);
    setPower(node.name, true);
    await expectAfter(3, 'nodeRestarted warning');
    await expectAfter(30);
  });

  for (const hasRunningGuests of [false, true])
    it(`${hasRunningGuests ? 'ignore' : 'honor'} the mark of a single host ${hasRunningGuests ? 'with' : 'without'} running guests`, async () => {
      const { node, world } = await start(singleHost);
      const mark = intentionallyOffMarkSchema.parse({ type: 'node', name: node.name });
      cluster.collector.setSuppressions('sim', {
        acknowledgements: [],
        silences: [],
        intentionallyOff: [mark],
      });
      for (const { type, vmid, status } of hasRunningGuests ? [] : world.guests.values())
        if (status === 'running')
          await cluster.post('operator', `/nodes/${node.name}/${type}/${vmid}/status/stop`);
      await expectAfter(2);
      setPower(node.name, false);
      await expectAfter(15, ...(hasRunningGuests ? ['unreachable critical'] : []));
      assert.equal(cluster.notifications.length, Number(hasRunningGuests));
    });
});

describe('an idle cluster of 3 nodes and 50 guests', () => {
  for (const hasPast of [false, true])
    it(`gets at most 130 requests a minute ${hasPast ? 'with' : 'without'} a past`, async () => {
      const { perMinute, notifications } = await measureIdleRequests(hasPast);
      assert.ok(perMinute <= 130, `${perMinute} requests a minute`);
      assert.equal(notifications, 0);
    });
});
