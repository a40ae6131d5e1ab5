import assert from 'node:assert/strict';
import { notificationText } from '../../../../../src/aggregator/alarms/notifications/notificationText.ts';
import type { Fault } from '../../../../../src/simulator/faults/fault.ts';
import type { Addressing } from '../../../../support/alarmSimulation/simulatedCluster.ts';
import { WatchedCluster } from '../../../../support/alarmSimulation/watchedCluster.ts';
import { notifyCluster } from '../../../../support/notifications/notifyCluster.ts';
import type { RecordingChannel } from '../../../../support/notifications/recordingChannel.ts';

describe('the notifications about a simulated power failure', () => {
  for (const [title, positions, kind, addressing] of [
    ['one node', [2], 'nodeLost', 'everyNode'],
    ['the node that the aggregator polls', [0], 'nodeLost', 'everyNode'],
    ['two of three nodes', [1, 2], 'quorumLost', 'everyNode'],
    ['two of three nodes behind a load balancer', [1, 2], 'quorumLost', 'loadBalancer'],
  ] as const)
    it(`are one message for ${title}, and one on recovery`, async () => {
      const cluster = new WatchedCluster({ guests: 12, ha: 6, addressing });
      const channel = await notifyCluster(cluster);
      const nodes = cluster.nodes.filter((_, index) => (positions as readonly number[]).includes(index));
      await cluster.run(30_000);
      for (const isOn of [false, true]) {
        cluster.command((behavior, nowMs) => {
          for (const node of nodes) behavior.setNodePower(node, isOn, nowMs);
        });
        await cluster.run(240_000);
      }
      await cluster.dispose();
      assert.deepEqual(
        channel.messages.map(({ status, events }) => [
          status,
          events.map(({ incident }) => incident.alarm.kind),
        ]),
        [
          ['firing', [kind]],
          ['resolved', [kind]],
        ],
      );
      assert.deepEqual(channel.messages.at(-1)?.events.at(-1)?.remaining, []);
      const [firing] = channel.messages;
      assert.ok(firing);
      const { guests, explanation, nextStep } = firing.events[0].incident.alarm;
      const { body } = notificationText(firing);
      assert.notEqual(guests.length, 0);
      for (const part of [explanation, nextStep, ...guests.map(({ name }) => name)])
        assert.ok(body.includes(part), part);
      assert.deepEqual(cluster.errors, []);
    });
});

describe('the first notification of an aggregator that starts during an outage', () => {
  async function firstAlarms(fault: Fault) {
    const cluster = new WatchedCluster({ guests: 12, ha: 6, startsIdle: true });
    cluster.command((behavior, nowMs) => behavior.setNodePower('sim-n03', false, nowMs));
    await cluster.run(20_000);
    cluster.faults.set(fault);
    await cluster.startNotifying();
    await cluster.run(15_000);
    await cluster.dispose();
    return cluster.notifications
      .flatMap(({ events }) => events.map(({ incident }) => incident.alarm))
      .map(({ kind, summary, explanation, guests }) => ({ kind, summary, explanation, guests }));
  }

  for (const path of [
    '/cluster/resources',
    '/cluster/ha/resources',
    '/cluster/ha/rules',
    '/cluster/config',
    '/ceph',
  ])
    it(`has the same guests and prediction if ${path} is slow`, async () => {
      const expected = await firstAlarms({ kind: 'slow', path, delayMs: 1 });
      assert.equal(expected.length, 1);
      assert.deepEqual(await firstAlarms({ kind: 'slow', path, delayMs: 2_000 }), expected);
    });

  it('is sent even if a list does not arrive', async () => {
    const alarms = await firstAlarms({ kind: 'slow', path: '/cluster/resources', delayMs: 600_000 });
    assert.deepEqual(
      alarms.map(({ kind }) => kind),
      ['nodeLost'],
    );
  });
});

describe('the notifications about a simulated node that is flapping', () => {
  let cluster: WatchedCluster;
  let channel: RecordingChannel;
  const isolate = async (node: string, isIsolated: boolean, durationMs: number): Promise<void> => {
    cluster.command((behavior, nowMs) => behavior.setNodeIsolated(node, isIsolated, nowMs));
    await cluster.run(durationMs);
  };
  const flap = async (node: string, count: number): Promise<void> => {
    for (let index = 0; index < count; index += 1) {
      await isolate(node, true, 35_000);
      await isolate(node, false, 40_000);
    }
  };
  /** Returns the messages since the last call. */
  const takeLines = (): string[] => {
    const { lines } = channel;
    channel.attempts.length = 0;
    return lines;
  };
  const open = async (addressing: Addressing): Promise<void> => {
    cluster = new WatchedCluster({ guests: 6, ha: 3, addressing });
    channel = await notifyCluster(cluster);
    await cluster.run(30_000);
  };
  afterEach(() => cluster.dispose());

  for (const [node, addressing] of [
    ['sim-n03', 'firstNode'],
    ['sim-n01', 'everyNode'],
    ['sim-n03', 'loadBalancer'],
  ] as const)
    it(`are one incident from the third departure on (${node}, ${addressing})`, async () => {
      await open(addressing);
      await flap(node, 2);
      assert.deepEqual(
        takeLines().map((line) => line.split(' ')[0]),
        ['started', 'resolved', 'started', 'resolved'],
      );
      await flap(node, 4);
      assert.deepEqual(takeLines(), [`started nodeFlapping ${node}`]);
      await cluster.run(31 * 60_000);
      assert.deepEqual(takeLines(), [`resolved nodeFlapping ${node}`]);
    });

  it('include an outage that lasts until the node is fenced, and its end', async () => {
    await open('everyNode');
    await flap('sim-n03', 3);
    takeLines();
    cluster.command((behavior, nowMs) => behavior.setNodePower('sim-n03', false, nowMs));
    await cluster.run(75_000);
    assert.deepEqual(takeLines(), ['started nodeLost sim-n03']);
    await cluster.run(180_000);
    cluster.command((behavior, nowMs) => behavior.setNodePower('sim-n03', true, nowMs));
    await cluster.run(240_000);
    assert.deepEqual(takeLines(), ['resolved nodeLost sim-n03', 'resolved guestsStarting sim-n03']);
  });

  it('include a crash from which the node returns within a minute', async () => {
    await open('everyNode');
    await flap('sim-n03', 3);
    takeLines();
    cluster.command((behavior, nowMs) => behavior.setNodePower('sim-n03', false, nowMs));
    await cluster.run(10_000);
    cluster.command((behavior, nowMs) => behavior.setNodePower('sim-n03', true, nowMs));
    await cluster.run(110_000);
    assert.deepEqual(takeLines(), ['started guestsStarting sim-n03', 'resolved guestsStarting sim-n03']);
  });
});
