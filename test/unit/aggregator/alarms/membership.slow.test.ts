import assert from 'node:assert/strict';
import { createMemoryAlarmStore } from '../../../../src/aggregator/alarms/engine/memoryAlarmStore.ts';
import { shareRecordedOutages } from '../../../../src/aggregator/alarms/engine/recordedOutages.ts';
import { quorumStateMessages } from '../../../../src/domain/states/quorumStateMessages.ts';
import { removeGuest } from '../../../../src/simulator/world/guestLifecycle.ts';
import { type AlarmScenario, useAlarmScenarios } from '../../../support/alarmSimulation/alarmScenario.ts';

function setPower(cluster: AlarmScenario, index: number, isOn: boolean): void {
  cluster.command((world, now) => world.setNodePower(cluster.node(index).name, isOn, now));
}

describe('changes of membership', () => {
  const start = useAlarmScenarios();

  /** Returns a cluster whose fourth node has just been added and is not online yet. */
  async function startJoin(): Promise<AlarmScenario> {
    let addNode = (): unknown => undefined;
    const cluster = await start({ nodes: 4, guests: 3 }, (idle) => {
      const node = idle.node(3);
      setPower(idle, 3, false);
      node.member = false;
      Object.assign(idle.actualState, { ceph: null });
      idle.actualState.nodes.delete(node.name);
      addNode = () => idle.actualState.nodes.set(node.name, node);
    });
    cluster.takeSent();
    addNode();
    cluster.actualState.configVersion += 1;
    await cluster.run(30_000);
    return cluster;
  }

  it('send nothing for a node that joins, and do not count it as a departure', async () => {
    const cluster = await startJoin();
    setPower(cluster, 3, true);
    await cluster.run(3 * 60_000);
    assert.deepEqual(cluster.takeSent(), []);
    const { model } = cluster.engine;
    assert.equal(model.departuresOf(model.nodeId(cluster.clusterId, cluster.node(3).name)), undefined);
  });

  it('report a new node that never comes online', async () => {
    const cluster = await startJoin();
    await cluster.run(5 * 60_000);
    assert.deepEqual(cluster.takeSent(), ['started nodeLost']);
  });

  it('name the guests of a removed node until they are gone', async () => {
    const cluster = await start({ nodes: 4 });
    const { name } = cluster.node(3);
    setPower(cluster, 3, false);
    await cluster.run(60_000);
    cluster.actualState.nodes.delete(name);
    cluster.actualState.configVersion += 1;
    await cluster.run(2 * 60_000);
    assert.deepEqual(
      cluster.alarms('nodeRemoved')[0]?.guests.map(({ vmid }) => vmid),
      [103, 107],
    );
    assert.deepEqual(cluster.alarms('statusUnavailable'), []);
    assert.ok(cluster.notifications.find(({ status }) => status === 'resolved')?.events[0]?.remaining.length);
    for (const guest of cluster.guestsOn(name)) removeGuest(cluster.actualState, guest);
    await cluster.run(60_000);
    assert.ok(cluster.takeSent().includes('resolved nodeRemoved'));
  });

  it('send a lasting outage of the quorum device with its consequence, but not its reboot', async () => {
    const cluster = await start({ nodes: 2 });
    for (const [state, seconds, sent] of [
      ['connected', 60, []],
      ['disconnected', 60, []],
      ['connected', 60, []],
      ['disconnected', 150, ['started quorumDeviceLost']],
    ] as const) {
      cluster.takeSent();
      cluster.command((world, now) => world.setQdevice(state, now));
      await cluster.run(seconds * 1000);
      assert.deepEqual(cluster.takeSent(), sent);
    }
    assert.equal(
      cluster.alarms('quorumDeviceLost')[0]?.explanation,
      quorumStateMessages.deviceNeededExplanation(),
    );
  });

  it('are seen while a round waits for a slow HA status', async () => {
    const cluster = await start();
    const isolate = (isIsolated: boolean) =>
      cluster.command((world, now) => world.setNodeIsolated(cluster.node(2).name, isIsolated, now));
    cluster.faults.set({ kind: 'slow', path: '/cluster/ha/status/current', delayMs: 14_000 });
    isolate(true);
    await cluster.clock.advance(13_000);
    assert.equal(cluster.alarms('nodeLost').length, 1);
  });

  for (const isRecorded of [false, true])
    it(`${isRecorded ? 'omit' : 'report'} an unseen restart that ${isRecorded ? 'another' : 'no'} aggregator has recorded`, async () => {
      const cluster = await start();
      const store = createMemoryAlarmStore();
      shareRecordedOutages(cluster.collector, store);
      const other = await start();
      setPower(other, 2, false);
      await other.run(20_000);
      if (isRecorded) await store.open(other.alarms('nodeLost')[0] ?? assert.fail(), other.clock.now());
      cluster.faults.set({ kind: 'down' });
      setPower(cluster, 2, false);
      setPower(cluster, 2, true);
      await cluster.run(90_000);
      cluster.faults.set({ kind: 'none' });
      await cluster.run(60_000);
      assert.equal(cluster.alarms('nodeRestarted').length, isRecorded ? 0 : 1);
    });

  it('leave a blocked drain to the rolling update of that node', async () => {
    const rule = {
      type: 'node-affinity',
      rule: 'pin',
      resources: ['vm:100'],
      nodes: new Map([['sim-n01', 1]]),
      strict: 1,
    } as const;
    const cluster = await start({ ha: 1, customize: (spec) => ({ ...spec, rules: [rule] }) });
    cluster.command((world, now) => world.setNodeMaintenance('sim-n01', true, now));
    await cluster.run(60_000);
    assert.equal(cluster.alarms('nodeWarning').length, 1);
    cluster.collector.setRollingUpdate('sim', { updatingNode: 'sim-n01' });
    await cluster.run(5_000);
    assert.deepEqual(cluster.alarms('nodeWarning'), []);
  });

  it('include the restarts of nodes that return one by one after a power cut', async () => {
    const cluster = await start({ ha: 0 });
    for (const index of [0, 1, 2]) setPower(cluster, index, false);
    for (const index of [0, 1, 2]) {
      await cluster.run(30_000);
      setPower(cluster, index, true);
    }
    await cluster.run(2 * 60_000);
    assert.deepEqual(
      cluster
        .alarms('nodeRestarted')
        .map(({ subject }) => subject)
        .sort(),
      cluster.nodes,
    );
  });
});
