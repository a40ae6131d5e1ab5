import assert from 'node:assert/strict';
import { capitalize } from '../../../../src/base/text.ts';
import type { FleetRecords } from '../../../../src/contract/model/fleet.ts';
import { whatIfSchema } from '../../../../src/contract/model/whatIf.ts';
import type { TableModel } from '../../../../src/contract/pages/pageElements.ts';
import { countGuestStates } from '../../../../src/domain/effective/effectiveState.ts';
import { cephStateMessages } from '../../../../src/domain/states/cephStateMessages.ts';
import { evaluateFailureTolerance } from '../../../../src/domain/states/failureTolerance.ts';
import { stateMessages } from '../../../../src/domain/states/stateMessages.ts';
import { summaryMessages } from '../../../../src/domain/summary/summaryMessages.ts';
import { openClusterPage } from '../../../../src/ui/cluster/clusterPage.ts';
import { type ClusterTab, clusterPageKey, clusterTabs } from '../../../../src/ui/cluster/clusterPageKey.ts';
import { clusterPageMessages as messages } from '../../../../src/ui/cluster/clusterPageMessages.ts';
import { countUnprotected } from '../../../../src/ui/cluster/guestTotals.ts';
import { haFieldMessages } from '../../../../src/ui/haStatus/haFieldMessages.ts';
import type { PageContent, PageServices } from '../../../../src/ui/pages/pageController.ts';
import { pageText } from '../../../../src/ui/pages/pageText.ts';
import { commonMessages } from '../../../../src/ui/text/commonMessages.ts';
import { buildDegradedFleet, failedBackupUpid } from '../../../support/degradedCluster.ts';
import { readCeph } from '../../../support/fakeCeph.ts';
import { settle } from '../../../support/fakeClock.ts';
import {
  buildCluster,
  buildFleet,
  buildGuest,
  buildNode,
  buildOfflineNode,
  buildResource,
  buildStorage,
  builtAtMs,
  joinFleets,
} from '../../../support/fleetBuilders.ts';
import { buildBackups, buildSite } from '../../../support/overviewFleet.ts';
import { assertIncludes } from '../expectedTexts.ts';
import { onlyConnection, openModel } from '../support.ts';

const prod = 'cluster:demo.prod';
const unknown = commonMessages.unknown();

function setUp(records: Partial<FleetRecords>) {
  const fixture = openModel({ demo: records });
  const commands: unknown[][] = [];
  const services: PageServices = {
    model: fixture.model,
    clock: fixture.clock,
    run: async (...command) => void commands.push(command),
    copy: async () => undefined,
  };
  return { fixture, commands, services };
}

function open(records: Partial<FleetRecords>, tab: ClusterTab = 'nodes') {
  const { fixture, commands, services } = setUp(records);
  const page = openClusterPage(clusterPageKey({ clusterId: prod, tab }), services);
  assert.ok(page);
  const build = (): PageContent => page.build(fixture.clock.now());
  return {
    fixture,
    commands,
    page,
    build,
    input: (name: string, value = '') => page.handle({ kind: 'input', name, value }),
    text: () => pageText({ ...build(), banners: [] }),
    /** The summary strip as text. */
    strip: () =>
      pageText({ ...build(), banners: [], blocks: [{ id: '', kind: 'tiles', tiles: build().tiles ?? [] }] }),
    table(id: string): TableModel {
      if (build().blocks.some((block) => block.kind === 'map'))
        void page.handle({ kind: 'input', name: 'toggleTable', value: '' });
      const block = build().blocks.find((candidate) => candidate.id === id);
      assert.ok(block?.kind === 'liveTable', id);
      return block.source.fullTable();
    },
  };
}

const selectedTab = ({ tabs }: PageContent) => tabs?.options.find(({ isSelected }) => isSelected)?.value;

