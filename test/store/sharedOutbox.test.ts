import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { sql } from 'kysely';
import { storeAlarm } from '../../src/aggregator/alarms/engine/storeAlarm.ts';
import { type Channel, DeliveryError } from '../../src/aggregator/alarms/notifications/channels/channel.ts';
import { openStore } from '../../src/aggregator/store/openStore.ts';
import type { Notification } from '../../src/aggregator/store/records/incident.ts';
import type { OutboxStore } from '../../src/aggregator/store/records/outboxStore.ts';
import type { Store } from '../../src/aggregator/store/store.ts';
import { delay } from '../../src/base/clock.ts';
import { nullLogger } from '../../src/base/logger.ts';
import type { FleetAlarm } from '../../src/contract/model/alarms/fleetAlarm.ts';
import { createRandom } from '../../src/simulator/world/random.ts';
import { FakeClock } from '../support/fakeClock.ts';
import {
  clusterWideAlarm,
  type FakeAggregator,
  FakeFleet,
  nodeAlarm,
} from '../support/notifications/fakeFleet.ts';
import { channelConfig, RecordingChannel } from '../support/notifications/recordingChannel.ts';

const heartbeat = {
  target: { url: 'http://127.0.0.1:1', token: null, verifyTls: true, caFile: null },
  intervalMs: 1_000,
};
const incident = ['started nodeLost pve3', 'resolved nodeLost pve3'];

