import assert from 'node:assert/strict';
import { StoreError } from '../../src/aggregator/store/storeError.ts';
import { FakeClock } from '../support/fakeClock.ts';
import { startWebhookReceiver } from '../support/notifications/webhookReceiver.ts';
import { type PostgresServer, startPostgres } from '../support/postgresServer.ts';
import { waitUntil } from '../support/processes.ts';
import { miraKey, startWriteServer } from './support/writeServer.ts';

describe('a start while PostgreSQL is unavailable', () => {
  const clock = new FakeClock(Date.now());
  const cleanups: (() => Promise<void>)[] = [];
  let postgres: PostgresServer;
  before(async () => {
    postgres = await startPostgres();
  });
  after(async () => {
    for (const cleanup of cleanups) await cleanup();
    await postgres.stop();
  });

  it('still fails if the database does not exist', async () => {
    const url = new URL(await postgres.createDatabase());
    url.pathname = '/misspelled';
    await assert.rejects(startWriteServer({ kind: 'postgres', url: url.href }, clock), StoreError);
  });

  it('sends an alarm, refuses writes, stored keys and bootstrapping, and recovers', async () => {
    const store = { kind: 'postgres', url: await postgres.createDatabase() } as const;
    const newKey = { actor: 'tom', permissions: ['view'] };
    const earlier = await startWriteServer(store, clock);
    const storedKey = String((await earlier.request(miraKey, 'POST', '/auth/keys', newKey)).body.raw_key);
    await earlier.opened.dispose();
    await postgres.down('fast');

    const keyless = await startWriteServer(store, clock, { apiKeys: [] });
    await keyless.opened.dispose();
    assert.equal(keyless.opened.writeServices?.bootstrapSecret, null);

    const receiver = await startWebhookReceiver();
    const server = await startWriteServer(store, clock, {
      clusters: [],
      notifications: {
        channels: [{ name: 'ops', type: 'webhook', url: receiver.origin }],
        heartbeat: { url: receiver.origin },
      },
    });
    cleanups.push(server.opened.dispose, receiver.close);
    const advanceUntil = (condition: () => boolean) =>
      waitUntil(String(condition), () => clock.advance(500).then(condition), 60_000, 20);
    const statuses = async () => [
      (await server.request(storedKey, 'GET', '/me')).status,
      (await server.request(miraKey, 'POST', '/auth/keys', newKey)).status,
    ];
    await advanceUntil(() => receiver.bodies().length > 0);
    assert.partialDeepStrictEqual((await server.request(miraKey, 'GET', '/fleet/alarms')).body.alarms, [
      { kind: 'storeFailed' },
    ]);
    assert.deepEqual(await statuses(), [503, 503]);
    assert.equal(receiver.requests.length, 1);

    await postgres.up();
    await advanceUntil(
      () => receiver.bodies().length > 1 && receiver.requests.some(({ method }) => method === 'GET'),
    );
    assert.deepEqual(
      receiver.bodies().map(({ status, alarm }) => `${status} ${alarm.kind}`),
      ['firing storeFailed', 'resolved storeFailed'],
    );
    assert.deepEqual(await statuses(), [200, 201]);
  });
});