describe('the cluster page', () => {
  it('calls only quorum and HA healthy on proxbox-api', () => {
    const { fixture, build } = open(buildFleet());
    const isLimited = () => JSON.stringify(build().state).includes(messages.quorumAndHaHealthy());
    assert.equal(isLimited(), false);
    onlyConnection(fixture).capabilities = { version: '0.0.27', fleet: false, ha: true };
    assert.equal(isLimited(), true);
  });

  it('restores a saved HA status page on the HA tab', () => {
    const page = openClusterPage(prod, setUp(buildFleet()).services);
    assert.ok(page);
    assert.equal(selectedTab(page.build(builtAtMs)), 'ha');
  });

  it('marks the tabs that show a problem', () => {
    const marked = (fleet: FleetRecords) =>
      open(fleet)
        .build()
        .tabs?.options.flatMap(({ value, tone }) => (tone === undefined ? [] : value));
    assert.deepEqual(marked(buildDegradedFleet()), ['storage', 'backups']);
    assert.deepEqual(marked(buildFleet()), []);
  });

  it("marks the tabs of the guests and Ceph daemons that a node's alarm covers", async () => {
    const nodes = ['pve1', 'pve2', 'pve3', 'pve4', 'pve5'];
    const osds = nodes.map((node) => `rack ${node} ssd`);
    const ceph = await readCeph({
      nodes,
      monitors: nodes,
      osds,
      pools: [{ name: 'vms', size: 4 }],
      down: [1],
    });
    const { fixture, build } = open(
      buildSite('prod', { nodeCount: 5, hasOfflineNode: true, cluster: { ceph } }),
    );
    assert.ok(!fixture.model.alarms.forCluster(prod).some(({ kind }) => kind.startsWith('ceph')));
    assert.deepEqual(
      build().tabs?.options.flatMap(({ value, tone }) => (tone === undefined ? [] : `${value} ${tone}`)),
      ['nodes fail', 'guests fail', 'ha fail', 'storage warn'],
    );
  });

  it('counts the guests that are down in the row of an offline node', () => {
    const { rows } = open(buildSite('prod', { hasOfflineNode: true })).table('nodeList');
    assert.equal(rows[1]?.cells.guests?.text, messages.guestsDown({ count: 4 }));
  });

  it('does not count templates as guests of a node', () => {
    const guests = [buildGuest(101), buildGuest(900, { template: true, status: 'stopped' })];
    const [row] = open({ ...buildFleet(), guests }).table('nodeList').rows;
    assert.equal(row?.cells.guests?.text, '1');
  });

  it('opens the Overview in place of a saved page of all clusters', () => {
    for (const pageKey of ['all', '']) {
      const { services, commands } = setUp(buildFleet());
      assert.equal(openClusterPage(pageKey, services), null);
      assert.deepEqual(commands, [['proxbox.showOverview']]);
    }
  });

  it('restores every tab from its key', () => {
    const { page, input } = open(buildFleet());
    for (const tab of clusterTabs) {
      void input('tab', tab);
      const restored = openClusterPage(page.pageKey, setUp(buildFleet()).services);
      assert.ok(restored);
      assert.equal(selectedTab(restored.build(builtAtMs)), tab);
      restored.dispose();
    }
  });

  it('keeps its tab when the cluster changes, and ignores invalid selections', () => {
    const { build, input, table } = open(joinFleets(buildFleet('prod'), buildFleet('lab')));
    build();
    for (const [name, value] of [
      ['cluster', 'cluster:demo.lab'],
      ['cluster', 'all'],
      ['tab', 'constructor'],
    ] as const)
      void input(name, value);
    assert.deepEqual([build().title, selectedTab(build())], ['lab', 'nodes']);
    assert.ok(table('nodeList').rows.every(({ id }) => id.startsWith('node:demo.lab/')));
  });

  it('fills in once its cluster is loaded', async () => {
    const { fixture, text, table } = open(joinFleets());
    assertIncludes(text(), messages.notLoaded());
    onlyConnection(fixture).change(buildFleet());
    await fixture.clock.advance(250);
    assert.equal(table('nodeList').rows.length, 3);
  });

  it('requests load and tasks only while their tab is visible', async () => {
    const { fixture, page, build, input } = open(buildFleet());
    let requests = 0;
    onlyConnection(fixture).responder = () => {
      requests += 1;
      return { serverTimeMs: builtAtMs, tasks: [] };
    };
    const requestsAfter = async (change: () => unknown): Promise<number> => {
      requests = 0;
      change();
      build();
      await settle();
      await fixture.clock.advance(120_000);
      return requests;
    };
    assert.ok((await requestsAfter(() => page.setVisible?.(true))) > 0);
    assert.ok((await requestsAfter(() => input('tab', 'tasks'))) > 0);
    assert.equal(await requestsAfter(() => input('tab', 'ha')), 0);
    assert.ok((await requestsAfter(() => input('tab', 'tasks'))) > 0);
    assert.equal(await requestsAfter(() => page.setVisible?.(false)), 0);
  });

  it('has at most four actions, and runs commands on its cluster', async () => {
    const { build, input, commands } = open(buildFleet());
    const { buttons, menus = [] } = build();
    assert.equal(buttons.length + menus.length, 4);
    assert.deepEqual(
      menus[1]?.groups.flat().map(({ action }) => action.kind === 'operate' && action.operation),
      ['create_ha_rule', 'disarm_ha'],
    );
    await input('capacity');
    await input('createVm');
    assert.deepEqual(commands, [
      ['proxbox.cluster.capacity', prod],
      ['proxbox.guest.createVm', prod],
    ]);
  });
});

