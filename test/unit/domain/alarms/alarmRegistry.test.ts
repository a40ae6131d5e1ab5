import assert from 'node:assert/strict';
import type { StoredAcknowledgement } from '../../../../src/domain/alarms/suppression/acknowledgementTracker.ts';
import { toSharedAlarm } from '../../../../src/domain/alarms/suppression/sharedAcknowledgements.ts';
import {
  buildFencing,
  buildGuest,
  buildNode,
  buildOfflineNode,
  buildResource,
  buildRule,
  buildStorage,
} from '../../../support/fleetBuilders.ts';
import { openAlarmFixture } from './support.ts';

const backup = {
  upid: 'U',
  node: 'pve1',
  vmid: null,
  endMs: 0,
  status: 'job errors',
  guests: null,
  isUpperBound: false,
  hasFailed: true,
};

describe('alarm registry', () => {
  it('sorts current failures before risks', async () => {
    const fixture = await openAlarmFixture();
    const sinceMs = fixture.clock.now();
    await fixture.change(
      {
        fencing: buildFencing({ state: 'disarmed', sinceMs }),
        failedBackups: [backup],
        certificateExpiryMs: sinceMs + 86_400_000,
      },
      {
        nodes: [buildOfflineNode('pve3', sinceMs)],
        storages: [buildStorage('ceph', { node: null, usedRatio: 0.97 })],
        resources: [buildResource(101, { state: 'error' })],
        guests: [buildGuest(104, { node: 'pve2', status: 'io-error' })],
        rules: [buildRule('apart', { errors: { resources: ['too few'] } })],
      },
    );
    assert.deepEqual(
      fixture.alarms().map(({ kind }) => kind),
      [
        'nodeLost',
        'resourceError',
        'guestHalted',
        'storageFull',
        'backupFailed',
        'haInactive',
        'certificateExpiry',
        'ruleIgnored',
      ],
    );
    fixture.close();
  });

  it('keeps the ids that stored acknowledgements refer to', async () => {
    const fixture = await openAlarmFixture();
    const guest = (vmid: number, status: string) => buildGuest(vmid, { status, haManaged: 'notManaged' });
    await fixture.change(
      { unexpectedStops: [{ vmid: 201, sinceMs: fixture.clock.now() }], missedStarts: [202] },
      {
        resources: [
          buildResource(101, { state: 'error' }),
          buildResource(102, { state: 'recovery', stateSinceMs: 0 }),
          buildResource(104, { stateSinceMs: 0 }),
        ],
        guests: [
          buildGuest(104, { status: 'stopped' }),
          guest(201, 'stopped'),
          guest(202, 'stopped'),
          guest(203, 'io-error'),
          guest(204, 'internal-error'),
          guest(205, 'paused'),
        ],
      },
    );
    await fixture.clock.advance(25_000);
    assert.deepEqual(
      fixture
        .alarms()
        .map((alarm) => toSharedAlarm(alarm).alarm)
        .sort(),
      [
        'guestHalted cluster:prod paused by a storage error',
        'guestHalted cluster:prod paused by an internal error',
        'guestOff cluster:prod did not start with its node',
        'guestOff cluster:prod not running',
        'guestOff cluster:prod stopped by itself',
        'guestPaused cluster:prod paused',
        'resourceError cluster:prod in error',
        'resourceStuck cluster:prod without a node',
      ],
    );
    fixture.close();
  });
});

