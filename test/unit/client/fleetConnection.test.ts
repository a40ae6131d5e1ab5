import assert from 'node:assert/strict';
import { nullLogger } from '../../../src/base/logger.ts';
import { ClientError, fleetError } from '../../../src/client/clientError.ts';
import { clientMessages } from '../../../src/client/clientMessages.ts';
import { createFleetConnection } from '../../../src/client/fleetConnection.ts';
import type { HttpClient, StreamHandlers } from '../../../src/client/httpClient.ts';
import type { FleetErrorCode } from '../../../src/contract/model/fleetError.ts';
import { FakeClock, settle } from '../../support/fakeClock.ts';
import { buildCluster, buildSnapshot, builtAtMs } from '../../support/fleetBuilders.ts';
import { messagePattern } from '../../support/messagePattern.ts';

interface OpenedStream {
  readonly headers: Readonly<Record<string, string>>;
  readonly handlers: StreamHandlers;
  closed: boolean;
}

function harness() {
  const clock = new FakeClock();
  const streams: OpenedStream[] = [];
  const client: HttpClient = {
    request: () => Promise.reject(new ClientError(fleetError('internal', 'no request expected'))),
    stream(_path, headers, handlers) {
      const stream: OpenedStream = { headers, handlers, closed: false };
      streams.push(stream);
      return {
        dispose() {
          stream.closed = true;
        },
      };
    },
    openSocket: () => Promise.reject(new Error('no websocket expected')),
    dispose: () => undefined,
  };
  const connection = createFleetConnection({
    client: () => Promise.resolve(client),
    clock,
    logger: nullLogger,
    random: () => 0.5,
    pollIntervalMs: () => 15_000,
  });
  const last = (): OpenedStream => {
    const stream = streams.at(-1);
    assert.ok(stream, 'a stream was opened');
    return stream;
  };
  const send = (event: string, data: unknown): void =>
    void last().handlers.onText(`event: ${event}\ndata: ${JSON.stringify(data)}\n\n`);
  const fail = (code: FleetErrorCode, retryAfterSeconds: number | null = null): void =>
    last().handlers.onEnd(new ClientError(fleetError(code, code, { retryAfterSeconds })));
  return { clock, connection, streams, last, send, fail };
}

async function live() {
  const h = harness();
  h.connection.watch();
  await settle();
  h.last().handlers.onOpen();
  h.send('snapshot', buildSnapshot({ clusters: [buildCluster()] }, { seq: 5, epoch: 'run' }));
  return h;
}

const delta = (seq: number, changes: object = {}) => ({
  schemaVersion: 1,
  epoch: 'run',
  seq,
  serverTimeMs: 0,
  upserted: changes,
  removed: [],
});