describe('the summary strip of the cluster page', () => {
  it('counts the guests of an offline node as down, not as running', () => {
    const nodes = [buildNode('pve1'), buildOfflineNode('pve2', builtAtMs - 60_000), buildNode('pve3')];
    const strip = open({ ...buildFleet(), nodes }).strip();
    assertIncludes(strip, commonMessages.toneCritical());
    assertIncludes(strip, `${messages.nodesOnline()}: ${messages.fraction({ count: 2, total: 3 })}`);
    assertIncludes(strip, `${messages.guestsRunning()}: 2 (${messages.guestsDown({ count: 1 })}`);
  });

  it('accounts for every guest', () => {
    const guests = (['running', 'stopped', 'paused', 'unknown'] as const).map((status, index) =>
      buildGuest(index + 1, { status }),
    );
    const strip = open({ ...buildFleet(), resources: [], guests }).strip();
    for (const format of [messages.guestsStopped, messages.guestsPaused, messages.guestsUnknown])
      assertIncludes(strip, format({ count: 1 }));
  });

  it('excludes the running guests without HA from a tolerated failure', () => {
    const unmanaged = { haManaged: 'notManaged' } as const;
    const guests = [
      buildGuest(101),
      buildGuest(1, unmanaged),
      buildGuest(2, { ...unmanaged, status: 'stopped' }),
    ];
    const { fixture, strip } = open({ ...buildFleet(), guests });
    const quorum = { remainsQuorate: true };
    const tolerance = evaluateFailureTolerance(
      [whatIfSchema.parse({ cluster: 'prod', isExact: true, quorum })],
      [],
    );
    fixture.model.failureTolerance = () => tolerance;
    assertIncludes(strip(), messages.exceptUnmanaged({ count: 1 }));
    onlyConnection(fixture).change({ resources: [buildResource(101, { requestState: 'ignored' })] });
    assertIncludes(strip(), messages.exceptUnmanaged({ count: 2 }));
    onlyConnection(fixture).change({ guests: [buildGuest(2, unmanaged)] });
    assertIncludes(strip(), messages.exceptUnmanaged({ count: 3 }));
  });

  it('does not visit the guests again if only their load has changed', () => {
    const guests = Array.from({ length: 500 }, (_unused, vmid) =>
      buildGuest(vmid + 1_000, { haManaged: 'notManaged' }),
    );
    const { fixture } = setUp({ ...buildFleet(), guests });
    const counts = () => [
      countUnprotected(fixture.model, prod),
      countGuestStates(fixture.model, prod).running,
    ];
    assert.deepEqual(counts(), [500, 500]);
    onlyConnection(fixture).change({ guests: guests.map((guest) => ({ ...guest, cpuRatio: 0.77 })) });
    fixture.model.alarms.forCluster(prod);
    fixture.model.index(prod).ids.guest[Symbol.iterator] = () => assert.fail('The guests were visited.');
    assert.deepEqual(counts(), [500, 500]);
  });

  it('does not count templates', () => {
    const guests = [buildGuest(1), buildGuest(2, { template: true, status: 'stopped' })];
    assertIncludes(
      open({ ...buildFleet(), resources: [], guests }).strip(),
      `${messages.guestsRunning()}: 1 (${messages.guestsStopped({ count: 0 })})`,
    );
  });

  it('does not call a cluster healthy while the health of its Ceph storage is unknown', () => {
    const storages = [buildStorage('vms', { node: null, type: 'rbd' })];
    const strip = open({ ...buildFleet('prod', { ceph: null }), storages }).strip();
    assertIncludes(strip, cephStateMessages.healthUnknown());
    assert.ok(!strip.includes(summaryMessages.ok()));
  });

  it('shows nothing as current when the data is stale', async () => {
    const { fixture, strip } = open(buildFleet());
    assertIncludes(strip(), summaryMessages.ok());
    await fixture.clock.advance(120_000);
    for (const label of [messages.nodesOnline(), messages.toleratesFailure(), messages.guestsRunning()])
      assertIncludes(strip(), `${label}: ${unknown}`);
    assertIncludes(strip(), `${commonMessages.cpu()}: 34% (${messages.lastKnown()})`);
    assert.ok(!strip().includes(summaryMessages.ok()));
  });

  it('shows a minimum if the token cannot see all guests', () => {
    const missingReadPrivileges = [
      { part: 'guests', extent: 'some', privilege: 'VM.Audit', path: '/vms' } as const,
    ];
    const { strip, table } = open(buildFleet('prod', { missingReadPrivileges }));
    assertIncludes(strip(), haFieldMessages.atLeast({ count: 3 }));
    assert.equal(table('nodeList').rows[0]?.cells.allocated?.text, unknown);
  });
});