describe('an acknowledgement', () => {
  const twoVotes = { quorum: { votes: 2, margin: 0 } } as const;

  async function lose() {
    const fixture = await openAlarmFixture();
    const saved: (readonly StoredAcknowledgement[])[] = [];
    const { acknowledgements } = fixture.model.alarms;
    acknowledgements.onDidRequestSave((list) => saved.push(list));
    const lost = () => ({ nodes: [buildOfflineNode('pve3', fixture.clock.now())] });
    await fixture.change(twoVotes, lost());
    acknowledgements.add(fixture.alarms(), 'mira', fixture.clock.now());
    const by = () => fixture.alarms().find(({ kind }) => kind === 'nodeLost')?.acknowledged?.by ?? null;
    return { ...fixture, kept: saved, lost, by };
  }

  it('keeps the alarm listed and records the user', async () => {
    const fixture = await lose();
    assert.equal(fixture.by(), 'mira');
    assert.deepEqual([fixture.kinds()[0], fixture.alarms()[0]?.subject], ['nodeLost', 'pve3']);
    fixture.close();
  });

  it('ends with the alarm, so the next outage of the node is unacknowledged', async () => {
    const fixture = await lose();
    await fixture.change({}, { nodes: [buildNode('pve3')] });
    assert.deepEqual(fixture.headlines(), []);
    assert.deepEqual(fixture.kept.at(-1), []);
    await fixture.change(twoVotes, fixture.lost());
    assert.equal(fixture.by(), null);
    fixture.close();
  });

  it('is restored after a restart, except for invalid entries and outages that started later', async () => {
    const before = await lose();
    const [saved] = before.kept;
    before.close();
    const again = await openAlarmFixture();
    const { acknowledgements } = again.model.alarms;
    acknowledgements.restore('nonsense', again.clock.now());
    acknowledgements.restore([null, { alarmId: 1 }, ...(saved ?? [])], again.clock.now());
    const lostMs = again.clock.now();
    await again.clock.advance(5_000);
    await again.change(twoVotes, { nodes: [buildOfflineNode('pve3', lostMs)] });
    assert.equal(again.alarms()[0]?.acknowledged?.by, 'mira');
    await again.change(twoVotes, { nodes: [buildOfflineNode('pve3', again.clock.now())] });
    assert.equal(again.alarms()[0]?.acknowledged, null);
    again.close();
  });

  it('is restored after more than 30 days only if it expires later', async () => {
    const fixture = await lose();
    const { acknowledgements } = fixture.model.alarms;
    const [saved] = fixture.kept[0] ?? [];
    assert.ok(saved);
    const dayMs = 86_400_000;
    acknowledgements.remove(saved.alarmId);
    acknowledgements.restore([saved], saved.atMs + 31 * dayMs);
    assert.equal(fixture.by(), null);
    acknowledgements.restore([{ ...saved, expiresAtMs: saved.atMs + 60 * dayMs }], saved.atMs + 31 * dayMs);
    assert.equal(fixture.by(), 'mira');
    fixture.close();
  });

  it('from another user of the server applies until more guests are affected or the alarm ends', async () => {
    const fixture = await openAlarmFixture();
    const ended: unknown[] = [];
    fixture.model.alarms.acknowledgements.onDidEnd((item) => ended.push(item));
    const lost = { nodes: [buildOfflineNode('pve3', fixture.clock.now())] };
    await fixture.change(twoVotes, lost);
    const [alarm] = fixture.alarms();
    assert.ok(alarm);
    const shared = {
      ...toSharedAlarm(alarm),
      by: 'tom',
      atMs: fixture.clock.now(),
      severity: null,
      comment: null,
      expiresAtMs: null,
    };
    assert.equal(shared.alarm, 'nodeLost node:prod/pve3');
    await fixture.change({ ...twoVotes, acknowledgements: [shared] }, lost);
    assert.equal(fixture.alarms()[0]?.acknowledged?.by, 'tom');
    const fewer = { ...shared, guests: shared.guests.slice(1) };
    await fixture.change({ ...twoVotes, acknowledgements: [fewer] }, lost);
    assert.equal(fixture.alarms()[0]?.acknowledged, null);
    assert.deepEqual(ended, []);
    await fixture.change({ acknowledgements: [shared] }, { nodes: [buildNode('pve3')] });
    assert.deepEqual(fixture.headlines(), []);
    assert.deepEqual(ended, [
      { connectionId: 'c0', cluster: 'prod', alarm: shared.alarm, atMs: shared.atMs },
    ]);
    fixture.close();
  });
});
