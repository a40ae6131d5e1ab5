import assert from 'node:assert/strict';
import { globSync, readFileSync } from 'node:fs';
import { Emitter } from '../../../../src/base/event.ts';
import { formatPercent } from '../../../../src/base/format.ts';
import { toFleetStatus } from '../../../../src/cli/status/fleetStatus.ts';
import type { FleetRecords } from '../../../../src/contract/model/fleet.ts';
import type { ClusterNode } from '../../../../src/contract/model/node.ts';
import { type StateView, type Tone, toneRank } from '../../../../src/contract/stateView.ts';
import { toFleetAlarm } from '../../../../src/domain/alarms/fleetAlarms.ts';
import { displayedState } from '../../../../src/domain/effective/displayedState.ts';
import {
  cephStorageMessages,
  displayedStateMessages,
  downGuestMessages,
  quorumLossMessages,
} from '../../../../src/domain/effective/displayedStateMessages.ts';
import { cephStateMessages } from '../../../../src/domain/states/cephStateMessages.ts';
import { guestStateMessages } from '../../../../src/domain/states/guestStateMessages.ts';
import { stateMessages } from '../../../../src/domain/states/stateMessages.ts';
import { storageTable } from '../../../../src/ui/capacity/capacityTables.ts';
import { openStoragePage } from '../../../../src/ui/capacity/storagePage.ts';
import { openClusterPage } from '../../../../src/ui/cluster/clusterPage.ts';
import { openGuestPage } from '../../../../src/ui/guest/guestPage.ts';
import { guestTableMessages } from '../../../../src/ui/guestTable/guestTableMessages.ts';
import { nodesText } from '../../../../src/ui/haStatus/haCards.ts';
import { tableRow } from '../../../../src/ui/haStatus/haTables.ts';
import { nodePageMessages } from '../../../../src/ui/node/nodePageMessages.ts';
import { ClusterRowCache } from '../../../../src/ui/overview/clusterRowCache.ts';
import { fleetTotals } from '../../../../src/ui/overview/fleetTotals.ts';
import { nodeStatusMarkers } from '../../../../src/ui/overview/nodeMarkers.ts';
import { overviewMessages } from '../../../../src/ui/overview/overviewMessages.ts';
import type { PageController } from '../../../../src/ui/pages/pageController.ts';
import { openPredictionPage } from '../../../../src/ui/prediction/predictionPage.ts';
import { predictionPageKey } from '../../../../src/ui/prediction/scenarioKeys.ts';
import { commonMessages } from '../../../../src/ui/text/commonMessages.ts';
import { escapeCopiedMarkdown, escapeMarkdown } from '../../../../src/ui/text/markdown.ts';
import { clusterSummary, idForClipboard, markdownForClipboard } from '../../../../src/ui/tree/copyText.ts';
import { createFleetTree } from '../../../../src/ui/tree/fleetTree.ts';
import { emptyFilter } from '../../../../src/ui/tree/treeFilter.ts';
import { categoryId } from '../../../../src/ui/tree/treeIds.ts';
import { rowTooltip } from '../../../../src/ui/tree/treeTooltips.ts';
import { type FakeLayout, httpError, readCeph } from '../../../support/fakeCeph.ts';
import {
  buildCluster,
  buildFleet,
  buildGuest,
  buildLrm,
  buildNode,
  buildOfflineNode,
  buildResource,
  buildStorage,
  builtAtMs,
} from '../../../support/fleetBuilders.ts';
import { openGuestFixture } from '../../../support/guestPageFixture.ts';
import { HaStatusHarness } from '../../../support/haStatusHarness.ts';
import { messagePattern } from '../../../support/messagePattern.ts';
import { showNodePage } from '../../../support/nodePageHarness.ts';
import { mapOf } from '../../../support/predictionFixture.ts';
import { searchFleet } from '../../../support/searchFleet.ts';
import { assertIncludes } from '../expectedTexts.ts';
import { TableFixture } from '../guestTable/support.ts';
import { onlyConnection, openModel } from '../support.ts';

const clusterId = 'cluster:demo.prod';
const nodeId = 'node:demo.prod/pve1';

