import assert from 'node:assert/strict';
import { formatNameList } from '../../../../src/base/format.ts';
import { formatTime } from '../../../../src/base/formatTime.ts';
import type { FleetRecords } from '../../../../src/contract/model/fleet.ts';
import { alarmMessages } from '../../../../src/domain/alarms/alarmMessages.ts';
import { connectivityAlarmMessages } from '../../../../src/domain/alarms/rules/connectivityAlarmMessages.ts';
import { guestAlarmMessages } from '../../../../src/domain/alarms/rules/guestAlarmMessages.ts';
import { haAlarmMessages } from '../../../../src/domain/alarms/rules/haAlarmMessages.ts';
import { quorumAlarmMessages } from '../../../../src/domain/alarms/rules/quorumAlarmMessages.ts';
import { recoveryMessages } from '../../../../src/domain/alarms/rules/recoveryMessages.ts';
import { notificationMessages } from '../../../../src/domain/notifications/notificationMessages.ts';
import { quorumStateMessages } from '../../../../src/domain/states/quorumStateMessages.ts';
import { connectionErrorMessages } from '../../../../src/domain/text/connectionErrorMessages.ts';
import { predictionMessages } from '../../../../src/ha/prediction/predictionMessages.ts';
import {
  buildCluster,
  buildError,
  buildFencing,
  buildGuest,
  buildLrm,
  buildMaster,
  buildNode,
  buildOfflineNode,
  buildResource,
  builtAtMs,
} from '../../../support/fleetBuilders.ts';
import { messagePattern } from '../../../support/messagePattern.ts';
import { headline, noQuorumHeadline, offlineHeadline } from '../expectedText.ts';
import { alarmNotification, notificationPattern, openNotificationFixture } from './support.ts';

const minute = 60_000;
const lostQuorum = { quorum: { state: 'notQuorate', votes: 2, margin: -1 } } as const;
const quorate = { quorum: { state: 'quorate', votes: 5, margin: 2 } } as const;
const notRead = { kind: 'waiting', error: buildError(), retryAtMs: builtAtMs } as const;
const noQuorumIn = (cluster: string) => notificationPattern(cluster, noQuorumHeadline(2, 5, 11));
const nineRestartAt = (atMs: number) =>
  recoveryMessages.willRestartAt({
    count: 9,
    names: formatNameList(
      Array.from({ length: 9 }, (_, index) => `guest-${101 + index}`),
      3,
    ),
    time: formatTime(atMs),
  });
const unmanagedStayDown = recoveryMessages.unmanaged({ count: 2, names: 'guest-201, guest-202' });

describe('the cooldown of critical notifications', () => {
  it('delays a second failure of the same node, but not the failure of another one', async () => {
    const fixture = await openNotificationFixture();
    const fail = async (name: string): Promise<string[]> => {
      fixture.change({}, { nodes: [buildOfflineNode(name, fixture.clock.now())] });
      await fixture.advance(20_000);
      return fixture.takeNotifications().map(({ transition }) => transition);
    };
    await fixture.advance(minute);
    assert.deepEqual(await fail('pve2'), ['nodeLost']);
    fixture.change({}, { nodes: [buildNode('pve2')] });
    await fixture.advance(3 * minute);
    assert.deepEqual(await fail('pve3'), ['nodeLost']);
    assert.deepEqual(await fail('pve2'), []);
    await fixture.advance(7 * minute);
    assert.match(fixture.texts().join(), /pve2/);
    fixture.close();
  });
});

