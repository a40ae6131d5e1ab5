import assert from 'node:assert/strict';
import { clockText } from '../../../../src/base/clockText.ts';
import { failoverOf } from '../../../../src/domain/alarms/failover.ts';
import {
  buildFencing,
  buildGuest,
  buildLostNode,
  buildLrm,
  buildNode,
  buildNodeRule,
  buildResource,
} from '../../../support/fleetBuilders.ts';
import { fleet, openAlarms } from './support.ts';

const twoVotes = { quorum: { votes: 2, margin: 0 } } as const;

describe('the alarm of a lost node', () => {
  it('names the node, its guests, and promises what What If promises', async () => {
    const bench = await openAlarms({ ...fleet(), rules: [buildNodeRule('dongle', ['pve3'], ['vm:102'])] });
    assert.deepEqual(bench.news(), ['1 guest down if pve3 fails']);
    const lostMs = bench.clock.now();
    await bench.change(twoVotes, { nodes: [buildLostNode('pve3', lostMs)] });
    const [alarm, ...others] = bench.alarms();
    assert.deepEqual([bench.news()[0], others], ['pve3 lost 1 s · 3 guests down', []]);
    assert.equal(
      alarm?.meaning,
      `1 guest restarts from about ${clockText(lostMs + 120_000)} (web-1); cad-licence cannot: rule dongle allows only pve3; 1 guest without HA stays down (ci-runner). The cluster can lose no more votes.`,
    );
    assert.deepEqual(
      alarm.guests.map(({ label }) => label),
      ['102 cad-licence', '103 web-1', '105 ci-runner'],
    );
    bench.close();
  });

  it('lasts until the node is back, whatever HA has done, also when Proxmox no longer knows what ran there', async () => {
    const bench = await openAlarms();
    await bench.change(twoVotes, { nodes: [buildLostNode('pve3', bench.clock.now())] });
    await bench.clock.advance(600_000);
    await bench.change(twoVotes, {
      resources: [102, 103].map((vmid) => buildResource(vmid, { node: 'pve1' })),
      guests: [
        ...[102, 103].map((vmid) => buildGuest(vmid, { node: 'pve1' })),
        buildGuest(105, { name: 'ci-runner', node: 'pve3', status: 'unknown', haManaged: 'notManaged' }),
      ],
    });
    assert.deepEqual(bench.news(), ['pve3 lost 10 min 2 s · 1 guest down']);
    assert.equal(
      bench.alarms()[0]?.meaning,
      '2 guests run elsewhere again; 1 guest without HA stays down (ci-runner). The cluster can lose no more votes.',
    );
    await bench.change({}, { nodes: [buildNode('pve3')] });
    assert.deepEqual(bench.news(), []);
    bench.close();
  });

  it('counts guests as down until they run on their new node', async () => {
    const bench = await openAlarms();
    await bench.change(twoVotes, { nodes: [buildLostNode('pve3', bench.clock.now())] });
    await bench.clock.advance(118_000);
    await bench.change(twoVotes, {
      resources: [
        buildResource(102, { node: 'pve1', state: 'starting' }),
        buildResource(103, { node: 'pve1', state: 'started' }),
      ],
    });
    assert.deepEqual(bench.news(), ['pve3 lost 2 min · 2 guests down']);
    assert.match(
      bench.alarms()[0]?.meaning ?? '',
      /^1 guest runs elsewhere again; 1 guest is starting elsewhere; 1 guest without HA stays down \(ci-runner\)\./,
    );
    assert.deepEqual(
      bench.alarms()[0]?.guests.map(({ label }) => label),
      ['102 cad-licence', '105 ci-runner'],
    );
    bench.close();
  });

  it('counts nothing down for a guest that no other node may take', async () => {
    const { resources = [], ...rest } = fleet();
    const only = resources.filter(({ vmid }) => vmid === 102);
    const bench = await openAlarms({
      ...rest,
      resources: only,
      rules: [buildNodeRule('dongle', ['pve3'], ['vm:102'])],
    });
    await bench.change(twoVotes, { nodes: [buildLostNode('pve3', bench.clock.now())] });
    const [entry] = bench.model.clusters();
    assert.ok(entry !== undefined);
    assert.equal(failoverOf(bench.model, entry, 'node:c0.prod/pve3'), null);
    assert.doesNotMatch(bench.alarms()[0]?.meaning ?? '', /restarts? from/);
    await bench.change(twoVotes, { resources: [buildResource(102, { node: 'pve3', state: 'recovery' })] });
    const row = bench.model.state(bench.model.resourceId(bench.clusterId, 'vm:102'));
    assert.deepEqual(
      [row?.label, row?.tone, row?.explanation],
      ['stuck: no node fits', 'fail', 'Rule dongle allows only pve3.'],
    );
    bench.close();
  });

  it('promises no restart while HA is disarmed', async () => {
    const bench = await openAlarms();
    await bench.change(
      { ...twoVotes, fencing: buildFencing({ state: 'disarmed' }) },
      { nodes: [buildLostNode('pve3', bench.clock.now())] },
    );
    const [alarm] = bench.alarms();
    assert.match(alarm?.meaning ?? '', /^cad-licence waits: HA is disarmed/);
    assert.doesNotMatch(alarm?.meaning ?? '', /restarts? from/);
    bench.close();
  });

  it('counts what ran there as not known when it was lost before anybody looked', async () => {
    const { guests = [], ...rest } = fleet();
    const bench = await openAlarms({
      ...rest,
      resources: [],
      nodes: [buildNode('pve1'), buildLostNode('pve3', Date.UTC(2025, 11, 31), { lastOnlineMs: null })],
      guests: guests.map((guest) => ({ ...guest, status: 'unknown', haManaged: 'notManaged' as const })),
    });
    assert.deepEqual(bench.news(), ['pve3 lost at least 1 d · 3 guests unknown']);
    bench.close();
  });

  it('is none for a node that somebody drained or restarts, unless it stays away', async () => {
    const drained = await openAlarms({ ...fleet(), resources: [] });
    await drained.change({}, { nodes: [buildLostNode('pve3', 1, { haState: 'maintenance' })] });
    assert.deepEqual(drained.news(), []);
    drained.close();
    const restarted = await openAlarms();
    await restarted.change({}, { nodes: [buildNode('pve3', { lrm: buildLrm({ state: 'restarting' }) })] });
    await restarted.change(twoVotes, { nodes: [buildLostNode('pve3', restarted.clock.now())] });
    assert.deepEqual(
      restarted.alarms().map(({ kind }) => kind),
      ['plannedOutage'],
    );
    await restarted.clock.advance(300_000);
    await restarted.change(twoVotes);
    assert.match(restarted.news()[0] ?? '', /^pve3 lost 5 min \d s · 3 guests down$/);
    restarted.close();
  });
});