describe('connection to an aggregator', () => {
  it('sends no request until it is watched', async () => {
    const h = harness();
    await settle();
    assert.equal(h.streams.length, 0);
    assert.equal(h.connection.state.kind, 'idle');
  });

  it('goes live after the snapshot and applies deltas in order', async () => {
    const h = await live();
    assert.equal(h.connection.state.kind, 'live');
    h.send('delta', delta(6, { clusters: [buildCluster('prod', { name: 'renamed' })] }));
    assert.equal(h.connection.store.list('clusters').get('cluster:prod')?.name, 'renamed');
  });

  it('goes live once all parts of a snapshot have arrived', async () => {
    const h = harness();
    h.connection.watch();
    await settle();
    h.last().handlers.onOpen();
    assert.equal(h.last().headers['x-proxbox-snapshot'], 'parts');
    const a = buildCluster('a');
    const b = buildCluster('b');
    const part = (cluster: typeof a) => ({
      epoch: 'run',
      seq: 5,
      cluster: cluster.key,
      isLast: true,
      records: { clusters: [cluster] },
    });
    h.send('begin', buildSnapshot({ clusters: [a, b] }, { seq: 5, epoch: 'run' }));
    h.send('part', part(a));
    assert.equal(h.connection.state.kind, 'connecting');
    assert.deepEqual([...h.connection.store.list('clusters').keys()], ['cluster:a']);
    h.fail('connectionReset');
    await h.clock.advance(1_000);
    assert.equal(h.last().headers['last-event-id'], undefined, 'a partial snapshot cannot be resumed');
    h.send('begin', buildSnapshot({ clusters: [a, b] }, { seq: 5, epoch: 'run' }));
    h.send('part', part(a));
    h.send('part', part(b));
    assert.equal(h.connection.state.kind, 'live');
    h.send('delta', delta(6, { clusters: [buildCluster('b', { name: 'renamed' })] }));
    assert.equal(h.connection.store.list('clusters').get('cluster:b')?.name, 'renamed');
  });

  it('goes live if the last pending cluster is removed', async () => {
    const h = harness();
    h.connection.watch();
    await settle();
    h.last().handlers.onOpen();
    h.send('begin', buildSnapshot({ clusters: [buildCluster('a')] }, { seq: 5, epoch: 'run' }));
    assert.equal(h.connection.state.kind, 'connecting');
    h.send('delta', { ...delta(6, {}), removed: ['cluster:a'] });
    assert.equal(h.connection.state.kind, 'live');
  });

  it('discards an out-of-sequence delta and requests a full snapshot', async () => {
    const h = await live();
    h.send('delta', delta(8, { clusters: [buildCluster('prod', { name: 'from the future' })] }));
    await settle();
    assert.equal(h.streams.length, 2);
    assert.equal(h.last().headers['last-event-id'], undefined);
    assert.equal(h.connection.store.list('clusters').get('cluster:prod')?.name, 'prod');
  });

  it('keeps its data and resumes from its position after the stream breaks', async () => {
    const h = await live();
    h.fail('connectionReset');
    assert.equal(h.connection.state.kind, 'waiting');
    assert.equal(h.connection.store.list('clusters').size, 1);
    await h.clock.advance(1_000);
    assert.equal(h.last().headers['last-event-id'], 'run.5');
  });

  it('does not update the clock offset from replayed deltas', async () => {
    const h = await live();
    const { store } = h.connection;
    const startMs = h.clock.now();
    assert.equal(store.clockOffsetMs, startMs - builtAtMs);
    h.fail('connectionReset');
    await h.clock.advance(600_000);
    h.last().handlers.onOpen();
    h.send('delta', {
      ...delta(6, { clusters: [buildCluster('prod', { name: 'then' })] }),
      serverTimeMs: builtAtMs,
    });
    assert.equal(store.list('clusters').get('cluster:prod')?.name, 'then');
    assert.equal(store.clockOffsetMs, startMs - builtAtMs, 'a replayed delta has an old timestamp');
    let reported = 0;
    store.onDidChange(({ changed }) => {
      reported += changed.size;
    });
    // Meanwhile, the server's clock was set forward by 7s.
    const serverTimeMs = h.clock.now() + 7_000;
    h.send('heartbeat', { epoch: 'run', seq: 6, serverTimeMs, intervalMs: 10_000 });
    assert.deepEqual([store.clockOffsetMs, reported], [-7_000, 1]);
    h.send('delta', { ...delta(7), serverTimeMs: h.clock.now() + 5_000 });
    assert.equal(store.clockOffsetMs, -5_000, 'deltas after the heartbeat are current');
  });

  it('ignores the time of a heartbeat for another stream position', async () => {
    const h = await live();
    const before = h.connection.store.clockOffsetMs;
    h.send('heartbeat', { epoch: 'run', seq: 9, serverTimeMs: 0, intervalMs: 10_000 });
    assert.equal(h.connection.store.clockOffsetMs, before);
  });

  it('detects a stream that has stalled', async () => {
    const h = await live();
    await h.clock.advance(29_000);
    assert.equal(h.connection.state.kind, 'live');
    await h.clock.advance(1_000);
    assert.equal(h.connection.state.kind, 'waiting');
  });

  it('detects a missed delta from a heartbeat', async () => {
    const h = await live();
    h.send('heartbeat', { epoch: 'run', seq: 9, serverTimeMs: 0, intervalMs: 10_000 });
    await settle();
    assert.equal(h.streams.length, 2);
    assert.equal(h.last().headers['last-event-id'], undefined);
  });

  for (const code of ['unauthorized', 'signedOut', 'secretUnavailable'] as const) {
    it(`halts on ${code} without retrying`, async () => {
      const h = await live();
      h.fail(code);
      await h.clock.advance(3_600_000);
      assert.equal(h.streams.length, 1);
      assert.equal(h.connection.state.kind, 'halted');
      assert.equal(h.connection.store.list('clusters').size, 1);
    });
  }

  for (const code of [
    'unsupported',
    'redirected',
    'htmlInsteadOfJson',
    'tlsUntrusted',
    'tlsFingerprintMismatch',
    'tlsHandshake',
    'tlsToPlainPort',
    'plainToTlsPort',
    'tlsTooOld',
  ] as const) {
    it(`retries slowly after ${code}, whether or not the server was live before`, async () => {
      const first = harness();
      first.connection.watch();
      await settle();
      first.fail(code);
      // Without a stream, the proxbox-api routes are tried once. They fail here too.
      await settle();
      assert.equal(first.connection.state.kind, 'waiting');

      const h = await live();
      h.fail(code);
      await settle();
      assert.ok(h.connection.state.kind === 'waiting', h.connection.state.kind);
      assert.notEqual(h.connection.state.error.code, 'unsupported');
      await h.clock.advance(4_000);
      assert.equal(h.streams.length, 1);
      for (let tries = 0; tries < 8; tries += 1) {
        await h.clock.advance(60_000);
        h.fail(code);
      }
      await h.clock.advance(60_000);
      h.last().handlers.onOpen();
      assert.equal(h.connection.state.kind, 'live');
    });
  }

  it('keeps a failure and its start time while it retries', async () => {
    const h = await live();
    const failedAtMs = h.clock.now();
    for (let tries = 1; tries <= 3; tries += 1) {
      h.fail('connectionRefused');
      await h.clock.advance(60_000);
      const { state } = h.connection;
      assert.deepEqual(
        [h.streams.length, state.kind === 'waiting' && state.error.sinceMs],
        [tries + 1, failedAtMs],
      );
    }
  });

  it('honors Retry-After', async () => {
    const h = await live();
    h.fail('rateLimited', 41);
    await h.clock.advance(40_000);
    assert.equal(h.streams.length, 1);
    await h.clock.advance(1_000);
    assert.equal(h.streams.length, 2);
  });

  it('clamps Retry-After between its own backoff and five minutes', async () => {
    const h = await live();
    for (let tries = 1; tries <= 10; tries += 1) {
      h.fail('rateLimited', 0);
      await h.clock.advance(60_000);
      assert.equal(h.streams.length, tries + 1);
    }
    await h.clock.advance(20_000);
    h.fail('rateLimited', 0);
    await h.clock.advance(29_000);
    assert.equal(h.streams.length, 11);
    await h.clock.advance(31_000);
    h.fail('rateLimited', 30 * 86_400);
    await h.clock.advance(299_000);
    assert.equal(h.streams.length, 12);
    await h.clock.advance(1_000);
    assert.equal(h.streams.length, 13);
  });

  it('reconnects immediately when refreshed during a backoff', async () => {
    const h = await live();
    h.fail('connectionRefused');
    await h.connection.refresh();
    await settle();
    assert.equal(h.streams.length, 2);
  });

  it('replaces its data with the snapshot of a restarted server', async () => {
    const h = await live();
    h.send('snapshot', { ...buildSnapshot({ clusters: [buildCluster('lab')] }), epoch: 'second' });
    assert.deepEqual([...h.connection.store.list('clusters').keys()], ['cluster:lab']);
  });

  it('pauses a few seconds after the last watcher is disposed, and keeps its data', async () => {
    const h = harness();
    const watch = h.connection.watch();
    await settle();
    h.last().handlers.onOpen();
    h.send('snapshot', buildSnapshot({ clusters: [buildCluster()] }, { epoch: 'run' }));
    watch.dispose();
    await h.clock.advance(5_000);
    assert.equal(h.connection.state.kind, 'idle');
    assert.equal(h.last().closed, true);
    assert.equal(h.connection.store.list('clusters').size, 1);
  });

  it('keeps the valid rows of a snapshot that has invalid ones', async () => {
    const h = harness();
    h.connection.watch();
    await settle();
    h.last().handlers.onOpen();
    h.send('snapshot', { ...buildSnapshot({}), clusters: [buildCluster(), { id: 7 }, null] });
    assert.equal(h.connection.store.list('clusters').size, 1);
  });

  it('keeps a record and marks it as outdated while its updates cannot be parsed', async () => {
    const h = await live();
    const { store } = h.connection;
    const changes: string[] = [];
    store.onDidChange(({ changed }) => changes.push(...changed));
    const odd = { id: 'cluster:prod', key: 'prod', name: 7 };
    h.send('delta', delta(6, { clusters: [odd, { id: 'cluster:new' }] }));
    assert.equal(store.list('clusters').get('cluster:prod')?.name, 'prod');
    assert.deepEqual([store.isOutdated('cluster:prod'), changes], [true, ['cluster:prod']]);
    assert.equal(store.isOutdated('cluster:new'), false);
    h.send('snapshot', { ...buildSnapshot({}, { seq: 6, epoch: 'run' }), clusters: [odd] });
    assert.deepEqual([store.list('clusters').size, store.isOutdated('cluster:prod')], [1, true]);
    h.send('delta', delta(7, { clusters: [buildCluster()] }));
    assert.deepEqual([store.isOutdated('cluster:prod'), changes.at(-1)], [false, 'cluster:prod']);
    h.send('delta', { ...delta(8, { clusters: [odd] }) });
    h.send('delta', { ...delta(9), removed: ['cluster:prod'] });
    assert.deepEqual([store.list('clusters').size, store.isOutdated('cluster:prod')], [0, false]);
  });

  it('rejects a newer schema version with an explanation', async () => {
    const h = harness();
    h.connection.watch();
    await settle();
    h.last().handlers.onOpen();
    h.send('snapshot', { ...buildSnapshot({}), schemaVersion: 99 });
    assert.ok(h.connection.state.kind === 'waiting');
    assert.match(
      h.connection.state.error.message,
      messagePattern(clientMessages.newerSchema, { serverVersion: 99 }),
    );
  });
});
