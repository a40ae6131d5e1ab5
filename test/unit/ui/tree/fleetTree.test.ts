import assert from 'node:assert/strict';
import { describe, it } from 'mocha';
import { formatTimeWithSeconds } from '../../../../src/base/formatTime.ts';
import type { FleetRecords } from '../../../../src/contract/model/fleet.ts';
import type { StateView } from '../../../../src/contract/stateView.ts';
import { shortAlarmLabel } from '../../../../src/domain/alarms/alarmKinds.ts';
import { alarmMessages } from '../../../../src/domain/alarms/alarmMessages.ts';
import { connectivityAlarmMessages } from '../../../../src/domain/alarms/rules/connectivityAlarmMessages.ts';
import { dataProtectionAlarmMessages } from '../../../../src/domain/alarms/rules/dataProtectionAlarmMessages.ts';
import { guestAlarmMessages } from '../../../../src/domain/alarms/rules/guestAlarmMessages.ts';
import { nodeAlarmMessages } from '../../../../src/domain/alarms/rules/nodeAlarmMessages.ts';
import { quorumAlarmMessages } from '../../../../src/domain/alarms/rules/quorumAlarmMessages.ts';
import { recoveryMessages } from '../../../../src/domain/alarms/rules/recoveryMessages.ts';
import type { ModelConnection } from '../../../../src/domain/fleet/fleetModel.ts';
import { failureStateMessages } from '../../../../src/domain/states/failureStateMessages.ts';
import { failureToleranceMessages } from '../../../../src/domain/states/failureToleranceMessages.ts';
import { freshnessStateMessages } from '../../../../src/domain/states/freshnessStateMessages.ts';
import { guestStateMessages } from '../../../../src/domain/states/guestStateMessages.ts';
import { haResourceStateMessages } from '../../../../src/domain/states/haResourceStateMessages.ts';
import { nodeStateMessages } from '../../../../src/domain/states/nodeStateMessages.ts';
import { placementStateMessages } from '../../../../src/domain/states/placementStateMessages.ts';
import { quorumStateMessages } from '../../../../src/domain/states/quorumStateMessages.ts';
import { rollUpMessages } from '../../../../src/domain/states/rollUpMessages.ts';
import { stateMessages } from '../../../../src/domain/states/stateMessages.ts';
import { stateView } from '../../../../src/domain/states/states.ts';
import { storageStateMessages } from '../../../../src/domain/states/storageStateMessages.ts';
import { connectionErrorMessages } from '../../../../src/domain/text/connectionErrorMessages.ts';
import { storageLabel } from '../../../../src/domain/text/labels.ts';
import { haFieldMessages } from '../../../../src/ui/haStatus/haFieldMessages.ts';
import { commonMessages } from '../../../../src/ui/text/commonMessages.ts';
import { escapeMarkdown } from '../../../../src/ui/text/markdown.ts';
import { createFleetTree } from '../../../../src/ui/tree/fleetTree.ts';
import { emptyFilter } from '../../../../src/ui/tree/treeFilter.ts';
import { treeMessages } from '../../../../src/ui/tree/treeMessages.ts';
import type { FleetTree, TreeRow } from '../../../../src/ui/tree/treeRow.ts';
import { treeTooltipMessages } from '../../../../src/ui/tree/treeTooltipMessages.ts';
import {
  buildCluster,
  buildError,
  buildFleet,
  buildGroup,
  buildGuest,
  buildLrm,
  buildNode,
  buildOfflineNode,
  buildResource,
  buildRule,
  buildStorage,
  builtAtMs,
  joinFleets,
} from '../../../support/fleetBuilders.ts';
import { messagePattern } from '../../../support/messagePattern.ts';
import {
  assertIncludes,
  assertStartsWith,
  facts,
  headline,
  offlineHeadline,
  withVotes,
} from '../expectedTexts.ts';
import { type ModelFixture, onlyConnection, openModel } from '../support.ts';

interface TreeFixture extends ModelFixture {
  readonly tree: FleetTree;
  /** Returns the ids reported as changed since the last call. */
  readonly changedIds: () => (string | null)[];
}

async function openTree(
  fleets: Readonly<Record<string, Partial<FleetRecords> | null>>,
  kind: ModelConnection['kind'] = 'aggregator',
): Promise<TreeFixture> {
  const fixture = openModel(fleets, { kind });
  const tree = createFleetTree(fixture.model, fixture.clock);
  let ids: (string | null)[] = [];
  tree.onDidChange(({ rows }) => ids.push(...rows));
  await fixture.clock.advance(300);
  return {
    ...fixture,
    tree,
    changedIds: () => {
      const seen = ids;
      ids = [];
      return seen.sort();
    },
  };
}

/** Requests every row, as an editor does when the whole tree is expanded. */
function expandAll(tree: FleetTree, id: string | null = null): TreeRow[] {
  return tree.children(id).flatMap((child) => {
    const row = tree.row(child);
    assert.ok(row !== undefined, `${child} has no row`);
    assert.equal(row.id, child);
    assert.equal(tree.parent(child), id, `parent of ${child}`);
    return [row, ...expandAll(tree, child)];
  });
}

const lines = (rows: readonly TreeRow[]): string[] =>
  rows.map(({ label, fullDescription: text }) => (text === '' ? label : `${label} | ${text}`));

const guestCount = (count: number): string => commonMessages.guestCount({ count });
const healthy = facts(quorumStateMessages.quorate(), treeMessages.nodesOnline({ online: 3, total: 3 }));
const requestedStarted = treeMessages.requestedState({ state: 'started' });
const guestsUnknown = connectivityAlarmMessages.guestsUnknown({ count: 3 });
const wasQuorate = stateMessages.lastKnown({ state: withVotes(quorumStateMessages.quorate(), 3, 3) });
const tolerance = (text: string): string => treeMessages.accessibleTolerance({ tolerance: text });