describe('the Storage tab', () => {
  it("shows Ceph's health, OSDs and pools, and failing replication jobs", () => {
    const { text, table } = open(buildDegradedFleet(), 'storage');
    for (const expected of [
      capitalize(cephStateMessages.degraded()),
      'pve3 · ssd · 1 · 1 · 0',
      'OSD_DOWN',
      `pve2 · ${messages.jobsWithProblems({ count: 1 })}`,
      `pve3 · ${messages.upToDate()}`,
      'no route to host',
    ])
      assertIncludes(text(), expected);
    assert.equal(table('storages').rows.length, 2);
  });

  it('names the OSDs that are down', () => {
    assert.match(open(buildDegradedFleet(), 'storage').text(), /osd\.4/);
  });

  it("says so if the server does not report Ceph's health", () => {
    assertIncludes(
      open(buildDegradedFleet({ ceph: null }), 'storage').text(),
      cephStateMessages.healthNotReported(),
    );
    assert.ok(!open(buildFleet(), 'storage').text().includes(cephStateMessages.healthNotReported()));
  });

  it('shows replication as last known when the data is stale', async () => {
    const { fixture, text } = open(buildDegradedFleet(), 'storage');
    await fixture.clock.advance(120_000);
    assertIncludes(text(), `pve3 · ${stateMessages.lastKnown({ state: messages.upToDate() })}`);
  });

  it('distinguishes no replication from an unknown status', () => {
    const textOf = (list: [] | null, replicationError: string | null = null) =>
      open(
        buildFleet('prod', { failedReplications: list, delayedReplications: list, replicationError }),
        'storage',
      ).text();
    assertIncludes(textOf([]), messages.noReplication());
    assertIncludes(textOf(null), messages.replicationNotReported());
    assertIncludes(textOf([], 'timeout'), messages.replicationFailed({ error: 'timeout' }));
    assert.ok(!textOf([], 'timeout').includes(messages.noReplication()));
  });
});