describe('aggregators that share a store', () => {
  let clock: FakeClock;
  let fleet: FakeFleet;
  let channel: RecordingChannel;
  let folder: string;
  let store: Store;
  let isStoreDown: boolean;
  const start = async (
    receiver: Channel = channel,
    clusters = ['prod'],
    isCutOff = () => isStoreDown,
  ): Promise<FakeAggregator> => {
    const { outbox } = store;
    const fail = (): Promise<never> => Promise.reject(new Error('the store is down'));
    const unreliable: OutboxStore = {
      ...outbox,
      claim: (...args) => (isCutOff() ? fail() : outbox.claim(...args)),
      save: (...args) => (isCutOff() ? fail() : outbox.save(...args)),
      readSender: (...args) => (isCutOff() ? fail() : outbox.readSender(...args)),
    };
    const aggregator = fleet.createAggregator(unreliable, () => receiver, clusters);
    await aggregator.service.update({ channels: [channelConfig('ops')], heartbeat });
    await clock.advance(100);
    return aggregator;
  };
  const show = async (seconds: number, ...alarms: FleetAlarm[]): Promise<void> => {
    fleet.set(...alarms);
    await clock.advance(seconds * 1_000);
  };
  beforeEach(async () => {
    clock = new FakeClock();
    fleet = new FakeFleet(clock);
    channel = new RecordingChannel(clock);
    isStoreDown = false;
    folder = mkdtempSync(path.join(tmpdir(), 'proxbox-outbox-'));
    store = await openStore(
      { kind: 'sqlite', file: path.join(folder, 'store.db') },
      { clock, logger: nullLogger, secrets: [] },
    );
  });
  afterEach(async () => {
    await store.close();
    rmSync(folder, { recursive: true });
  });

  it('send each message once, and take over without repeating it', async () => {
    const first = await start();
    await start();
    await show(10, nodeAlarm('pve3'));
    first.kill();
    await clock.advance(20_000);
    await show(10);
    assert.deepEqual(channel.lines, incident);
  });

  it('continue an incident in the one that has seized the channel, until that one ends', async () => {
    await start();
    const newReceiver = new RecordingChannel(clock);
    const second = await start(newReceiver);
    await show(10, nodeAlarm('pve3'));
    await second.service.seizeChannels();
    await show(30);
    assert.deepEqual([channel.lines, newReceiver.lines], [incident.slice(0, 1), incident.slice(1)]);
    await second.service.dispose();
    await show(20, nodeAlarm('pve4'));
    assert.deepEqual(channel.lines.slice(1), ['started nodeLost pve4']);
  });

  it('leave the channel to the one that seized it last, even after its lease has expired', async () => {
    const first = await start();
    await first.service.seizeChannels();
    let isAsleep = false;
    const newReceiver = new RecordingChannel(clock);
    const second = await start(newReceiver, ['prod'], () => isAsleep);
    await second.service.seizeChannels();
    isAsleep = true;
    await show(20);
    assert.equal(first.service.statuses()[0]?.isSender, true);
    isAsleep = false;
    await show(20);
    await show(10, nodeAlarm('pve3'));
    assert.deepEqual([channel.lines, newReceiver.lines], [[], incident.slice(0, 1)]);
  });

  it('report what began and what ended while no aggregator was running', async () => {
    const first = await start();
    await show(10, nodeAlarm('pve3'));
    await first.service.dispose();
    await show(60, nodeAlarm('pve4'));
    await start();
    assert.equal(channel.lines[1], 'started nodeLost pve4');
    await clock.advance(10_000);
    assert.deepEqual(channel.lines.slice(2), ['resolved nodeLost pve3']);
  });

  it('repeat an unconfirmed message with the same id and content', async () => {
    const first = await start();
    await start();
    channel.response = 'hang';
    await show(1, nodeAlarm('pve3'));
    first.kill();
    channel.response = 'confirm';
    await clock.advance(10_000);
    assert.equal(channel.attempts.length, 2);
    assert.deepEqual(channel.attempts[0]?.notification, channel.attempts[1]?.notification);
  });

  it('report an outage that ends before the takeover', async () => {
    const first = await start();
    await start();
    first.kill();
    await show(2, nodeAlarm('pve3'));
    await show(20);
    assert.deepEqual(channel.lines, incident);
  });

  for (const victim of ['neither', 'the sender', 'the standby'])
    it(`report an outage that only the standby has seen, if ${victim} is then killed`, async () => {
      const first = await start();
      const second = await start();
      const stall = first.stallPolling();
      await show(10, nodeAlarm('pve3'));
      await show(3);
      if (victim === 'the sender') first.kill();
      if (victim === 'the standby') second.kill();
      stall.dispose();
      await show(30);
      assert.deepEqual(channel.lines, incident);
      first.kill();
      await start();
      await show(700);
      assert.deepEqual(channel.lines, incident);
    });

  it('report an outage that the standby has last read before the sender stopped', async () => {
    const first = await start();
    const second = await start();
    first.stallPolling();
    await show(2, nodeAlarm('pve3'));
    const stall = second.stallPolling();
    await show(10);
    first.kill();
    await show(10);
    stall.dispose();
    await show(30);
    assert.deepEqual(channel.lines, incident);
  });

  for (const isTakenOver of [false, true])
    it(`report an outage that ends while its cluster is loading, ${isTakenOver ? 'with' : 'without'} a takeover`, async () => {
      fleet.isIncomplete = true;
      const first = await start();
      if (isTakenOver) await start().then(first.kill);
      await show(4, nodeAlarm('pve3'));
      assert.deepEqual(channel.lines, []);
      await show(30);
      assert.deepEqual(channel.lines, incident);
    });

  for (const observer of ['a standby', 'a sender that is still loading'])
    it(`report an outage whose only observer, ${observer}, is killed before it ends`, async () => {
      const both = [await start(), await start()];
      fleet.isIncomplete = observer !== 'a standby';
      const [victim, survivor] = fleet.isIncomplete ? both : both.toReversed();
      const stall = survivor?.stallPolling();
      await show(0.1, nodeAlarm('pve3'));
      victim?.kill();
      await show(5);
      stall?.dispose();
      await show(30);
      assert.deepEqual(channel.lines, incident);
    });

  it('do not resolve an outage that a standby still sees', async () => {
    const other = new FakeFleet(clock);
    await start();
    await other
      .createAggregator(store.outbox, () => channel)
      .service.update({ channels: [channelConfig('ops')], heartbeat });
    other.set(nodeAlarm('pve3'));
    await show(60);
    assert.deepEqual(channel.lines, []);
    other.set();
    await show(30);
    assert.deepEqual(channel.lines, incident);
  });

  it('report an outage of a few seconds that only the standby has seen', async () => {
    const first = await start();
    await start();
    const stall = first.stallPolling();
    await show(3, nodeAlarm('pve3', { sinceMs: clock.now() }));
    await show(2);
    stall.dispose();
    await show(60);
    assert.deepEqual(channel.lines, incident);
  });

  it('report an outage whose node responds again just as its cluster has loaded', async () => {
    fleet.isIncomplete = true;
    await start();
    await show(3, nodeAlarm('pve3', { sinceMs: clock.now() }));
    fleet.isIncomplete = false;
    fleet.respondingNodes = ['pve3'];
    await clock.advance(1_000);
    await show(60);
    assert.deepEqual(channel.lines, incident);
  });

  for (const [seconds, startSeconds, expected] of [
    [10, 0, []],
    [25, 0, incident],
    [25, 15, incident],
  ] as const)
    it(`send ${expected.length} messages if only the standby has seen a node isolated for ${seconds}s, after ${startSeconds}s of idling`, async () => {
      const first = await start();
      await start();
      await show(startSeconds);
      const stall = first.stallPolling();
      fleet.respondingNodes = ['pve3'];
      await show(seconds, nodeAlarm('pve3', { sinceMs: clock.now() }));
      await show(2);
      stall.dispose();
      await show(60);
      assert.deepEqual(channel.lines, expected);
    });

  it('do not report a brief isolation that the standby has seen from the isolated node', async () => {
    const other = new FakeFleet(clock);
    await start();
    await other
      .createAggregator(store.outbox, () => channel)
      .service.update({ channels: [channelConfig('ops')], heartbeat });
    fleet.respondingNodes = ['pve3'];
    other.set(clusterWideAlarm('quorumLost', { sinceMs: clock.now() }));
    await show(10, nodeAlarm('pve3', { sinceMs: clock.now() }));
    other.set();
    await show(60);
    assert.deepEqual(channel.lines, []);
  });

  it('do not report an outage again that the standby has seen from the isolated node', async () => {
    const first = await start();
    await start();
    await show(2, nodeAlarm('pve3'));
    const stall = first.stallPolling();
    await show(10, clusterWideAlarm('quorumLost'));
    await show(2);
    stall.dispose();
    await show(30);
    first.kill();
    await show(30);
    assert.deepEqual(channel.lines, incident);
  });

  it('do not report a silenced outage that only the standby has seen', async () => {
    const first = await start();
    await start();
    const stall = first.stallPolling();
    const acknowledgement = { by: 'alice', atMs: clock.now(), comment: null, expiresAtMs: null };
    await show(10, nodeAlarm('pve3', { acknowledgement }));
    await show(2);
    stall.dispose();
    await show(30);
    assert.deepEqual(channel.lines, []);
  });

  it('keep the departures of a flapping node in one incident across takeovers and a restart', async () => {
    const flapping = nodeAlarm('pve3', { kind: 'nodeFlapping', severity: 'warning' });
    const lost = (): FleetAlarm => nodeAlarm('pve3', { sinceMs: clock.now() });
    const first = await start();
    const second = await start();
    await show(10, flapping);
    const beforeTakeover = lost();
    await show(50, flapping, beforeTakeover);
    first.kill();
    await show(7, flapping, beforeTakeover);
    await show(30, flapping);
    // The new sender lacks the warning, as it does if it has missed a departure.
    fleet.isReadable = false;
    await show(30, lost());
    fleet.isReadable = true;
    await show(30, flapping);
    assert.deepEqual(channel.lines, ['started nodeFlapping pve3']);

    await show(40, flapping, lost());
    await second.service.dispose();
    await start();
    await clock.advance(21_000);
    await show(10, flapping);
    await show(10);
    assert.deepEqual(channel.lines.slice(1), [...incident, 'resolved nodeFlapping pve3']);
  });

  for (const [when, stalledSeconds] of [
    ['before', 2],
    ['after', 20],
  ] as const)
    it(`do not repeat a resolved outage if the standby's polling catches up only ${when} the takeover`, async () => {
      const first = await start();
      const second = await start();
      await show(10, nodeAlarm('pve3'));
      const stall = second.stallPolling();
      await show(10);
      first.kill();
      await show(stalledSeconds);
      stall.dispose();
      await show(30);
      assert.deepEqual(channel.lines, incident);
    });

  it('keep sending while the store is down, and repeat nothing when it returns', async () => {
    const first = await start();
    await start();
    isStoreDown = true;
    await show(0, nodeAlarm('pve3'));
    assert.equal(channel.lines.length, 1);
    // The standby is the first to reach the store again.
    await clock.advance(29_850);
    isStoreDown = false;
    await clock.advance(10_000);
    first.kill();
    await show(30);
    assert.deepEqual(channel.lines, incident);
  });

  it('send without the lease and withhold the heartbeat while the store is read-only', async () => {
    const first = await start();
    const second = await start();
    await show(10, nodeAlarm('pve3'));
    assert.ok(second.hasHeartbeat());
    await sql`pragma query_only = on`.execute(store.db);
    first.kill();
    await show(12, nodeAlarm('pve3'), nodeAlarm('pve4'));
    assert.deepEqual(channel.lines, ['started nodeLost pve3', 'started nodeLost pve4']);
    for (let step = 0; step < 10; step += 1) {
      await show(2, nodeAlarm('pve4'));
      assert.ok(!second.hasHeartbeat());
    }
    await sql`pragma query_only = off`.execute(store.db);
    await clock.advance(15_000);
    assert.ok(second.hasHeartbeat());
    second.kill();
    await start();
    await show(30);
    assert.deepEqual(channel.lines.slice(2), ['resolved nodeLost pve3', 'resolved nodeLost pve4']);
  });

  it('take over from a sender that has failed together with the store', async () => {
    const first = await start();
    await start();
    await show(10, nodeAlarm('pve3'));
    await show(10);
    first.kill();
    isStoreDown = true;
    await show(50, nodeAlarm('pve4'));
    assert.deepEqual(channel.lines, [...incident, 'started nodeLost pve4']);
  });

  it('close stored incidents after a start without the store, but send no outdated "Resolved"', async () => {
    const first = await start();
    await show(10, nodeAlarm('pve3'), nodeAlarm('pve4'));
    channel.response = 'hang';
    await show(10, nodeAlarm('pve4'));
    first.kill();
    channel.response = 'confirm';
    isStoreDown = true;
    await start();
    await show(3, nodeAlarm('pve3'));
    assert.deepEqual(channel.lines.slice(1), ['started nodeLost pve3']);
    isStoreDown = false;
    await clock.advance(60_000);
    assert.deepEqual(channel.lines.slice(2), ['resolved nodeLost pve4']);
  });

  it('resolve what only a cut-off sender has announced, and then have one sender again', async () => {
    let isCutOff = false;
    const first = await start(channel, ['prod'], () => isCutOff);
    const second = await start();
    const stall = second.stallPolling();
    isCutOff = true;
    await show(30, storeAlarm('unreachable', clock.now()));
    isCutOff = false;
    await show(30);
    stall.dispose();
    assert.deepEqual(channel.lines, ['started storeFailed store', 'resolved storeFailed store']);
    assert.deepEqual(
      [first, second].map(({ service }) => service.statuses()[0]?.isSender),
      [false, true],
    );
  });

  it('both withhold the heartbeat and warn while only the standby has a cluster', async () => {
    const ofSender = ['lab'];
    const both = [await start(channel, ofSender), await start(channel, ['lab', 'prod'])];
    const states = () => both.map(({ hasHeartbeat, ownAlarms }) => [hasHeartbeat(), ownAlarms().length]);
    await show(30);
    assert.deepEqual(states(), Array(2).fill([false, 1]));
    ofSender.push('prod');
    await show(15);
    assert.deepEqual(states(), Array(2).fill([true, 0]));
    assert.deepEqual(channel.lines, ['started clusterNotCovered prod', 'resolved clusterNotCovered prod']);
  });

  it('send the heartbeat only while every cluster is evaluated and has a working channel', async () => {
    const { service, hasHeartbeat } = await start(channel, ['lab', 'prod']);
    const channels = ['lab', 'prod'].map((name) => channelConfig(name, { clusters: [name] }));
    const steps: [change: () => unknown, isExpected: boolean][] = [
      [() => service.update({ channels: channels.slice(1), heartbeat }), false],
      [() => service.update({ channels, heartbeat }), true],
      [() => Object.assign(fleet, { isProgressing: false }), false],
      [() => Object.assign(fleet, { isProgressing: true }), true],
      [() => fleet.set(nodeAlarm('prod', { kind: 'evaluationFailed' })), false],
      [() => fleet.set(), true],
      [() => Object.assign(channel, { response: new DeliveryError('temporary', 'down') }), true],
      [() => fleet.set(nodeAlarm('pve3')), false],
    ];
    for (const [change, isExpected] of steps) {
      await change();
      await clock.advance(20_000);
      assert.equal(hasHeartbeat(), isExpected, String(change));
    }
  });

  it("all show the sender's failure", async () => {
    const aggregators = [await start(), await start()];
    channel.response = new DeliveryError('temporary', 'down');
    await show(15, nodeAlarm('pve3'));
    const [ofSender, ofStandby] = aggregators.map(({ ownAlarms }) => ownAlarms());
    assert.equal(ofSender?.length, 1);
    assert.deepEqual(ofStandby, ofSender);
  });

  it('lose none of 40 random incidents despite kills and a flaky receiver', async () => {
    const random = createRandom(1);
    const received = new Map<string, Notification>();
    const confirmed = new Set<string>();
    /** The messages whose confirmation a killed sender may have missed. */
    const interrupted = new Set<string>();
    let latestId = '';
    const unjustifiedRepeats: string[] = [];
    const receiver: Channel = {
      async send(notification) {
        const { id } = notification;
        if (confirmed.has(id) && !interrupted.has(id)) unjustifiedRepeats.push(id);
        latestId = id;
        if (random.next() < 0.2) throw new DeliveryError('temporary', 'refused');
        assert.deepEqual(received.get(id) ?? notification, notification);
        received.set(id, notification);
        await delay(clock, random.next() * 1_500);
        if (random.next() < 0.2) throw new DeliveryError('temporary', 'the response was lost');
        confirmed.add(id);
      },
      dispose: () => undefined,
    };
    const aggregators = [await start(receiver), await start(receiver)];
    const clusters = Array.from({ length: 40 }, (_, index) => `c${index}`);
    let active: FleetAlarm[] = [];
    for (const [index, cluster] of clusters.entries()) {
      active = [...active.filter(() => random.next() < 0.6), nodeAlarm('pve1', { cluster })];
      await show(random.next() * 2, ...active);
      if (index % 4 === 0) {
        const position = random.next() < 0.5 ? 0 : 1;
        aggregators[position]?.kill();
        if (!confirmed.has(latestId)) interrupted.add(latestId);
        aggregators[position] = await start(receiver);
      }
      await clock.advance(2_000 + random.next() * 2_000);
    }
    await show(180);
    const statuses = (cluster: string): string[] =>
      [...received.values()].flatMap(({ status, events }) =>
        events.filter((event) => event.incident.alarm.cluster === cluster).map(() => status),
      );
    assert.deepEqual(
      clusters.map(statuses),
      clusters.map(() => ['firing', 'resolved']),
    );
    assert.deepEqual(unjustifiedRepeats, []);
  });
});
