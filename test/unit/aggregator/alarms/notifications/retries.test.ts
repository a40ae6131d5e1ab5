import assert from 'node:assert/strict';
import {
  type Channel,
  DeliveryError,
} from '../../../../../src/aggregator/alarms/notifications/channels/channel.ts';
import { Heartbeat } from '../../../../../src/aggregator/alarms/notifications/heartbeat.ts';
import { transientOutboxStore } from '../../../../../src/aggregator/store/records/outboxStore.ts';
import { nullLogger } from '../../../../../src/base/logger.ts';
import { FakeClock } from '../../../../support/fakeClock.ts';
import { type FakeAggregator, FakeFleet, nodeAlarm } from '../../../../support/notifications/fakeFleet.ts';
import { channelConfig, RecordingChannel } from '../../../../support/notifications/recordingChannel.ts';

const down = new DeliveryError('temporary', 'down');

describe('a failing receiver', () => {
  let clock: FakeClock;
  let fleet: FakeFleet;
  let failing: RecordingChannel;
  let working: RecordingChannel;
  let aggregator: FakeAggregator;
  const gapsMs = (): number[] =>
    failing.attempts.slice(1).map(({ atMs }, index) => atMs - (failing.attempts[index]?.atMs ?? 0));
  beforeEach(async () => {
    clock = new FakeClock();
    fleet = new FakeFleet(clock);
    [failing, working] = [new RecordingChannel(clock), new RecordingChannel(clock)];
    aggregator = fleet.createAggregator(transientOutboxStore, (name) =>
      name === 'chat' ? failing : working,
    );
    await aggregator.service.update({
      channels: [channelConfig('chat'), channelConfig('pager')],
      heartbeat: null,
    });
    await clock.advance(10_000);
  });

  it('is retried within 5s, then with growing pauses, always with the same message', async () => {
    failing.response = down;
    fleet.set(nodeAlarm('pve3'));
    await clock.advance(45_000);
    assert.deepEqual(
      gapsMs().map((ms) => Math.round(ms / 1_000)),
      [2, 4, 8, 15, 15],
    );
    assert.equal(new Set(failing.attempts.map(({ notification }) => JSON.stringify(notification))).size, 1);
  });

  it('is not retried before the time that it asks for, even for a new alarm', async () => {
    failing.response = new DeliveryError('temporary', 'busy', 40_000);
    fleet.set(nodeAlarm('pve3'));
    await clock.advance(10_000);
    fleet.set(nodeAlarm('pve3'), nodeAlarm('pve4'));
    await clock.advance(35_000);
    assert.deepEqual(gapsMs(), [40_000]);
  });

  it('gets everything that it has missed, in order', async () => {
    failing.response = down;
    for (const alarms of [[nodeAlarm('pve3')], [], [nodeAlarm('pve3')], []]) {
      fleet.set(...alarms);
      await clock.advance(10_000);
    }
    failing.response = 'confirm';
    await clock.advance(20_000);
    const incident = ['started nodeLost pve3', 'resolved nodeLost pve3'];
    assert.deepEqual(failing.lines, [...incident, ...incident]);
  });

  it('delays no other channel while it hangs', async () => {
    failing.response = 'hang';
    fleet.set(nodeAlarm('pve3'));
    await clock.advance(0);
    fleet.set(nodeAlarm('pve3'), nodeAlarm('pve4'));
    await clock.advance(0);
    assert.deepEqual(working.lines, ['started nodeLost pve3', 'started nodeLost pve4']);
  });

  it('raises an alarm that only the other channels send, until it works again', async () => {
    failing.response = down;
    fleet.set(nodeAlarm('pve3'));
    await clock.advance(30_000);
    assert.deepEqual(
      aggregator.ownAlarms().map(({ subject, explanation }) => [subject, explanation]),
      [['chat', 'down']],
    );
    failing.response = 'confirm';
    await clock.advance(30_000);
    assert.deepEqual(aggregator.ownAlarms(), []);
    assert.deepEqual(working.lines.slice(1), ['started channelFailing chat', 'resolved channelFailing chat']);
    assert.deepEqual(failing.lines, ['started nodeLost pve3']);
  });

  it('is not blocked by a message that it never accepts', async () => {
    failing.response = new DeliveryError('invalid', 'HTTP 400');
    fleet.set(nodeAlarm('pve3'));
    await clock.advance(60_000);
    assert.equal(aggregator.ownAlarms().length, 1);
    failing.response = 'confirm';
    fleet.set(nodeAlarm('pve3'), nodeAlarm('pve4'));
    await clock.advance(15_000);
    assert.deepEqual(failing.lines, ['started nodeLost pve4']);
  });

  it('gets its messages immediately when a reload corrects its URL, and the others repeat nothing', async () => {
    failing.response = new DeliveryError('rejected', 'HTTP 404');
    fleet.set(nodeAlarm('pve3'));
    await clock.advance(10_000);
    failing.response = 'confirm';
    const channels = [channelConfig('chat', { url: 'http://corrected.invalid' }), channelConfig('pager')];
    await aggregator.service.update({ channels, heartbeat: null });
    await clock.advance(0);
    assert.deepEqual([failing.lines, working.lines], [['started nodeLost pve3'], ['started nodeLost pve3']]);
  });

  it('gets the open incidents again if it forgets them, and raises an alarm if that fails', async () => {
    const repeats: string[][] = [];
    let isDown = false;
    const prepareResend: Channel['prepareResend'] = (incidents) => async () => {
      if (isDown) throw down;
      repeats.push(incidents.map(({ alarm }) => alarm.subject));
    };
    Object.assign(failing, { prepareResend });
    fleet.set(nodeAlarm('pve3'));
    await clock.advance(90_000);
    assert.deepEqual(repeats, [['pve3'], ['pve3'], ['pve3']]);
    isDown = true;
    await clock.advance(40_000);
    assert.equal(aggregator.ownAlarms().length, 1);
  });

  it('ends its alarm, and the continuous polling, when the channels are removed', async () => {
    failing.response = down;
    fleet.set(nodeAlarm('pve3'));
    await clock.advance(30_000);
    assert.equal(fleet.watchCount, 1);
    await aggregator.service.update({ channels: [], heartbeat: null });
    assert.deepEqual([fleet.watchCount, aggregator.ownAlarms(), clock.pendingTimers], [0, [], 0]);
  });
});

describe('the heartbeat', () => {
  it('is withheld while nothing is monitored, and reports a failure after three attempts', async () => {
    const clock = new FakeClock();
    const state = { isMonitoring: false, isDown: false, count: 0 };
    const heartbeat = new Heartbeat({
      receiver: {
        async request() {
          state.count += 1;
          if (state.isDown) throw down;
        },
        dispose: () => undefined,
      },
      intervalMs: 60_000,
      isMonitoring: () => state.isMonitoring,
      clock,
      logger: nullLogger,
    });
    await clock.advance(120_000);
    assert.equal(state.count, 0);
    state.isMonitoring = true;
    await clock.advance(125_000);
    assert.equal(state.count, 3);
    state.isDown = true;
    await clock.advance(65_000);
    assert.deepEqual([state.count, heartbeat.failure?.reason], [6, 'down']);
    state.isDown = false;
    await clock.advance(60_000);
    assert.equal(heartbeat.failure, null);
  });
});