/** Opens the page of pve1 and the tree. */
async function open(records: Partial<FleetRecords>) {
  const fixture = await showNodePage({ ...buildFleet(), ...records });
  const { model, clock } = fixture;
  const run = async () => undefined;
  return { ...fixture, tree: createFleetTree(model, clock), services: { model, clock, run, copy: run } };
}
type Fixture = Awaited<ReturnType<typeof open>>;

/** Returns the states anywhere in a part of a page. */
function statesIn(content: unknown): StateView[] {
  if (typeof content !== 'object' || content === null) return [];
  return 'code' in content && 'tone' in content
    ? [content as StateView]
    : Object.values(content).flatMap(statesIn);
}

/** Checks the views that list every kind of record. */
function assertListedAsProblem(
  { model, tree }: Fixture,
  id: string,
  category: 'nodes' | 'storages',
  tone: Tone,
): void {
  const { label } = displayedState(model, id) ?? assert.fail();
  const hitFor = (query: string) => searchFleet(model, query, builtAtMs).hits.find((hit) => hit.id === id);
  assert.deepEqual(
    {
      row: tree.row(id)?.tone,
      category: tree.row(categoryId(clusterId, category))?.tone,
      emptySearch: hitFor('')?.state?.tone,
      problemSearch: hitFor('is:problem')?.state?.tone,
    },
    { row: tone, category: tone, emptySearch: tone, problemSearch: tone },
  );
  assertIncludes(rowTooltip(model, id, tree.row(id), builtAtMs).markdown, escapeMarkdown(label));
  assertIncludes(markdownForClipboard(model, id, builtAtMs) ?? '', escapeCopiedMarkdown(label));
  assertIncludes(
    clusterSummary(model, clusterId, builtAtMs) ?? '',
    `${idForClipboard(model, id)}: ${escapeCopiedMarkdown(label)}`,
  );
  tree.filter = { ...emptyFilter, problemsOnly: true };
  assert.deepEqual(tree.children(categoryId(clusterId, category)), [id]);
}

function monitoringState({ model }: Fixture): string {
  const entry = model.clusterEntry(clusterId) ?? assert.fail();
  const alarms = model.alarms.forCluster(clusterId).map((alarm) => toFleetAlarm(alarm, entry, builtAtMs));
  return toFleetStatus({ ...buildFleet(), alarms }, []).state;
}

describe('every view of a storage on Ceph', () => {
  const storages = [
    buildStorage('ceph', { node: null, type: 'rbd', nodes: ['pve1', 'pve2', 'pve3'] }),
    buildStorage('local-lvm'),
  ];
  const id = storages[0]?.id.replace(':', ':demo.') ?? '';
  const clusters = async (layout: FakeLayout) => [buildCluster('prod', { ceph: await readCeph(layout) })];

  const cases: [title: string, FakeLayout, Tone, code: string, status: string][] = [
    ['degraded', { down: [2] }, 'warn', cephStorageMessages.degraded.code, 'warning'],
    [
      'blocked',
      { checks: { OSDMAP_FLAGS: { message: 'pauserd,pausewr flag(s) set' } } },
      'fail',
      cephStateMessages.blocked.code,
      'critical',
    ],
    [
      'not responding',
      { responses: { '/status': httpError(500, 'got timeout') } },
      'unknown',
      cephStateMessages.healthUnknown.code,
      'warning',
    ],
  ];
  for (const [title, layout, tone, code, status] of cases)
    it(`shows that Ceph is ${title}`, async () => {
      const fixture = await open({ clusters: await clusters(layout), storages });
      const { model, services, content } = fixture;
      assertListedAsProblem(fixture, id, 'storages', tone);
      const page = openStoragePage(id, services);
      assert.deepEqual(
        statesIn(page.build(builtAtMs).state).map((state) => [state.code, state.tone]),
        [[code, tone]],
      );
      page.dispose();
      assert.equal(storageTable(model, model.clusters(), false).rows[0]?.cells.state?.tone, tone);
      await fixture.input('tab', 'disks');
      assert.ok(statesIn(content().blocks).some((state) => state.code === code && state.tone === tone));
      assert.equal(monitoringState(fixture), status);
    });

  it('follows Ceph in the filtered tree, although its own record does not change', async () => {
    const { tree, connection, clock } = await open({ clusters: await clusters({}), storages });
    const category = categoryId(clusterId, 'storages');
    tree.filter = { ...emptyFilter, problemsOnly: true };
    assert.deepEqual(tree.children(category), []);
    for (const [layout, expected] of [
      [{ down: [2] }, [id]],
      [{}, []],
    ] as [FakeLayout, string[]][]) {
      connection.change({ clusters: await clusters(layout) });
      await clock.advance(1_000);
      assert.deepEqual(tree.children(category), expected);
    }
  });
});

