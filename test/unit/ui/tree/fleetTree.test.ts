import assert from 'node:assert/strict';
import { describe, it } from 'mocha';
import type { FleetRecords } from '../../../../src/contract/model/fleet.ts';
import type { ModelConnection } from '../../../../src/domain/fleet/fleetModel.ts';
import { stateView } from '../../../../src/domain/states/states.ts';
import { createFleetTree } from '../../../../src/ui/tree/fleetTree.ts';
import { emptyFilter } from '../../../../src/ui/tree/treeFilter.ts';
import type { FleetTree, TreeRow } from '../../../../src/ui/tree/treeRow.ts';
import {
  buildCluster,
  buildError,
  buildFleet,
  buildGroup,
  buildGuest,
  buildLostNode,
  buildLrm,
  buildNode,
  buildResource,
  buildRule,
  buildStorage,
  builtAtMs,
  joinFleets,
} from '../../../support/fleetBuilders.ts';
import { type ModelBench, only, openModel } from '../support.ts';

interface TreeBench extends ModelBench {
  readonly tree: FleetTree;
  /** Ids announced since the last call. */
  readonly announced: () => (string | null)[];
}

async function openTree(
  fleets: Readonly<Record<string, Partial<FleetRecords> | null>>,
  kind: ModelConnection['kind'] = 'aggregator',
): Promise<TreeBench> {
  const bench = openModel(fleets, { kind });
  const tree = createFleetTree(bench.model, bench.clock);
  let ids: (string | null)[] = [];
  tree.onDidChange(({ rows }) => ids.push(...rows));
  await bench.clock.advance(300);
  return {
    ...bench,
    tree,
    announced: () => {
      const seen = ids;
      ids = [];
      return seen.sort();
    },
  };
}

/** Asks for every row, as an editor with everything unfolded does. */
function unfold(tree: FleetTree, id: string | null = null): TreeRow[] {
  return tree.children(id).flatMap((child) => {
    const row = tree.row(child);
    assert.ok(row !== undefined, `${child} has no row`);
    assert.equal(row.id, child);
    assert.equal(tree.parent(child), id, `parent of ${child}`);
    return [row, ...unfold(tree, child)];
  });
}

const lines = (rows: readonly TreeRow[]): string[] =>
  rows.map(({ label, description }) => (description === '' ? label : `${label} | ${description}`));