describe('quorum notifications', () => {
  it('report a loss of quorum once, and its return with the duration of the outage', async () => {
    const fixture = await openNotificationFixture();
    await fixture.advance(minute);
    assert.equal(fixture.monitor.hasReported('cluster:c0.prod'), false);
    fixture.change(lostQuorum);
    await fixture.advance(190_000);
    assert.equal(fixture.monitor.hasReported('cluster:c0.prod'), true);
    const [lost, ...none] = fixture.takeNotifications();
    assert.deepEqual(none, []);
    assert.equal(lost?.text, alarmNotification('prod', noQuorumHeadline(2, 5, 11)));
    assert.deepEqual([lost.kind, lost.severity, lost.isRelevant()], ['quorum', 'critical', true]);
    assert.deepEqual(
      lost.buttons.map(({ label, command, argument }) => [label, command, argument]),
      [[notificationMessages.showAlarms(), 'proxbox.showAlarms', 'cluster:c0.prod']],
    );
    fixture.change({ quorum: { state: 'quorate', votes: 4, margin: 1 } });
    await fixture.advance(minute);
    assert.equal(lost.isRelevant(), false);
    const [recovery, ...others] = fixture.takeNotifications();
    assert.deepEqual(
      [recovery?.text, others],
      [notificationMessages.quorumRegainedAfter({ cluster: 'prod', duration: '3m 10s' }), []],
    );
    assert.equal(recovery?.isRelevant(), true);
    fixture.change(lostQuorum);
    await fixture.advance(1_000);
    assert.equal(recovery?.isRelevant(), false);
    fixture.close();
    assert.equal(fixture.clock.pendingTimers, 0);
  });

  it('resume after the normal cooldown even if the clock was set back by an hour', async () => {
    const fixture = await openNotificationFixture();
    await fixture.advance(minute);
    for (const change of [lostQuorum, quorate]) {
      fixture.change(change);
      await fixture.advance(minute);
    }
    assert.equal(fixture.takeNotifications().length, 2);
    fixture.clock.shiftWallClock(-60 * minute);
    await fixture.advance(10 * minute);
    fixture.change(lostQuorum);
    await fixture.advance(minute);
    assert.match(fixture.takeNotifications()[0]?.text ?? '', noQuorumIn('prod'));
    fixture.close();
  });

  it('are not sent for the first snapshot of a cluster', async () => {
    const fixture = await openNotificationFixture({
      cluster: {
        ...lostQuorum,
        master: buildMaster({ state: 'unresponsive' }),
        fencing: buildFencing({ state: 'disarmed', sinceMs: builtAtMs - 7_200_000 }),
      },
    });
    await fixture.advance(5 * minute);
    assert.deepEqual(fixture.texts(), []);
    // Quorum returns, and the other problems that become visible existed before.
    fixture.change(
      { quorum: { state: 'quorate', votes: 3, margin: 0 } },
      {
        resources: [buildResource(101, { node: 'pve4', state: 'error' })],
        nodes: [buildOfflineNode('pve4', builtAtMs)],
      },
    );
    await fixture.advance(minute);
    assert.deepEqual(fixture.texts(), [notificationMessages.quorumRegained({ cluster: 'prod' })]);
  });

  it('report a lost connection once after a minute, and not as a loss of quorum', async () => {
    const fixture = await openNotificationFixture();
    await fixture.advance(minute);
    fixture.pausedConnections.add('c0');
    fixture.connections.c0?.setState(notRead);
    await fixture.advance(50_000);
    assert.deepEqual(fixture.texts(), []);
    await fixture.advance(30 * minute);
    const [only, ...none] = fixture.takeNotifications();
    assert.deepEqual(none, []);
    assert.match(
      only?.text ?? '',
      notificationPattern('prod', connectivityAlarmMessages.aggregatorUnreachable()),
    );
    assert.deepEqual(
      only?.buttons.map(({ label, argument }) => [label, argument]),
      [
        [notificationMessages.showAlarms(), 'cluster:c0.prod'],
        [connectionErrorMessages.testConnectionButton(), 'c0'],
      ],
    );
    // Events during the outage are reported once the connection is back.
    fixture.pausedConnections.clear();
    fixture.connections.c0?.setState({ kind: 'live', via: 'stream', intervalMs: 5_000 });
    fixture.change(lostQuorum);
    await fixture.advance(minute);
    assert.equal(fixture.takeNotifications()[0]?.transition, 'quorumLost');
  });

  it('report a recent loss of quorum while other lists are failing', async () => {
    const fixture = await openNotificationFixture();
    await fixture.advance(minute);
    fixture.change({ ...lostQuorum, freshness: { consecutiveFailures: 3 } });
    await fixture.clock.advance(3_000);
    assert.deepEqual(
      fixture.takeNotifications().map(({ transition }) => transition),
      ['quorumLost'],
    );
  });

  it('are not sent while polling is paused', async () => {
    const fixture = await openNotificationFixture();
    await fixture.advance(minute);
    fixture.pausedConnections.add('c0');
    fixture.connections.c0?.setState({ kind: 'idle' });
    await fixture.advance(30 * minute);
    assert.deepEqual(fixture.texts(), []);
  });

  it('are not sent if quorum is briefly unknown or lost', async () => {
    const fixture = await openNotificationFixture();
    fixture.change({ quorum: { state: 'unknown', votes: null, margin: null } });
    await fixture.advance(50_000);
    fixture.change(quorate);
    await fixture.advance(minute);
    fixture.change(lostQuorum);
    await fixture.clock.advance(1_000);
    fixture.change(quorate);
    await fixture.advance(minute);
    assert.deepEqual(fixture.texts(), []);
  });

  it('are sent at most once in ten minutes while quorum is flapping', async () => {
    const fixture = await openNotificationFixture();
    for (let round = 0; round < 7; round += 1) {
      fixture.change(lostQuorum);
      await fixture.advance(30_000);
      fixture.change(quorate);
      await fixture.advance(30_000);
    }
    assert.deepEqual(
      fixture.takeNotifications().map(({ transition }) => transition),
      ['quorumLost', 'quorumRegained'],
    );
    fixture.change(lostQuorum);
    await fixture.advance(10 * minute);
    assert.deepEqual(
      fixture.takeNotifications().map(({ transition }) => transition),
      ['quorumLost'],
    );
  });

  it('are sent once for a cluster with two connections, and twice for two clusters with the same name', async () => {
    const certified = { nodes: [buildNode('pve1', { sslFingerprint: 'AA:BB' }), buildNode('pve4')] };
    const duplicates = await openNotificationFixture({ connections: ['c0', 'c1'], records: certified });
    duplicates.change(lostQuorum);
    await duplicates.advance(minute);
    assert.equal(duplicates.takeNotifications().length, 1);
    duplicates.change(quorate);
    await duplicates.advance(minute);
    assert.equal(duplicates.takeNotifications().length, 1);

    // A second site that was cloned from the same image has the same names and addresses.
    const sameName = await openNotificationFixture({ connections: ['c0', 'c1'] });
    sameName.change(lostQuorum);
    await sameName.advance(minute);
    const [first = '', second = '', ...none] = sameName.texts();
    assert.match(first, noQuorumIn('prod (c0)'));
    assert.match(second, noQuorumIn('prod (c1)'));
    assert.deepEqual(none, []);
  });

  it('are dropped while their kind is turned off', async () => {
    const fixture = await openNotificationFixture();
    fixture.mutedKinds.add('quorum');
    fixture.change(lostQuorum);
    await fixture.advance(minute);
    fixture.mutedKinds.clear();
    await fixture.advance(20 * minute);
    assert.deepEqual(fixture.texts(), []);
  });

  it('apply until their alarm ends', async () => {
    const fixture = await openNotificationFixture();
    fixture.change(lostQuorum);
    await fixture.advance(minute);
    const [notification] = fixture.takeNotifications();
    await fixture.advance(30 * minute);
    assert.equal(notification?.isRelevant(), true);
    fixture.change(quorate);
    await fixture.advance(5_000);
    assert.equal(notification.isRelevant(), false);
  });

  it('do not let a name form a link', async () => {
    const fixture = await openNotificationFixture({ cluster: { name: '[x](command:evil)' } });
    fixture.change(lostQuorum);
    await fixture.advance(minute);
    assert.match(fixture.texts()[0] ?? '', noQuorumIn('(x)(command:evil)'));
  });
});