describe('every view of a node', () => {
  const pool = (health: string): Partial<ClusterNode> => ({
    diskHealth: { zfsPools: [{ name: 'rpool', health, storages: [] }], disks: null, readErrors: [] },
  });
  const flagged = [
    { path: '/dev/sda', model: null, serial: null, smartFailure: 'FAILED!', lifeLeftPercent: null },
  ];
  const disks = { count: 2, unknownCount: 0, minLifeLeftPercent: null, flagged };
  const withNode = (change: Partial<ClusterNode>): Partial<FleetRecords> => ({
    nodes: [buildNode('pve1', change), ...buildFleet().nodes.slice(1)],
  });

  const cases: [title: string, Partial<FleetRecords>, Tone][] = [
    ['a degraded pool', withNode(pool('DEGRADED')), 'warn'],
    ['a failed pool', withNode(pool('SUSPENDED')), 'fail'],
    ['a failing disk', withNode({ diskHealth: { zfsPools: null, disks, readErrors: [] } }), 'warn'],
    ['a full local storage', { storages: [buildStorage('local-lvm', { usedRatio: 1 })] }, 'fail'],
    [
      'a degraded pool in maintenance mode',
      {
        ...withNode({ ...pool('DEGRADED'), haState: 'maintenance', lrm: buildLrm({ state: 'maintenance' }) }),
        resources: [],
        guests: [],
      },
      'warn',
    ],
  ];
  for (const [title, records, tone] of cases)
    it(`shows ${title}`, async () => {
      const fixture = await open(records);
      const { model, services, content } = fixture;
      assertListedAsProblem(fixture, nodeId, 'nodes', tone);
      const predicted = (['failure', 'maintenance'] as const).map((mode) => {
        const key = predictionPageKey({ clusterId, nodes: ['pve3'], mode });
        const page = openPredictionPage(key, services) ?? assert.fail();
        const [first] = mapOf(page.build(builtAtMs)).nodes;
        page.dispose();
        return first?.state.tone;
      });
      assert.deepEqual(
        {
          header: statesIn(content().state)[0]?.tone,
          table: tableRow(model, 'nodes', nodeId, model.clusters()[0] ?? assert.fail())?.cells.state?.tone,
          square: nodeStatusMarkers(model, clusterId)[0]?.tone,
          predicted,
        },
        { header: tone, table: tone, square: tone, predicted: [tone, tone] },
      );
      assert.equal(monitoringState(fixture), tone === 'fail' ? 'critical' : 'warning');
    });

  it('counts a node with alarms', async () => {
    const { model } = await open(withNode(pool('DEGRADED')));
    const context = model.context(clusterId) ?? assert.fail();
    assertIncludes(nodesText(model, clusterId, context), `1 ${displayedStateMessages.withAlarms()}`);
  });

  it('keeps the problem of a guest visible on the row of a node with alarms', async () => {
    const { tree } = await open({
      ...withNode(pool('DEGRADED')),
      resources: [buildResource(101, { state: 'error', crmState: 'error' })],
    });
    assert.deepEqual([tree.row(nodeId)?.tone, tree.row(nodeId)?.badgeLetter], ['warn', 'E']);
  });
});

