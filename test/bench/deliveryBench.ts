import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { setTimeout as pause } from 'node:timers/promises';
import { type SimulatedCluster, startSimulator } from '../../src/simulator/simulator.ts';
import { createRandom, type Random } from '../../src/simulator/world/random.ts';
import { configFor } from '../service/harness.ts';
import { bundleAggregator, startKillable } from '../support/killableAggregator.ts';
import {
  startWebhookReceiver,
  type WebhookBody,
  type WebhookReceiver,
} from '../support/notifications/webhookReceiver.ts';
import { waitUntil } from '../support/processes.ts';
import type { Figure } from './figure.ts';

/** Benchmarks the reliability of webhook delivery by counting lost and duplicate messages. */

/** `PROXBOX_BENCH_INCIDENTS` selects a smaller run. */
const incidentCount = Number(process.env.PROXBOX_BENCH_INCIDENTS ?? 200);
const incidentsPerCluster = 4;
/** A message that has not arrived after this time counts as lost. */
const lossTimeoutMs = 180_000;

/** What a flaky receiver has accepted. */
interface Inbox {
  /** The first copy of each message by its id. */
  readonly messages: Map<string, WebhookBody>;
  /** The messages that were sent again after their confirmation, or with other content. */
  readonly unexpectedDuplicates: string[];
  /** Allows a duplicate of the latest message, because a killed process may not have stored its confirmation. */
  recordKill(): void;
}

/**
 * Fails nodes at random while two aggregators share a store, one of them is killed every few seconds, and the receiver
 * refuses messages, limits their rate and drops connections.
 */
export async function measureDelivery(): Promise<Figure[]> {
  const random = createRandom(1);
  const folder = mkdtempSync(path.join(tmpdir(), 'proxbox-delivery-'));
  const clusterCount = Math.ceil(incidentCount / incidentsPerCluster);
  const simulator = await startSimulator({
    clusters: clusterCount,
    nodes: 5,
    guests: 10,
    ha: 5,
    speed: 20,
    noActivity: true,
    http: true,
  });
  const receiver = await startWebhookReceiver();
  const inbox = makeFlaky(receiver, random.fork('receiver'));
  const config = configFor(simulator.clusters, {
    store: { sqlite: path.join(folder, 'store.db') },
    pollIntervalMs: 2_000,
    callDeadlineMs: 5_000,
    notifications: { channels: [{ name: 'flaky', type: 'webhook', url: receiver.origin }] },
  });
  writeFileSync(path.join(folder, 'config.json'), JSON.stringify(config));
  await bundleAggregator(folder);
  const aggregators = [await startKillable(folder), await startKillable(folder)];

  const countOf = (node: string, status: WebhookBody['status']): number =>
    [...inbox.messages.values()].filter(
      (body) =>
        body.status === status &&
        body.alarms.some(({ kind, subject }) => kind === 'nodeLost' && subject === node),
    ).length;
  const failNodes = async ({ name, nodes }: SimulatedCluster): Promise<void> => {
    const timing = random.fork(name);
    // The first node has the cluster's only address.
    for (const node of nodes.slice(1)) {
      for (const isOn of [false, true]) {
        await pause(8_000 + timing.next() * 12_000);
        simulator.world.command(name, (behavior, nowMs) => behavior.setNodePower(node, isOn, nowMs));
      }
      await waitUntil(node, () => countOf(node, 'resolved') > 0, lossTimeoutMs, 500).catch(() => undefined);
    }
  };
  let killCount = 0;
  let isRunning = true;
  const killAggregators = async (): Promise<void> => {
    const timing = random.fork('kills');
    for (; isRunning; killCount++) {
      await pause(8_000 + timing.next() * 8_000);
      const position = killCount % 2;
      aggregators[position]?.child.kill('SIGKILL');
      inbox.recordKill();
      aggregators[position] = await startKillable(folder);
    }
  };
  const killLoop = killAggregators();
  let recorded: ReadonlySet<unknown>;
  try {
    await Promise.all(simulator.clusters.map(failNodes));
    recorded = readRecordedNodes(path.join(folder, 'store.db'));
  } finally {
    isRunning = false;
    await killLoop;
    for (const { child } of aggregators) child.kill('SIGKILL');
    await Promise.all([simulator.close(), receiver.close()]);
    rmSync(folder, { recursive: true, force: true, maxRetries: 5 });
  }
  const nodes = simulator.clusters.flatMap((cluster) => cluster.nodes.slice(1));
  const seen = nodes.filter((node) => recorded.has(node) || countOf(node, 'firing') > 0);
  const counts = seen.flatMap((node) => [countOf(node, 'firing'), countOf(node, 'resolved')]);
  for (const node of nodes) {
    const firing = countOf(node, 'firing');
    const resolved = countOf(node, 'resolved');
    if (firing !== 1 || resolved !== 1)
      console.error(`${node}: ${firing} firing, ${resolved} resolved, in the history: ${recorded.has(node)}`);
  }
  const title = `${nodes.length} incidents, ${killCount} kills`;
  const figure = (name: string, value: number): Figure => ({
    name: `${title}: ${name}`,
    value,
    unit: 'messages',
    goal: 0,
  });
  return [
    {
      ...figure('unseen, in neither the alarm history nor a message', nodes.length - seen.length),
      unit: 'outages',
    },
    figure('lost for outages that were seen', counts.filter((count) => count === 0).length),
    {
      ...figure(
        'in the alarm history, but unreported',
        nodes.filter((node) => recorded.has(node) && countOf(node, 'firing') === 0).length,
      ),
      unit: 'outages',
    },
    figure('repeated with another id', counts.filter((count) => count > 1).length),
    figure('repeated after a confirmation', inbox.unexpectedDuplicates.length),
  ];
}

/** Returns the nodes whose outage any aggregator has recorded. This separates failed delivery from failed detection. */
function readRecordedNodes(file: string): Set<unknown> {
  const db = new DatabaseSync(file, { readOnly: true, timeout: 5_000 });
  try {
    const query =
      "select alarm_json ->> 'subject' as node from alarm_occurrences where alarm_json ->> 'kind' = 'nodeLost'";
    return new Set(
      db
        .prepare(query)
        .all()
        .map(({ node }) => node),
    );
  } finally {
    db.close();
  }
}

function makeFlaky(receiver: WebhookReceiver, random: Random): Inbox {
  const messages = new Map<string, WebhookBody>();
  const unexpectedDuplicates: string[] = [];
  const confirmed = new Set<string>();
  let latest = { id: '', atMs: 0 };
  receiver.respond = (response, { text, atMs }) => {
    const body = JSON.parse(text) as WebhookBody;
    if (confirmed.has(body.id) || JSON.stringify(messages.get(body.id) ?? body) !== text)
      unexpectedDuplicates.push(body.id);
    latest = { id: body.id, atMs };
    const roll = random.next();
    if (roll < 0.1) return void response.writeHead(500).end();
    if (roll < 0.15) return void response.writeHead(429, { 'retry-after': '1' }).end();
    messages.set(body.id, messages.get(body.id) ?? body);
    if (roll < 0.25) return void response.destroy();
    confirmed.add(body.id);
    response.end();
  };
  const recordKill = (): void => {
    if (performance.now() - latest.atMs < 1_000) confirmed.delete(latest.id);
  };
  return { messages, unexpectedDuplicates, recordKill };
}