describe('clusters tree', () => {
  it('lists guests that should run under what needs attention, as long as they are off unasked', async () => {
    const off = { haManaged: 'notManaged', status: 'stopped' } as const;
    const guests = [201, 202, 203].map((vmid) => buildGuest(vmid, off));
    const cluster = { unaskedStops: [{ vmid: 201, sinceMs: builtAtMs }], missedStarts: [202] };
    const bench = await openTree({ demo: { ...buildFleet('prod', cluster), guests } });
    const listed = () =>
      lines(bench.tree.children('cat:demo.prod/attention').flatMap((id) => bench.tree.row(id) ?? []));
    assert.deepEqual(listed(), [
      '201 guest-201 | start it, or acknowledge that it is to stay off',
      '202 guest-202 | did not start with its node · pve1 · not HA-managed',
    ]);
    only(bench).change({ clusters: [buildCluster('prod', { missedStarts: [202] })] });
    await bench.clock.advance(300);
    assert.equal(listed().length, 1);
    assert.match(lines([bench.tree.row('guest:demo.prod/201') ?? assert.fail()])[0] ?? '', /\| stopped ·/);
  });

  it('lists a node that is well itself with what its alarm says', async () => {
    const cluster = { certificateEndMs: builtAtMs - 43_200_000, certificateNode: 'pve2' };
    const { tree } = await openTree({ demo: buildFleet('prod', cluster) });
    const row = tree.row('attention:demo.prod/node/pve2') ?? assert.fail();
    assert.equal(row.tone, 'fail');
    assert.match(lines([row]).join(), /^pve2 \| renew it: /);
    assert.match(row.accessibleLabel, /^pve2, certificate of pve2 expired 12 h ago, clients refuse it/);
    assert.match(tree.row('node:demo.prod/pve2')?.description ?? '', /^active/);
  });

  it('lists storages with what is free, and judges none by a node that is lost', async () => {
    const storages = [
      buildStorage('local-lvm', { usedRatio: 0.93 }),
      buildStorage('local-lvm', { node: 'pve3', silentNodes: ['pve3'], usedRatio: null }),
      buildStorage('nas', { node: null, silentNodes: ['pve2', 'pve3'] }),
    ];
    const bench = await openTree({ demo: { ...buildFleet('prod'), storages } });
    const rows = () =>
      lines(bench.tree.children('cat:demo.prod/storages').flatMap((id) => bench.tree.row(id) ?? []));
    assert.deepEqual(rows(), [
      'local-lvm on pve1 | 93 % full · 72 GiB free of 1 TiB',
      'local-lvm on pve3 | not available · of 1 TiB',
      'nas | not available on pve2, pve3 · 614 GiB free of 1 TiB · shared',
    ]);
    assert.equal(bench.tree.row('attention:demo.prod/storage/local-lvm@pve1')?.tone, 'warn');
    only(bench).change({ nodes: [buildLostNode('pve3', builtAtMs)] });
    await bench.clock.advance(300);
    assert.match(rows()[2] ?? '', /^nas \| not available on pve2 ·/);
    assert.match(bench.tree.tooltip('storage:demo.prod/local-lvm@pve3').markdown, /Its node is lost/);
  });

  it('shows a healthy cluster without trouble, colour or letters', async () => {
    const { tree } = await openTree({ demo: buildFleet('prod') });
    const rows = unfold(tree);
    assert.deepEqual(lines(rows), [
      'prod | quorate 3/3 · can lose 1',
      'Nodes | 3',
      'pve1 | master · active · 1 HA',
      'pve2 | active · 1 HA · cpu 34 %',
      'pve3 | active · cpu 34 %',
      'HA Rules | 1',
      'db-apart | keep apart · 2 resources',
      'HA Resources | 2',
      'vm:101 guest-101 | started · pve1',
      'vm:102 guest-102 | started · pve2',
      'Guests without HA | 1',
      '103 guest-103 | running · pve1 · not HA-managed',
    ]);
    assert.deepEqual(
      rows.filter(({ edge }) => edge !== null),
      [],
    );
    assert.deepEqual([...new Set(rows.slice(1).map(({ tone }) => tone))], ['calm']);
    assert.equal(tree.message, '');
    assert.deepEqual(tree.badge, { count: 0, tooltip: '' });
  });

  it('brings trouble to the top without moving anything else', async () => {
    const bench = await openTree({ demo: buildFleet('prod') });
    const before = bench.tree.children('cat:demo.prod/resources');
    only(bench).change({
      nodes: [buildLostNode('pve2', builtAtMs - 42_000)],
      resources: [buildResource(102, { node: 'pve2', state: 'error' })],
    });
    await bench.clock.advance(300);
    assert.deepEqual(bench.tree.children('cat:demo.prod/resources'), before);
    const rows = unfold(bench.tree);
    assert.deepEqual(lines(rows).slice(0, 4), [
      'prod | pve2 lost <1 min · 1 guest down · quorate 3/3',
      'Needs attention | 2',
      'pve2 | check power and network',
      'vm:102 guest-102 | error · pve2 · requested: started',
    ]);
    assert.match(
      bench.tree.tooltip('cluster:demo.prod').markdown,
      /What HA does about 1 guest is being calculated/,
    );
    const link = rows.find(({ id }) => id === 'attention:demo.prod/ha/vm:102');
    assert.deepEqual([link?.edge, link?.icon], ['E', 'error']);
    assert.match(link?.contextValue ?? '', /^ha\+error\b/);
    assert.deepEqual(link?.open, { kind: 'guest', guestId: 'guest:demo.prod/102' });
    assert.deepEqual(bench.tree.badge, { count: 1, tooltip: 'pve2 lost · 1 guest down · prod' });
    only(bench).change({ rules: [buildRule('odd', { errors: { resources: ['too few'] } })] });
    await bench.clock.advance(300);
    assert.deepEqual(
      bench.tree.children('cat:demo.prod/attention').map((id) => id.slice('attention:demo.prod/'.length)),
      ['node/pve2', 'ha/vm:102', 'rule/odd'],
      'what runs comes before what is configured',
    );
  });

  it('says beside quorum whether any one node may fail, and tells it to those who listen even when cut off', async () => {
    const bench = await openTree({ demo: buildFleet('prod') });
    const id = 'cluster:demo.prod';
    const row = () => bench.tree.row(id);
    const { pass, no } = {
      pass: {
        ...stateView('yes', 'ok', 'pass', 'All is well.'),
        badge: 'survives any one node',
        stranded: [],
      },
      no: {
        ...stateView('no (pve3: 2 guests stuck)', 'warn', 'warning', 'No.'),
        badge: '2 guests down if pve3 fails',
        stranded: [],
      },
    };
    row();
    bench.model.setSurvival(id, pass);
    await bench.clock.advance(300);
    assert.equal(row()?.description, 'quorate 3/3 · can lose 1 · survives any one node');
    assert.match(row()?.accessibleLabel ?? '', /, survives any one node: yes/);
    bench.model.setSurvival(id, no);
    await bench.clock.advance(300);
    assert.equal(row()?.description, 'quorate 3/3 · can lose 1 · 2 guests down if pve3 fails');
    only(bench).change({ resources: [buildResource(102, { node: 'pve2', state: 'error' })] });
    await bench.clock.advance(300);
    assert.equal(row()?.description, 'guest-102 in error <1 min · HA gave up · quorate 3/3');
    assert.match(row()?.accessibleLabel ?? '', /survives any one node: no, pve3: 2 guests stuck/);
    only(bench).change({ clusters: [buildCluster('prod', { quorum: { state: 'unknown' } })] });
    await bench.clock.advance(300);
    assert.match(row()?.accessibleLabel ?? '', /survives any one node: unknown/);
    assert.doesNotMatch(row()?.description ?? '', /fails|survives/);
  });

  it('walks a failover step by step', async () => {
    const bench = await openTree({
      demo: {
        ...buildFleet('prod', { freshness: { intervalMs: 600_000 } }),
        nodes: [buildNode('pve1'), buildLostNode('pve2', builtAtMs)],
      },
    });
    const description = () => bench.tree.row('attention:demo.prod/node/pve2')?.description;
    assert.equal(description(), 'fence in 1 min · check power and network');
    await bench.clock.advance(65_000);
    assert.match(description() ?? '', /^fencing is due · earliest recovery in about 55 s/);
    await bench.clock.advance(130_000);
    assert.match(description() ?? '', /^fencing is due · recovery is due/);
  });

  it('shows what an LRM reports without its time, and reads a long report once', async () => {
    const lrmOf = (rawStatus: string) => ({ lrm: buildLrm({ rawStatus }) });
    const nodes = [
      buildNode('pve1', lrmOf('pve1 (active, watchdog active, Fri Jan  2 10:00:00 2026)')),
      buildNode('pve2', lrmOf('('.repeat(900_000))),
    ];
    const { tree } = await openTree({ demo: { ...buildFleet('prod'), nodes } });
    unfold(tree);
    const hoverOf = (node: string) => JSON.stringify(tree.tooltip(`node:demo.prod/${node}`));
    assert.match(hoverOf('pve1'), /active, watchdog active(?!,)/);
    assert.match(hoverOf('pve2'), /LRM/);
  });

  it('says of a node that came back that the HA manager has not seen it yet, in every place', async () => {
    const bench = await openTree({
      demo: {
        ...buildFleet('prod'),
        nodes: [
          buildNode('pve1'),
          buildNode('pve2', { haState: 'unknown', lrm: buildLrm({ state: 'silent' }) }),
        ],
      },
    });
    const rows = unfold(bench.tree);
    const words = 'online, the HA manager has not seen it yet';
    const row = rows.find(({ id }) => id === 'node:demo.prod/pve2');
    assert.equal(row?.description, `${words} · 1 HA`);
    assert.equal(row?.accessibleLabel, `pve2, node, ${words}, 1 HA, check soon, cluster prod`);
    assert.deepEqual([row?.tone, row?.edge, row?.contextValue], ['warn', 'W', 'node']);
    assert.equal(
      rows[0]?.description,
      'pve2 online, the HA manager has not seen it yet · quorate 3/3 · can lose 1',
    );
    assert.equal(bench.tree.row('cat:demo.prod/nodes')?.description, '2 · 1 not seen by HA yet');
    assert.match(bench.tree.tooltip('node:demo.prod/pve2').markdown, /^\*\*pve2\*\*: online, the HA manager/);
    // Its LRM writes the time in a zone of its own.
    assert.match(bench.tree.tooltip('node:demo.prod/pve2').markdown, /LRM: active, watchdog active$/m);
    only(bench).change({ nodes: [buildNode('pve2')] });
    await bench.clock.advance(300);
    assert.equal(bench.tree.row('node:demo.prod/pve2')?.tone, 'calm');
  });

  it('marks every row but those of nodes as memory without quorum, and calls none of them good', async () => {
    const { tree } = await openTree({
      demo: buildFleet('prod', { quorum: { state: 'notQuorate', votes: 1, margin: -1 } }),
    });
    const [cluster, ...rows] = unfold(tree).filter(({ id }) => !/^node:|\/nodes$/.test(id));
    assert.deepEqual(
      [cluster?.description, cluster?.edge],
      ['no quorum 1/3 · 3 guests at risk · seen by pve1', 'E'],
    );
    assert.deepEqual([...new Set(rows.map(({ tone }) => tone))], ['unknown']);
    assert.ok(rows.every(({ description }) => /last known|^was /.test(description)));
    assert.ok(rows.every(({ edge }) => edge === 'S'));
  });

  it('keeps what was known of a cluster that stopped answering, and says how old it is', async () => {
    const bench = await openTree({ demo: buildFleet('prod') });
    const before = unfold(bench.tree).map(({ id }) => id);
    await bench.clock.advance(134_000);
    const [cluster, ...rows] = unfold(bench.tree);
    assert.equal(cluster?.description, 'no data 2 min · state of 3 guests unknown · was quorate 3/3');
    assert.equal(cluster?.edge, 'E');
    assert.deepEqual([cluster?.id, ...rows.map(({ id }) => id)], before);
    assert.match(bench.tree.message, /^prod: No new data arrives\./);
    assert.deepEqual(bench.tree.badge, { count: 1, tooltip: 'prod: no data · state of 3 guests unknown' });
  });

  it('says what a branch lacks and why', async () => {
    const error = buildError();
    const of = async (over: Parameters<typeof buildCluster>[1]) => {
      const { tree } = await openTree({
        demo: { clusters: [buildCluster('prod', over)], nodes: [buildNode()] },
      });
      return lines(unfold(tree));
    };
    assert.ok((await of({})).includes('No HA resources. Guests are not restarted if a node dies.'));
    assert.ok((await of({})).includes('No HA rules.'));
    const old = await of({
      placementModel: 'unknown',
      sections: { haRules: { state: 'notOffered' }, haResources: { state: 'never' } },
    });
    assert.ok(old.includes('HA Rules: not offered by this server'));
    assert.ok(old.includes('HA Resources: not reported'));
    assert.ok(!old.includes('No HA resources. Guests are not restarted if a node dies.'));
    const failed = await of({ sections: { status: { state: 'failed', error } } });
    assert.ok(failed.some((line) => /^Nodes: no answer since \d\d:\d\d, showing last known$/.test(line)));
  });

  it('offers a retry where a read failed', async () => {
    const { tree } = await openTree({
      demo: buildFleet('prod', { sections: { status: { state: 'failed', error: buildError() } } }),
    });
    const [note, ...nodes] = tree.children('cat:demo.prod/nodes');
    assert.match(tree.row(note ?? '')?.contextValue ?? '', /\+retry\b/);
    assert.equal(nodes.length, 3);
  });

  it('shows one loading row before the first data', async () => {
    const { tree } = await openTree({
      demo: {
        clusters: [
          buildCluster('prod', {
            mode: 'undefined',
            freshness: { lastSuccessMs: null },
            quorum: { state: 'unknown' },
            sections: { status: { state: 'never' } },
          }),
        ],
      },
    });
    assert.deepEqual(lines(unfold(tree)), ['prod | reading', 'Reading nodes…']);
  });

  it('does not call a cluster old that was never read', async () => {
    const freshness = { lastSuccessMs: null, consecutiveFailures: 1, error: buildError() };
    const { tree } = await openTree({
      demo: { clusters: [buildCluster('prod', { freshness, quorum: { state: 'unknown' } })] },
    });
    const row = tree.row('cluster:demo.prod');
    assert.deepEqual([row?.description, row?.edge], ['no answer <1 min · quorum unknown', 'E']);
    assert.doesNotMatch(row?.accessibleLabel ?? '', /old data/);
  });

  it('shows groups, rules or both, as the cluster has them', async () => {
    const categories = async (placementModel: 'groups' | 'rules' | 'both') => {
      const { tree } = await openTree({
        demo: { ...buildFleet('prod', { placementModel }), groups: [buildGroup()] },
      });
      return tree.children('cluster:demo.prod').map((id) => id.split('/').at(-1));
    };
    assert.deepEqual(await categories('groups'), ['nodes', 'groups', 'resources', 'guests']);
    assert.deepEqual(await categories('rules'), ['nodes', 'rules', 'resources', 'guests']);
    assert.deepEqual(await categories('both'), ['nodes', 'groups', 'rules', 'resources', 'guests']);
  });

  it('sorts clusters by name, nodes naturally, resources and guests by number', async () => {
    const prod = buildFleet('prod');
    const { tree } = await openTree({
      demo: joinFleets(
        {
          ...prod,
          nodes: ['pve10', 'pve2', 'pve1'].map((name) => buildNode(name)),
          resources: [buildResource(1000), buildResource(99), buildResource(200, { kind: 'ct' })],
        },
        buildFleet('lab'),
      ),
    });
    assert.deepEqual(tree.children(null), ['cluster:demo.lab', 'cluster:demo.prod']);
    assert.deepEqual(
      tree.children('cat:demo.prod/nodes').map((id) => id.split('/')[1]),
      ['pve1', 'pve2', 'pve10'],
    );
    assert.deepEqual(
      tree.children('cat:demo.prod/resources').map((id) => id.split('/')[1]),
      ['vm:99', 'ct:200', 'vm:1000'],
    );
  });

  it('groups more than 200 guests by node, and says where the rest of a long branch is', async () => {
    const guests = Array.from({ length: 2_300 }, (_, n) =>
      buildGuest(1_000 + n, { node: n < 1_200 ? 'pve1' : 'pve2' }),
    );
    const { tree } = await openTree({ demo: { ...buildFleet('prod'), guests } });
    assert.deepEqual(tree.children('cat:demo.prod/guests'), [
      'cat:demo.prod/guests/node/pve1',
      'cat:demo.prod/guests/node/pve2',
    ]);
    assert.equal(tree.row('cat:demo.prod/guests/node/pve1')?.description, '1200 guests');
    const onFirst = tree.children('cat:demo.prod/guests/node/pve1');
    assert.equal(onFirst.length, 1_001);
    const more = onFirst.at(-1) ?? '';
    assert.equal(tree.row(more)?.label, '… 200 more: narrow the filter');
    assert.equal(tree.parent(more), 'cat:demo.prod/guests/node/pve1');
    assert.equal(tree.parent('guest:demo.prod/1000'), 'cat:demo.prod/guests/node/pve1');
  });

  it('tells namesakes of two connections apart, in labels and ids', async () => {
    const { tree } = await openTree({ left: buildFleet('prod'), right: buildFleet('prod') });
    assert.deepEqual(
      tree.children(null).map((id) => tree.row(id)?.label),
      ['prod (left)', 'prod (right)'],
    );
    const ids = unfold(tree).map(({ id }) => id);
    assert.equal(new Set(ids).size, ids.length);
  });

  it('gives a failing connection a row of its own and never hides the others', async () => {
    const bench = await openTree({ prod: buildFleet('prod'), 'dr-site': null });
    bench.connections['dr-site']?.setState({ kind: 'halted', error: buildError({ code: 'unauthorized' }) });
    await bench.clock.advance(300);
    assert.deepEqual(bench.tree.children(null), ['cluster:prod.prod', 'connection:dr-site']);
    const row = bench.tree.row('connection:dr-site');
    assert.deepEqual([row?.description, row?.edge, row?.icon], ['key refused · connection', 'E', 'key']);
    assert.match(row?.contextValue ?? '', /^connection\b.*\+key/);
    assert.deepEqual(bench.tree.badge, {
      count: 1,
      tooltip: 'dr-site: key refused · its clusters are not watched',
    });
    assert.match(bench.tree.tooltip('connection:dr-site').markdown, /rejects this key/);
  });

  it('counts a lockout down for the eye only, because a label that changes is read out again', async () => {
    const bench = await openTree({ 'dr-site': null });
    const retryAtMs = bench.clock.now() + 252_000;
    bench.connections['dr-site']?.setState({
      kind: 'waiting',
      retryAtMs,
      error: buildError({ code: 'lockedOut' }),
    });
    await bench.clock.advance(1_000);
    const row = bench.tree.row('connection:dr-site');
    assert.match(row?.description ?? '', /^locked out 4 min \d+ s · connection$/);
    assert.equal(row?.accessibleLabel, 'dr-site, locked out, connection, check soon');
    assert.match(bench.tree.tooltip('connection:dr-site').markdown, /^Locked after too many wrong keys/m);
  });

  const refuseToken = async (bench: TreeBench): Promise<void> => {
    const [cluster] = buildFleet('prod').clusters;
    assert.ok(cluster);
    const error = buildError({ code: 'unauthorized' });
    bench.connections.prod?.change({
      clusters: [{ ...cluster, freshness: { ...cluster.freshness, consecutiveFailures: 1, error } }],
    });
    await bench.clock.advance(300);
  };

  it('offers no key of this console for a cluster whose token lies on a server', async () => {
    const bench = await openTree({ prod: buildFleet('prod') });
    await refuseToken(bench);
    assert.equal(bench.tree.row('cluster:prod.prod')?.contextValue, 'cluster+stale');
  });

  it('offers what helps on the row of a cluster that refuses to be read, and keeps its rows', async () => {
    const bench = await openTree({ prod: buildFleet('prod') }, 'proxmox');
    const before = unfold(bench.tree).length;
    await refuseToken(bench);
    const row = bench.tree.row('cluster:prod.prod');
    assert.match(row?.description ?? '', /^key refused · state of 3 guests unknown · was quorate 3\/3/);
    assert.match(row?.contextValue ?? '', /^cluster\+stale\+key\b/);
    assert.equal(row?.edge, 'E');
    assert.equal(unfold(bench.tree).length, before);
  });

  it('does not flash a row for a reconnect under 10 s', async () => {
    const bench = await openTree({ prod: buildFleet('prod') });
    only(bench).setState({
      kind: 'waiting',
      error: buildError({ sinceMs: bench.clock.now() }),
      retryAtMs: bench.clock.now() + 2_000,
    });
    await bench.clock.advance(5_000);
    assert.deepEqual(bench.tree.children(null), ['cluster:prod.prod']);
    await bench.clock.advance(11_000);
    assert.deepEqual(bench.tree.children(null), ['cluster:prod.prod', 'connection:prod']);
  });

  it('shows hostile names as text and nothing else', async () => {
    const name = '**b** [x](command:rm) <img src=x> $(zap) | \u202e\u0007 https://evil.example';
    const bench = await openTree({
      demo: {
        ...buildFleet('prod'),
        guests: [buildGuest(101, { name })],
        resources: [buildResource(101, { name, comment: name, state: 'error' })],
        rules: [buildRule('r', { comment: name, errors: { [name]: [name] } })],
      },
    });
    const rows = unfold(bench.tree);
    for (const { label, description, accessibleLabel } of rows)
      assert.doesNotMatch(`${label}${description}${accessibleLabel}`, /[\p{Cc}\p{Cf}]/u);
    const row = rows.find(({ id }) => id === 'ha:demo.prod/vm:101');
    assert.ok([...(row?.label ?? '')].length <= 'vm:101 '.length + 60);
    for (const { id } of rows) {
      const { markdown } = bench.tree.tooltip(id);
      assert.doesNotMatch(markdown, /\]\(command|<img|\$\(zap\)|https:\/\/evil/, id);
    }
    assert.match(bench.tree.tooltip('ha:demo.prod/vm:101').markdown, /&#36;\\\(zap\\\)/);
  });

  it('says every row to those who listen', async () => {
    const bench = await openTree({
      demo: {
        ...buildFleet('prod'),
        resources: [buildResource(105, { name: 'db-01', state: 'error', node: 'pve2' })],
      },
    });
    const rows = unfold(bench.tree);
    assert.ok(rows.every(({ accessibleLabel }) => accessibleLabel !== ''));
    assert.equal(
      bench.tree.row('ha:demo.prod/vm:105')?.accessibleLabel,
      'vm:105 db-01, HA resource, error, pve2, requested: started, act now, cluster prod',
    );
  });

  it('explains a state in its hover, with next step, facts and where they come from', async () => {
    const { tree } = await openTree({
      demo: {
        ...buildFleet('prod'),
        resources: [buildResource(105, { state: 'error', maxRestart: 0, maxRelocate: null })],
      },
    });
    const { markdown } = tree.tooltip('ha:demo.prod/vm:105');
    assert.match(markdown, /HA tried and gave up/);
    assert.match(markdown, /\*\*Next:\*\* Fix the cause/);
    assert.match(markdown, /- Max restart: 0\n- Max relocate: not reported/);
    assert.match(markdown, /\*Read at [\d\\:]+ from pve1, connection demo/);
  });

  it('says of a group what was not reported, in row and hover', async () => {
    const nodes = [
      { name: 'pve1', priority: 2 },
      { name: 'pve2', priority: null },
    ];
    const { tree } = await openTree({
      demo: {
        ...buildFleet('prod', { placementModel: 'groups' }),
        groups: [buildGroup('db', { nodes, restricted: null, nofailback: null })],
      },
    });
    assert.match(
      tree.row('group:demo.prod/db')?.description ?? '',
      /^only or prefer \(not reported\) pve1 and pve2 \(priority not readable\) · failback not reported/,
    );
    const { markdown } = tree.tooltip('group:demo.prod/db');
    assert.match(
      markdown,
      /- Nodes: pve1\\:2, pve2\\:not readable\n- Restricted: not reported\n- Failback: not reported/,
    );
  });

  it('tags demo rows so that their plug can be pulled', async () => {
    const { tree } = await openTree(
      { demo: { ...buildFleet('prod'), nodes: [buildNode('pve1'), buildLostNode('pve2', builtAtMs)] } },
      'demo',
    );
    assert.match(tree.row('node:demo.prod/pve1')?.contextValue ?? '', /^node\b.*\+demo(?!.*\+lost)/);
    assert.match(tree.row('node:demo.prod/pve2')?.contextValue ?? '', /^node\b.*\+lost.*\+demo/);
  });
});

describe('refreshes of the tree', () => {
  it('are nothing when nothing that is shown changed', async () => {
    const bench = await openTree({ demo: buildFleet('prod') });
    unfold(bench.tree);
    only(bench).change({
      resources: [buildResource(101, { rawStatus: 'other text', maxRestart: 3 })],
      clusters: [buildCluster('prod', { freshness: { lastSuccessMs: builtAtMs + 100 } })],
    });
    await bench.clock.advance(300);
    assert.deepEqual(bench.announced(), []);
  });

  it('reach exactly the rows that read differently', async () => {
    const bench = await openTree({ demo: buildFleet('prod') });
    unfold(bench.tree);
    only(bench).change({ resources: [buildResource(101, { state: 'migrate' })] });
    await bench.clock.advance(300);
    assert.deepEqual(bench.announced(), ['cat:demo.prod/resources', 'ha:demo.prod/vm:101']);
  });

  it('reach the nodes a resource moved between, and its rule once that is broken', async () => {
    const bench = await openTree({ demo: buildFleet('prod') });
    unfold(bench.tree);
    only(bench).change({ resources: [buildResource(102, { node: 'pve1' })] });
    await bench.clock.advance(300);
    assert.deepEqual(bench.announced(), [
      'cat:demo.prod/rules',
      'cluster:demo.prod',
      'ha:demo.prod/vm:102',
      'node:demo.prod/pve1',
      'node:demo.prod/pve2',
      'rule:demo.prod/db-apart',
    ]);
  });

  it('reach the branch when a row comes or goes', async () => {
    const bench = await openTree({ demo: buildFleet('prod') });
    unfold(bench.tree);
    only(bench).change({ guests: [buildGuest(104, { haManaged: 'notManaged' })] });
    await bench.clock.advance(300);
    assert.deepEqual(bench.announced(), ['cat:demo.prod/guests']);
    assert.ok(bench.tree.children('cat:demo.prod/guests').includes('guest:demo.prod/104'));
    only(bench).change({}, ['guest:prod/104']);
    await bench.clock.advance(300);
    assert.deepEqual(bench.announced(), ['cat:demo.prod/guests']);
    assert.equal(bench.tree.row('guest:demo.prod/104'), undefined);
  });

  it('leave rows alone that nobody has unfolded', async () => {
    const bench = await openTree({ demo: buildFleet('prod') });
    for (const id of bench.tree.children(null)) bench.tree.row(id);
    only(bench).change({ guests: [buildGuest(103, { status: 'stopped' })] });
    await bench.clock.advance(300);
    assert.deepEqual(bench.announced(), []);
  });

  it('reach the roots when a cluster comes or goes', async () => {
    const bench = await openTree({ demo: buildFleet('prod') });
    unfold(bench.tree);
    only(bench).change(buildFleet('lab'));
    await bench.clock.advance(300);
    assert.ok(bench.announced().includes(null));
  });

  it('tick every 5 s, and only rows whose words tick', async () => {
    const bench = await openTree({
      demo: {
        ...buildFleet('prod', { freshness: { intervalMs: 600_000 } }),
        nodes: [buildNode('pve1'), buildLostNode('pve2', builtAtMs), buildNode('pve3')],
      },
    });
    unfold(bench.tree);
    bench.announced();
    await bench.clock.advance(5_300);
    assert.deepEqual(bench.announced(), ['attention:demo.prod/node/pve2']);
  });

  const troubles: Record<string, Partial<FleetRecords>> = {
    'a lost node': { nodes: [buildLostNode('pve2', builtAtMs)] },
    'a resource in error': { resources: [buildResource(101, { state: 'error' })] },
    'a cluster that does not answer': {
      clusters: [buildCluster('prod', { freshness: { consecutiveFailures: 3, error: buildError() } })],
    },
  };
  for (const [trouble, records] of Object.entries(troubles))
    for (const isAcknowledged of [false, true])
      it(`draw rows that hold others once a minute at the most, so that menus keep their row, while ${trouble} ${isAcknowledged ? 'is acknowledged' : 'lasts'}`, async () => {
        const bench = await openTree({ demo: buildFleet('prod', { freshness: { intervalMs: 600_000 } }) });
        const { tree, model, clock } = bench;
        unfold(tree);
        only(bench).change(records);
        await clock.advance(300);
        if (isAcknowledged) model.alarms.acknowledgements.add(model.alarms.all(), 'mira', clock.now());
        await clock.advance(300);
        unfold(tree);
        bench.announced();
        const holders: (string | null)[] = [];
        for (let second = 0; second < 150; second += 1) {
          await clock.advance(1_000);
          tree.tick();
          holders.push(...bench.announced().filter((id) => tree.children(id).length > 0));
        }
        assert.ok(holders.length <= 2, holders.join());
      });

  it('count the hours of a loss that is more than a day old', async () => {
    const lostAtMs = builtAtMs - 25 * 3_600_000;
    const { tree } = await openTree({
      demo: { ...buildFleet('prod'), nodes: [buildLostNode('pve2', lostAtMs)] },
    });
    assert.match(tree.row('cluster:demo.prod')?.description ?? '', /^pve2 lost 25 h · 1 guest down/);
  });

  it('reach every shown row of a cluster that lost quorum, which comes first now', async () => {
    const bench = await openTree({ demo: joinFleets(buildFleet('prod'), buildFleet('lab')) });
    const shown = unfold(bench.tree).map(({ id }) => id);
    only(bench).change({ clusters: [buildCluster('prod', { quorum: { state: 'notQuorate', margin: -1 } })] });
    await bench.clock.advance(300);
    assert.deepEqual(
      bench.announced().filter((id) => id !== null),
      shown.filter((id) => id.includes('demo.prod')).sort(),
    );
    assert.deepEqual(bench.tree.children(null), ['cluster:demo.prod', 'cluster:demo.lab']);
  });
});

describe('filter of the tree', () => {
  const fleet = (): FleetRecords => ({
    ...buildFleet('prod'),
    resources: [buildResource(101, { state: 'error' }), buildResource(102, { name: 'db-01' })],
    guests: [
      buildGuest(101),
      buildGuest(102, { name: 'db-01', tags: ['core'] }),
      buildGuest(103, { haManaged: 'notManaged' }),
      buildGuest(104, { haManaged: 'unknown' }),
      buildGuest(9000, { template: true, haManaged: 'notManaged' }),
    ],
  });

  it('finds every word in names, numbers, nodes, tags and the cluster', async () => {
    const { tree } = await openTree({ demo: fleet() });
    const found = (text: string) => {
      tree.filter = { ...emptyFilter, text };
      return unfold(tree)
        .map(({ id }) => id)
        .filter((id) => /^(guest|ha|node|rule):/.test(id));
    };
    assert.deepEqual(found('DB-01'), ['ha:demo.prod/vm:102']);
    assert.deepEqual(found('core prod'), ['ha:demo.prod/vm:102']);
    assert.deepEqual(found('9000'), ['guest:demo.prod/9000']);
    assert.deepEqual(found('nothing-like-it'), []);
    assert.deepEqual(lines(unfold(tree)), ['Nothing matches. Clear Filter']);
  });

  it('tells itself above the tree', async () => {
    const { tree } = await openTree({ demo: fleet() });
    tree.filter = { ...emptyFilter, problemsOnly: true };
    assert.match(tree.message, /^Filter: problems only, 1 of 9 rows shown\./);
    tree.filter = emptyFilter;
    assert.doesNotMatch(tree.message, /Filter/);
  });

  it('narrows to problems, to HA, and leaves out templates', async () => {
    const { tree } = await openTree({ demo: fleet() });
    tree.guestGrouping = 'none';
    const guests = () => tree.children('cat:demo.prod/guests').map((id) => id.slice(-3));
    tree.filter = { ...emptyFilter, haOnly: true };
    assert.deepEqual(guests(), ['101', '102']);
    tree.filter = { ...emptyFilter, showTemplates: false };
    assert.deepEqual(guests(), ['101', '102', '103', '104']);
    tree.filter = { ...emptyFilter, problemsOnly: true };
    assert.deepEqual(guests(), ['101']);
  });

  it('follows changes while it is set', async () => {
    const bench = await openTree({ demo: fleet() });
    bench.tree.filter = { ...emptyFilter, problemsOnly: true };
    unfold(bench.tree);
    bench.announced();
    only(bench).change({ guests: [buildGuest(103, { status: 'io-error' })] });
    await bench.clock.advance(300);
    assert.deepEqual(bench.tree.children('cat:demo.prod/guests'), ['guest:demo.prod/103']);
    assert.ok(bench.announced().includes('cluster:demo.prod'));
  });

  it('announces what it takes away', async () => {
    const bench = await openTree({ demo: fleet() });
    unfold(bench.tree);
    bench.announced();
    bench.tree.filter = { ...emptyFilter, text: 'db-01' };
    assert.ok(bench.announced().includes('cat:demo.prod/resources'));
  });
});