describe('the HA resources of a node that has just gone offline', () => {
  it('are counted as down wherever their rows say so', async () => {
    const vmids = [101, 102, 103];
    const { model, tree, connection, clock } = await open({
      resources: [
        ...vmids.map((vmid) => buildResource(vmid, { node: 'pve2' })),
        buildResource(104, { node: 'pve1' }),
      ],
      guests: [...vmids.map((vmid) => buildGuest(vmid, { node: 'pve2' })), buildGuest(104, { node: 'pve1' })],
    });
    const category = categoryId(clusterId, 'resources');
    tree.row(category);
    connection.change({ nodes: [buildOfflineNode('pve2', builtAtMs)] });
    await clock.advance(1_000);
    const { header, tables } = new HaStatusHarness(model, clusterId).fullContent(clock.now());
    assert.equal(tables.resources.rows.filter(({ tone }) => tone === 'fail').length, 3);
    for (const text of [
      header.cards.find(({ id }) => id === 'stack')?.facts[0]?.value,
      tree.row(category)?.description,
      clusterSummary(model, clusterId, clock.now()),
    ])
      assertIncludes(text ?? '', `3 ${displayedStateMessages.down()}`);
    assert.equal(tree.row(category)?.tone, 'fail');
  });

  it('are down on the HA tab of their guest', async () => {
    const { connection, clock, select } = await openGuestFixture();
    connection.change({ nodes: [buildOfflineNode('pve1', builtAtMs)] });
    await clock.advance(1_000);
    const [state] = statesIn((await select('ha')).blocks);
    assert.deepEqual([state?.code, state?.tone], [downGuestMessages.down.code, 'fail']);
  });
});

