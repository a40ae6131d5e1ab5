import { setTimeout as pause } from 'node:timers/promises';
import type { SimulatedCluster } from '../../src/simulator/simulator.ts';
import { configFor, startService } from '../service/harness.ts';
import { startWebhookReceiver } from '../support/notifications/webhookReceiver.ts';
import type { Figure } from './figure.ts';
import { timeNodeSwitch } from './nodeSwitch.ts';

const pollIntervalMs = 5_000;
const sampleCount = 8;

/** Measures how long a webhook takes to arrive at the default poll interval. Each figure is the worst of its samples. */
export async function measureNotifications(): Promise<Figure[]> {
  const receiver = await startWebhookReceiver();
  const flaky = await startWebhookReceiver();
  const attemptsOf = (text: string) => flaky.requests.filter((request) => request.text === text);
  flaky.respond = (response, { text }) => response.writeHead(attemptsOf(text).length === 1 ? 503 : 200).end();
  const channels = [receiver, flaky].map(({ origin }, index) => ({
    name: `hook${index}`,
    type: 'webhook' as const,
    url: origin,
  }));
  const service = await startService({
    simulator: { clusters: sampleCount, nodes: 3, guests: 30, ha: 10, speed: 10, http: true },
    config: (clusters) =>
      configFor(clusters, { pollIntervalMs, callDeadlineMs: 5_000, notifications: { channels } }),
  });

  const switchNode = (cluster: SimulatedCluster, isOn: boolean): Promise<number> => {
    const setPower = (node: string) =>
      service.simulator.world.command(cluster.name, (behavior, nowMs) =>
        behavior.setNodePower(node, isOn, nowMs),
      );
    return timeNodeSwitch(cluster, isOn, setPower, receiver);
  };
  try {
    const samples = await Promise.all(
      service.simulator.clusters.map(async (cluster, index) => {
        // Space the outages apart, so that they are not treated as an alarm storm.
        await pause(pollIntervalMs + index * 6_700);
        return { firingMs: await switchNode(cluster, false), resolvedMs: await switchNode(cluster, true) };
      }),
    );
    const retriesMs = flaky.requests.flatMap(({ text }) => {
      const [first, second] = attemptsOf(text);
      return first === undefined || second === undefined ? [] : [second.atMs - first.atMs];
    });
    const worst = (name: string, values: readonly number[], goal: number): Figure => ({
      name,
      value: Math.max(...values),
      unit: 'ms',
      goal,
    });
    return [
      worst(
        'node reported offline to webhook received',
        samples.map(({ firingMs }) => firingMs),
        pollIntervalMs + 1_000,
      ),
      worst('first retry after a failed delivery', retriesMs, 5_000),
      worst(
        'node reported online to resolved message',
        samples.map(({ resolvedMs }) => resolvedMs),
        15_000,
      ),
    ];
  } finally {
    await service.stop();
    await Promise.all([receiver.close(), flaky.close()]);
  }
}