describe('notifications about spare votes and the quorum device', () => {
  it('report that no spare votes are left, except for a small cluster with all its votes', async () => {
    const fixture = await openNotificationFixture();
    fixture.change({ quorum: { votes: 3, margin: 0 } });
    await fixture.advance(minute);
    assert.deepEqual(fixture.texts(), [
      alarmNotification(
        'prod',
        headline(
          null,
          quorumAlarmMessages.noMargin(),
          quorumAlarmMessages.votesPresent({ votes: 3, expected: 5 }),
        ),
      ),
    ]);
    const small = await openNotificationFixture();
    small.change({ quorum: { votes: 2, expectedVotes: 2, neededVotes: 2, margin: 0 } });
    await small.advance(minute);
    assert.deepEqual(small.texts(), []);
  });

  it('are not sent if the missing nodes are in maintenance mode', async () => {
    const fixture = await openNotificationFixture({ records: { resources: [], guests: [] } });
    fixture.change(
      { quorum: { votes: 3, margin: 0 } },
      {
        nodes: ['pve4', 'pve5'].map((name) => buildOfflineNode(name, builtAtMs, { haState: 'maintenance' })),
      },
    );
    await fixture.advance(10 * minute);
    assert.deepEqual(fixture.texts(), []);
  });

  it('report a disconnected device together with the remaining tolerance', async () => {
    const device = { state: 'connected', votes: 1, algorithm: null, host: null, rawState: null } as const;
    const fixture = await openNotificationFixture({ cluster: { quorum: { device } } });
    fixture.change({ quorum: { votes: 3, margin: 0, device: { ...device, state: 'notConnected' } } });
    await fixture.advance(3 * minute);
    assert.deepEqual(fixture.texts(), [
      alarmNotification(
        'prod',
        headline(null, quorumAlarmMessages.deviceDisconnected(), quorumStateMessages.noMargin()),
      ),
    ]);
    fixture.change({ quorum: { device: { ...device, state: 'unknown' } } });
    await fixture.advance(minute);
    assert.deepEqual(
      fixture.takeNotifications().map(({ transition }) => transition),
      ['noVoteMargin'],
    );
  });
});

