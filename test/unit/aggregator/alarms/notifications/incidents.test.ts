import assert from 'node:assert/strict';
import { notificationText } from '../../../../../src/aggregator/alarms/notifications/notificationText.ts';
import { notificationTextMessages as texts } from '../../../../../src/aggregator/alarms/notifications/notificationTextMessages.ts';
import { transientOutboxStore } from '../../../../../src/aggregator/store/records/outboxStore.ts';
import { formatNameList } from '../../../../../src/base/format.ts';
import type { FleetAlarm } from '../../../../../src/contract/model/alarms/fleetAlarm.ts';
import { FakeClock } from '../../../../support/fakeClock.ts';
import { clusterWideAlarm, FakeFleet, nodeAlarm } from '../../../../support/notifications/fakeFleet.ts';
import { channelConfig, RecordingChannel } from '../../../../support/notifications/recordingChannel.ts';

const acknowledgement = { by: 'anna', atMs: 0, comment: null, expiresAtMs: null };
const guests = (...vmids: number[]): FleetAlarm['guests'] =>
  vmids.map((vmid) => ({ vmid, name: `g${vmid}` }));
const storage = (severity: FleetAlarm['severity'], name = 'nas'): FleetAlarm =>
  nodeAlarm(name, {
    kind: 'storageFull',
    id: `storageFull storage:prod/${name}${severity === 'critical' ? ' critical' : ''}`,
    severity,
  });