describe('clusters tree', () => {
  it('counts unexpectedly stopped guests on the row of their node', async () => {
    const off = { haManaged: 'notManaged', status: 'stopped' } as const;
    const guests = [201, 202, 203].map((vmid) => buildGuest(vmid, off));
    const cluster = { unexpectedStops: [{ vmid: 201, sinceMs: builtAtMs }], missedStarts: [202] };
    const fixture = await openTree({ demo: { ...buildFleet('prod', cluster), guests } });
    const { tree } = fixture;
    const node = 'node:demo.prod/pve1';
    const badges = () => [node, ...tree.children(node)].map((id) => tree.row(id)?.badgeLetter !== null);
    assert.deepEqual(badges(), [true, true, true, false]);
    assert.equal(tree.row('guest:demo.prod/202')?.fullDescription, guestStateMessages.notStartedAtBoot());
    onlyConnection(fixture).change({ clusters: [buildCluster('prod')] });
    await fixture.clock.advance(300);
    assert.deepEqual(badges(), [false, false, false, false]);
    assert.equal(tree.row(node)?.description, facts(guestCount(3), treeMessages.master()));
  });

  it('shows an alarm on the row of an otherwise healthy node until it ends', async () => {
    const cluster = { certificateExpiryMs: builtAtMs - 43_200_000, certificateNode: 'pve2' };
    const fixture = await openTree({ demo: buildFleet('prod', cluster) });
    const row = () => fixture.tree.row('node:demo.prod/pve2') ?? assert.fail();
    const condition = dataProtectionAlarmMessages.certificateExpired({ age: '12h' });
    const subject = dataProtectionAlarmMessages.certificate({ node: 'pve2' });
    assert.deepEqual(
      [row().tone, row().badgeLetter, row().description],
      ['fail', 'E', shortAlarmLabel('certificateExpiry')],
    );
    assertIncludes(
      (await fixture.tree.tooltip(row().id)).markdown,
      escapeMarkdown(headline(condition, { subject })),
    );
    const impact = dataProtectionAlarmMessages.certificateRejected();
    assertStartsWith(
      row().accessibleLabel,
      `pve2, ${commonMessages.node()}, ${headline(condition, { subject, impact })}`,
    );
    onlyConnection(fixture).change({ clusters: [buildCluster('prod')] });
    await fixture.clock.advance(300);
    assert.equal(row().tone, 'ok');
  });

  it('lists storages with their usage and ignores reports from offline nodes', async () => {
    const storages = [
      buildStorage('local-lvm', { usedRatio: 0.93 }),
      buildStorage('local-lvm', { node: 'pve3', unresponsiveNodes: ['pve3'], usedRatio: null }),
      buildStorage('nas', { node: null, unresponsiveNodes: ['pve2', 'pve3'] }),
    ];
    const fixture = await openTree({ demo: { ...buildFleet('prod'), storages } });
    const rows = () =>
      lines(fixture.tree.children('cat:demo.prod/storages').flatMap((id) => fixture.tree.row(id) ?? []));
    const localOn = (node: string): string => storageLabel({ name: 'local-lvm', node });
    assert.deepEqual(rows(), [
      `${localOn('pve1')} | ${storageStateMessages.full({ percent: '93%' })}`,
      `${localOn('pve3')} | ${storageStateMessages.unavailable()}`,
      `nas | ${facts(storageStateMessages.unavailableOnNodes({ nodes: 'pve2, pve3' }), treeMessages.shared())}`,
    ]);
    const local = fixture.tree.row('storage:demo.prod/local-lvm@pve1');
    assert.equal(local?.tone, 'warn');
    assertIncludes(
      local?.accessibleLabel,
      storageStateMessages.freeSpace({ free: '72 GiB', total: '1 TiB' }),
    );
    onlyConnection(fixture).change({ nodes: [buildOfflineNode('pve3', builtAtMs)] });
    await fixture.clock.advance(300);
    assertStartsWith(rows()[2], `nas | ${storageStateMessages.unavailableOnNodes({ nodes: 'pve2' })} ·`);
    assertIncludes(
      (await fixture.tree.tooltip('storage:demo.prod/local-lvm@pve3')).markdown,
      escapeMarkdown(storageStateMessages.nodesOffline({ count: 1 })),
    );
  });

  it('does not count a storage on a degraded pool as unavailable', async () => {
    const storages = [buildStorage('tank', { poolHealth: 'DEGRADED' })];
    const { tree } = await openTree({ demo: { ...buildFleet('prod'), storages } });
    assert.equal(
      tree.row('cat:demo.prod/storages')?.description,
      facts('1', `1 ${rollUpMessages.unhealthy()}`),
    );
  });

  it('lists guests under their nodes, with an icon on every row and green for running', async () => {
    const { tree } = await openTree({ demo: buildFleet('prod') });
    const rows = expandAll(tree);
    const running = guestStateMessages.running();
    assert.deepEqual(lines(rows), [
      `prod | ${healthy}`,
      `${treeMessages.nodes()} | 3`,
      `pve1 | ${facts(guestCount(2), treeMessages.master())}`,
      `guest-101 (VM 101) | ${facts(running, treeMessages.haManaged())}`,
      `guest-103 (VM 103) | ${running}`,
      `pve2 | ${guestCount(1)}`,
      `guest-102 (VM 102) | ${facts(running, treeMessages.haManaged())}`,
      `pve3 | ${nodeStateMessages.online()}`,
      `${treeMessages.haRules()} | 1`,
      `db-apart | ${facts(placementStateMessages.keepSeparate(), treeMessages.resourceCount({ count: 2 }))}`,
      `${treeMessages.haResources()} | 2`,
      `guest-101 (VM 101) | ${'pve1'}`,
      `guest-102 (VM 102) | ${'pve2'}`,
    ]);
    for (const { id, tone, icon, badgeLetter } of rows) {
      assert.deepEqual([tone, badgeLetter], [/^(cat|rule):/.test(id) ? 'neutral' : 'ok', null], id);
      assert.notEqual(icon, null, id);
    }
    assert.equal(tree.description, '');
    assert.deepEqual(tree.badge, { count: 0, tooltip: '' });
  });

  it('shows a healthy standalone node in green, but not one whose guests cannot be read', async () => {
    const standalone = { mode: 'standalone', quorum: { state: 'standalone' } } as const;
    const failed = { resources: { state: 'failed', error: buildError() } } as const;
    const { tree } = await openTree({
      one: buildFleet('edge', standalone),
      two: buildFleet('edge', { ...standalone, sections: failed }),
    });
    const { tone, description } = tree.row('cluster:one.edge') ?? assert.fail();
    assert.deepEqual([tone, description], ['ok', quorumStateMessages.standalone()]);
    assert.notEqual((tree.row('cluster:two.edge') ?? assert.fail()).tone, 'ok');
  });

  it('lists the guests of a standalone node directly below it, next to a row with its actions', async () => {
    const edge = buildFleet('prod', { name: 'pve1', mode: 'standalone', quorum: { state: 'standalone' } });
    const fixture = await openTree({
      demo: {
        clusters: edge.clusters,
        nodes: [buildNode('pve1')],
        guests: [buildGuest(100, { node: 'pve1' })],
      },
    });
    const { tree } = fixture;
    assert.equal(expandAll(tree).filter(({ label }) => label === 'pve1').length, 1);
    assert.match(tree.row('node:demo.prod/pve1')?.contextValue ?? '', /^node/);
    assert.deepEqual(tree.children('node:demo.prod/pve1'), []);
    onlyConnection(fixture).change({ guests: [buildGuest(101, { node: 'pve1' })] });
    await fixture.clock.advance(300);
    assert.deepEqual(tree.children('cluster:demo.prod').slice(-2), [
      'guest:demo.prod/100',
      'guest:demo.prod/101',
    ]);
    assert.equal(tree.parent('guest:demo.prod/101'), 'cluster:demo.prod');
  });

  it('neither adds nor moves a row during an incident if it is sorted by name', async () => {
    const fixture = await openTree({ demo: joinFleets(buildFleet('prod'), buildFleet('lab')) });
    const { tree } = fixture;
    tree.clusterOrder = 'name';
    const before = expandAll(tree).map(({ id }) => id);
    onlyConnection(fixture).change({
      nodes: [buildOfflineNode('pve2', builtAtMs - 42_000)],
      resources: [buildResource(102, { node: 'pve2', state: 'error' })],
    });
    await fixture.clock.advance(300);
    assert.deepEqual(
      expandAll(tree).map(({ id }) => id),
      before,
    );
    assert.equal(tree.description, '');
    assert.equal(tree.row('cluster:demo.prod')?.description, offlineHeadline('pve2', 1));
    assert.equal(
      tree.row('node:demo.prod/pve2')?.description,
      facts(nodeStateMessages.offline(), guestCount(1)),
    );
    assertIncludes(
      (await tree.tooltip('cluster:demo.prod')).markdown,
      escapeMarkdown(recoveryMessages.calculating({ count: 1 })),
    );
    for (const id of ['ha:demo.prod/vm:102', 'guest:demo.prod/102']) {
      const row = tree.row(id);
      assert.deepEqual([row?.badgeLetter, row?.icon], ['E', 'error']);
      assert.match(row?.contextValue ?? '', /^ha\+error\b/);
      assert.deepEqual(row?.open, { kind: 'guest', guestId: 'guest:demo.prod/102' });
    }
    assert.deepEqual(tree.badge, { count: 1, tooltip: offlineHeadline('pve2', 1, { cluster: 'prod' }) });
  });

  it('moves a migrated guest to its new node', async () => {
    const fixture = await openTree({ demo: buildFleet('prod') });
    expandAll(fixture.tree);
    onlyConnection(fixture).change({ guests: [buildGuest(103, { node: 'pve3', haManaged: 'notManaged' })] });
    await fixture.clock.advance(300);
    assert.deepEqual(fixture.changedIds(), ['node:demo.prod/pve1', 'node:demo.prod/pve3']);
    assert.deepEqual(fixture.tree.children('node:demo.prod/pve1'), ['guest:demo.prod/101']);
    assert.deepEqual(fixture.tree.children('node:demo.prod/pve3'), ['guest:demo.prod/103']);
    assert.equal(fixture.tree.row('node:demo.prod/pve3')?.collapsible, 'collapsed');
  });

  it('keeps listing the guests of a node that is no longer reported', async () => {
    const fixture = await openTree({ demo: buildFleet('prod') });
    const parentOfGuest = () => {
      assert.ok(expandAll(fixture.tree).some(({ id }) => id === 'guest:demo.prod/102'));
      return fixture.tree.parent('guest:demo.prod/102');
    };
    parentOfGuest();
    onlyConnection(fixture).change({}, ['node:prod/pve2']);
    await fixture.clock.advance(300);
    assert.equal(parentOfGuest(), 'cat:demo.prod/guests/node/pve2');
    onlyConnection(fixture).change({ nodes: [buildNode('pve2')] });
    await fixture.clock.advance(300);
    assert.equal(parentOfGuest(), 'node:demo.prod/pve2');
  });

  it('includes failure tolerance in the accessible label', async () => {
    const fixture = await openTree({ demo: buildFleet('prod') });
    const id = 'cluster:demo.prod';
    const row = () => fixture.tree.row(id);
    const failure = failureToleranceMessages.notTolerated.message({
      failures: failureToleranceMessages.noEligibleNode({ node: 'pve3', count: 2 }),
    });
    const withBadge = (state: StateView, badge: string) => ({
      ...state,
      badge,
      shortBadge: badge,
      details: [],
    });
    const pass = withBadge(
      stateView(failureToleranceMessages.tolerated, 'ok', 'pass', ''),
      failureToleranceMessages.toleratedBadge(),
    );
    const no = withBadge(
      stateView(failure, 'warn', 'warning', ''),
      failureToleranceMessages.guestsDownBadge({ count: 2, node: 'pve3' }),
    );
    row();
    fixture.model.setFailureTolerance(id, pass);
    await fixture.clock.advance(300);
    assert.equal(row()?.description, healthy);
    assertIncludes(row()?.accessibleLabel, tolerance(pass.label));
    fixture.model.setFailureTolerance(id, no);
    await fixture.clock.advance(300);
    assert.equal(row()?.description, healthy);
    onlyConnection(fixture).change({ resources: [buildResource(102, { node: 'pve2', state: 'error' })] });
    await fixture.clock.advance(300);
    assert.equal(row()?.description, `guest-102 ${guestAlarmMessages.inError()}`);
    assertIncludes(row()?.accessibleLabel, tolerance(no.label));
    onlyConnection(fixture).change({ clusters: [buildCluster('prod', { quorum: { state: 'unknown' } })] });
    await fixture.clock.advance(300);
    assertIncludes(row()?.accessibleLabel, tolerance(commonMessages.unknown()));
    assert.ok([pass, no].every(({ badge }) => row()?.description.includes(badge) === false));
  });

  it('shows the LRM status without its timestamp, and parses a very long one quickly', async () => {
    const lrmOf = (rawStatus: string) => ({ lrm: buildLrm({ rawStatus }) });
    const nodes = [
      buildNode('pve1', lrmOf('pve1 (active, watchdog active, Fri Jan  2 10:00:00 2026)')),
      buildNode('pve2', lrmOf('('.repeat(900_000))),
    ];
    const { tree } = await openTree({ demo: { ...buildFleet('prod'), nodes } });
    expandAll(tree);
    const hoverOf = async (node: string) => JSON.stringify(await tree.tooltip(`node:demo.prod/${node}`));
    assert.match(await hoverOf('pve1'), /active, watchdog active(?!,)/);
    assert.match(await hoverOf('pve2'), messagePattern(haFieldMessages.lrm));
  });

  it('shows a returning node as rejoining HA in every row and tooltip', async () => {
    const fixture = await openTree({
      demo: {
        ...buildFleet('prod'),
        nodes: [
          buildNode('pve1'),
          buildNode('pve2', { haState: 'unknown', lrm: buildLrm({ state: 'unresponsive' }) }),
        ],
      },
    });
    const rows = expandAll(fixture.tree);
    const rejoining = nodeStateMessages.rejoining();
    const row = rows.find(({ id }) => id === 'node:demo.prod/pve2');
    assert.equal(row?.fullDescription, facts(rejoining, guestCount(1)));
    assert.equal(
      row?.accessibleLabel,
      [
        'pve2',
        commonMessages.node(),
        rejoining,
        guestCount(1),
        commonMessages.toneWarning(),
        treeMessages.accessibleCluster({ cluster: 'prod' }),
      ].join(', '),
    );
    assert.deepEqual([row?.tone, row?.badgeLetter, row?.contextValue], ['warn', 'W', 'node']);
    assert.equal(rows[0]?.description, headline(nodeAlarmMessages.rejoining(), { subject: 'pve2' }));
    assert.equal(fixture.tree.row('cat:demo.prod/nodes')?.description, `2 · 1 ${rollUpMessages.rejoining()}`);
    assertStartsWith((await fixture.tree.tooltip('node:demo.prod/pve2')).markdown, `**pve2**: ${rejoining}`);
    // The timestamp is omitted because it is in the node's time zone.
    assertIncludes(
      (await fixture.tree.tooltip('node:demo.prod/pve2')).markdown,
      `- ${haFieldMessages.lrm()}: active, watchdog active\n`,
    );
    onlyConnection(fixture).change({ nodes: [buildNode('pve2')] });
    await fixture.clock.advance(300);
    assert.equal(fixture.tree.row('node:demo.prod/pve2')?.tone, 'ok');
  });

  it('marks all rows except nodes as stale without quorum', async () => {
    const { tree } = await openTree({
      demo: buildFleet('prod', { quorum: { state: 'notQuorate', votes: 1, margin: -1 } }),
    });
    const [cluster, ...rows] = expandAll(tree).filter(({ id }) => !/^node:|\/nodes$/.test(id));
    const noQuorum = quorumAlarmMessages.noQuorumWithVotes({
      votes: quorumStateMessages.votesOfExpected({ votes: 1, expected: 3 }),
    });
    assert.deepEqual([cluster?.description, cluster?.badgeLetter], [noQuorum, 'E']);
    assertIncludes(cluster?.accessibleLabel, alarmMessages.guestsAtRisk({ count: 3 }));
    assertIncludes(cluster?.accessibleLabel, treeMessages.reportedBy({ node: 'pve1' }));
    assert.deepEqual([...new Set(rows.map(({ tone }) => tone))], ['unknown']);
    for (const { id, fullDescription } of rows)
      assert.match(
        fullDescription,
        messagePattern(id.startsWith('cat:') ? treeMessages.lastKnown : stateMessages.lastKnown),
      );
    assert.ok(rows.every(({ badgeLetter }) => badgeLetter === 'S'));
  });

  it('keeps the rows of an unreachable cluster and shows their age', async () => {
    const fixture = await openTree({ demo: buildFleet('prod') });
    const before = expandAll(fixture.tree).map(({ id }) => id);
    await fixture.clock.advance(134_000);
    const [cluster, ...rows] = expandAll(fixture.tree);
    assert.equal(cluster?.description, headline(connectivityAlarmMessages.noData(), { age: '2m' }));
    assert.equal(cluster?.badgeLetter, 'E');
    assert.deepEqual([cluster?.id, ...rows.map(({ id }) => id)], before);
    assertIncludes(cluster?.accessibleLabel, wasQuorate);
    assert.deepEqual(fixture.tree.badge, {
      count: 1,
      tooltip: headline(connectivityAlarmMessages.noData(), { cluster: 'prod', impact: guestsUnknown }),
    });
  });

  it('explains why a branch is empty or incomplete', async () => {
    const error = buildError();
    const of = async (overrides: Parameters<typeof buildCluster>[1]) => {
      const { tree } = await openTree({
        demo: { clusters: [buildCluster('prod', overrides)], nodes: [buildNode()] },
      });
      return lines(expandAll(tree));
    };
    assert.doesNotMatch((await of({})).join(), /HA/);
    const old = await of({
      placementModel: 'unknown',
      sections: { haRules: { state: 'unsupported' }, haResources: { state: 'notLoaded' } },
    });
    assert.ok(old.includes(treeMessages.categoryNotSupported({ category: treeMessages.haRules() })));
    assert.ok(old.includes(treeMessages.categoryNotReported({ category: treeMessages.haResources() })));
    assert.ok(!old.includes(treeMessages.noHaResources()));
    const failed = await of({ sections: { status: { state: 'failed', error } } });
    assert.ok(
      failed.some((line) =>
        messagePattern(treeMessages.categoryNoResponseSince, {
          category: treeMessages.nodes(),
          time: /\d\d:\d\d/,
        }).test(line),
      ),
    );
  });

  it('offers a retry after a failed read', async () => {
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
            sections: { status: { state: 'notLoaded' } },
          }),
        ],
      },
    });
    assert.deepEqual(lines(expandAll(tree)), [
      `prod | ${freshnessStateMessages.loading()}`,
      treeMessages.loadingNodes(),
    ]);
  });

  it('does not mark a cluster as stale if it was never loaded', async () => {
    const freshness = { lastSuccessMs: null, consecutiveFailures: 1, error: buildError() };
    const { tree } = await openTree({
      demo: { clusters: [buildCluster('prod', { freshness, quorum: { state: 'unknown' } })] },
    });
    const row = tree.row('cluster:demo.prod');
    assert.deepEqual([row?.description, row?.badgeLetter], [connectivityAlarmMessages.unreachable(), 'E']);
    assert.doesNotMatch(row?.accessibleLabel ?? '', messagePattern(treeMessages.accessibleStale));
  });

  it("shows groups, rules or both, depending on the cluster's placement model", async () => {
    const categories = async (placementModel: 'groups' | 'rules' | 'both') => {
      const { tree } = await openTree({
        demo: { ...buildFleet('prod', { placementModel }), groups: [buildGroup()] },
      });
      return tree.children('cluster:demo.prod').map((id) => id.split('/').at(-1));
    };
    assert.deepEqual(await categories('groups'), ['nodes', 'groups', 'resources']);
    assert.deepEqual(await categories('rules'), ['nodes', 'rules', 'resources']);
    assert.deepEqual(await categories('both'), ['nodes', 'groups', 'rules', 'resources']);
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

  it('truncates the guests of a large node', async () => {
    const guests = Array.from({ length: 2_300 }, (_, n) =>
      buildGuest(1_000 + n, { node: n < 1_200 ? 'pve1' : 'pve2' }),
    );
    const { tree } = await openTree({ demo: { ...buildFleet('prod'), guests } });
    const node = 'node:demo.prod/pve1';
    assertStartsWith(tree.row(node)?.description, guestCount(1_200));
    assert.equal(tree.children(node).length, 1_001);
    const more = tree.children(node).at(-1) ?? '';
    assert.equal(tree.row(more)?.label, treeMessages.moreRows({ count: 200 }));
    assert.equal(tree.parent(more), node);
    tree.pinRow('guest:demo.prod/2199');
    assert.ok(tree.children(node).includes('guest:demo.prod/2199'));
  });

  it('distinguishes clusters with the same name on two connections', async () => {
    const { tree } = await openTree({ left: buildFleet('prod'), right: buildFleet('prod') });
    assert.deepEqual(
      tree.children(null).map((id) => tree.row(id)?.label),
      ['prod (left)', 'prod (right)'],
    );
    const ids = expandAll(tree).map(({ id }) => id);
    assert.equal(new Set(ids).size, ids.length);
  });

  it('shows a failing connection as its own row next to the other clusters', async () => {
    const fixture = await openTree({ prod: buildFleet('prod'), 'dr-site': null });
    fixture.connections['dr-site']?.setState({ kind: 'halted', error: buildError({ code: 'unauthorized' }) });
    await fixture.clock.advance(300);
    assert.deepEqual(fixture.tree.children(null), ['cluster:prod.prod', 'connection:dr-site']);
    const row = fixture.tree.row('connection:dr-site');
    assert.deepEqual(
      [row?.description, row?.badgeLetter, row?.icon],
      [failureStateMessages.keyRejected(), 'E', 'key'],
    );
    assert.match(row?.contextValue ?? '', /^connection\b.*\+key/);
    assert.deepEqual(fixture.tree.badge, {
      count: 1,
      tooltip: headline(failureStateMessages.keyRejected(), {
        cluster: 'dr-site',
        impact: connectivityAlarmMessages.clustersNotMonitored(),
      }),
    });
    assertIncludes(
      (await fixture.tree.tooltip('connection:dr-site')).markdown,
      escapeMarkdown(connectionErrorMessages.keyRejected()),
    );
  });

  it('omits the lockout countdown from the accessible label', async () => {
    const fixture = await openTree({ 'dr-site': null });
    const retryAtMs = fixture.clock.now() + 252_000;
    fixture.connections['dr-site']?.setState({
      kind: 'waiting',
      retryAtMs,
      error: buildError({ code: 'lockedOut' }),
    });
    await fixture.clock.advance(1_000);
    const row = fixture.tree.row('connection:dr-site');
    const lockedOut = failureStateMessages.lockedOut();
    assert.equal(
      row?.fullDescription,
      facts(failureStateMessages.withRetryTime({ state: lockedOut, duration: '4m 11s' })),
    );
    assert.equal(
      row?.accessibleLabel,
      ['dr-site', lockedOut, treeMessages.connection(), commonMessages.toneWarning()].join(', '),
    );
    assertIncludes(
      (await fixture.tree.tooltip('connection:dr-site')).markdown,
      `\n${escapeMarkdown(connectionErrorMessages.lockedOut())}`,
    );
  });

  const refuseToken = async (fixture: TreeFixture): Promise<void> => {
    const [cluster] = buildFleet('prod').clusters;
    assert.ok(cluster);
    const error = buildError({ code: 'unauthorized' });
    fixture.connections.prod?.change({
      clusters: [{ ...cluster, freshness: { ...cluster.freshness, consecutiveFailures: 1, error } }],
    });
    await fixture.clock.advance(300);
  };

  it('does not offer to update a token that is stored on the server', async () => {
    const fixture = await openTree({ prod: buildFleet('prod') });
    await refuseToken(fixture);
    assert.equal(fixture.tree.row('cluster:prod.prod')?.contextValue, 'cluster+stale');
  });

  it('offers to update a rejected token and keeps the rows of the cluster', async () => {
    const fixture = await openTree({ prod: buildFleet('prod') }, 'proxmox');
    const before = expandAll(fixture.tree).length;
    await refuseToken(fixture);
    const row = fixture.tree.row('cluster:prod.prod');
    assert.ok(row?.description?.startsWith(failureStateMessages.tokenRejected()));
    assert.match(row?.contextValue ?? '', /^cluster\+stale\+key\b/);
    assert.equal(row?.badgeLetter, 'E');
    assert.equal(expandAll(fixture.tree).length, before);
  });

  it('shows no connection row for an outage shorter than 10s', async () => {
    const fixture = await openTree({ prod: buildFleet('prod') });
    onlyConnection(fixture).setState({
      kind: 'waiting',
      error: buildError({ sinceMs: fixture.clock.now() }),
      retryAtMs: fixture.clock.now() + 2_000,
    });
    await fixture.clock.advance(5_000);
    assert.deepEqual(fixture.tree.children(null), ['cluster:prod.prod']);
    await fixture.clock.advance(11_000);
    assert.deepEqual(fixture.tree.children(null), ['cluster:prod.prod', 'connection:prod']);
  });

  it('escapes markup and control characters in names', async () => {
    const name = '**b** [x](command:rm) <img src=x> $(zap) | \u202e\u0007 https://evil.example';
    const fixture = await openTree({
      demo: {
        ...buildFleet('prod'),
        guests: [buildGuest(101, { name })],
        resources: [buildResource(101, { name, comment: name, state: 'error' })],
        rules: [buildRule('r', { comment: name, errors: { [name]: [name] } })],
      },
    });
    const rows = expandAll(fixture.tree);
    for (const { label, description, accessibleLabel } of rows)
      assert.doesNotMatch(`${label}${description}${accessibleLabel}`, /[\p{Cc}\p{Cf}]/u);
    const row = rows.find(({ id }) => id === 'ha:demo.prod/vm:101');
    assert.ok([...(row?.label ?? '')].length <= 'VM 101 ()'.length + 60);
    for (const { id } of rows) {
      const { markdown } = await fixture.tree.tooltip(id);
      assert.doesNotMatch(markdown, /\]\(command|<img|\$\(zap\)|https:\/\/evil/, id);
    }
    assert.match((await fixture.tree.tooltip('ha:demo.prod/vm:101')).markdown, /&#36;\\\(zap\\\)/);
  });

  it('gives every row an accessible label', async () => {
    const fixture = await openTree({
      demo: {
        ...buildFleet('prod'),
        resources: [buildResource(105, { name: 'db-01', state: 'error', node: 'pve2' })],
      },
    });
    const rows = expandAll(fixture.tree);
    assert.ok(rows.every(({ accessibleLabel }) => accessibleLabel !== ''));
    assert.equal(
      fixture.tree.row('ha:demo.prod/vm:105')?.accessibleLabel,
      [
        'db-01 (VM 105)',
        treeMessages.haResource(),
        haResourceStateMessages.error(),
        'pve2',
        requestedStarted,
        commonMessages.toneCritical(),
        treeMessages.accessibleCluster({ cluster: 'prod' }),
      ].join(', '),
    );
  });

  it('shows the explanation, next step, details and data source in a tooltip', async () => {
    const { tree } = await openTree({
      demo: {
        ...buildFleet('prod'),
        resources: [buildResource(105, { state: 'error', maxRestart: 0, maxRelocate: null })],
      },
    });
    const { markdown } = await tree.tooltip('ha:demo.prod/vm:105');
    const time = formatTimeWithSeconds(builtAtMs);
    for (const part of [
      escapeMarkdown(haResourceStateMessages.errorExplanation()),
      `**${treeTooltipMessages.nextStep()}:** ${escapeMarkdown(haResourceStateMessages.errorNextStep())}`,
      `- ${haFieldMessages.maxRestart()}: 0\n- ${haFieldMessages.maxRelocate()}: ${commonMessages.unknown()}`,
      escapeMarkdown(treeTooltipMessages.updatedAtFromNode({ time, node: 'pve1' })),
      escapeMarkdown(treeTooltipMessages.viaConnection({ connection: 'demo' })),
    ])
      assertIncludes(markdown, part);
  });

  it("marks a group's missing settings in its row and tooltip", async () => {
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
    const order = placementStateMessages.unknownPriority({
      nodes: placementStateMessages.pair({ first: 'pve1', second: 'pve2' }),
    });
    assert.equal(
      tree.row('group:demo.prod/db')?.fullDescription,
      facts(placementStateMessages.onlyOrPreferNodes({ nodes: order }), treeMessages.failbackNotReported()),
    );
    assertIncludes(
      (await tree.tooltip('group:demo.prod/db')).markdown,
      [
        `- ${commonMessages.nodes()}: pve1\\:2, pve2\\:${treeTooltipMessages.invalidPriority()}`,
        `- ${haFieldMessages.restricted()}: ${commonMessages.unknown()}`,
        `- ${haFieldMessages.failback()}: ${commonMessages.unknown()}`,
      ].join('\n'),
    );
  });

  it('tags demo rows so that their menu offers the demo commands', async () => {
    const { tree } = await openTree(
      { demo: { ...buildFleet('prod'), nodes: [buildNode('pve1'), buildOfflineNode('pve2', builtAtMs)] } },
      'demo',
    );
    assert.match(tree.row('node:demo.prod/pve1')?.contextValue ?? '', /^node\b.*\+demo(?!.*\+lost)/);
    assert.match(tree.row('node:demo.prod/pve2')?.contextValue ?? '', /^node\b.*\+lost.*\+demo/);
  });
});

describe('tree updates', () => {
  it('are empty if nothing visible changed', async () => {
    const fixture = await openTree({ demo: buildFleet('prod') });
    expandAll(fixture.tree);
    onlyConnection(fixture).change({
      resources: [buildResource(101, { rawStatus: 'other text', maxRestart: 3 })],
      clusters: [buildCluster('prod', { freshness: { lastSuccessMs: builtAtMs + 100 } })],
    });
    await fixture.clock.advance(300);
    assert.deepEqual(fixture.changedIds(), []);
  });

  it('include exactly the rows that changed', async () => {
    const fixture = await openTree({ demo: buildFleet('prod') });
    expandAll(fixture.tree);
    onlyConnection(fixture).change({ resources: [buildResource(101, { state: 'migrate' })] });
    await fixture.clock.advance(300);
    assert.deepEqual(fixture.changedIds(), [
      'cat:demo.prod/resources',
      'guest:demo.prod/101',
      'ha:demo.prod/vm:101',
    ]);
  });

  it('include a moved resource and its violated rule', async () => {
    const fixture = await openTree({ demo: buildFleet('prod') });
    expandAll(fixture.tree);
    onlyConnection(fixture).change({ resources: [buildResource(102, { node: 'pve1' })] });
    await fixture.clock.advance(300);
    assert.deepEqual(fixture.changedIds(), [
      'cat:demo.prod/rules',
      'cluster:demo.prod',
      'ha:demo.prod/vm:102',
      'rule:demo.prod/db-apart',
    ]);
  });

  it('include the branch when a row is added or removed', async () => {
    const fixture = await openTree({ demo: buildFleet('prod') });
    expandAll(fixture.tree);
    onlyConnection(fixture).change({ guests: [buildGuest(104, { haManaged: 'notManaged' })] });
    await fixture.clock.advance(300);
    assert.deepEqual(fixture.changedIds(), ['node:demo.prod/pve1']);
    assert.ok(fixture.tree.children('node:demo.prod/pve1').includes('guest:demo.prod/104'));
    onlyConnection(fixture).change({}, ['guest:prod/104']);
    await fixture.clock.advance(300);
    assert.deepEqual(fixture.changedIds(), ['node:demo.prod/pve1']);
    assert.equal(fixture.tree.row('guest:demo.prod/104'), undefined);
  });

  it('include the node of a local storage that has filled up', async () => {
    const fixture = await openTree({ demo: { ...buildFleet('prod'), storages: [buildStorage('tank')] } });
    const { tree } = fixture;
    expandAll(tree);
    onlyConnection(fixture).change({ storages: [buildStorage('tank', { usedRatio: 0.99 })] });
    await fixture.clock.advance(300);
    assert.equal(tree.row('node:demo.prod/pve1')?.tone, 'fail');
  });

  it('skip rows that were never expanded', async () => {
    const fixture = await openTree({ demo: buildFleet('prod') });
    for (const id of fixture.tree.children(null)) fixture.tree.row(id);
    onlyConnection(fixture).change({ guests: [buildGuest(103, { status: 'stopped' })] });
    await fixture.clock.advance(300);
    assert.deepEqual(fixture.changedIds(), []);
  });

  it('include the roots when a cluster is added', async () => {
    const fixture = await openTree({ demo: buildFleet('prod') });
    expandAll(fixture.tree);
    onlyConnection(fixture).change(buildFleet('lab'));
    await fixture.clock.advance(300);
    assert.ok(fixture.changedIds().includes(null));
  });

  it('do not redraw a node when its load changes or time passes', async () => {
    const fixture = await openTree({
      demo: {
        ...buildFleet('prod', { freshness: { intervalMs: 600_000 } }),
        nodes: [buildNode('pve1'), buildOfflineNode('pve2', builtAtMs), buildNode('pve3')],
      },
    });
    expandAll(fixture.tree);
    onlyConnection(fixture).change({ nodes: [buildNode('pve1', { cpuRatio: 0.7 })] });
    await fixture.clock.advance(5_300);
    assert.deepEqual(fixture.changedIds(), []);
  });

  const scenarios: Record<string, Partial<FleetRecords>> = {
    'an offline node': { nodes: [buildOfflineNode('pve2', builtAtMs)] },
    'a resource in error': { resources: [buildResource(101, { state: 'error' })] },
    'an unreachable cluster': {
      clusters: [buildCluster('prod', { freshness: { consecutiveFailures: 3, error: buildError() } })],
    },
  };
  for (const [scenario, records] of Object.entries(scenarios))
    for (const isAcknowledged of [false, true])
      it(`redraw parent rows at most once a minute for ${scenario}${isAcknowledged ? ' (acknowledged)' : ''}`, async () => {
        const fixture = await openTree({ demo: buildFleet('prod', { freshness: { intervalMs: 600_000 } }) });
        const { tree, model, clock } = fixture;
        expandAll(tree);
        onlyConnection(fixture).change(records);
        await clock.advance(300);
        if (isAcknowledged) model.alarms.acknowledgements.add(model.alarms.all(), 'mira', clock.now());
        await clock.advance(300);
        expandAll(tree);
        fixture.changedIds();
        const redrawnParents: (string | null)[] = [];
        for (let second = 0; second < 150; second += 1) {
          await clock.advance(1_000);
          redrawnParents.push(...fixture.changedIds().filter((id) => tree.children(id).length > 0));
        }
        assert.ok(redrawnParents.length <= 2, redrawnParents.join());
      });

  it('include every visible row of a cluster that lost quorum, and move it only if sorted by severity', async () => {
    const fixture = await openTree({ demo: joinFleets(buildFleet('prod'), buildFleet('lab')) });
    fixture.tree.clusterOrder = 'name';
    const shown = expandAll(fixture.tree).map(({ id }) => id);
    onlyConnection(fixture).change({
      clusters: [buildCluster('prod', { quorum: { state: 'notQuorate', margin: -1 } })],
    });
    await fixture.clock.advance(300);
    assert.deepEqual(
      fixture.changedIds().filter((id) => id !== null),
      shown.filter((id) => id.includes('demo.prod')).sort(),
    );
    assert.deepEqual(fixture.tree.children(null), ['cluster:demo.lab', 'cluster:demo.prod']);
    fixture.tree.clusterOrder = 'severity';
    assert.deepEqual(fixture.changedIds(), [null]);
    assert.deepEqual(fixture.tree.children(null), ['cluster:demo.prod', 'cluster:demo.lab']);
  });
});

describe('the tree filter', () => {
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

  it('matches all terms against names, ids, nodes, tags and the cluster', async () => {
    const { tree } = await openTree({ demo: fleet() });
    const found = (text: string) => {
      tree.filter = { ...emptyFilter, text };
      return expandAll(tree)
        .map(({ id }) => id)
        .filter((id) => /^(guest|ha|node|rule):/.test(id));
    };
    const database = ['node:demo.prod/pve1', 'guest:demo.prod/102', 'ha:demo.prod/vm:102'];
    assert.deepEqual(found('DB-01'), database);
    assert.deepEqual(found('core prod'), database);
    assert.deepEqual(found('9000'), ['node:demo.prod/pve1', 'guest:demo.prod/9000']);
    assert.deepEqual(found('nothing-like-it'), []);
    assert.deepEqual(lines(expandAll(tree)), [treeMessages.noMatches()]);
  });

  it("is described next to the view's title", async () => {
    const { tree } = await openTree({ demo: fleet() });
    tree.filter = { ...emptyFilter, problemsOnly: true };
    assert.equal(
      tree.description,
      treeMessages.filterSummary({ filter: treeMessages.filterProblems(), count: 1 }),
    );
    tree.filter = emptyFilter;
    assert.equal(tree.description, '');
  });

  it('can show only problems, show only HA guests, or hide templates', async () => {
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

  it('applies to later changes', async () => {
    const fixture = await openTree({ demo: fleet() });
    fixture.tree.filter = { ...emptyFilter, problemsOnly: true };
    expandAll(fixture.tree);
    fixture.changedIds();
    onlyConnection(fixture).change({ guests: [buildGuest(103, { status: 'io-error' })] });
    await fixture.clock.advance(300);
    assert.deepEqual(fixture.tree.children('node:demo.prod/pve1'), [
      'guest:demo.prod/101',
      'guest:demo.prod/103',
    ]);
    assert.ok(fixture.changedIds().includes('node:demo.prod/pve1'));
  });

  it('fires a change event for branches that lose rows', async () => {
    const fixture = await openTree({ demo: fleet() });
    expandAll(fixture.tree);
    fixture.changedIds();
    fixture.tree.filter = { ...emptyFilter, text: 'db-01' };
    assert.ok(fixture.changedIds().includes('cat:demo.prod/resources'));
  });
});
