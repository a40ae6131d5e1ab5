import assert from 'node:assert/strict';
import { notificationText } from '../../../../src/aggregator/notifications/notificationText.ts';
import { WatchedCluster } from '../../../support/alarmSimulation/watchedCluster.ts';
import { notifyCluster } from '../../../support/notifications/notifyCluster.ts';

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
