import assert from 'node:assert/strict';
import { defaultThresholds } from '../../../../src/contract/model/usageLevel.ts';
import { nodeAlarmMessages } from '../../../../src/domain/alarms/rules/nodeAlarmMessages.ts';
import { quorumAlarmMessages } from '../../../../src/domain/alarms/rules/quorumAlarmMessages.ts';
import { recoveryMessages } from '../../../../src/domain/alarms/rules/recoveryMessages.ts';
import { stopGuest } from '../../../../src/simulator/world/guestJobs.ts';
import {
  WatchedCluster,
  type WatchedClusterOptions,
} from '../../../support/alarmSimulation/watchedCluster.ts';
import { messagePattern } from '../../../support/messagePattern.ts';

const minute = 60_000;
/** The last of three nodes. Of its guests, HA manages the first. */
const node = 'sim-n03';
const nodeGuests = [102, 105, 108];
const allGuests = [100, 101, 102, 103, 104, 105, 106, 107, 108];
/** The alarms for one offline node of three. Ceph has no spare host then. */
const nodeLoss = ['cephDegraded', 'nodeLost'];

describe('alarms in a simulated incident', () => {
  let cluster: WatchedCluster;

  async function open(options: WatchedClusterOptions = {}): Promise<void> {
    cluster = new WatchedCluster(options);
    await cluster.run(15_000);
  }

  afterEach(() => cluster.dispose());

  const setPower = (name: string, isOn: boolean): void =>
    cluster.command((world, now) => world.setNodePower(name, isOn, now));
  const setIsolated = (name: string, isIsolated: boolean): void =>
    cluster.command((world, now) => world.setNodeIsolated(name, isIsolated, now));
  const reboot = (name: string): void =>
    cluster.command((world, now) => world.shutDownNode(name, 'reboot', now));
  const crash = (vmid: number): void => {
    const guest = cluster.actualState.guests.get(vmid);
    assert.ok(guest);
    stopGuest(guest);
  };
  /** Returns the severity and guests of each alarm of a kind. */
  const shown = (kind: string) =>
    cluster.alarms(kind).map(({ severity, guests }) => [severity, guests.map(({ vmid }) => vmid)]);
  /** Runs for a while, and returns the kinds above the severity `info` that were raised. */
  async function kindsDuring(durationMs: number): Promise<string[]> {
    const kinds = new Set<string>();
    const subscription = cluster.engine.onDidChange(() => {
      for (const { kind, severity } of cluster.alarms()) if (severity !== 'info') kinds.add(kind);
    });
    await cluster.run(durationMs);
    subscription.dispose();
    return [...kinds].sort();
  }
  async function runUntil(condition: () => boolean): Promise<void> {
    for (let second = 0; !condition(); second += 1) {
      assert.ok(second < 300, 'the condition did not occur');
      await cluster.clock.advance(1_000);
    }
  }
  const isOffline = (name: string): boolean => cluster.actualState.nodes.get(name)?.member === false;

  const explanationOf = (kind: string): string => cluster.alarms(kind)[0]?.explanation ?? '';

  it('stop predicting the reset of a node that has restarted without quorum', async () => {
    await open();
    const prediction = messagePattern(quorumAlarmMessages.watchdogReset);
    for (const name of ['sim-n02', node]) setPower(name, false);
    await cluster.run(30_000);
    assert.match(explanationOf('quorumLost'), prediction);
    await cluster.run(3 * minute);
    const count = cluster.guestsOn('sim-n01').filter(({ status }) => status !== 'running').length;
    const explanation = explanationOf('quorumLost');
    assert.doesNotMatch(explanation, prediction);
    assert.ok(explanation.includes(quorumAlarmMessages.guestsDownAfterRestart({ nodes: 'sim-n01', count })));
  });

  for (const [nodes, lost, mayHaveQuorum] of [
    [3, ['sim-n02', 'sim-n03'], true],
    [4, ['sim-n03', 'sim-n04'], false],
  ] as const)
    it(`say whether two unreachable nodes of ${nodes} may have quorum among themselves`, async () => {
      await open({ nodes, addressing: 'firstNode' });
      for (const name of lost) setPower(name, false);
      await cluster.run(30_000);
      const [{ explanation, nextStep } = assert.fail()] = cluster.alarms('quorumLost');
      const others = { nodes: lost.join(', '), count: 2 };
      assert.equal(explanation.includes(quorumAlarmMessages.othersMayHaveQuorum(others)), mayHaveQuorum);
      assert.equal(nextStep === quorumAlarmMessages.checkOthersFirst(others), mayHaveQuorum);
    });

  it('count all guests of a node that booted without quorum, which start once it returns', async () => {
    await open({ addressing: 'firstNode' });
    const statuses = () => new Set(cluster.guestsOn('sim-n01').map(({ status }) => status));
    for (const name of ['sim-n02', node]) setPower(name, false);
    await cluster.run(5 * minute);
    assert.deepEqual(statuses(), new Set(['stopped']));
    assert.ok(
      explanationOf('quorumLost').includes(
        quorumAlarmMessages.guestsDownAfterRestart({ nodes: 'sim-n01', count: 3 }),
      ),
    );
    assert.match(
      cluster.alarms('quorumLost')[0]?.summary ?? '',
      messagePattern(quorumAlarmMessages.guestsAtRiskAndDown, { count: 3 }),
    );
    for (const name of ['sim-n02', node]) setPower(name, true);
    await cluster.run(5 * minute);
    assert.deepEqual(statuses(), new Set(['running']));
  });

  it('say that Ceph is blocked once its monitors have lost quorum too', async () => {
    await open({ addressing: 'firstNode' });
    for (const name of ['sim-n02', node]) setPower(name, false);
    await cluster.run(5 * minute);
    assert.ok(explanationOf('quorumLost').includes(quorumAlarmMessages.cephBlocked()));
  });

  it('do not suggest quorum for nodes that report that they have none', async () => {
    await open({ ha: 0 });
    for (const name of ['sim-n02', node]) setIsolated(name, true);
    await cluster.run(45_000);
    assert.notEqual(explanationOf('quorumLost'), '');
    assert.doesNotMatch(explanationOf('quorumLost'), messagePattern(quorumAlarmMessages.othersMayHaveQuorum));
  });

  it('stop predicting the reset of an isolated node once its watchdog has expired', async () => {
    await open();
    const prediction = messagePattern(quorumAlarmMessages.watchdogReset);
    setIsolated(node, true);
    await cluster.run(30_000);
    assert.match(explanationOf('partitioned'), prediction);
    await cluster.run(35_000);
    await cluster.run(3 * minute, () => assert.doesNotMatch(explanationOf('partitioned'), prediction));
    assert.notEqual(explanationOf('partitioned'), '');
  });

  it('do not end for degraded Ceph while the outage of a node covers it', async () => {
    await open({ nodes: 5 });
    // No end is confirmed while a round is being evaluated.
    await cluster.clock.advance(1_500);
    const hasEnded = (): boolean => cluster.engine.canConfirmEnd({ cluster: 'sim', kind: 'cephDegraded' });
    setPower(node, false);
    await cluster.run(2 * minute);
    assert.deepEqual([shown('cephDegraded'), hasEnded()], [[], false]);
    setPower(node, true);
    await cluster.run(5 * minute);
    assert.deepEqual([shown('cephDegraded'), hasEnded()], [[], true]);
  });

  for (const ha of [3, 0])
    it(`list the guests of a rebooting node, and turn critical if it stays off (${ha} HA guests)`, async () => {
      await open({ ha });
      reboot(node);
      await runUntil(() => cluster.actualState.nodes.get(node)?.power === 'booting');
      setPower(node, false);
      assert.deepEqual(await kindsDuring(4 * minute), []);
      assert.deepEqual(shown('plannedOutage'), [['info', nodeGuests]]);
      await cluster.run(3 * minute);
      assert.deepEqual([shown('plannedOutage'), shown('nodeLost')], [[], [['critical', nodeGuests]]]);
    });

  it('treat a power cut right after a reboot as a failure', async () => {
    await open({ ha: 0 });
    reboot(node);
    await runUntil(() => isOffline(node));
    await runUntil(() => !isOffline(node));
    await cluster.run(20_000);
    setPower(node, false);
    await cluster.run(15_000);
    assert.deepEqual(shown('nodeLost'), [['critical', nodeGuests]]);
  });

  it('lower the severity for a limited time while the only address reboots', async () => {
    await open({ nodes: 1, guests: 2, ha: 0 });
    await cluster.post('aggregator', '/nodes/sim-n01/status', { command: 'shutdown' });
    assert.deepEqual(await kindsDuring(4 * minute), []);
    assert.deepEqual(shown('plannedOutage'), [['info', [100, 101]]]);
    await cluster.run(2 * minute);
    assert.deepEqual(shown('unreachable'), [['critical', [100, 101]]]);
  });

  it('report an empty node in maintenance mode that stays off for 15 minutes', async () => {
    await open({ guests: 3 });
    cluster.command((world, now) => world.setNodeMaintenance(node, true, now));
    await cluster.run(1.5 * minute);
    setPower(node, false);
    assert.deepEqual(await kindsDuring(14 * minute), []);
    assert.deepEqual(await kindsDuring(2 * minute), nodeLoss);
  });

  it('name the non-HA guests of a node that is switched off in maintenance mode', async () => {
    await open();
    cluster.command((world, now) => world.setNodeMaintenance(node, true, now));
    await cluster.run(1.5 * minute);
    setPower(node, false);
    await cluster.run(15_000);
    assert.deepEqual(shown('nodeLost'), [['warning', [105, 108]]]);
    await cluster.run(5 * minute);
    assert.deepEqual(shown('nodeLost'), [['critical', [105, 108]]]);
  });

  for (const addressing of ['everyNode', 'firstNode'] as const)
    it(`warn about a flapping node until it has been stable for 30 minutes (${addressing})`, async () => {
      await open({ addressing, guests: 3, ha: 0 });
      for (let drop = 0; drop < 3; drop += 1) {
        assert.deepEqual(shown('nodeFlapping'), []);
        setIsolated('sim-n01', true);
        await cluster.run(25_000);
        setIsolated('sim-n01', false);
        await cluster.run(25_000);
      }
      await cluster.run(28 * minute);
      assert.deepEqual(shown('nodeFlapping'), [['warning', [100]]]);
      await cluster.run(2 * minute);
      assert.deepEqual(shown('nodeFlapping'), []);
    });

  it('call the guests of an isolated node running until it is fenced', async () => {
    await open();
    setIsolated(node, true);
    await runUntil(() => cluster.alarms('nodeLost').length > 0);
    const summary = (): string => cluster.alarms('nodeLost')[0]?.summary ?? '';
    assert.match(summary(), messagePattern(nodeAlarmMessages.guestsRunning, { count: 3 }));
    await cluster.run(80_000);
    assert.doesNotMatch(summary(), messagePattern(nodeAlarmMessages.guestsRunning));
  });

  for (const [title, options, expected] of [
    ['without an endpoint until it is fenced', { addressing: 'firstNode' }, [true, false]],
    ['without an endpoint or HA resources', { addressing: 'firstNode', ha: 0 }, [true, true]],
    ['only if it has no endpoint', { addressing: 'everyNode' }, [false, false]],
  ] as const)
    it(`say that guests may still be running on an offline node ${title}`, async () => {
      await open(options);
      cluster.command((behavior, nowMs) => behavior.setNodePower(node, false, nowMs));
      await runUntil(() => cluster.alarms('nodeLost').length > 0);
      const hasCaveat = (): boolean | undefined =>
        cluster.alarms('nodeLost')[0]?.explanation.includes(nodeAlarmMessages.guestsMayStillBeRunning());
      const atFirst = hasCaveat();
      await cluster.run(80_000);
      assert.deepEqual([atFirst, hasCaveat()], expected);
    });

  it('report a guest list that has failed for a minute, even if the error changes', async () => {
    await open();
    cluster.faults.set({ kind: '500', path: '/cluster/resources' });
    assert.deepEqual(await kindsDuring(30_000), []);
    cluster.faults.set({ kind: 'hang', path: '/cluster/resources' });
    assert.deepEqual(await kindsDuring(25_000), []);
    await cluster.run(15_000);
    assert.deepEqual(shown('statusUnavailable'), [['critical', allGuests]]);
    cluster.faults.set({ kind: 'none' });
    await cluster.run(10_000);
    assert.deepEqual(shown('statusUnavailable'), []);
  });

  for (const [path, kind] of [
    ['/cluster/ha/rules', 'haStatusIncomplete'],
    ['/cluster/tasks', 'tasksUnavailable'],
  ] as const)
    it(`report ${path} once it has failed for a minute`, async () => {
      await open();
      cluster.faults.set({ kind: '500', path });
      assert.deepEqual(await kindsDuring(55_000), []);
      assert.deepEqual(await kindsDuring(50_000), [kind]);
    });

  it('name the guests of an unreachable cluster and of one without quorum', async () => {
    await open();
    cluster.faults.set({ kind: 'down' });
    await cluster.run(30_000);
    assert.deepEqual(shown('unreachable'), [['critical', allGuests]]);
    cluster.faults.set({ kind: 'none' });
    for (const name of ['sim-n02', node]) setPower(name, false);
    await cluster.run(25_000);
    assert.deepEqual(shown('quorumLost'), [['critical', allGuests]]);
  });

  it('keep the timeline steady while a load balancer serves both sides of a split', async () => {
    await open({ addressing: 'loadBalancer', ha: 0 });
    await cluster.startNotifying();
    const sinceMs = cluster.clock.now();
    setIsolated(node, true);
    await cluster.run(30_000);
    await cluster.run(10 * minute, () => assert.deepEqual(shown('partitioned'), [['critical', nodeGuests]]));
    const { events } = await cluster.history.store.page({ sinceMs, kinds: ['node', 'guest'] }, null, 100);
    assert.deepEqual(events.map(({ subject }) => subject).sort(), [
      ...nodeGuests.map((vmid) => `guest:${vmid}`),
      `node:${node}`,
    ]);
    setIsolated(node, false);
    await cluster.run(20_000);
    assert.deepEqual(
      cluster.notifications.map(({ status }) => status),
      ['firing', 'resolved'],
    );
  });

  it('send one message within a poll interval when the master loses power, and one on recovery', async () => {
    await open();
    await cluster.startNotifying();
    setPower('sim-n01', false);
    await runUntil(() => isOffline('sim-n01'));
    await cluster.clock.advance(6_000);
    assert.equal(cluster.notifications.length, 1);
    assert.deepEqual(await kindsDuring(4 * minute), nodeLoss);
    setPower('sim-n01', true);
    assert.deepEqual(await kindsDuring(3 * minute), nodeLoss);
    assert.deepEqual(
      cluster.notifications.map(({ status }) => status),
      ['firing', 'resolved'],
    );
  });

  it('say once that frozen guests will not be recovered, and what to do', async () => {
    await open({ ha: 9 });
    cluster.command((world, now) => world.disarm('freeze', now));
    await cluster.run(minute);
    setPower(node, false);
    await cluster.run(20_000);
    const [alarm] = cluster.alarms('nodeLost');
    assert.match(alarm?.explanation ?? '', messagePattern(recoveryMessages.frozen, { count: 3 }));
    assert.equal(alarm?.nextStep, nodeAlarmMessages.recoverNextStep());
    // Arming HA does not help, so the alarm must not change.
    cluster.command((world, now) => world.arm(now));
    await cluster.run(5 * minute);
    assert.partialDeepStrictEqual(cluster.alarms('nodeLost'), [
      { explanation: alarm?.explanation, nextStep: alarm?.nextStep },
    ]);
    assert.deepEqual(shown('nodeLost'), [['critical', nodeGuests]]);
  });

  for (const [task, path, params] of [
    ['backup', '/nodes/sim-n03/vzdump', { vmid: 105, storage: 'backups' }],
    ['migration', '/nodes/sim-n03/qemu/105/migrate', { target: 'sim-n01', online: 1 }],
    ['reboot', '/nodes/sim-n03/qemu/105/status/reboot', {}],
  ] as const)
    it(`report a guest that crashes a few minutes after its ${task}`, async () => {
      await open();
      await cluster.post('operator', path, params);
      assert.deepEqual(await kindsDuring(3 * minute), []);
      crash(105);
      await cluster.run(45_000);
      assert.deepEqual(shown('guestStopped'), [['critical', [105]]]);
    });

  it('apply new thresholds to alarms and states at once', async () => {
    await open();
    const storage = cluster.actualState.storages.find((candidate) => candidate.storage === 'ceph-vm');
    assert.ok(storage);
    storage.usedBytes.set('', 0.75 * storage.totalBytes);
    await cluster.run(10_000);
    const withLevels = async (warning: number, critical: number) => {
      const thresholds = { ...defaultThresholds, storage: { warning, critical } };
      cluster.collector.setThresholds({
        global: defaultThresholds,
        byCluster: new Map([['sim', thresholds]]),
      });
      await cluster.clock.advance(100);
      const { model } = cluster.engine;
      const id =
        [...model.index(cluster.clusterId).ids.storage].find((item) => item.endsWith('/ceph-vm')) ?? '';
      const alarm = cluster.alarms('storageFull').find((item) => item.id.includes('/ceph-vm'));
      return [alarm?.severity, model.state(id)?.tone];
    };
    assert.deepEqual(await withLevels(70, 80), ['warning', 'warn']);
    assert.deepEqual(await withLevels(70, 75), ['critical', 'fail']);
    assert.deepEqual(await withLevels(76, 80), [undefined, 'neutral']);
  });
});