describe('node notifications', () => {
  const lost = (at: number, over = {}) => buildOfflineNode('pve4', at, over);
  const fourVotes = { quorum: { votes: 4, margin: 1 } } as const;

  it('report an offline node with the predicted recovery, and later the result', async () => {
    const fixture = await openNotificationFixture();
    const at = fixture.clock.now();
    fixture.change(fourVotes, { nodes: [lost(at)] });
    await fixture.advance(10_000);
    const [notification] = fixture.takeNotifications();
    assert.equal(notification?.text, alarmNotification('prod', offlineHeadline('pve4', 11)));
    assert.equal(notification.buttons[1]?.argument, 'node:c0.prod/pve4');
    await fixture.advance(50_000);
    fixture.change({}, { nodes: [lost(at, { haState: 'fence' })] });
    await fixture.advance(minute);
    assert.deepEqual(fixture.texts(), []);
    const moved = (state: string) =>
      Array.from({ length: 9 }, (_unused, index) => buildResource(101 + index, { node: 'pve1', state }));
    // While the guests are starting, the result is not known yet.
    fixture.change({}, { nodes: [lost(at)], resources: moved('starting') });
    await fixture.advance(minute);
    assert.deepEqual(fixture.texts(), []);
    fixture.change({}, { resources: moved('started') });
    await fixture.advance(minute);
    const [fenced, ...none] = fixture.takeNotifications();
    assert.equal(
      fenced?.text,
      notificationMessages.recoveryFinished({
        cluster: 'prod',
        nodes: 'pve4',
      }),
    );
    assert.equal(fixture.explanation(), `${unmanagedStayDown} ${recoveryMessages.recovered({ count: 9 })}`);
    assert.deepEqual([fenced.isRelevant(), fenced.severity, none], [true, undefined, []]);
  });

  it('lead to an alarm that predicts no restart while HA is disarmed, and a later one if the master failed', async () => {
    const disarmed = await openNotificationFixture({
      cluster: { fencing: buildFencing({ state: 'disarmed', sinceMs: builtAtMs }) },
    });
    disarmed.change(fourVotes, { nodes: [lost(builtAtMs)] });
    await disarmed.advance(10_000);
    assert.match(
      disarmed.explanation(),
      messagePattern(recoveryMessages.waiting, {
        name: 'guest-101',
        reason: predictionMessages.disarmedNotRecovered(),
      }),
    );
    const master = await openNotificationFixture({ cluster: { master: buildMaster({ node: 'pve4' }) } });
    master.change(fourVotes, { nodes: [lost(builtAtMs)] });
    await master.advance(10_000);
    assert.ok(master.explanation().includes(nineRestartAt(builtAtMs + 180_000)));
  });

  it('combine nodes that go offline together', async () => {
    const fixture = await openNotificationFixture();
    fixture.change(
      { quorum: { votes: 3, margin: 0 } },
      { nodes: [lost(builtAtMs), buildOfflineNode('pve5', builtAtMs)] },
    );
    await fixture.advance(minute);
    assert.deepEqual(fixture.texts(), [alarmNotification('prod', offlineHeadline('pve4, pve5', 11))]);
  });

  it('report the failure and recovery of a node in maintenance mode that was not drained yet', async () => {
    const fixture = await openNotificationFixture();
    const inMaintenance = { haState: 'maintenance', lrm: buildLrm({ state: 'maintenance' }) };
    fixture.change({}, { nodes: [buildNode('pve4', inMaintenance)] });
    await fixture.advance(minute);
    fixture.change(fourVotes, { nodes: [lost(fixture.clock.now(), inMaintenance)] });
    await fixture.advance(minute);
    assert.deepEqual(
      fixture.takeNotifications().map(({ transition }) => transition),
      ['nodeLost'],
    );
    fixture.change({}, { nodes: [lost(fixture.clock.now(), { ...inMaintenance, haState: 'fence' })] });
    await fixture.advance(minute);
    fixture.change(
      {},
      {
        nodes: [lost(fixture.clock.now(), { ...inMaintenance, haState: 'unknown' })],
        resources: Array.from({ length: 9 }, (_, at) => buildResource(101 + at, { node: 'pve1' })),
      },
    );
    await fixture.advance(minute);
    assert.deepEqual(
      fixture.takeNotifications().map(({ transition }) => transition),
      ['recoveryFinished'],
    );
  });

  it('are not sent when a drained node goes offline or returns', async () => {
    const fixture = await openNotificationFixture({ records: { resources: [], guests: [] } });
    const inMaintenance = { haState: 'maintenance', lrm: buildLrm({ state: 'maintenance' }) };
    fixture.change({}, { nodes: [buildNode('pve4', inMaintenance)] });
    await fixture.advance(minute);
    fixture.change(fourVotes, { nodes: [lost(fixture.clock.now(), inMaintenance)] });
    await fixture.advance(10 * minute);
    fixture.change(quorate, { nodes: [buildNode('pve4')] });
    await fixture.advance(minute);
    assert.deepEqual(fixture.texts(), []);
  });

  it('are delayed by five minutes for a rebooting node', async () => {
    const fixture = await openNotificationFixture();
    fixture.change({}, { nodes: [buildNode('pve4', { lrm: buildLrm({ state: 'restarting' }) })] });
    await fixture.advance(10_000);
    fixture.change(fourVotes, {
      nodes: [lost(fixture.clock.now(), { lrm: buildLrm({ state: 'unresponsive' }) })],
    });
    await fixture.advance(4 * minute);
    assert.deepEqual(fixture.texts(), []);
    await fixture.advance(2 * minute);
    assert.equal(fixture.takeNotifications()[0]?.transition, 'nodeLost');
  });

  it('are not sent for a brief outage or for the return of a node', async () => {
    const fixture = await openNotificationFixture();
    fixture.change(fourVotes, { nodes: [lost(builtAtMs)] });
    await fixture.clock.advance(3_000);
    fixture.change(quorate, { nodes: [buildNode('pve4')] });
    await fixture.advance(minute);
    assert.deepEqual(fixture.texts(), []);
    fixture.change(fourVotes, { nodes: [lost(fixture.clock.now())] });
    await fixture.advance(10_000);
    fixture.takeNotifications();
    fixture.change(quorate, { nodes: [buildNode('pve4')] });
    await fixture.advance(minute);
    assert.deepEqual(fixture.texts(), []);
  });
});

