import assert from 'node:assert/strict';
import { clockText } from '../../../../src/base/clockText.ts';
import { firstNames } from '../../../../src/base/format.ts';
import type { FleetRecords } from '../../../../src/contract/model/fleet.ts';
import { alarmMessages } from '../../../../src/domain/alarms/alarmMessages.ts';
import { connectivityAlarmMessages } from '../../../../src/domain/alarms/connectivityAlarmMessages.ts';
import { guestAlarmMessages } from '../../../../src/domain/alarms/guestAlarmMessages.ts';
import { haAlarmMessages } from '../../../../src/domain/alarms/haAlarmMessages.ts';
import { nodeAlarmMessages } from '../../../../src/domain/alarms/nodeAlarmMessages.ts';
import { quorumAlarmMessages } from '../../../../src/domain/alarms/quorumAlarmMessages.ts';
import { recoveryMessages } from '../../../../src/domain/alarms/recoveryMessages.ts';
import { notificationMessages } from '../../../../src/domain/notifications/notificationMessages.ts';
import { haResourceStateMessages } from '../../../../src/domain/states/haResourceStateMessages.ts';
import { haStackStateMessages } from '../../../../src/domain/states/haStackStateMessages.ts';
import { quorumStateMessages } from '../../../../src/domain/states/quorumStateMessages.ts';
import { stateMessages } from '../../../../src/domain/states/stateMessages.ts';
import { connectionErrorMessages } from '../../../../src/domain/text/connectionErrorMessages.ts';
import { predictionMessages } from '../../../../src/ha/prediction/predictionMessages.ts';
import { inOrder } from '../../../support/expectedTexts.ts';
import {
  buildCluster,
  buildError,
  buildFencing,
  buildGuest,
  buildLostNode,
  buildLrm,
  buildMaster,
  buildNode,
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
const regained = (votes: number, margin: string) =>
  notificationMessages.quorumRegainedWithVotes({ cluster: 'prod', votes, expected: 5, margin });
const noQuorumIn = (cluster: string) => notificationPattern(cluster, noQuorumHeadline(2, 5, 11));
const nineRestartAt = (atMs: number) =>
  recoveryMessages.willRestartAt({
    count: 9,
    names: firstNames(
      Array.from({ length: 9 }, (_, index) => `guest-${101 + index}`),
      3,
    ),
    time: clockText(atMs),
  });
const unmanagedStayDown = recoveryMessages.unmanaged({ count: 2, names: 'guest-201, guest-202' });

describe('quorum notifications', () => {
  it('report a loss of quorum once, and its return with the duration of the outage', async () => {
    const bench = await openNotificationFixture();
    await bench.pass(minute);
    assert.equal(bench.watch.hasReported('cluster:c0.prod'), false);
    bench.change(lostQuorum);
    await bench.pass(190_000);
    assert.equal(bench.watch.hasReported('cluster:c0.prod'), true);
    const [lost, ...none] = bench.reported();
    assert.deepEqual(none, []);
    assert.equal(
      lost?.text,
      alarmNotification(
        'prod',
        noQuorumHeadline(2, 5, 11),
        quorumAlarmMessages.noQuorumExplanation({ node: 'pve1' }),
        quorumAlarmMessages.watchdogReset({ nodes: 'pve1, pve2, pve3, pve4, pve5', count: 11 }),
        quorumStateMessages.noQuorumNextStep(),
      ),
    );
    assert.deepEqual([lost.kind, lost.holds()], ['quorum', true]);
    assert.deepEqual(
      lost.buttons.map(({ label, command, argument }) => [label, command, argument]),
      [[notificationMessages.openHaStatus(), 'proxbox.cluster.openHaStatus', 'cluster:c0.prod']],
    );
    bench.change({ quorum: { state: 'quorate', votes: 4, margin: 1 } });
    await bench.pass(minute);
    assert.equal(lost.holds(), false);
    const [recovery, ...others] = bench.reported();
    assert.deepEqual(
      [recovery?.text, others],
      [
        `${regained(4, quorumStateMessages.margin({ count: 1 }))} ${notificationMessages.quorumOutageDuration({ duration: '3m 10s' })}`,
        [],
      ],
    );
    assert.equal(recovery?.holds(), true);
    bench.change(lostQuorum);
    await bench.pass(1_000);
    assert.equal(recovery?.holds(), false);
    bench.close();
    assert.equal(bench.clock.pendingTimers, 0);
  });

  it('resume after the normal cooldown even if the clock was set back by an hour', async () => {
    const bench = await openNotificationFixture();
    await bench.pass(minute);
    for (const change of [lostQuorum, quorate]) {
      bench.change(change);
      await bench.pass(minute);
    }
    assert.equal(bench.reported().length, 2);
    bench.clock.set(-60 * minute);
    await bench.pass(10 * minute);
    bench.change(lostQuorum);
    await bench.pass(minute);
    assert.match(bench.reported()[0]?.text ?? '', noQuorumIn('prod'));
    bench.close();
  });

  it('are not sent for the first snapshot of a cluster', async () => {
    const bench = await openNotificationFixture({
      cluster: {
        ...lostQuorum,
        master: buildMaster({ state: 'silent' }),
        fencing: buildFencing({ state: 'disarmed', sinceMs: builtAtMs - 7_200_000 }),
      },
    });
    await bench.pass(5 * minute);
    assert.deepEqual(bench.texts(), []);
    // Quorum returns, and the other problems that become visible existed before.
    bench.change(
      { quorum: { state: 'quorate', votes: 3, margin: 0 } },
      {
        resources: [buildResource(101, { node: 'pve4', state: 'error' })],
        nodes: [buildLostNode('pve4', builtAtMs)],
      },
    );
    await bench.pass(minute);
    assert.deepEqual(bench.texts(), [regained(3, quorumStateMessages.noMargin())]);
  });

  it('report a lost connection once after a minute, and not as a loss of quorum', async () => {
    const bench = await openNotificationFixture();
    await bench.pass(minute);
    bench.unread.add('c0');
    bench.connections.c0?.setState(notRead);
    await bench.pass(50_000);
    assert.deepEqual(bench.texts(), []);
    await bench.pass(30 * minute);
    const [only, ...none] = bench.reported();
    assert.deepEqual(none, []);
    assert.match(
      only?.text ?? '',
      notificationPattern(
        'prod',
        headline(
          null,
          connectivityAlarmMessages.unreachable(),
          connectivityAlarmMessages.guestsUnknown({ count: 11 }),
        ),
        inOrder('', messagePattern(connectivityAlarmMessages.dataFrom, { time: /\d\d:\d\d/ }), ''),
      ),
    );
    assert.deepEqual(
      only?.buttons.map(({ label, argument }) => [label, argument]),
      [
        [notificationMessages.openHaStatus(), 'cluster:c0.prod'],
        [connectionErrorMessages.testConnectionButton(), 'c0'],
      ],
    );
    // Events during the outage are reported once the connection is back.
    bench.unread.clear();
    bench.connections.c0?.setState({ kind: 'live', via: 'stream', intervalMs: 5_000 });
    bench.change(lostQuorum);
    await bench.pass(minute);
    assert.equal(bench.reported()[0]?.transition, 'quorumLost');
  });

  it('report a recent loss of quorum while other lists are failing', async () => {
    const bench = await openNotificationFixture();
    await bench.pass(minute);
    bench.change({ ...lostQuorum, freshness: { consecutiveFailures: 3 } });
    await bench.clock.advance(3_000);
    assert.deepEqual(
      bench.reported().map(({ transition: edge }) => edge),
      ['quorumLost'],
    );
  });

  it('are not sent while polling is paused', async () => {
    const bench = await openNotificationFixture();
    await bench.pass(minute);
    bench.unread.add('c0');
    bench.connections.c0?.setState({ kind: 'idle' });
    await bench.pass(30 * minute);
    assert.deepEqual(bench.texts(), []);
  });

  it('are not sent if quorum is briefly unknown or lost', async () => {
    const bench = await openNotificationFixture();
    bench.change({ quorum: { state: 'unknown', votes: null, margin: null } });
    await bench.pass(50_000);
    bench.change(quorate);
    await bench.pass(minute);
    bench.change(lostQuorum);
    await bench.clock.advance(1_000);
    bench.change(quorate);
    await bench.pass(minute);
    assert.deepEqual(bench.texts(), []);
  });

  it('are sent at most once in ten minutes while quorum is flapping', async () => {
    const bench = await openNotificationFixture();
    for (let round = 0; round < 7; round += 1) {
      bench.change(lostQuorum);
      await bench.pass(30_000);
      bench.change(quorate);
      await bench.pass(30_000);
    }
    assert.deepEqual(
      bench.reported().map(({ transition: edge }) => edge),
      ['quorumLost', 'quorumRegained'],
    );
    bench.change(lostQuorum);
    await bench.pass(10 * minute);
    assert.deepEqual(
      bench.reported().map(({ transition: edge }) => edge),
      ['quorumLost'],
    );
  });

  it('are sent once for a cluster with two connections, and twice for two clusters with the same name', async () => {
    const certified = { nodes: [buildNode('pve1', { sslFingerprint: 'AA:BB' })] };
    const twins = await openNotificationFixture({ connections: ['c0', 'c1'], records: certified });
    twins.change(lostQuorum);
    await twins.pass(minute);
    assert.equal(twins.reported().length, 1);
    twins.change(quorate);
    await twins.pass(minute);
    assert.equal(twins.reported().length, 1);

    // A second site that was cloned from the same image has the same names and addresses.
    const namesakes = await openNotificationFixture({ connections: ['c0', 'c1'] });
    namesakes.change(lostQuorum);
    await namesakes.pass(minute);
    const [first = '', second = '', ...none] = namesakes.texts();
    assert.match(first, noQuorumIn('prod (c0)'));
    assert.match(second, noQuorumIn('prod (c1)'));
    assert.deepEqual(none, []);
  });

  it("are dropped while their kind is turned off or the cluster's page is visible", async () => {
    const bench = await openNotificationFixture();
    bench.off.add('quorum');
    bench.change(lostQuorum);
    await bench.pass(minute);
    bench.off.clear();
    await bench.pass(20 * minute);
    assert.deepEqual(bench.texts(), []);
    bench.watched.add('cluster:c0.prod');
    bench.change(quorate);
    await bench.pass(minute);
    bench.watched.clear();
    await bench.pass(minute);
    assert.deepEqual(bench.texts(), []);
  });

  it("no longer apply once the cluster's page is visible", async () => {
    const bench = await openNotificationFixture();
    bench.change(lostQuorum);
    await bench.pass(minute);
    const [notification] = bench.reported();
    assert.equal(notification?.holds(), true);
    bench.watched.add('cluster:c0.prod');
    assert.equal(notification.holds(), false);
  });

  it('do not let a name form a link', async () => {
    const bench = await openNotificationFixture({ cluster: { name: '[x](command:evil)' } });
    bench.change(lostQuorum);
    await bench.pass(minute);
    assert.match(bench.texts()[0] ?? '', noQuorumIn('(x)(command:evil)'));
  });
});

describe('notifications about spare votes and the quorum device', () => {
  it('report that no spare votes are left, except for a small cluster with all its votes', async () => {
    const bench = await openNotificationFixture();
    bench.change({ quorum: { votes: 3, margin: 0 } });
    await bench.pass(minute);
    assert.deepEqual(bench.texts(), [
      alarmNotification(
        'prod',
        headline(
          null,
          quorumAlarmMessages.noMargin(),
          quorumAlarmMessages.votesPresent({ votes: 3, expected: 5 }),
        ),
        quorumStateMessages.noMarginExplanation(),
        quorumStateMessages.noMarginNextStep(),
      ),
    ]);
    const small = await openNotificationFixture();
    small.change({ quorum: { votes: 2, expectedVotes: 2, neededVotes: 2, margin: 0 } });
    await small.pass(minute);
    assert.deepEqual(small.texts(), []);
  });

  it('are not sent if the missing nodes are in maintenance mode', async () => {
    const bench = await openNotificationFixture({ records: { resources: [] } });
    bench.change(
      { quorum: { votes: 3, margin: 0 } },
      { nodes: ['pve4', 'pve5'].map((name) => buildLostNode(name, builtAtMs, { haState: 'maintenance' })) },
    );
    await bench.pass(20 * minute);
    assert.deepEqual(bench.texts(), []);
  });

  it('report a disconnected device together with the remaining tolerance', async () => {
    const device = { state: 'connected', votes: 1, algorithm: null, host: null, rawState: null } as const;
    const bench = await openNotificationFixture({ cluster: { quorum: { device } } });
    bench.change({ quorum: { votes: 3, margin: 0, device: { ...device, state: 'notConnected' } } });
    await bench.pass(minute);
    assert.deepEqual(bench.texts(), [
      alarmNotification(
        'prod',
        headline(null, quorumAlarmMessages.deviceDisconnected(), quorumStateMessages.noMargin()),
        quorumStateMessages.deviceDisconnectedExplanation(),
        quorumStateMessages.deviceDisconnectedNextStep(),
      ),
    ]);
    bench.change({ quorum: { device: { ...device, state: 'unknown' } } });
    await bench.pass(minute);
    assert.deepEqual(
      bench.reported().map(({ transition: edge }) => edge),
      ['marginGone'],
    );
  });
});

describe('node notifications', () => {
  const lost = (at: number, over = {}) => buildLostNode('pve4', at, over);
  const fourVotes = { quorum: { votes: 4, margin: 1 } } as const;

  it('report an offline node with the predicted recovery, and later the result', async () => {
    const bench = await openNotificationFixture();
    const at = bench.clock.now();
    bench.change(fourVotes, { nodes: [lost(at)] });
    await bench.pass(10_000);
    const [notification] = bench.reported();
    assert.equal(
      notification?.text,
      alarmNotification(
        'prod',
        offlineHeadline('pve4', 11),
        nineRestartAt(at + 120_000),
        unmanagedStayDown,
        stateMessages.checkPowerAndNetwork(),
      ),
    );
    assert.equal(notification.buttons[1]?.argument, 'node:c0.prod/pve4');
    await bench.pass(50_000);
    bench.change({}, { nodes: [lost(at, { haState: 'fence' })] });
    await bench.pass(minute);
    assert.deepEqual(bench.texts(), []);
    const moved = (state: string) =>
      Array.from({ length: 9 }, (_unused, index) => buildResource(101 + index, { node: 'pve1', state }));
    // While the guests are starting, the result is not known yet.
    bench.change({}, { nodes: [lost(at)], resources: moved('starting') });
    await bench.pass(minute);
    assert.deepEqual(bench.texts(), []);
    bench.change({}, { resources: moved('started') });
    await bench.pass(minute);
    const [fenced, ...none] = bench.reported();
    assert.equal(
      fenced?.text,
      notificationMessages.recoveryFinished({
        cluster: 'prod',
        nodes: 'pve4',
        details: `${recoveryMessages.recovered({ count: 9 })} ${unmanagedStayDown}`,
      }),
    );
    assert.deepEqual([fenced.holds(), none], [true, []]);
  });

  it('predict no restart while HA is disarmed, and a later one if the master failed', async () => {
    const disarmed = await openNotificationFixture({
      cluster: { fencing: buildFencing({ state: 'disarmed', sinceMs: builtAtMs }) },
    });
    disarmed.change(fourVotes, { nodes: [lost(builtAtMs)] });
    await disarmed.pass(10_000);
    assert.match(
      disarmed.texts()[0] ?? '',
      messagePattern(recoveryMessages.waiting, {
        name: 'guest-101',
        reason: predictionMessages.disarmedNotRecovered(),
      }),
    );
    const master = await openNotificationFixture({ cluster: { master: buildMaster({ node: 'pve4' }) } });
    master.change(fourVotes, { nodes: [lost(builtAtMs)] });
    await master.pass(10_000);
    assert.ok(master.texts()[0]?.includes(nineRestartAt(builtAtMs + 180_000)));
  });

  it('combine nodes that go offline together', async () => {
    const bench = await openNotificationFixture();
    bench.change(
      { quorum: { votes: 3, margin: 0 } },
      { nodes: [lost(builtAtMs), buildLostNode('pve5', builtAtMs)] },
    );
    await bench.pass(minute);
    assert.deepEqual(bench.texts(), [
      alarmNotification(
        'prod',
        offlineHeadline('pve4, pve5', 11),
        nineRestartAt(builtAtMs + 120_000),
        unmanagedStayDown,
        nodeAlarmMessages.noMarginLeft(),
        stateMessages.checkPowerAndNetwork(),
      ),
    ]);
  });

  it('report the failure and recovery of a node in maintenance mode that was not drained yet', async () => {
    const bench = await openNotificationFixture();
    const inMaintenance = { haState: 'maintenance', lrm: buildLrm({ state: 'maintenance' }) };
    bench.change({}, { nodes: [buildNode('pve4', inMaintenance)] });
    await bench.pass(minute);
    bench.change(fourVotes, { nodes: [lost(bench.clock.now(), inMaintenance)] });
    await bench.pass(minute);
    assert.deepEqual(
      bench.reported().map(({ transition: edge }) => edge),
      ['nodeLost'],
    );
    bench.change({}, { nodes: [lost(bench.clock.now(), { ...inMaintenance, haState: 'fence' })] });
    await bench.pass(minute);
    bench.change(
      {},
      {
        nodes: [lost(bench.clock.now(), { ...inMaintenance, haState: 'unknown' })],
        resources: Array.from({ length: 9 }, (_, at) => buildResource(101 + at, { node: 'pve1' })),
      },
    );
    await bench.pass(minute);
    assert.deepEqual(
      bench.reported().map(({ transition: edge }) => edge),
      ['nodeFenced'],
    );
  });

  it('are not sent when a drained node goes offline or returns', async () => {
    const bench = await openNotificationFixture({ records: { resources: [] } });
    const inMaintenance = { haState: 'maintenance', lrm: buildLrm({ state: 'maintenance' }) };
    bench.change({}, { nodes: [buildNode('pve4', inMaintenance)] });
    await bench.pass(minute);
    bench.change(fourVotes, { nodes: [lost(bench.clock.now(), inMaintenance)] });
    await bench.pass(20 * minute);
    bench.change(quorate, { nodes: [buildNode('pve4')] });
    await bench.pass(minute);
    assert.deepEqual(bench.texts(), []);
  });

  it('are delayed by five minutes for a rebooting node', async () => {
    const bench = await openNotificationFixture();
    bench.change({}, { nodes: [buildNode('pve4', { lrm: buildLrm({ state: 'restarting' }) })] });
    await bench.pass(10_000);
    bench.change(fourVotes, { nodes: [lost(bench.clock.now(), { lrm: buildLrm({ state: 'silent' }) })] });
    await bench.pass(4 * minute);
    assert.deepEqual(bench.texts(), []);
    await bench.pass(2 * minute);
    assert.equal(bench.reported()[0]?.transition, 'nodeLost');
  });

  it('are not sent for a brief outage or for the return of a node', async () => {
    const bench = await openNotificationFixture();
    bench.change(fourVotes, { nodes: [lost(builtAtMs)] });
    await bench.clock.advance(3_000);
    bench.change(quorate, { nodes: [buildNode('pve4')] });
    await bench.pass(minute);
    assert.deepEqual(bench.texts(), []);
    bench.change(fourVotes, { nodes: [lost(bench.clock.now())] });
    await bench.pass(10_000);
    bench.reported();
    bench.change(quorate, { nodes: [buildNode('pve4')] });
    await bench.pass(minute);
    assert.deepEqual(bench.texts(), []);
  });
});

describe('HA resource notifications', () => {
  const inError = (vmid: number): FleetRecords['resources'][number] =>
    buildResource(vmid, { node: 'pve4', state: 'error', crmState: 'error' });
  const errorAdvice = [haResourceStateMessages.errorExplanation(), haResourceStateMessages.errorNextStep()];

  it('report the first error with a link to its guest, and later ones together after ten minutes', async () => {
    const bench = await openNotificationFixture();
    bench.change({}, { resources: [inError(101)] });
    await bench.pass(10_000);
    const [first] = bench.reported();
    assert.equal(
      first?.text,
      alarmNotification('prod', headline('vm:101 guest-101', guestAlarmMessages.inError()), ...errorAdvice),
    );
    assert.deepEqual(first.buttons[0], {
      label: alarmMessages.openGuest(),
      command: 'proxbox.guest.open',
      argument: 'guest:c0.prod/101',
    });
    bench.change({}, { resources: [102, 103, 104, 105].map(inError) });
    await bench.pass(5 * minute);
    assert.deepEqual(bench.texts(), []);
    await bench.pass(6 * minute);
    const names = firstNames(
      [102, 103, 104, 105].map((vmid) => `vm:${vmid} guest-${vmid}`),
      3,
    );
    assert.deepEqual(bench.texts(), [
      alarmNotification(
        'prod',
        notificationMessages.severalGuests({ count: 4, condition: guestAlarmMessages.inError(), names }),
        ...errorAdvice,
      ),
    ]);
  });

  it('report a resource only after three minutes in recovery', async () => {
    const bench = await openNotificationFixture();
    const recovering = (vmid: number) =>
      buildResource(vmid, { node: 'pve4', state: 'recovery', stateSinceMs: bench.clock.now() });
    bench.change({}, { resources: [recovering(101), recovering(102)] });
    await bench.pass(2 * minute);
    bench.change({}, { resources: [buildResource(102, { node: 'pve1' })] });
    await bench.pass(50_000);
    assert.deepEqual(bench.texts(), []);
    await bench.pass(20_000);
    assert.deepEqual(bench.texts(), [
      alarmNotification(
        'prod',
        headline('vm:101 guest-101', guestAlarmMessages.noEligibleNode()),
        haResourceStateMessages.noEligibleNodeExplanation(),
        haResourceStateMessages.noEligibleNodeNextStep(),
      ),
    ]);
  });

  it('are not sent for existing errors when a list is first loaded or reloaded after a failure', async () => {
    const bench = await openNotificationFixture({
      records: { resources: [inError(101)], guests: [buildGuest(101)] },
      cluster: { sections: { haStatus: { state: 'never' } } },
    });
    await bench.pass(minute);
    bench.change({ sections: { haStatus: { state: 'read' } } }, { resources: [inError(102)] });
    await bench.pass(minute);
    bench.change({ sections: { haStatus: { state: 'failed' } } });
    await bench.pass(minute);
    bench.change({ sections: { haStatus: { state: 'read' } } });
    await bench.pass(minute);
    assert.deepEqual(bench.texts(), []);
    bench.change({}, { resources: [inError(103)] });
    await bench.pass(minute);
    assert.equal(bench.reported().length, 1);
  });

  it('report a resource again after it was removed and added', async () => {
    const bench = await openNotificationFixture();
    bench.change({}, { resources: [inError(101)] });
    await bench.pass(10_000);
    bench.reported();
    bench.change({}, {}, ['ha:prod/vm:101']);
    await bench.pass(20 * minute);
    bench.change({}, { resources: [inError(101)] });
    await bench.pass(minute);
    assert.equal(bench.reported().length, 1);
  });
});

describe('HA stack notifications', () => {
  it('report an unresponsive master once', async () => {
    const bench = await openNotificationFixture();
    const timestampS = bench.clock.now() / 1000 - 30;
    bench.change({ master: buildMaster({ state: 'silent', timestampS }) });
    await bench.pass(10 * minute);
    assert.deepEqual(bench.texts(), [
      alarmNotification(
        'prod',
        headline(null, haAlarmMessages.masterUnresponsive(), haAlarmMessages.masterUnresponsiveImpact()),
        haStackStateMessages.masterUnresponsiveExplanation({ node: 'pve1' }),
        haStackStateMessages.masterUnresponsiveNextStep(),
      ),
    ]);
    const drifting = await openNotificationFixture();
    drifting.change({ master: buildMaster({ state: 'clockDrift' }) });
    await drifting.pass(minute);
    drifting.change({ master: buildMaster({ state: 'unknown' }) });
    await drifting.pass(minute);
    assert.deepEqual(drifting.texts(), []);
  });

  it('report that HA is disarmed, with a reminder after 30 minutes', async () => {
    const bench = await openNotificationFixture();
    const disarmed = () => ({
      fencing: buildFencing({ state: 'disarmed', resourceMode: 'freeze', sinceMs: bench.clock.now() }),
    });
    const noFailover = haAlarmMessages.noFailover({ count: 9 });
    const nextStep = stateMessages.armHaAfterMaintenance();
    bench.change(disarmed());
    await bench.pass(20 * minute);
    assert.deepEqual(bench.texts(), [
      alarmNotification(
        'prod',
        headline(null, haAlarmMessages.disarmed(), noFailover),
        haAlarmMessages.disarmedExplanation(),
        nextStep,
      ),
    ]);
    await bench.pass(20 * minute);
    assert.deepEqual(bench.texts(), [
      notificationMessages.reminder({
        cluster: 'prod',
        headline: headline(null, haAlarmMessages.disarmed(), noFailover, 30 * minute),
        nextStep,
      }),
    ]);
    bench.change({ fencing: buildFencing() });
    await bench.pass(minute);
    bench.change({ fencing: buildFencing({ state: 'notOffered' }) });
    await bench.pass(minute);
    assert.deepEqual(bench.texts(), []);
  });
});

describe('notification monitor', () => {
  it('reports the unreachable clusters of one server together', async () => {
    const bench = await openNotificationFixture();
    await bench.pass(minute);
    bench.connections.c0?.change({
      clusters: [buildCluster('lab', { freshness: { lastSuccessMs: bench.clock.now() } })],
    });
    await bench.pass(10_000);
    bench.unread.add('c0');
    bench.connections.c0?.setState(notRead);
    await bench.pass(5 * minute);
    const [reported, ...none] = bench.texts();
    assert.match(
      reported ?? '',
      messagePattern(notificationMessages.alarm, {
        cluster: 'prod, lab',
        headline: connectivityAlarmMessages.unreachable(),
      }),
    );
    assert.deepEqual(none, []);
  });

  it('treats a connection that is removed and added again as new', async () => {
    const bench = await openNotificationFixture();
    const connection = bench.connections.c0;
    assert.ok(connection !== undefined);
    const entry = { id: 'c0', name: 'c0', kind: 'aggregator', tls: null, connection } as const;
    await bench.pass(minute);
    bench.model.setConnections([]);
    bench.change(lostQuorum);
    await bench.pass(minute);
    bench.model.setConnections([entry]);
    await bench.pass(minute);
    assert.deepEqual(bench.texts(), []);
    bench.close();
    assert.equal(bench.clock.pendingTimers, 0);
  });
});
