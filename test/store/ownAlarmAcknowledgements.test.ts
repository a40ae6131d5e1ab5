import assert from 'node:assert/strict';
import { channelAlarmId } from '../../src/aggregator/alarms/notifications/deliveryAlarms.ts';
import type { ResolvedStore } from '../../src/aggregator/store/store.ts';
import { limitedKeyReason } from '../../src/contract/access/clusterLimit.ts';
import { fleetAlarmSchema } from '../../src/contract/model/alarms/fleetAlarm.ts';
import { parseResponse } from '../support/parseResponse.ts';
import { describeOnEngines } from './support/engines.ts';
import { miraKey, namedKeys, startWriteServer, viewerKey, type WriteServer } from './support/writeServer.ts';

const route = '/fleet/acknowledgements';
const limitedKey = 'limited-key-of-at-least-thirty-two-characters';
const alarm = channelAlarmId('chat');
const failing = parseResponse(fleetAlarmSchema, {
  id: alarm,
  kind: 'channelFailing',
  severity: 'warning',
  cluster: null,
  subject: 'chat',
  summary: 'chat is failing',
  sinceMs: 1,
});

describeOnEngines('the acknowledgement of an alarm about the aggregator', (stores) => {
  let store: ResolvedStore;
  let servers: WriteServer[];
  let first: WriteServer;

  async function start(): Promise<WriteServer> {
    const apiKeys = [...(namedKeys ?? []), { key: limitedKey, clusters: ['lab'] }];
    const server = await startWriteServer(store, stores.clock, { apiKeys });
    server.opened.alarms.setServerAlarms('test', [failing]);
    servers.push(server);
    return server;
  }
  /** Returns the acknowledgement that a server reports once it has read the store. */
  async function seenBy({ request: ask, opened }: WriteServer) {
    await ask(viewerKey, 'GET', route);
    return opened.alarms.all().find(({ id }) => id === alarm)?.acknowledgement;
  }
  /** Returns the server's time, which is the database's with PostgreSQL. */
  async function serverTimeMs(): Promise<number> {
    return Number((await first.request(viewerKey, 'GET', '/fleet')).body.serverTimeMs);
  }

  beforeEach(async () => {
    store = await stores.next();
    servers = [];
    first = await start();
  });
  afterEach(async () => {
    for (const { opened } of servers) await opened.dispose();
  });

  it('is shared by all aggregators until it is removed, and is journaled', async () => {
    const second = await start();
    const note = { comment: 'Chat is being moved', expiresAtMs: (await serverTimeMs()) + 3_600_000 };
    assert.equal((await first.request(viewerKey, 'POST', route, { alarm, ...note })).status, 200);
    assert.partialDeepStrictEqual(await seenBy(second), { by: 'vera', ...note });
    assert.deepEqual((await second.request(miraKey, 'POST', `${route}/end`, { alarm })).body, {
      ended: true,
    });
    assert.equal(await seenBy(first), null);
    const { text } = await first.request(miraKey, 'GET', '/audit');
    for (const action of ['alarm_acknowledge', 'alarm_acknowledgement_end'])
      assert.ok(text.includes(`"${action}"`), action);
  });

  it('does not cover the next failure', async () => {
    await first.request(viewerKey, 'POST', route, { alarm });
    first.opened.alarms.setServerAlarms('test', []);
    first.opened.alarms.setServerAlarms('test', [failing]);
    assert.equal(await seenBy(first), null);
  });

  it('survives a restart', async () => {
    // Closing the channels clears the alarms of this component.
    first.opened.alarms.setServerAlarms('test', []);
    first.opened.alarms.setServerAlarms('notifications', [failing]);
    await first.request(viewerKey, 'POST', route, { alarm });
    await servers.pop()?.opened.dispose();
    assert.equal((await seenBy(await start()))?.by, 'vera');
  });

  it('requires a current alarm and a key for all clusters', async () => {
    const rejection = async (key: string, url: string, id: string) => {
      const { status, body } = await first.request(key, 'POST', url, { alarm: id, guests: [] });
      return [status, body.reason];
    };
    assert.deepEqual(await rejection(viewerKey, route, channelAlarmId('mail')), [404, 'unknown_alarm']);
    assert.deepEqual(await rejection(limitedKey, route, alarm), [403, limitedKeyReason]);
    await rejection(limitedKey, '/fleet/clusters/lab/acknowledgements', alarm);
    assert.equal(await seenBy(first), null);
  });
});