describe('HA resource notifications', () => {
  const inError = (vmid: number): FleetRecords['resources'][number] =>
    buildResource(vmid, { node: 'pve4', state: 'error', crmState: 'error' });

  it('report the first error with a link to its guest, and errors of other guests at once and together', async () => {
    const fixture = await openNotificationFixture();
    fixture.change({}, { resources: [inError(101)] });
    await fixture.advance(10_000);
    const [first] = fixture.takeNotifications();
    assert.equal(
      first?.text,
      alarmNotification('prod', headline('guest-101 (VM 101)', guestAlarmMessages.inError())),
    );
    assert.deepEqual(first.buttons[1], {
      label: alarmMessages.openGuest(),
      command: 'proxbox.guest.open',
      argument: 'guest:c0.prod/101',
    });
    fixture.change({}, { resources: [102, 103, 104, 105].map(inError) });
    await fixture.advance(10_000);
    const names = formatNameList(
      [102, 103, 104, 105].map((vmid) => `guest-${vmid} (VM ${vmid})`),
      3,
    );
    assert.deepEqual(fixture.texts(), [
      alarmNotification(
        'prod',
        notificationMessages.severalGuests({ count: 4, condition: guestAlarmMessages.inError(), names }),
      ),
    ]);
  });

  it('report a resource only after three minutes in recovery', async () => {
    const fixture = await openNotificationFixture();
    const recovering = (vmid: number) =>
      buildResource(vmid, { node: 'pve4', state: 'recovery', stateSinceMs: fixture.clock.now() });
    fixture.change({}, { resources: [recovering(101), recovering(102)] });
    await fixture.advance(2 * minute);
    fixture.change({}, { resources: [buildResource(102, { node: 'pve1' })] });
    await fixture.advance(50_000);
    assert.deepEqual(fixture.texts(), []);
    await fixture.advance(20_000);
    assert.deepEqual(fixture.texts(), [
      alarmNotification('prod', headline('guest-101 (VM 101)', guestAlarmMessages.noEligibleNode())),
    ]);
  });

  for (const [name, cluster] of Object.entries({
    'with only some guests': {
      onlyMyGuests: true,
      sections: { status: { state: 'notLoaded' }, haStatus: { state: 'notLoaded' } },
    },
    'if the HA status has never been readable': { sections: { haStatus: { state: 'failed' } } },
  } as const))
    it(`are sent for a guest that halts, ${name}`, async () => {
      const fixture = await openNotificationFixture({ cluster, records: { resources: [] } });
      await fixture.advance(minute);
      fixture.change({}, { guests: [buildGuest(201, { node: 'pve4', status: 'io-error' })] });
      await fixture.advance(minute);
      assert.equal(fixture.texts().length, 1);
    });

  it('are not sent for existing errors when a list is first loaded or reloaded after a failure', async () => {
    const fixture = await openNotificationFixture({
      records: { resources: [inError(101)], guests: [buildGuest(101)] },
      cluster: { sections: { haStatus: { state: 'notLoaded' } } },
    });
    await fixture.advance(minute);
    fixture.change({ sections: { haStatus: { state: 'read' } } }, { resources: [inError(102)] });
    await fixture.advance(minute);
    fixture.change({ sections: { haStatus: { state: 'failed' } } });
    await fixture.advance(minute);
    fixture.change({ sections: { haStatus: { state: 'read' } } });
    await fixture.advance(minute);
    assert.deepEqual(fixture.texts(), []);
    fixture.change({}, { resources: [inError(103)] });
    await fixture.advance(minute);
    assert.equal(fixture.takeNotifications().length, 1);
  });

  it('report a resource again after it was removed and added', async () => {
    const fixture = await openNotificationFixture();
    fixture.change({}, { resources: [inError(101)] });
    await fixture.advance(10_000);
    fixture.takeNotifications();
    fixture.change({}, {}, ['ha:prod/vm:101']);
    await fixture.advance(20 * minute);
    fixture.change({}, { resources: [inError(101)] });
    await fixture.advance(minute);
    assert.equal(fixture.takeNotifications().length, 1);
  });
});