describe('every view of a guest in a cluster without quorum', () => {
  const unmanaged = { haManaged: 'notManaged' } as const;
  const guests = [
    buildGuest(101),
    buildGuest(102, { node: 'pve2' }),
    buildGuest(103, { ...unmanaged, node: 'pve2' }),
    buildGuest(104, unmanaged),
    buildGuest(105, { ...unmanaged, status: 'stopped' }),
    buildGuest(106, { ...unmanaged, node: 'pve2', status: 'stopped' }),
    buildGuest(107, { ...unmanaged, node: 'pve2', status: 'stopped', template: true }),
  ];
  const resources = [buildResource(101), buildResource(102, { node: 'pve2' })];
  const guestId = (vmid: number) => `guest:demo.prod/${vmid}`;
  const offline = ['pve2', 'pve3'].map((name) => buildOfflineNode(name, builtAtMs));
  const quorumLoss = {
    clusters: [buildCluster('prod', { quorum: { state: 'notQuorate', votes: 1, margin: -1 } })],
    nodes: offline,
    guests: [
      buildGuest(101, { status: 'stopped' }),
      ...guests.filter(({ node }) => node === 'pve2').map((guest) => ({ ...guest, status: 'unknown' })),
    ],
  };

  async function loseQuorum() {
    const fixture = openModel({ demo: { ...buildFleet(), guests, resources } });
    const tree = createFleetTree(fixture.model, fixture.clock);
    for (const { vmid } of guests) tree.row(guestId(vmid));
    const table = await new TableFixture(fixture).settle();
    const change = async (records: Partial<FleetRecords>) => {
      onlyConnection(fixture).change(records);
      await table.settle();
    };
    await change(quorumLoss);
    const run = async () => undefined;
    const services = { model: fixture.model, clock: fixture.clock, run, copy: run };
    const contentOf = (page: PageController | null) => {
      const content = page?.build(fixture.clock.now()) ?? assert.fail();
      page?.dispose();
      return content;
    };
    const changes = { snapshot: () => undefined, onDidChange: new Emitter<void>().event };
    const guestPage = (id: string) => contentOf(openGuestPage(id, services, changes));
    const clusterPage = () => contentOf(openClusterPage(clusterId, services));
    return { ...fixture, tree, table, change, guestPage, clusterPage };
  }

  const cases: [title: string, vmid: number, code: string, Tone][] = [
    ['a stopped HA guest as not running there', 101, quorumLossMessages.downOnNode.code, 'fail'],
    ['an HA guest of an unreachable node as possibly down', 102, quorumLossMessages.mayBeDown.code, 'warn'],
    ['another guest of that node as possibly down', 103, quorumLossMessages.mayBeDown.code, 'warn'],
    ['a running guest as last known', 104, stateMessages.lastKnown.code, 'unknown'],
    ['a guest that was stopped on purpose as last known', 105, stateMessages.lastKnown.code, 'unknown'],
    ['such a guest of an unreachable node as last known', 106, stateMessages.lastKnown.code, 'unknown'],
    ['a template as a template', 107, guestStateMessages.template.code, 'off'],
  ];
  for (const [title, vmid, code, tone] of cases)
    it(`shows ${title}`, async () => {
      const { model, clock, tree, table, guestPage } = await loseQuorum();
      const id = guestId(vmid);
      const haRow = tableRow(
        model,
        'resources',
        model.resourceIdOf(id) ?? '',
        model.clusters()[0] ?? assert.fail(),
      );
      const states = [
        statesIn(guestPage(id).state)[0],
        statesIn(JSON.parse(table.cell(vmid, 'status')))[0],
        searchFleet(model, `${vmid}`, clock.now()).hits[0]?.state,
      ];
      assert.deepEqual(
        states.map((state) => [state?.code, state?.tone]),
        Array(3).fill([code, tone]),
      );
      assert.deepEqual([tree.row(id)?.tone, haRow?.tone ?? tone], [tone, tone]);
      assertIncludes(tree.row(id)?.accessibleLabel ?? '', displayedState(model, id)?.label ?? assert.fail());
    });

  it('warns at the top of its page that a stopped HA guest may be running elsewhere', async () => {
    const { guestPage } = await loseQuorum();
    assertIncludes(
      guestPage(guestId(101)).banners[0]?.nextStep ?? '',
      quorumLossMessages.mayHaveRestartedElsewhere({ node: 'pve1' }),
    );
  });

  it('counts the affected guests on the cluster page, and marks their tab', async () => {
    const { tabs, tiles } = (await loseQuorum()).clusterPage();
    assert.deepEqual(
      tabs?.options.flatMap(({ value, tone }) => (tone === 'fail' ? value : [])),
      ['nodes', 'guests', 'ha'],
    );
    assertIncludes(JSON.stringify(tiles), quorumLossMessages.downCount({ count: 1 }));
    assertIncludes(JSON.stringify(tiles), quorumLossMessages.mayBeDownCount({ count: 2 }));
  });

  it('shows the load of the responding node on its page, with the guests that are down', async () => {
    const { connection, clock, text } = await showNodePage({ ...buildFleet(), guests, resources });
    const percent = formatPercent(0.37);
    connection.change({ ...quorumLoss, nodes: [buildNode('pve1', { cpuRatio: 0.37 }), ...offline] });
    await clock.advance(1_000);
    assert.match(text(), messagePattern(nodePageMessages.cpuUsage, { percent }));
    assertIncludes(text(), quorumLossMessages.downCount({ count: 1 }));
  });

  it('explains only the states that occur in the guest table, and marks guests that were stopped', async () => {
    const { table } = await loseQuorum();
    const notices = JSON.stringify(table.grid.notices);
    const isExplained = (legend: string) => notices.includes(JSON.stringify(legend).slice(1, -1));
    const { downLegend, downOnNodeLegend, mayBeDownLegend } = guestTableMessages;
    assert.deepEqual([downLegend(), downOnNodeLegend(), mayBeDownLegend()].map(isExplained), [
      false,
      true,
      true,
    ]);
    assert.deepEqual(
      table.vmids.filter(
        (vmid) => statesIn(JSON.parse(table.cell(vmid, 'status')))[0]?.label === commonMessages.wasStopped(),
      ),
      [105, 106],
    );
  });

  it('shows no usage for a storage whose node is unreachable', async () => {
    const { model, change } = await loseQuorum();
    await change({
      storages: ['pve1', 'pve2'].map((node) =>
        buildStorage('local', { id: `storage:prod/${node}/local`, node, nodes: [node], usedRatio: 0.4 }),
      ),
    });
    const rows = storageTable(model, model.clusters(), false).rows.filter(({ id }) => id.endsWith('/local'));
    assert.deepEqual(
      rows.map(({ cells }) => cells.use?.ratio),
      [0.4, undefined],
    );
  });

  it('shows blocked I/O of Ceph as a current failure', async () => {
    const { model, clock, change, clusterPage } = await loseQuorum();
    const ceph = await readCeph({ checks: { OSDMAP_FLAGS: { message: 'pauserd,pausewr flag(s) set' } } });
    await change({
      clusters: quorumLoss.clusters.map((cluster) => ({ ...cluster, ceph })),
      storages: [buildStorage('ceph', { node: null, type: 'rbd', nodes: ['pve1', 'pve2', 'pve3'] })],
    });
    const row = storageTable(model, model.clusters(), false).rows.find(({ id }) => id.endsWith('ceph'));
    assert.equal(row?.tone, 'fail');
    assertIncludes(JSON.stringify(clusterPage().tiles?.at(-1)), '"tone":"fail"');
    assert.equal(clusterPage().tabs?.options.find(({ value }) => value === 'storage')?.tone, 'fail');
    assert.equal(new ClusterRowCache(model, clock).rows()[0]?.cells.ceph.key, toneRank.fail);
  });

  it('lists the guests that are down, and then those that may be, under the Down preset', async () => {
    const { table } = await loseQuorum();
    await table.send('preset', 'down');
    assert.deepEqual(table.vmids, [101, 102, 103]);
  });

  it('groups the guests in the tree by the state that their rows show', async () => {
    const { model, tree } = await loseQuorum();
    tree.guestGrouping = 'state';
    for (const id of [101, 102, 103, 106].map(guestId))
      assert.equal(tree.row(tree.parent(tree.rowOf(id)) ?? '')?.label, displayedState(model, id)?.label);
  });

  for (const [query, vmids] of Object.entries({ 'is:down': [101], 'is:outage': [101, 102, 103] }))
    it(`finds the same guests for ${query} in the search and in the table`, async () => {
      const { model, clock, table } = await loseQuorum();
      await table.send('filter', query);
      assert.deepEqual(table.vmids, vmids);
      assert.deepEqual(
        searchFleet(model, query, clock.now()).hits.map(({ id }) => id),
        vmids.map(guestId),
      );
    });

  it('counts the nodes and guests in the totals of the Overview as the row of the cluster shows them', async () => {
    const { model, clock } = await loseQuorum();
    const rows = new ClusterRowCache(model, clock).rows();
    const [, nodes, guests] = fleetTotals(model, rows).map((tile) => JSON.stringify(tile));
    assertIncludes(nodes ?? '', overviewMessages.withoutQuorumCount({ count: 1 }));
    assertIncludes(nodes ?? '', overviewMessages.unreachableCount({ count: 2 }));
    assertIncludes(guests ?? '', overviewMessages.downCount({ count: 1 }));
    assertIncludes(guests ?? '', quorumLossMessages.mayBeDownCount({ count: 2 }));
    assertIncludes(JSON.stringify(rows[0]?.cells.down), overviewMessages.downRange({ min: 1, max: 3 }));
    assert.deepEqual(rows[0]?.uncounted, { nodes: 0, guests: 3 });
  });

  it('follows the quorum in the tree and the table, although the record of the guest does not change', async () => {
    const { tree, table, change } = await loseQuorum();
    const shown = () => [
      tree.children('node:demo.prod/pve1').includes(guestId(104)),
      tree.children('node:demo.prod/pve2').includes(guestId(103)),
      statesIn(JSON.parse(table.cell(104, 'status')))[0]?.tone,
    ];
    tree.filter = { ...emptyFilter, problemsOnly: true };
    assert.deepEqual(shown(), [false, true, 'unknown']);
    await change({ nodes: [buildOfflineNode('pve1', builtAtMs)] });
    assert.deepEqual(shown(), [true, true, 'warn']);
    await change({ ...buildFleet(), guests, resources });
    assert.deepEqual(shown(), [false, false, 'ok']);
  });
});

describe('a view', () => {
  /** These files read guests only, count by membership, or add the related problems themselves. */
  const exceptions = [
    'src/ui/guest/guestStatusPart.ts',
    'src/ui/guestTable/',
    'src/ui/haStatus/haTables.ts',
    'src/ui/quorum/nodesWithoutQuorum.ts',
    'src/ui/search/search.ts',
    'src/ui/tree/branchRows.ts',
    'src/ui/tree/guestPairs.ts',
    'src/ui/tree/nodeRow.ts',
    'src/ui/tree/guestGroups.ts',
  ];

  it('reads the state of a record through displayedState.ts', () => {
    const direct = globSync('src/{ui,extension}/**/*.ts').filter((file) =>
      /\b(model|index(\(.*\))?)\.(state|health)\(|\btallies\b/.test(readFileSync(file, 'utf8')),
    );
    assert.ok(direct.length > 0);
    assert.deepEqual(
      direct.filter((file) => !exceptions.some((prefix) => file.startsWith(prefix))),
      [],
    );
  });
});
