import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { deliveryMessages } from '../../../src/aggregator/alarms/notifications/deliveryMessages.ts';
import { testNotificationMessages } from '../../../src/cli/cliMessages.ts';
import { startWebhookReceiver, type WebhookReceiver } from '../../support/notifications/webhookReceiver.ts';
import { aggregatorBundle, startOwned } from '../../support/processes.ts';
import { configFor, startService, until } from '../harness.ts';

describe('notifications of an aggregator', () => {
  let receiver: WebhookReceiver;
  beforeEach(async () => {
    receiver = await startWebhookReceiver();
  });
  afterEach(() => receiver.close());

  it('report an offline node and its return, and send a heartbeat, without any client', async () => {
    const channels = [{ name: 'chat', type: 'webhook' as const, url: `${receiver.origin}/hook` }];
    const heartbeat = { url: `${receiver.origin}/alive` };
    const service = await startService({
      simulator: { clusters: ['lab'], nodes: 3, guests: 6, ha: 3, speed: 30, http: true },
      config: (clusters) =>
        configFor(clusters, { callDeadlineMs: 30_000, notifications: { channels, heartbeat } }),
    });
    try {
      const node = service.simulator.clusters[0]?.nodes[2] ?? '';
      const statuses = () =>
        receiver
          .bodies()
          .filter(({ alarm }) => alarm.kind === 'nodeLost')
          .map(({ status, alarm }) => [status, alarm.subject]);
      await until(() => receiver.requests.some(({ url }) => url === '/alive'));
      for (const [isOn, count] of [
        [false, 1],
        [true, 2],
      ] as const) {
        service.simulator.world.command('lab', (behavior, nowMs) => behavior.setNodePower(node, isOn, nowMs));
        await until(() => statuses().length >= count);
      }
      assert.deepEqual(statuses(), [
        ['firing', node],
        ['resolved', node],
      ]);
    } finally {
      await service.stop();
    }
  });

  it('can be tested from the command line, which reports each channel without its URL', async () => {
    const folder = mkdtempSync(path.join(tmpdir(), 'proxbox-notify-'));
    const file = path.join(folder, 'config.json');
    const channels = ['good', 'gone'].map((name) => ({
      name,
      type: 'webhook',
      url: `${receiver.origin}/${name}`,
    }));
    const clusters = [
      { name: 'prod', endpoints: [{ url: 'https://pve1.invalid', tokenEnv: 'NOT_SET_FOR_THIS_TEST' }] },
    ];
    writeFileSync(file, JSON.stringify({ clusters, notifications: { channels } }));
    receiver.respond = (response, { url }) => response.writeHead(url === '/good' ? 204 : 404).end();
    const run = startOwned(process.execPath, [aggregatorBundle, 'test-notification', '--config', file]);
    await new Promise((resolve) => run.child.once('close', resolve));
    rmSync(folder, { recursive: true });
    assert.equal(await run.exited, 1);
    assert.deepEqual(run.output().trim().split('\n').sort(), [
      testNotificationMessages.failed({
        name: 'gone',
        type: 'webhook',
        reason: deliveryMessages.notFound({ status: 404 }),
      }),
      testNotificationMessages.sent({ name: 'good', type: 'webhook' }),
    ]);
    assert.deepEqual(
      receiver.bodies().map(({ alarm }) => alarm.kind),
      ['test', 'test'],
    );
  });
});
