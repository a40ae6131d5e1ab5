import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { sql } from 'kysely';
import { openStore } from '../../src/aggregator/store/openStore.ts';
import { leaseMs, soleLeaseMs } from '../../src/aggregator/store/records/outboxStore.ts';
import type { Store } from '../../src/aggregator/store/store.ts';
import { StoreHealth } from '../../src/aggregator/store/storeHealth.ts';
import { nullLogger } from '../../src/base/logger.ts';
import { FakeClock } from '../support/fakeClock.ts';
import { type FakeAggregator, FakeFleet, nodeAlarm } from '../support/notifications/fakeFleet.ts';
import { channelConfig, RecordingChannel } from '../support/notifications/recordingChannel.ts';

const heartbeat = {
  target: { url: 'http://127.0.0.1:1', token: null, verifyTls: true, caFile: null },
  intervalMs: 1_000,
};
const takeoverMs = 8_000;

describe('an aggregator that is alone on a SQLite store', () => {
  let clock: FakeClock;
  let fleet: FakeFleet;
  let channel: RecordingChannel;
  let file: string;
  const opened: Store[] = [];

  const open = async (): Promise<Store> => {
    const store = await openStore({ kind: 'sqlite', file }, { clock, logger: nullLogger, secrets: [] });
    opened.push(store);
    return store;
  };
  const start = async (clusters = ['prod']): Promise<FakeAggregator> => {
    const { outbox, changes } = await open();
    const aggregator = fleet.createAggregator(outbox, () => channel, clusters, changes);
    await aggregator.service.update({ channels: [channelConfig('ops')], heartbeat });
    await clock.advance(100);
    return aggregator;
  };
  const startIdle = async (): Promise<FakeAggregator> => {
    const aggregator = await start();
    await clock.advance(30_000);
    return aggregator;
  };
  const isSender = ({ service }: FakeAggregator) => service.statuses()[0]?.isSender;
  const logBytes = (): number => statSync(`${file}-wal`).size;

  beforeEach(() => {
    clock = new FakeClock();
    fleet = new FakeFleet(clock);
    channel = new RecordingChannel(clock);
    file = path.join(mkdtempSync(path.join(tmpdir(), 'proxbox-idle-')), 'store.db');
  });
  afterEach(async () => {
    for (const store of opened.splice(0)) await store.close();
    rmSync(path.dirname(file), { recursive: true });
  });

  it('keeps its heartbeat and its lease with rare writes', async () => {
    const aggregator = await startIdle();
    const bytes = logBytes();
    await clock.advance(60_000);
    assert.equal(logBytes(), bytes);
    await clock.advance(2 * soleLeaseMs);
    assert.ok(aggregator.hasHeartbeat());
    assert.equal((await opened[0]?.outbox.readSender('ops'))?.hasLease, true);
  });

  it('sends the start and the end of an alarm without waiting for a slow tick', async () => {
    await startIdle();
    fleet.set(nodeAlarm('pve3'));
    await clock.advance(0);
    assert.deepEqual(channel.lines, ['started nodeLost pve3']);
    await clock.advance(60_000);
    fleet.set();
    await clock.advance(6_500);
    assert.equal(channel.lines[1], 'resolved nodeLost pve3');
  });

  it('stays the sender when a second one starts, which then takes over in time', async () => {
    const first = await startIdle();
    const second = await start();
    await clock.advance(15_000);
    assert.deepEqual([first, second].map(isSender), [true, false]);
    first.kill();
    await clock.advance(takeoverMs);
    assert.equal(isSender(second), true);
  });

  it('is replaced in time if it hangs', async () => {
    (await startIdle()).kill();
    const second = await start();
    await clock.advance(takeoverMs);
    assert.equal(isSender(second), true);
  });

  it('is replaced at once after it was killed', async () => {
    const store = await open();
    await store.outbox.claim('ops', 'killed');
    const records = { incidents: new Map(), outbox: new Map(), failure: null };
    await store.outbox.save('ops', 'killed', { ...records, isSoleProcess: true });
    await opened.pop()?.close();
    const leaveLogBehind = `new (require('node:sqlite').DatabaseSync)(process.argv[1]).exec('delete from write_probe');
      process.kill(process.pid, 'SIGKILL');`;
    spawnSync(process.execPath, ['-e', leaveLogBehind, file]);
    assert.ok(existsSync(`${file}-wal`));
    await clock.advance(leaseMs);
    assert.equal(isSender(await start()), true);
  });

  it('learns of a cluster that only a new standby monitors', async () => {
    const first = await startIdle();
    await start(['prod', 'lab']);
    await clock.advance(14_000);
    assert.deepEqual(
      first.ownAlarms().map(({ kind, subject }) => [kind, subject]),
      [['clusterNotCovered', 'lab']],
    );
  });

  describe('monitors the store', () => {
    let store: Store;
    let health: StoreHealth;
    const monitor = async () => {
      await clock.advance(4_000);
      return health.monitor(15_000);
    };
    const startMonitoring = async (overrides: Partial<Store> = {}): Promise<void> => {
      store = await open();
      store.changes.versionOf([]);
      health = new StoreHealth({ ...store, hasWritableDisk: () => true, ...overrides }, clock, nullLogger);
      assert.equal(await monitor(), 'ok');
    };

    it('without writing, and still finds that it is read-only', async () => {
      await startMonitoring();
      const bytes = logBytes();
      assert.equal(await monitor(), 'ok');
      assert.equal(logBytes(), bytes);
      await sql`pragma query_only = on`.execute(store.db);
      assert.equal(await monitor(), 'unwritable');
      await sql`pragma query_only = off`.execute(store.db);
      assert.equal(await monitor(), 'ok');
    });

    const doubts: Record<string, () => Promise<unknown>> = {
      'if its disk is nearly full': () => startMonitoring({ hasWritableDisk: () => false }),
      'after a query has failed': () =>
        startMonitoring().then(() => assert.rejects(sql`select * from missing`.execute(store.db))),
      'while another process writes to it': async () => {
        await startMonitoring();
        await (await open()).outbox.claim('ops', 'other');
      },
    };
    for (const [title, prepare] of Object.entries(doubts))
      it(`with a real write ${title}`, async () => {
        await prepare();
        const bytes = logBytes();
        assert.equal(await monitor(), 'ok');
        assert.ok(logBytes() > bytes);
      });
  });
});
