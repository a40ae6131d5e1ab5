import assert from 'node:assert/strict';
import { notificationText } from '../../../../../src/aggregator/alarms/notifications/notificationText.ts';
import { notificationTextMessages as texts } from '../../../../../src/aggregator/alarms/notifications/notificationTextMessages.ts';
import type { FleetAlarm } from '../../../../../src/contract/model/alarms/fleetAlarm.ts';
import { messagePattern } from '../../../../support/messagePattern.ts';
import { ChannelTrial } from '../../../../support/notifications/channelTrial.ts';
import { nodeAlarm } from '../../../../support/notifications/fakeFleet.ts';

/** Slightly more than the delay of an advisory. */
const dueSeconds = 605;

const advisory = (subjects: string[], fields: Partial<FleetAlarm> = {}, name = 'nas'): FleetAlarm =>
  nodeAlarm(name, {
    kind: 'storageFilling',
    severity: 'warning',
    guests: [],
    advisory: { subjects },
    ...fields,
  });

describe('an advisory', () => {
  let trial: ChannelTrial;
  const changes = () => trial.channel.messages.map(({ events }) => events[0].change);
  beforeEach(() => {
    trial = new ChannelTrial();
  });

  for (const type of ['ntfy', 'webhook'] as const)
    it(`that is informational has no effect on a ${type} channel that has not opted in`, async () => {
      await trial.start({ type, minSeverity: 'info' });
      const lost = nodeAlarm('pve3');
      const listed = advisory(['a'], { kind: 'nodeRemoved', severity: 'info', explains: [lost.id] });
      await trial.show(dueSeconds, listed, lost);
      await trial.show(dueSeconds, listed);
      assert.deepEqual(trial.channel.lines, ['started nodeLost pve3', 'resolved nodeLost pve3']);
      assert.deepEqual(trial.channel.messages[1]?.events[0].remaining, []);
    });

  it('is sent once, despite a new text, an ended silence and a restart', async () => {
    await trial.start();
    await trial.show(dueSeconds, advisory(['a']));
    await trial.show(
      dueSeconds,
      advisory(['a'], { acknowledgement: { by: 'anna', atMs: 0, comment: null, expiresAtMs: null } }),
    );
    await trial.show(dueSeconds, advisory(['a'], { summary: 'full in 8 days' }));
    await trial.start({ advisories: true });
    await trial.showForHours(30 * 24, advisory(['a']));
    assert.deepEqual(changes(), ['started']);
  });

  it('is sent again for a new subject or a higher severity, but not if they come and go', async () => {
    await trial.start({ advisories: true, minSeverity: 'info' });
    const mild = advisory(['a'], { severity: 'info' });
    for (let round = 0; round < 2; round += 1) {
      for (const alarm of [mild, advisory(['a']), advisory(['b']), mild]) await trial.show(dueSeconds, alarm);
      await trial.showForHours(20);
    }
    assert.deepEqual(changes(), ['started', 'worsened', 'worsened']);
  });

  it('is sent again for a subject that was absent for a week', async () => {
    await trial.start({ advisories: true });
    await trial.show(dueSeconds, advisory(['a', 'b']));
    await trial.showForHours(7 * 24, advisory(['a']));
    await trial.show(dueSeconds, advisory(['a', 'b']));
    await trial.showForHours(7 * 24);
    await trial.show(dueSeconds, advisory(['a']));
    assert.deepEqual(changes(), ['started', 'worsened', 'started']);
  });

  it('is not sent if it ends within its delay', async () => {
    await trial.start({ advisories: true });
    await trial.show(dueSeconds - 60, advisory(['a']));
    await trial.show(dueSeconds);
    assert.deepEqual(changes(), []);
  });

  it("passes the channel's other filters", async () => {
    await trial.start({ advisories: true, clusters: ['prod'] });
    await trial.show(dueSeconds, advisory([], { severity: 'info' }), advisory([], { cluster: 'lab' }));
    assert.deepEqual(changes(), []);
  });

  it('ends at a pager once its absence is confirmed, and is reopened only once if it comes and goes', async () => {
    await trial.start({ advisories: true, type: 'pagerduty' });
    await trial.show(dueSeconds, advisory(['a']));
    trial.fleet.isReadable = false;
    await trial.showForHours(10 * 24);
    assert.deepEqual(changes(), ['started']);
    trial.fleet.isReadable = true;
    for (let round = 0; round < 3; round += 1) {
      await trial.showForHours(12);
      await trial.show(dueSeconds, advisory(['a']));
    }
    assert.deepEqual(changes(), ['started', 'resolved', 'started']);
    await trial.showForHours(24);
    assert.deepEqual(changes().slice(3), ['resolved']);
  });

  it('that is informational is closed at a pager that opts out', async () => {
    await trial.start({ advisories: true, minSeverity: 'info', type: 'pagerduty' });
    await trial.show(dueSeconds, advisory(['a'], { severity: 'info' }));
    await trial.start({ minSeverity: 'info', type: 'pagerduty' });
    await trial.clock.advance(60_000);
    assert.partialDeepStrictEqual(trial.channel.messages[1]?.events[0], {
      change: 'resolved',
      isUnmonitored: true,
    });
  });

  it('shares one message with those that follow it, but not with an alarm', async () => {
    await trial.start({ advisories: true });
    const all = Array.from({ length: 40 }, (_, index) => advisory([], {}, `s${index}`));
    await trial.show(60, ...all.slice(0, 5));
    await trial.show(599.9, ...all);
    await trial.show(1, ...all, nodeAlarm('pve3'));
    assert.deepEqual(
      trial.channel.messages.map(({ events }) => events.length),
      [1, 40],
    );
    const { title } = notificationText(trial.channel.messages[1] ?? assert.fail());
    assert.match(title, messagePattern(texts.advisoryDigest, { count: 40 }));
  });
});