describe('HA stack notifications', () => {
  it('report an unresponsive master once', async () => {
    const fixture = await openNotificationFixture();
    const timestampSeconds = fixture.clock.now() / 1000 - 30;
    fixture.change({ master: buildMaster({ state: 'unresponsive', timestampSeconds }) });
    await fixture.advance(10 * minute);
    assert.deepEqual(fixture.texts(), [
      alarmNotification(
        'prod',
        headline(null, haAlarmMessages.masterUnresponsive(), haAlarmMessages.masterUnresponsiveImpact()),
      ),
    ]);
    const drifting = await openNotificationFixture();
    drifting.change({ master: buildMaster({ state: 'clockDrift' }) });
    await drifting.advance(minute);
    drifting.change({ master: buildMaster({ state: 'unknown' }) });
    await drifting.advance(minute);
    assert.deepEqual(drifting.texts(), []);
  });

  it('report that HA is disarmed, with a reminder after 30 minutes', async () => {
    const fixture = await openNotificationFixture();
    const disarmed = () => ({
      fencing: buildFencing({ state: 'disarmed', resourceMode: 'freeze', sinceMs: fixture.clock.now() }),
    });
    const noFailover = haAlarmMessages.noFailover({ count: 9 });
    fixture.change(disarmed());
    await fixture.advance(20 * minute);
    assert.deepEqual(fixture.texts(), [
      alarmNotification('prod', headline(null, haAlarmMessages.disarmed(), noFailover)),
    ]);
    await fixture.advance(20 * minute);
    assert.deepEqual(fixture.texts(), [
      notificationMessages.reminder({
        cluster: 'prod',
        headline: headline(null, haAlarmMessages.disarmed(), noFailover, 30 * minute),
      }),
    ]);
    fixture.change({ fencing: buildFencing() });
    await fixture.advance(minute);
    fixture.change({ fencing: buildFencing({ state: 'unsupported' }) });
    await fixture.advance(minute);
    assert.deepEqual(fixture.texts(), []);
  });
});