describe('the messages about an incident', () => {
  let clock: FakeClock;
  let fleet: FakeFleet;
  let channel: RecordingChannel;
  const start = async (filter: Parameters<typeof channelConfig>[1] = {}): Promise<void> => {
    const { service } = fleet.createAggregator(transientOutboxStore, () => channel);
    await service.update({ channels: [channelConfig('ops', filter)], heartbeat: null });
    await clock.advance(10_000);
  };
  /** Sets the alarms, and lets them last for a number of seconds. */
  const show = async (seconds: number, ...alarms: FleetAlarm[]): Promise<void> => {
    fleet.set(...alarms);
    await clock.advance(seconds * 1_000);
  };
  beforeEach(() => {
    clock = new FakeClock();
    fleet = new FakeFleet(clock);
    channel = new RecordingChannel(clock);
  });

  it('report an offline node without delay, and its return within 7s', async () => {
    await start();
    await show(0, nodeAlarm('pve3'));
    assert.deepEqual(channel.lines, ['started nodeLost pve3']);
    await show(7);
    assert.deepEqual(channel.lines, ['started nodeLost pve3', 'resolved nodeLost pve3']);
  });

  it('resolve a failed backup only when its guest no longer fails on that storage', async () => {
    await start();
    const failure = (node: string, key: string): FleetAlarm =>
      nodeAlarm(node, {
        kind: 'backupFailed',
        id: `backupFailed cluster:prod ${node}/${key}`,
        severity: 'warning',
        guests: guests(200),
      });
    const resolved = () => channel.lines.filter((line) => line.includes('resolved')).join();
    await show(120, failure('pve1', 'pbs/200'));
    await show(120, failure('pve2', 'pbs/'));
    assert.equal(resolved(), '');
    await show(120, failure('pve3', 'nas/'));
    assert.match(resolved(), /pve1/);
  });

  it('do not call a failed backup resolved when its guest leaves the job', async () => {
    await start();
    const common = { severity: 'warning', guests: guests(200) } as const;
    await show(
      120,
      nodeAlarm('pve1', { ...common, kind: 'backupFailed', id: 'backupFailed cluster:prod pve1/pbs/' }),
    );
    await show(
      120,
      nodeAlarm('prod', { ...common, kind: 'noBackupJob', id: 'noBackupJob cluster:prod', severity: 'info' }),
    );
    const text = JSON.stringify(notificationText(channel.messages.at(-1) ?? assert.fail()));
    assert.ok(text.includes(texts.noJobNote()) && !text.includes(texts.resolved()), text);
  });

  describe('about a backup server', () => {
    const effect = nodeAlarm('pbs', {
      kind: 'storageUnavailable',
      id: 'storageUnavailable storage:prod/pbs',
      severity: 'warning',
    });
    const cause = {
      ...effect,
      kind: 'backupServerUnreachable',
      id: 'cause',
      cluster: null,
      explains: [effect.id],
    };

    it('omit its effect on a cluster, even if that lasts a little longer', async () => {
      await start();
      await show(120, cause, effect);
      await show(30, effect);
      await show(30);
      assert.deepEqual(channel.lines, [
        'started backupServerUnreachable pbs',
        'resolved backupServerUnreachable pbs',
      ]);
    });

    it('are about its effect in a channel for one cluster', async () => {
      await start({ clusters: ['prod'] });
      await show(120, cause, effect);
      assert.deepEqual(channel.lines, ['started storageUnavailable pbs']);
    });
  });

  it('omit the consequences of a node failure and of its recovery', async () => {
    await start();
    const lost = nodeAlarm('pve3', { guests: guests(101, 102) });
    const replication = nodeAlarm('pve1', { kind: 'replicationFailed', severity: 'warning' });
    await show(90, lost, replication);
    await show(
      70,
      { ...lost, guests: guests(102) },
      replication,
      clusterWideAlarm('guestStopped', { guests: guests(101) }),
    );
    await show(40, nodeAlarm('pve3', { kind: 'nodeFailing' }), replication);
    await show(120);
    assert.deepEqual(channel.lines, [
      'started nodeLost pve3',
      'resolved nodeLost pve3',
      'resolved nodeFailing pve3',
    ]);
  });

  it('name what is still wrong when an outage ends, and report it if it lasts', async () => {
    await start();
    await show(30, nodeAlarm('pve3'));
    await show(10, clusterWideAlarm('guestStopped'));
    assert.deepEqual(channel.messages[1]?.events[0].remaining, [
      { summary: 'guestStopped', isAnnounced: false },
    ]);
    await clock.advance(70_000);
    assert.deepEqual(channel.lines.slice(1), ['resolved nodeLost pve3', 'started guestStopped prod']);
  });

  it('name the guests that have not started when their node is back, and report when they run', async () => {
    await start();
    await show(30, nodeAlarm('pve3', { guests: guests(101) }));
    const starting = nodeAlarm('pve3', { kind: 'guestsStarting', severity: 'info', guests: guests(101) });
    await show(10, starting);
    assert.deepEqual(
      channel.messages[1]?.events[0].remaining.map(({ summary }) => summary),
      [starting.summary],
    );
    await show(10);
    assert.deepEqual(channel.lines.slice(2), ['resolved guestsStarting pve3']);
  });

  for (const [title, other] of [
    ['a guest that HA fails to restart', clusterWideAlarm('resourceError')],
    ['a guest of another node', clusterWideAlarm('guestHalted', { guests: guests(300) })],
    ['another failing node', nodeAlarm('pve1', { kind: 'nodeFailing' })],
    ['a second offline node', nodeAlarm('pve1')],
    ['a lost quorum', clusterWideAlarm('quorumLost')],
    ['a full storage', storage('warning')],
    ['a kind that is not known to be a consequence', clusterWideAlarm('futureKind')],
  ] as const)
    it(`include ${title} during a node's outage`, async () => {
      await start();
      await show(5, nodeAlarm('pve3'));
      await show(20, nodeAlarm('pve3'), other);
      assert.deepEqual(channel.lines, ['started nodeLost pve3', `started ${other.kind} ${other.subject}`]);
    });

  it('include a critical consequence that outlasts the failover', async () => {
    await start();
    await show(170, nodeAlarm('pve3'), clusterWideAlarm('masterUnresponsive'));
    assert.equal(channel.lines.length, 1);
    await clock.advance(20_000);
    assert.equal(channel.lines[1], 'started masterUnresponsive prod');
  });

  it('report a node that is still missing after quorum has returned', async () => {
    await start();
    await show(30, clusterWideAlarm('quorumLost'));
    await show(80, nodeAlarm('pve3'));
    assert.deepEqual(channel.lines, [
      'started quorumLost prod',
      'resolved quorumLost prod',
      'started nodeLost pve3',
    ]);
  });

  it('report a node failure right after a resolved outage without delay', async () => {
    await start();
    await show(30, clusterWideAlarm('quorumLost'));
    await show(8);
    await show(0, nodeAlarm('pve3'));
    assert.equal(channel.lines[2], 'started nodeLost pve3');
  });

  it('treat a partition and the node that it cuts off as one incident, in either order', async () => {
    await start();
    const split = clusterWideAlarm('partitioned');
    const lost = nodeAlarm('pve3');
    for (const first of [split, lost]) {
      await show(18, first);
      await show(60, split, lost);
      await show(200, lost);
      await show(100);
    }
    assert.deepEqual(channel.lines, [
      'started partitioned prod',
      'resolved partitioned prod',
      'started nodeLost pve3',
      'resolved nodeLost pve3',
    ]);
  });

  describe('of a flapping node', () => {
    const flapping = nodeAlarm('pve3', { kind: 'nodeFlapping', severity: 'warning' });
    const lost = (node = 'pve3'): FleetAlarm => nodeAlarm(node, { sinceMs: clock.now() });

    for (const [title, other, seconds] of [
      ['another node', nodeAlarm('pve1'), 0],
      ['a node of the same name in another cluster', nodeAlarm('pve3', { cluster: 'lab' }), 0],
      ['a lost quorum', clusterWideAlarm('quorumLost'), 0],
      ['blocked I/O on Ceph', clusterWideAlarm('cephBlocked'), 6],
    ] as const)
      it(`include ${title} without further delay`, async () => {
        await start();
        await show(5, flapping, lost());
        await show(seconds, flapping, lost(), other);
        assert.deepEqual(channel.lines.slice(1), [`started ${other.kind} ${other.subject}`]);
      });

    it('include a partition that isolates the guests of another node', async () => {
      await start();
      await show(5, flapping);
      await show(
        17,
        flapping,
        clusterWideAlarm('partitioned', { guests: guests(300), sinceMs: clock.now() }),
      );
      assert.deepEqual(channel.lines.slice(1), ['started partitioned prod']);
    });

    it('include guests that a brief departure has stopped, even if the channel sends only critical alarms', async () => {
      await start({ minSeverity: 'critical' });
      await show(30, flapping, lost());
      assert.deepEqual(channel.lines, []);
      const starting = nodeAlarm('pve3', { kind: 'guestsStarting', severity: 'info', sinceMs: clock.now() });
      await show(0, flapping, starting);
      assert.deepEqual(channel.lines, ['started guestsStarting pve3']);
      await show(120, flapping, starting);
      await show(10, flapping);
      assert.deepEqual(channel.lines.slice(1), ['resolved guestsStarting pve3']);
    });

    it('include a problem of the node that lasts through repeated departures', async () => {
      await start();
      const failing = nodeAlarm('pve3', { kind: 'nodeFailing' });
      for (let flap = 0; flap < 5; flap += 1) {
        await show(20, flapping, failing, lost());
        await show(20, flapping, failing);
      }
      assert.deepEqual(channel.lines, ['started nodeFlapping pve3', 'started nodeFailing pve3']);
    });

    it('name the warning when a longer outage ends', async () => {
      await start();
      await show(70, flapping, lost());
      await show(10, flapping);
      assert.equal(channel.messages.at(-1)?.events[0].remaining.length, 1);
    });
  });

  it('report a node that a partition cuts off later', async () => {
    await start();
    await show(60, clusterWideAlarm('partitioned'));
    await show(
      1,
      clusterWideAlarm('partitioned', { guests: guests(101, 200) }),
      nodeAlarm('pve2', { guests: guests(200) }),
    );
    assert.deepEqual(channel.lines, ['started partitioned prod', 'started nodeLost pve2']);
  });

  it('do not resolve an alarm whose data cannot be read, or that is absent for one poll', async () => {
    await start();
    await show(5, nodeAlarm('pve3'));
    await show(5);
    await show(5, nodeAlarm('pve3'));
    fleet.isReadable = false;
    await show(60);
    assert.deepEqual(channel.lines, ['started nodeLost pve3']);
  });

  it('do not resolve a stopped guest while another alarm reports it as down', async () => {
    await start();
    await show(70, clusterWideAlarm('guestStopped', { guests: guests(101) }));
    await show(60, clusterWideAlarm('resourceError', { guests: guests(101) }));
    assert.deepEqual(channel.lines, ['started guestStopped prod', 'started resourceError prod']);
    await show(10);
    assert.deepEqual(channel.lines.slice(2).sort(), [
      'resolved guestStopped prod',
      'resolved resourceError prod',
    ]);
  });

  it('report a storage that stays unavailable during a node outage', async () => {
    await start();
    const away = nodeAlarm('nas', { kind: 'storageUnavailable', severity: 'warning' });
    await show(170, nodeAlarm('pve3'), away);
    assert.deepEqual(channel.lines, ['started nodeLost pve3']);
    await show(20, nodeAlarm('pve3'), away);
    assert.deepEqual(channel.lines, ['started nodeLost pve3', 'started storageUnavailable nas']);
  });

  it('report a lasting problem although a node is intentionally off', async () => {
    await start();
    const off = nodeAlarm('pve3', { kind: 'plannedOutage', severity: 'info' });
    await show(31 * 60, off, clusterWideAlarm('cephDegraded', { severity: 'warning' }));
    assert.deepEqual(channel.lines, ['started cephDegraded prod']);
  });

  it('do not resolve a failing node when it goes offline', async () => {
    await start();
    await show(20, nodeAlarm('pve3', { kind: 'nodeFailing' }));
    await show(60, nodeAlarm('pve3'));
    await show(10);
    assert.deepEqual(channel.lines.slice(1), [
      'started nodeLost pve3',
      'resolved nodeLost pve3 + resolved nodeFailing pve3',
    ]);
  });

  it('report a higher severity as the same incident, and again only after a lasting improvement', async () => {
    await start();
    for (const severity of ['warning', 'critical', 'warning', 'critical'] as const)
      await show(20, storage(severity));
    assert.deepEqual(channel.lines, ['started storageFull nas', 'worsened storageFull nas']);
    assert.equal(new Set(channel.messages.map(({ events }) => events[0].incident.id)).size, 1);
    await show(310, storage('warning'));
    await show(20, storage('critical'));
    assert.equal(channel.lines.length, 3);
  });

  it('report a further guest, but not one that has recovered', async () => {
    await start();
    for (const vmids of [[1], [1, 2], [2]])
      await show(10, clusterWideAlarm('guestHalted', { guests: guests(...vmids) }));
    assert.deepEqual(channel.lines, ['started guestHalted prod', 'worsened guestHalted prod']);
  });

  it('omit a condition that ends before it has settled', async () => {
    await start();
    await show(4, storage('warning'));
    await show(30);
    assert.deepEqual(channel.lines, []);
  });

  it('respect the minimum severity without resolving an alarm that falls below it', async () => {
    await start({ minSeverity: 'critical' });
    for (const severity of ['warning', 'critical', 'warning'] as const) await show(20, storage(severity));
    assert.deepEqual(channel.lines, ['started storageFull nas']);
  });

  it("cover only the channel's clusters, and not the aggregator itself", async () => {
    await start({ clusters: ['lab'] });
    const own = clusterWideAlarm('channelFailing', { cluster: null });
    await show(30, nodeAlarm('pve3'), nodeAlarm('lab1', { cluster: 'lab' }), own);
    assert.deepEqual(channel.lines, ['started nodeLost lab1']);
  });

  it('omit an acknowledged alarm and its consequences until the acknowledgement ends', async () => {
    await start();
    const replication = nodeAlarm('pve1', { kind: 'replicationFailed', severity: 'warning' });
    await show(60, nodeAlarm('pve3', { acknowledgement }), replication);
    assert.deepEqual(channel.lines, []);
    await show(1, nodeAlarm('pve3'), replication);
    assert.deepEqual(channel.lines, ['started nodeLost pve3']);
  });

  it('remind when an acknowledgement ends, and resolve an alarm that was acknowledged after its message', async () => {
    await start();
    for (const fields of [{}, { acknowledgement }, {}, { acknowledgement }])
      await show(10, nodeAlarm('pve3', fields));
    await show(10);
    assert.deepEqual(channel.lines, [
      'started nodeLost pve3',
      'reminder nodeLost pve3',
      'resolved nodeLost pve3',
    ]);
  });

  it('close the alarms of a removed cluster as no longer monitored', async () => {
    await start();
    await show(5, nodeAlarm('pve3'));
    fleet.removedCluster = 'prod';
    await show(30);
    assert.deepEqual(channel.messages.slice(1).map(notificationText), [
      {
        title: texts.clusterHeadline({
          label: texts.unmonitored(),
          cluster: 'prod',
          summary: 'pve3 offline',
        }),
        body: texts.unmonitoredNote(),
      },
    ]);
  });

  for (const gapSeconds of [null, 5])
    it(`have the totals in the title if two nodes fail ${gapSeconds ?? 0}s apart`, async () => {
      await start();
      if (gapSeconds !== null) await show(gapSeconds, nodeAlarm('pve3'));
      await show(1, nodeAlarm('pve3'), nodeAlarm('pve4', { guests: guests(1, 2) }));
      const { title, body } = notificationText(channel.messages.at(-1) ?? assert.fail());
      assert.ok(
        title.endsWith(
          texts.nodesOfflineWithGuests({
            count: 2,
            guestCount: 3,
            nodes: formatNameList(['pve3', 'pve4'], 4),
          }),
        ),
        title,
      );
      assert.match(body, /pve4 offline/);
    });

  for (const [cause, between] of [
    ['ends', []],
    ['is acknowledged', [nodeAlarm('pve3', { acknowledgement })]],
  ] as const)
    it(`are limited if an alarm ${cause} again and again, and never end with a wrong "Resolved"`, async () => {
      await start();
      for (let round = 0; round < 40; round += 1) {
        await show(10, ...between);
        await show(5, nodeAlarm('pve3'));
        assert.equal(channel.messages.at(-1)?.status, 'firing');
      }
      assert.deepEqual(
        [channel.messages.length, channel.messages.at(-1)?.events[0].isRateLimited],
        [9, true],
      );
      await show(601);
      await show(0, nodeAlarm('pve3'));
      assert.deepEqual(channel.lines.slice(9), ['resolved nodeLost pve3', 'started nodeLost pve3']);
    });

  it('include a higher severity and other outages despite the rate limit', async () => {
    await start();
    for (let round = 0; round < 6; round += 1) {
      await show(20, storage('warning'), clusterWideAlarm('quorumLost'));
      await show(10);
    }
    await show(20, storage('critical'), nodeAlarm('pve3'));
    assert.deepEqual(channel.lines.slice(18), ['started nodeLost pve3', 'worsened storageFull nas']);
  });

  it('form a few digests in a storm, which together contain every alarm once', async () => {
    await start();
    const alarms = Array.from({ length: 100 }, (_, index) => nodeAlarm('pve1', { cluster: `c${index}` }));
    for (let count = 1; count <= alarms.length; count++) await show(0.05, ...alarms.slice(0, count));
    await clock.advance(15_000);
    assert.equal(channel.messages.length, 5);
    const sent = channel.messages.flatMap(({ events }) => events.map(({ incident }) => incident.alarm));
    assert.deepEqual(sent, alarms);
  });

  it('report each of a series of outages within a second', async () => {
    await start();
    const alarms = Array.from({ length: 8 }, (_, index) => nodeAlarm('pve1', { cluster: `c${index}` }));
    for (let count = 1; count <= alarms.length; count++) {
      await show(0.9, ...alarms.slice(0, count));
      assert.equal(channel.messages.length, count);
    }
  });

  for (const [type, subject] of [
    ['ntfy', 'people'],
    ['webhook', 'programs'],
  ] as const)
    it(`include only the notices for ${subject} in a channel of the type ${type}`, async () => {
      await start({ type, clusters: ['prod'] });
      fleet.notices = (['people', 'programs'] as const).map((audience) => ({
        ...nodeAlarm(audience),
        kind: 'selfApprovalEnabled',
        cluster: null,
        audience,
      }));
      await clock.advance(30_000);
      assert.deepEqual(channel.lines, [`started selfApprovalEnabled ${subject}`]);
    });

  it('report a waiting approval request, and its end', async () => {
    await start();
    const request = {
      id: 7,
      action: 'destroy',
      cluster: 'prod',
      vmid: 105,
      kind: 'qemu',
      name: 'db-01',
    } as const;
    const times = { created_at_ms: clock.now(), expires_at_ms: clock.now() + 60_000 };
    fleet.requests = [{ ...request, ...times, requested_by: 'anna', reason: null }];
    await clock.advance(30_000);
    assert.deepEqual(channel.lines, ['started approvalWaiting db-01']);
    await clock.advance(120_000);
    assert.equal(channel.lines.length, 1, "only the cluster's clock can confirm the expiry");
    fleet.requests = [];
    await clock.advance(45_000);
    assert.equal(channel.lines[1], 'resolved approvalWaiting db-01');
  });
});
