import assert from 'node:assert/strict';
import { alarmBrief } from '../../../../src/domain/notifications/alarmBrief.ts';
import { alarmBanners } from '../../../../src/ui/banners/alarmBanners.ts';
import { createFleetTree } from '../../../../src/ui/tree/fleetTree.ts';
import {
  buildGuest,
  buildLostNode,
  buildNode,
  buildResource,
  buildStorage,
  buildTies,
  buildView,
} from '../../../support/fleetBuilders.ts';
import { openAlarms } from './support.ts';

describe('alarms in the side bar', () => {
  let bench: Awaited<ReturnType<typeof openAlarms>>;
  beforeEach(async () => {
    bench = await openAlarms();
  });
  afterEach(() => bench.close());
  const full = buildStorage('ceph', { node: null, usedRatio: 1 });
  const lost = (...names: string[]) => names.map((name) => buildLostNode(name, bench.clock.now()));

  it('say what the loudest one means and what else fails, in words that stand still, until it is over', async () => {
    assert.equal(alarmBrief(bench.model), '');
    await bench.change({}, { nodes: lost('pve3'), storages: [full] });
    const brief = alarmBrief(bench.model);
    assert.match(
      brief,
      /^pve3: 2 guests restart from about \S+ \(cad-licence, web-1\); .*\(ci-runner\)\. Also: storage ceph 100 % full/,
    );
    await bench.change({});
    assert.equal(alarmBrief(bench.model), brief);
    await bench.change({}, { nodes: [buildNode('pve3')] }, [full.id]);
    assert.equal(alarmBrief(bench.model), '');
  });

  it('account for every guest that is down, also for one that HA is not asked to start', async () => {
    await bench.change(
      {},
      {
        nodes: lost('pve3'),
        resources: [buildResource(103, { node: 'pve3', state: 'stopped', requestState: 'stopped' })],
      },
    );
    assert.match(bench.news()[0] ?? '', /3 guests down/);
    assert.match(
      alarmBrief(bench.model),
      /1 guest restarts .*; HA does not start guest-103 \(requested: stopped\); 1 guest without HA/,
    );
  });

  it('promise no restart on a storage that is full', async () => {
    const ties = buildTies({ storages: [{ name: 'ceph', shared: true, use: 'disk' }] });
    await bench.change(
      {},
      { nodes: lost('pve3'), storages: [full], guests: [buildGuest(103, { node: 'pve3', ties })] },
    );
    assert.match(alarmBrief(bench.model), /from about \S+ \(.*\), unless storage ceph prevents it/);
  });

  it('are quiet once acknowledged, until a storage that was filling up is full', async () => {
    await bench.change({}, { storages: [{ ...full, usedRatio: 0.9 }] });
    bench.model.alarms.acknowledgements.add(bench.alarms(), 'mira', bench.clock.now());
    await bench.change({}, { storages: [{ ...full, usedRatio: 0.92 }] });
    assert.equal(alarmBrief(bench.model), '');
    await bench.change({}, { storages: [full] });
    assert.match(alarmBrief(bench.model), /^storage ceph: With nothing free/);
  });

  it('say at a loss of quorum which guests may be down already, and which will stop', async () => {
    await bench.change(
      { quorum: { state: 'notQuorate', votes: 1, margin: -1 } },
      { nodes: lost('pve2', 'pve3') },
    );
    assert.match(bench.news()[0] ?? '', /^no quorum 1\/3.* · 5 guests at risk$/);
    assert.match(
      alarmBrief(bench.model),
      /pve2, pve3, with 4 guests that may be down already\. .* resets pve1, which stops 1 guest\./,
    );
    const tree = createFleetTree(bench.model, bench.clock);
    const nodes = tree.children('cat:c0.prod/nodes').map((id) => tree.row(id));
    assert.deepEqual(
      nodes.map((row) => `${row?.edge} ${row?.description.split(' · ')[0]}`),
      ['E in the minority, online', 'E out of sight', 'E out of sight'],
    );
    const branch = tree.row('cat:c0.prod/nodes');
    assert.deepEqual([branch?.description, branch?.edge], ['3 · 2 out of sight', 'E']);
    tree.dispose();
  });

  it('say at a split which guests come back, also of nodes that have no address of their own', async () => {
    const view = (node: string, quorate: boolean) => buildView(node, quorate, bench.clock.now());
    await bench.change(
      { quorum: { state: 'split', views: [view('pve1', true), view('pve2', false)] } },
      { nodes: lost('pve2', 'pve3') },
    );
    assert.match(bench.news()[0] ?? '', /^network split.* · 4 guests cut off$/);
    assert.match(alarmBrief(bench.model), /Out of sight too: pve3\./);
    assert.match(
      alarmBrief(bench.model),
      /resets pve2, which stops 1 guest\. 3 guests restart from about .*; 1 guest without HA stays down/,
    );
  });

  it('leave a node that answers behind a split to the split on a page, until that is acknowledged', async () => {
    const view = (node: string, quorate: boolean) => buildView(node, quorate, bench.clock.now());
    await bench.change(
      { quorum: { state: 'split', views: [view('pve1', true), view('pve2', false)] } },
      { nodes: lost('pve2', 'pve3') },
    );
    const { model } = bench;
    const lostOnPage = () =>
      alarmBanners(model, model.clusters())
        .flatMap(({ what }) => /^\w+(?= lost)/.exec(what) ?? [])
        .sort();
    assert.deepEqual(lostOnPage(), ['pve3']);
    model.alarms.acknowledgements.add(model.alarms.all().slice(0, 1), 'mira', bench.clock.now());
    await bench.clock.advance(300);
    assert.deepEqual(lostOnPage(), ['pve2', 'pve3']);
  });

  it('say what was failing when a cluster went out of sight', async () => {
    await bench.change({}, { nodes: lost('pve3') });
    assert.match(bench.news()[0] ?? '', /^pve3 lost/);
    await bench.clock.advance(120_000);
    assert.match(alarmBrief(bench.model), /^prod: No new data .* Failing then: pve3 lost · 3 guests down\.$/);
    await bench.change({}, { nodes: [buildNode('pve3')] });
    assert.deepEqual(bench.news(), []);
    await bench.clock.advance(120_000);
    assert.match(alarmBrief(bench.model), /^prod: No new data .* is from [\d:]+\.$/);
  });

  it('say under what needs attention what comes next for what leads, and the state of the rest', async () => {
    const tree = createFleetTree(bench.model, bench.clock);
    const shown = () => tree.children('cat:c0.prod/attention').map((id) => tree.row(id)?.description);
    await bench.change({}, { storages: [full] });
    assert.match(shown().join('|'), /^free space or extend it[^|]*$/);
    await bench.change({}, { nodes: lost('pve3') });
    assert.match(shown().join('|'), /^fence in 59 s · check power and network\|100 % full/);
    await bench.change({}, { nodes: [buildNode('pve3')] });
    assert.match(shown().join('|'), /^free space or extend it[^|]*$/);
    tree.dispose();
  });

  it('put what needs attention in their order, a guest with HA once', async () => {
    await bench.change(
      {},
      {
        storages: [full],
        guests: [
          buildGuest(101, { status: 'io-error' }),
          buildGuest(105, { node: 'pve3', status: 'paused', haManaged: 'notManaged' }),
        ],
      },
    );
    const tree = createFleetTree(bench.model, bench.clock);
    assert.deepEqual(
      tree.children('cat:c0.prod/attention').map((id) => id.replace('attention:c0.prod/', '')),
      ['ha/vm:101', 'storage/ceph', 'guest/105'],
    );
    tree.dispose();
  });
});