describe('the Backups tab', () => {
  it('lists failed and missed backups, and names the guests without a job', () => {
    const { text, table } = open(buildDegradedFleet(), 'backups');
    assert.deepEqual(
      table('backupProblems').rows.map(({ cells, open: action }) => [cells.problem?.text, action]),
      [
        [messages.backupFailed(), { kind: 'taskLog', id: prod, upid: failedBackupUpid }],
        [messages.backupMissed(), { kind: 'open', id: 'guest:demo.prod/102' }],
      ],
    );
    assertIncludes(text(), commonMessages.usedOfTotal({ used: 2, total: 3 }));
    assertIncludes(text(), 'guest-103');
  });

  it('leads with the problems, their logs and a backup of the affected guests', () => {
    const { build, table } = open(buildDegradedFleet(), 'backups');
    const [first, second] = build().blocks;
    assert.equal(first?.id, 'backupProblems');
    const { rows } = table('backupProblems');
    assert.deepEqual(
      rows.map(({ cells }) => cells.log?.action?.kind),
      ['taskLog', undefined],
    );
    assert.ok(rows.every(({ cells }) => cells.nextStep?.text));
    assert.deepEqual(second?.kind === 'buttons' && second.buttons.map(({ action }) => action), [
      { kind: 'operate', operation: 'backup', ids: ['guest:demo.prod/101', 'guest:demo.prod/102'] },
    ]);
  });

  it('never hides a critical alarm behind its own warning', () => {
    const nodes = [buildNode('pve1'), buildOfflineNode('pve2', builtAtMs - 60_000), buildNode('pve3')];
    const kindOn = (tab: ClusterTab, fleet = buildDegradedFleet()) =>
      open({ ...fleet, nodes }, tab)
        .build()
        .banners[0]?.id.split(' ')[0];
    assert.equal(open(buildDegradedFleet(), 'backups').build().banners[0]?.id.split(' ')[0], 'backupFailed');
    assert.equal(kindOn('backups'), 'nodeLost');
    assert.equal(kindOn('tasks'), 'nodeLost');
    const { quorum } = buildCluster('prod', { quorum: { state: 'notQuorate', margin: -1 } });
    assert.equal(kindOn('backups', buildDegradedFleet({ quorum })), 'quorumLost');
  });

  it('opens the guests of the cluster that have no backup', async () => {
    const { input, commands, build } = open(buildDegradedFleet(), 'backups');
    build();
    await input('noBackup');
    await input('constructor');
    assert.deepEqual(commands, [['proxbox.showGuests', { preset: 'noBackup', clusterId: prod }]]);
  });

  it('gives no all-clear while the state of a job is unknown', () => {
    const withJobs = (state: 'ok' | 'unknown') => {
      const jobs = buildBackups().jobs?.map((job) => ({ ...job, state })) ?? [];
      const fleet = buildFleet('prod', { backups: buildBackups({ jobs }), failedBackups: [] });
      return open(fleet, 'backups');
    };
    assert.equal(withJobs('ok').table('backupProblems').emptyText, messages.noBackupProblems());
    const { build, text } = withJobs('unknown');
    assert.ok(build().blocks.every(({ id }) => id !== 'backupProblems'));
    assertIncludes(text(), messages.backupProblemsUnknown());
    assertIncludes(text(), `${messages.oldestBackup()} ${unknown}`);
  });

  it('says that a list of problems is incomplete', () => {
    const fleet = buildDegradedFleet({ backups: buildBackups({ isComplete: false }) });
    assert.equal(open(fleet, 'backups').table('backupProblems').notice, messages.backupProblemsIncomplete());
  });

  it('gives no all-clear if the server does not report backups', () => {
    const { text } = open(buildFleet('prod', { backups: null }), 'backups');
    assertIncludes(text(), messages.backupProblemsUnknown());
    assertIncludes(text(), `${messages.withoutJob()} ${unknown}`);
  });
});