describe('notification monitor', () => {
  it('reports the unreachable clusters of one server together', async () => {
    const fixture = await openNotificationFixture();
    await fixture.advance(minute);
    fixture.connections.c0?.change({
      clusters: [buildCluster('lab', { freshness: { lastSuccessMs: fixture.clock.now() } })],
    });
    await fixture.advance(10_000);
    fixture.pausedConnections.add('c0');
    fixture.connections.c0?.setState(notRead);
    await fixture.advance(5 * minute);
    const [reported, ...none] = fixture.texts();
    assert.match(
      reported ?? '',
      messagePattern(notificationMessages.alarm, {
        cluster: 'prod, lab',
        headline: connectivityAlarmMessages.aggregatorUnreachable(),
      }),
    );
    assert.deepEqual(none, []);
  });

  it('treats a connection that is removed and added again as new', async () => {
    const fixture = await openNotificationFixture();
    const connection = fixture.connections.c0;
    assert.ok(connection !== undefined);
    const entry = { id: 'c0', name: 'c0', kind: 'aggregator', tls: null, connection } as const;
    await fixture.advance(minute);
    fixture.model.setConnections([]);
    fixture.change(lostQuorum);
    await fixture.advance(minute);
    fixture.model.setConnections([entry]);
    await fixture.advance(minute);
    assert.deepEqual(fixture.texts(), []);
    fixture.close();
    assert.equal(fixture.clock.pendingTimers, 0);
  });
});
