import assert from 'node:assert/strict';
import { notificationText } from '../../../../../src/aggregator/alarms/notifications/notificationText.ts';
import { groupsMessages } from '../../../../../src/aggregator/alarms/notifications/resolveNotifications.ts';
import {
  approvalNotice,
  decisionNotice,
} from '../../../../../src/aggregator/changes/workflows/notices/approvalNotice.ts';
import { resolveConfig } from '../../../../../src/aggregator/config/config.ts';
import { parseConfig } from '../../../../../src/aggregator/config/parseConfig.ts';
import { buildChannel } from '../../../../../src/contract/config/channelSetup.ts';
import type { FleetAlarm } from '../../../../../src/contract/model/alarms/fleetAlarm.ts';
import { ChannelTrial } from '../../../../support/notifications/channelTrial.ts';
import { nodeAlarm } from '../../../../support/notifications/fakeFleet.ts';

describe('the messages about one event', () => {
  let trial: ChannelTrial;
  const alarmIn = (
    cluster: string,
    kind: string,
    vmids = [100],
    id = `${kind} cluster:${cluster}`,
  ): FleetAlarm =>
    nodeAlarm(cluster, {
      id,
      kind,
      cluster,
      summary: kind,
      guests: vmids.map((vmid) => ({ vmid, name: `g${vmid}` })),
      sinceMs: trial.clock.now(),
    });
  const textOf = (index: number) => notificationText(trial.channel.messages.at(index) ?? assert.fail());
  beforeEach(() => {
    trial = new ChannelTrial();
  });

  it('are grouped only if a channel opts in, and never for a pager', () => {
    const url = 'https://receiver.invalid/topic';
    const channels = [
      { type: 'ntfy', url },
      { type: 'webhook', url: 'https://hooks.slack.com/services/a' },
      { type: 'webhook', url, groupMessages: true },
      { type: 'webhook', url },
      { type: 'ntfy', url, groupMessages: true },
      { type: 'alertmanager', url, groupMessages: true },
    ].map((channel, index) => ({ ...channel, name: `c${index}` }));
    const { notifications } = resolveConfig(parseConfig({ clusters: [], notifications: { channels } }), {});
    assert.deepEqual(notifications.channels.map(groupsMessages), [false, false, true, false, true, false]);
  });

  it('are grouped in a new channel for people', async () => {
    for (const [type, host, expected] of [
      ['ntfy', 'receiver.invalid', true],
      ['webhook', 'hooks.slack.com', true],
      ['webhook', 'receiver.invalid', undefined],
      ['alertmanager', 'receiver.invalid', undefined],
    ] as const) {
      const { config } = await buildChannel(type, async (_field, parse) => parse(`https://${host}/a`));
      assert.equal(config.groupMessages, expected, `${type} at ${host}`);
    }
  });

  describe('of an approval request', () => {
    async function step(
      id: number,
      state: 'pending' | 'approved' | 'succeeded' | 'failed',
      seconds: number,
    ): Promise<void> {
      const atMs = trial.clock.now();
      const request = {
        id,
        state,
        action: 'destroy',
        cluster: 'prod',
        vmid: 105,
        kind: 'qemu',
        name: state,
        requested_by: 'anna',
        reason: null,
        created_at_ms: atMs,
        expires_at_ms: atMs + 3_600_000,
        authorizer: 'tom',
        executed_by: null,
        reject_reason: null,
        outcome: null,
        error: null,
        warning: null,
      } as const;
      trial.fleet.notices = [
        state === 'pending'
          ? approvalNotice(request)
          : decisionNotice(request, { actor: 'tom', at_ms: atMs }),
      ].flat();
      await trial.clock.advance(seconds * 1_000);
    }

    for (const [settings, count] of [
      [{ type: 'ntfy', groupMessages: true }, 12],
      [{ type: 'ntfy' }, 18],
      [{ type: 'webhook' }, 24],
    ] as const)
      it(`are ${count} for six requests with ${JSON.stringify(settings)}`, async () => {
        await trial.start(settings);
        for (let id = 1; id <= 6; id += 1)
          for (const state of ['pending', 'approved', 'succeeded'] as const) await step(id, state, 15);
        assert.equal(trial.channel.messages.length, count);
      });

    it('report at once that it waits or has failed, and after a minute that it was not executed', async () => {
      await trial.start();
      await step(1, 'pending', 3);
      assert.equal(trial.channel.messages.length, 1);
      await step(1, 'approved', 65);
      await step(1, 'failed', 3);
      assert.deepEqual(
        trial.channel.messages.map(({ events }) => events[0].incident.alarm.subject),
        ['pending', 'approved', 'failed'],
      );
    });
  });

  describe('of a returning source', () => {
    let original: FleetAlarm;
    const copies = () => [alarmIn('prod', 'guestDuplicated'), alarmIn('spare', 'guestDuplicated', [200])];
    beforeEach(() => {
      original = alarmIn('prod', 'originalReturned');
      trial.fleet.sameObjects = [
        [
          { type: 'guest', cluster: 'prod', name: '100' },
          { type: 'guest', cluster: 'spare', name: '200' },
        ],
      ];
    });

    it('are one start and one end, also across a restart', async () => {
      await trial.start();
      await trial.show(30, ...copies(), original);
      await trial.start();
      const [, spare] = copies();
      trial.fleet.sameObjects = [];
      await trial.show(20, spare ?? assert.fail());
      assert.deepEqual(trial.channel.lines, ['started originalReturned prod']);
      await trial.show(10);
      assert.deepEqual(trial.channel.lines.slice(1), ['resolved originalReturned prod']);
    });

    it('stay separate for a pager', async () => {
      await trial.start({ type: 'pagerduty' });
      await trial.show(30, original, ...copies());
      await trial.show(30);
      assert.equal(trial.channel.messages.flatMap(({ events }) => events).length, 6);
    });

    it('include an original that is started later, and a guest that was not named', async () => {
      await trial.start();
      await trial.show(400, original);
      await trial.show(30, original, ...copies());
      await trial.show(30, original, alarmIn('spare', 'guestDuplicated', [200, 201]));
      assert.deepEqual(trial.channel.lines.slice(1), [
        'started guestDuplicated prod',
        'started guestDuplicated spare',
      ]);
    });

    it('include an alarm that outlasts the one that covered it', async () => {
      await trial.start();
      const both = copies();
      await trial.show(30, original, ...both);
      await trial.show(90, ...both);
      assert.deepEqual(trial.channel.lines.slice(1), [
        'resolved originalReturned prod',
        'started guestDuplicated prod',
      ]);
      assert.match(textOf(1).body, /guestDuplicated/);
    });

    it("report the copy if the original's cluster is silenced", async () => {
      await trial.start();
      const acknowledgement = { by: 'anna', atMs: 0, comment: null, expiresAtMs: null };
      await trial.show(30, { ...original, acknowledgement }, ...copies().slice(1));
      assert.deepEqual(trial.channel.lines, ['started guestDuplicated spare']);
    });
  });

  describe('of a shared storage', () => {
    const lost = (cluster: string, name = 'nas') =>
      alarmIn(cluster, 'storageUnavailable', [100], `storageAway storage:${cluster}/${name}`);
    beforeEach(() => {
      trial.fleet.sameObjects = [
        [
          { type: 'storage', cluster: 'prod', name: 'nas' },
          { type: 'storage', cluster: 'lab', name: 'filer' },
        ],
      ];
    });

    it('name all clusters in one start and one end', async () => {
      await trial.start();
      const first = lost('prod');
      await trial.show(20, first);
      const second = lost('lab', 'filer');
      await trial.show(60, first, second);
      await trial.show(20, second);
      await trial.show(10);
      assert.deepEqual(trial.channel.lines, [
        'started storageUnavailable prod + started storageUnavailable lab',
        'resolved storageUnavailable prod + resolved storageUnavailable lab',
      ]);
      assert.match(textOf(0).title, /prod.*lab/);
    });

    it('wait at most 30s for another cluster, and name one that still lacks the storage', async () => {
      await trial.start();
      const first = lost('prod');
      await trial.show(46, first);
      assert.equal(trial.channel.messages.length, 1);
      const second = lost('lab', 'filer');
      await trial.show(16, first, second);
      await trial.show(65, second);
      assert.deepEqual(trial.channel.lines.slice(1), [
        'started storageUnavailable lab',
        'resolved storageUnavailable prod',
      ]);
      assert.match(textOf(-1).body, /lab/);
    });

    it('are neither delayed nor changed by a cluster that the channel does not cover', async () => {
      await trial.start({ clusters: ['prod'] });
      const other = lost('lab', 'filer');
      await trial.show(16, lost('prod'), other);
      await trial.show(7, other);
      assert.equal(trial.channel.messages.length, 2);
      assert.doesNotMatch(JSON.stringify(trial.channel.messages), /\blab\b|filer/);
    });
  });

  describe('of a flapping host', () => {
    async function flap(count: number): Promise<void> {
      for (let round = 0; round < count; round += 1) {
        await trial.show(70, alarmIn('prod', 'unreachable'));
        await trial.show(60);
      }
    }
    const changes = () => trial.channel.messages.map(({ events }) => events[0].change);

    it('are one incident from the third outage until it is stable, also across a restart', async () => {
      await trial.start();
      await flap(5);
      await trial.start();
      await flap(3);
      assert.deepEqual(changes(), ['started', 'resolved', 'started', 'resolved', 'started']);
      await trial.showForHours(0.5);
      assert.deepEqual(changes().slice(5), ['resolved']);
    });

    it('include an outage that lasts ten minutes, and its end', async () => {
      await trial.start();
      await flap(3);
      await trial.show(610, alarmIn('prod', 'unreachable'));
      await trial.show(10);
      assert.deepEqual(changes().slice(5), ['worsened', 'resolved']);
    });

    it('do not count outages that were too brief for a message', async () => {
      await trial.start();
      for (let round = 0; round < 3; round += 1) {
        await trial.show(20, alarmIn('prod', 'unreachable'));
        await trial.show(20);
      }
      await flap(1);
      assert.deepEqual(changes(), ['started', 'resolved']);
    });

    it('keep every start and end for a webhook, up to the rate limit', async () => {
      await trial.start({ type: 'webhook' });
      await flap(6);
      assert.equal(trial.channel.messages.length, 9);
    });
  });
});
