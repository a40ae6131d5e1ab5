import assert from 'node:assert/strict';
import { alarmMessages } from '../../../../src/domain/alarms/alarmMessages.ts';
import { corosyncDiagnosis } from '../../../../src/domain/alarms/kinds/haKinds.ts';
import { connectivityAlarmMessages } from '../../../../src/domain/alarms/rules/connectivityAlarmMessages.ts';
import { nodeAlarmMessages } from '../../../../src/domain/alarms/rules/nodeAlarmMessages.ts';
import { quorumAlarmMessages } from '../../../../src/domain/alarms/rules/quorumAlarmMessages.ts';
import { type SiteOptions, toClusterOptions } from '../../../support/alarmLifecycle/siteOptions.ts';
import { type AlarmScenario, useAlarmScenarios } from '../../../support/alarmSimulation/alarmScenario.ts';
import { openSurfaces, servedGuests } from '../../../support/alarmSimulation/surfaces.ts';
import { breakNode, repairNode } from '../../../support/clusterFailure/failurePlan.ts';
import { messagePattern } from '../../../support/messagePattern.ts';

const statesOf = (cluster: AlarmScenario, query = ''): string[] => [
  ...new Set(servedGuests(cluster, query).map(({ state }) => state)),
];

describe('a failure of Corosync', () => {
  const startScenario = useAlarmScenarios();
  const start = (options: SiteOptions = {}) => startScenario(toClusterOptions(options));

  for (const [addressing, kind] of [
    ['everyNode', 'partitioned'],
    ['firstNode', 'nodeLost'],
  ] as const) {
    it(`causes one alarm, and leaves the guests running, with the address of ${addressing}`, async () => {
      const cluster = await start({ addressing });
      breakNode(cluster, 1, 'corosyncStopped');
      await cluster.run(30_000, () => assert.deepEqual(statesOf(cluster), ['running']));
      await cluster.expectAfter(6, `${kind} critical`);
      for (const { remedies } of cluster.alarms('partitioned'))
        assert.partialDeepStrictEqual(remedies, [{ command: corosyncDiagnosis, node: 'sim-n02' }]);
      assert.deepEqual(statesOf(cluster), ['running']);
      repairNode(cluster, 1);
      await cluster.expectAfter(1);
      assert.deepEqual(cluster.takeSent(), [`resolved ${kind}`, `started ${kind}`]);
    });

    for (const ha of [0, 3])
      it(`sends nothing for a restart, with ${ha} HA guests and the address of ${addressing}`, async () => {
        const cluster = await start({ addressing, ha });
        cluster.takeSent();
        breakNode(cluster, 1, 'corosyncStopped');
        await cluster.run(10_000);
        repairNode(cluster, 1);
        await cluster.run(3 * 60_000);
        assert.deepEqual(cluster.takeSent(), []);
      });

    it(`is followed by another message if the node then dies, with the address of ${addressing}`, async () => {
      const cluster = await start({ addressing });
      breakNode(cluster, 1, 'corosyncLink');
      await cluster.run(90_000);
      cluster.takeSent();
      breakNode(cluster, 1, 'powerOff');
      await cluster.run(60_000);
      assert.match(
        cluster.notifications[0]?.events[0]?.incident.alarm.summary ?? '',
        messagePattern(alarmMessages.guestsDown, { count: 2 }),
      );
    });
  }

  for (const [seconds, expected] of [
    [10, []],
    [45, ['resolved partitioned', 'started partitioned']],
  ] as const)
    it(`sends ${expected.length} messages if it lasts ${seconds}s, just after a restart on another node`, async () => {
      const cluster = await start({ addressing: 'everyNode', ha: 2 });
      cluster.takeSent();
      breakNode(cluster, 1, 'corosyncStopped');
      await cluster.run(10_000);
      repairNode(cluster, 1);
      await cluster.run(10_000);
      breakNode(cluster, 2, 'corosyncStopped');
      await cluster.run(seconds * 1_000);
      repairNode(cluster, 2);
      await cluster.run(90_000);
      assert.deepEqual(cluster.takeSent(), expected);
    });

  it('does not hide a storage that fails just after a restart', async () => {
    const cluster = await start({ addressing: 'firstNode' });
    cluster.takeSent();
    breakNode(cluster, 1, 'corosyncStopped');
    await cluster.run(10_000);
    repairNode(cluster, 1);
    await cluster.run(10_000);
    cluster.storage('nas').isUnreachable = true;
    await cluster.run(35_000);
    assert.deepEqual(cluster.takeSent(), ['started storageUnavailable']);
  });

  it('is reported after a planned reboot', async () => {
    const cluster = await start({ addressing: 'everyNode' });
    await cluster.post('operator', '/nodes/sim-n02/status', { command: 'shutdown' });
    await cluster.run(90_000);
    breakNode(cluster, 1, 'bootWithoutCorosync');
    await cluster.run(4 * 60_000);
    assert.deepEqual(cluster.takeSent(), ['started nodeLost']);
  });

  it('is distinguished from a stopped pvedaemon', async () => {
    const cluster = await start();
    breakNode(cluster, 1, 'pvedaemon');
    await cluster.run(14 * 60_000);
    assert.match(cluster.alarms('serviceStopped')[0]?.summary ?? '', /pvedaemon/);
    assert.deepEqual(statesOf(cluster), ['running']);
  });

  it('predicts the reset of an isolated node that cannot list its guests', async () => {
    const cluster = await start({ ha: 3 });
    breakNode(cluster, 1, 'corosyncLink');
    breakNode(cluster, 1, 'pvedaemon');
    await cluster.run(30_000);
    assert.match(cluster.alarms('nodeLost')[0]?.explanation ?? '', /watchdog.*sim-n02/);
  });

  it('allows for a recovery elsewhere once the only reachable node has fenced itself', async () => {
    const cluster = await start({ ha: 3 });
    for (const peer of [1, 2]) breakNode(cluster, peer, 'managementLink');
    breakNode(cluster, 0, 'corosyncLink');
    await cluster.run(4 * 60_000);
    assert.ok(cluster.alarms('quorumLost')[0]?.explanation.includes(quorumAlarmMessages.mayBeRecovered()));
  });

  it('leaves the guests unknown if the isolated node cannot list them', async () => {
    const cluster = await start();
    breakNode(cluster, 1, 'corosyncLink');
    breakNode(cluster, 1, 'pvedaemon');
    await cluster.run(2 * 60_000);
    assert.deepEqual(statesOf(cluster, 'node:sim-n02'), ['unknown']);
    assert.match(cluster.alarms('nodeLost')[0]?.summary ?? '', messagePattern(nodeAlarmMessages.isolated));
  });

  for (const kind of ['corosyncStopped', 'bootWithoutCorosync'] as const)
    it(`is named as the cause on the only connected node: ${kind}`, async () => {
      const cluster = await start();
      breakNode(cluster, 0, kind);
      await cluster.expectAfter(3, 'quorumLost critical');
      assert.equal(cluster.alarms()[0]?.nextStep, quorumAlarmMessages.startCorosync({ node: 'sim-n01' }));
    });

  it('is a loss of quorum on two nodes, although the frozen member list still has its quorum flag', async () => {
    const cluster = await start({ nodes: 2, addressing: 'everyNode' });
    breakNode(cluster, 1, 'corosyncStopped');
    await cluster.expectAfter(2, 'quorumLost critical');
    assert.deepEqual(statesOf(cluster), ['running']);
  });

  it('shows all guests as down on every surface once all nodes have fenced themselves', async () => {
    const cluster = await start({ addressing: 'everyNode', ha: 3 });
    const surfaces = openSurfaces(cluster);
    for (const index of [0, 1, 2]) breakNode(cluster, index, 'corosyncLink');
    await cluster.run(30_000);
    assert.deepEqual([statesOf(cluster), surfaces.disagreements()], [['running'], []]);
    await cluster.expectAfter(3, 'quorumLost critical');
    assert.deepEqual([statesOf(cluster), surfaces.disagreements()], [['down'], []]);
    surfaces.dispose();
    const { summary, nextStep } = cluster.alarms()[0] ?? assert.fail();
    assert.match(summary, messagePattern(alarmMessages.guestsDown, { count: 6 }));
    assert.match(nextStep, messagePattern(quorumAlarmMessages.checkCorosync));
  });

  it('causes no more requests to the node once it has ended', async () => {
    const cluster = await start();
    breakNode(cluster, 1, 'corosyncLink');
    await cluster.run(30_000);
    repairNode(cluster, 1);
    await cluster.run(15_000);
    assert.ok(cluster.requests.splice(0).includes('/nodes/sim-n02/qemu'));
    await cluster.run(60_000);
    assert.ok(!cluster.requests.includes('/nodes/sim-n02/qemu'));
  });
});

describe('a stopped pvedaemon on the only connected node', () => {
  const startScenario = useAlarmScenarios();

  it('is not taken for lost hardware', async () => {
    const cluster = await startScenario(toClusterOptions({}));
    breakNode(cluster, 0, 'pvedaemon');
    await cluster.expectAfter(2, 'unreachable critical');
    assert.equal(cluster.alarms()[0]?.nextStep, connectivityAlarmMessages.daemonDownNextStep());
  });
});
