import assert from 'node:assert/strict';
import type { FleetRecords } from '../../../../src/contract/model/fleet.ts';
import { advisoryMessages } from '../../../../src/domain/alarms/advisories/advisoryMessages.ts';
import { alarmStatusMessages } from '../../../../src/domain/alarms/alarmMessages.ts';
import { backupHealthMessages } from '../../../../src/domain/backups/backupHealthMessages.ts';
import { PredictionMonitor } from '../../../../src/domain/prediction/predictionMonitor.ts';
import { cephStateMessages } from '../../../../src/domain/states/cephStateMessages.ts';
import { failureToleranceMessages } from '../../../../src/domain/states/failureToleranceMessages.ts';
import { summaryMessages } from '../../../../src/domain/summary/summaryMessages.ts';
import { alarmViewMessages } from '../../../../src/ui/alarms/alarmViewMessages.ts';
import { bannerMessages } from '../../../../src/ui/banners/bannerMessages.ts';
import { overviewMessages as messages } from '../../../../src/ui/overview/overviewMessages.ts';
import { openOverviewPage } from '../../../../src/ui/overview/overviewPage.ts';
import { firstScreenRows, PageDiffer } from '../../../../src/ui/pages/pageDiffer.ts';
import { lineText } from '../../../../src/ui/pages/pageText.ts';
import { problemListMessages } from '../../../../src/ui/problems/problemListMessages.ts';
import { summarizeQuorum } from '../../../../src/ui/quorum/quorumSummary.ts';
import { statusBarMessages } from '../../../../src/ui/quorum/statusBarMessages.ts';
import { clusterLabelMessages } from '../../../../src/ui/text/clusterLabelMessages.ts';
import { commonMessages } from '../../../../src/ui/text/commonMessages.ts';
import { createFleetTree } from '../../../../src/ui/tree/fleetTree.ts';
import {
  buildError,
  buildFleet,
  buildGuest,
  buildStorage,
  builtAtMs,
  type ClusterOverrides,
  joinFleets,
} from '../../../support/fleetBuilders.ts';
import { buildBackups, buildCeph, buildSite } from '../../../support/overviewFleet.ts';
import { actionsIn, openListPage } from '../alarms/support.ts';
import { onlyConnection, openModel } from '../support.ts';

function openOverview(...sites: readonly FleetRecords[]) {
  const fixture = openModel({ c0: joinFleets(...sites) });
  const view = openListPage(openOverviewPage, fixture);
  return {
    ...fixture,
    ...view,
    order: () =>
      view
        .lists()
        .find(({ caption }) => caption === messages.clusters())
        ?.rows.map(({ id }) => id?.replace('cluster:c0.', '')),
    /** Returns the texts of a column, and for an unknown value its reason. */
    verdicts(title: string): string[] {
      const { columns, rows } =
        view.lists().find(({ caption }) => caption === messages.clusters()) ?? assert.fail();
      return rows.map(({ cells }) => {
        const cell = cells[columns.findIndex((column) => column.title === title)] ?? '';
        const [span] = cell;
        const isUnknown =
          typeof span === 'object' && 'coloredText' in span && span.coloredText === commonMessages.unknown();
        return isUnknown ? (span.hint ?? '') : lineText(cell);
      });
    },
    tile(label: string): string[] {
      const tiles = view.content().blocks.flatMap((block) => (block.kind === 'tiles' ? block.tiles : []));
      const tile = tiles.find((candidate) => candidate.label === label) ?? assert.fail(label);
      return [lineText(tile.value), lineText(tile.detail ?? '').trim()];
    },
  };
}

describe('preparing the Overview', () => {
  it('hides no change that arrives before the page is built', () => {
    const build = (isPrepared: boolean): string => {
      const fixture = openModel({ c0: joinFleets(buildSite('a'), buildSite('b')) });
      const { model, clock } = fixture;
      const page = openOverviewPage('', { model, clock, run: async () => {}, copy: async () => {} });
      if (isPrepared) Array.from(page.prepare?.() ?? assert.fail());
      onlyConnection(fixture).change(buildSite('a', { hasOfflineNode: true }));
      // The start time of an alarm depends on whether the cluster was evaluated before.
      return JSON.stringify(page.build(clock.now()).blocks.filter(({ id }) => id !== 'attention'));
    };
    assert.equal(build(true), build(false));
  });
});

const stale: ClusterOverrides = { freshness: { lastSuccessMs: builtAtMs - 600_000 }, ceph: buildCeph() };

describe('the Overview', () => {
  it('does not mark a cluster as healthy if its server does not report storage health', () => {
    const iconTone = (fleet: boolean) => {
      const fixture = openModel({ c0: buildFleet() });
      onlyConnection(fixture).capabilities = { version: '0.0.27', fleet, ha: true };
      const lists = openListPage(openOverviewPage, fixture).lists();
      const icon = lists.find(({ caption }) => caption === messages.clusters())?.rows[0]?.cells[0]?.[0];
      return typeof icon === 'object' && 'icon' in icon ? icon.tone : undefined;
    };
    assert.deepEqual([iconTone(true), iconTone(false)], ['ok', 'unknown']);
  });

  it('shows the figures of each cluster and their totals', () => {
    const failing = buildSite('b', { nodeCount: 5, guestCount: 20, hasOfflineNode: true, cpuRatio: 0.6 });
    const template = buildGuest(900, { cluster: 'a', template: true, status: 'stopped' });
    const locked = buildGuest(901, { cluster: 'a', lock: 'backup', haManaged: 'notManaged' });
    const site = buildSite('a');
    const paused = buildGuest(902, { cluster: 'a', status: 'paused', haManaged: 'notManaged' });
    const view = openOverview({ ...site, guests: [...site.guests, template, locked, paused] }, failing);
    assert.deepEqual(
      [messages.running(), messages.down(), commonMessages.cpu()].map((title) => view.column(title)),
      [
        ['14', '12'],
        ['4', '0'],
        ['60%', '25%'],
      ],
    );
    assert.deepEqual(view.tile(messages.nodesOnline()), [
      messages.onlineOfTotal({ online: 7, total: 8 }),
      messages.offlineCount({ count: 1 }),
    ]);
    assert.deepEqual(view.tile(messages.guestsRunning()), [
      '26',
      `${messages.downCount({ count: 4 })}, ${messages.stoppedCount({ count: 3 })}, ${messages.pausedCount({ count: 1 })}`,
    ]);
    assert.deepEqual(view.tile(commonMessages.cpu()), ['45%', messages.ofCores({ cores: 112 })]);
  });

  it('sorts healthy clusters by name, and moves a cluster with an incident to the top', () => {
    const view = openOverview(buildSite('site-10'), buildSite('site-2'));
    assert.ok(view.text().includes(alarmViewMessages.allClear()));
    assert.deepEqual(view.order(), ['site-2', 'site-10']);
    onlyConnection(view).change(buildSite('site-10', { hasOfflineNode: true }));
    assert.deepEqual(view.order(), ['site-10', 'site-2']);
    assert.deepEqual(view.column(messages.down()), ['4', '0']);
    assert.equal(view.tile(messages.clusters())[1], messages.criticalCount({ count: 1 }));
    assert.ok(!view.text().includes(alarmViewMessages.allClear()));
  });

  it('gives no all-clear before the first checks have ended', () => {
    const view = openOverview(buildSite('a', { cluster: { isForecastPending: true } }));
    assert.ok(!view.text().includes(alarmViewMessages.allClear()));
    onlyConnection(view).change(buildSite('a'));
    assert.ok(view.text().includes(alarmViewMessages.allClear()));
  });

  it('does not say that there are no alarms above an info alarm', () => {
    const backups = buildBackups({ uncoveredCount: 1, uncoveredVmids: [100] });
    const view = openOverview(buildSite('a', { cluster: { backups } }));
    assert.equal(view.lists()[0]?.caption, problemListMessages.title());
    assert.ok(view.text().includes(alarmViewMessages.onlyInfoAlarms()), view.text());
  });

  it('sorts by a column with unknown values last, and restores that order', async () => {
    const view = openOverview(
      buildSite('a', { cluster: stale }),
      buildSite('b', { cpuRatio: 0.1 }),
      buildSite('c', { cpuRatio: 0.9 }),
    );
    await view.input('sort', 'cpu');
    assert.deepEqual(view.order(), ['c', 'b', 'a']);
    await view.input('sort', 'cpu');
    assert.deepEqual(view.order(), ['b', 'c', 'a']);
    assert.deepEqual(openListPage(openOverviewPage, view, view.page.pageKey).lists(), view.lists());
  });

  it('filters clusters by name, but never hides an alarm', async () => {
    const view = openOverview(
      buildSite('a', { hasOfflineNode: true }),
      buildSite('b', { cluster: { name: 'Zürich' } }),
    );
    await view.input('filter', 'ZÜR');
    assert.deepEqual(view.order(), ['b']);
    assert.equal(view.lists()[0]?.caption, problemListMessages.title());
    await view.input('filter', 'nothing');
    assert.ok(view.text().includes(messages.noMatch()));
  });

  it('shows no figure of a stale cluster as current, and counts its nodes and guests as unknown', () => {
    const view = openOverview(buildSite('a', { cluster: stale }), buildSite('b'));
    for (const title of [messages.tolerance(), messages.ceph(), messages.backups()])
      assert.equal(view.column(title)[0], messages.valueStale(), title);
    assert.deepEqual(view.column(messages.running()), [`${messages.lastKnown()} 11`, '11']);
    assert.equal(view.column(messages.down())[0], messages.downUnknown());
    const age = view.lists()[1]?.rows[0]?.cells[1]?.[0];
    assert.ok(typeof age === 'object' && 'state' in age);
    assert.equal(age.state.sinceMs, builtAtMs - 600_000);
    assert.deepEqual(view.tile(messages.nodesOnline()), [
      messages.onlineOfTotal({ online: 3, total: 6 }),
      `${messages.partial({ count: 1 })} ${messages.unknownCount({ count: 3 })}`,
    ]);
    assert.ok(view.tile(messages.guestsRunning())[1]?.includes(messages.unknownCount({ count: 12 })));
    assert.equal(view.tile(messages.clusters())[1], messages.criticalCount({ count: 1 }));
  });

  it('says that a cluster without quorum tolerates no failure', () => {
    const view = openOverview(buildFleet('prod', { quorum: { state: 'notQuorate', votes: 1, margin: -1 } }));
    assert.deepEqual(view.column(messages.tolerance()), [commonMessages.no()]);
  });

  it('does not count guests that a missing privilege hides as zero', () => {
    const missingReadPrivileges = [
      { part: 'guests', extent: 'all', privilege: 'VM.Audit', path: '/vms' } as const,
    ];
    const view = openOverview(buildSite('a', { guestCount: 0, cluster: { missingReadPrivileges } }));
    assert.match(view.column(messages.running())[0] ?? '', /VM\.Audit/);
    assert.equal(view.tile(messages.guestsRunning())[0], commonMessages.unknown());
    assert.ok(view.text().includes(alarmViewMessages.incompleteClusters({ clusters: 'a' })));
    assert.ok(view.text().includes(bannerMessages.hiddenByPrivileges()));
  });

  it('distinguishes healthy, absent and unreported Ceph', () => {
    const unreported = { ...buildSite('c'), storages: [buildStorage('ceph', { cluster: 'c', node: null })] };
    const view = openOverview(
      buildSite('a', { cluster: { ceph: buildCeph() } }),
      buildSite('b'),
      unreported,
      {
        ...buildSite('d'),
        storages: [],
      },
    );
    assert.deepEqual(view.verdicts(messages.ceph()), [
      cephStateMessages.healthy(),
      '–',
      messages.valueUnknown(),
      messages.valueUnknown(),
    ]);
    assert.deepEqual(view.tile(messages.clusters()), ['4', messages.unknownCount({ count: 1 })]);
  });

  it('counts the guests that are backed up, whatever the others lack', () => {
    const site = (key: string, healthCounts: Record<string, number>) =>
      buildSite(key, { cluster: { backups: buildBackups({ healthCounts }) } });
    const view = openOverview(
      site('a', { ok: 12 }),
      site('b', { ok: 11, awaitingFirst: 1 }),
      site('c', { ok: 10, unknown: 2 }),
      buildSite('d', { cluster: { backups: null } }),
    );
    assert.deepEqual(view.verdicts(messages.backups()), [
      '12 / 12',
      '11 / 12',
      '10 / 12',
      messages.backupsUnknown(),
    ]);
  });

  it('has a row for a cluster that needs attention, even without an item from its server', () => {
    const backups = buildBackups({ healthCounts: { ok: 10, atRisk: 2 } });
    const view = openOverview(buildSite('a'), buildSite('b', { cluster: { backups } }));
    assert.deepEqual(view.column(alarmViewMessages.summary()), [
      advisoryMessages.backupGaps({ count: 2 }).slice(0, -1),
    ]);
  });

  it('counts the clusters that have not arrived yet, and gives no all-clear before they have', () => {
    const view = openOverview(buildSite('a'));
    const { clusters } = joinFleets(buildSite('a'), buildSite('b'), buildSite('c'));
    const { store } = onlyConnection(view);
    store.beginParts(
      {
        ...(store.position ?? assert.fail()),
        schemaVersion: 1,
        aggregatorVersion: '',
        serverTimeMs: builtAtMs,
        clusters,
      },
      builtAtMs,
    );
    assert.equal(view.tile(messages.clusters())[0], '3');
    assert.ok(!view.text().includes(alarmViewMessages.allClear()));
  });

  it('keeps the number of other alarms in the status bar, however long the headline is', () => {
    const cluster = { name: 'a-cluster-with-a-name-that-nearly-fills-the-status-bar' };
    const { model } = openOverview(
      buildSite('a', { hasOfflineNode: true, cluster }),
      buildSite('b', { storageRatio: 0.93 }),
    );
    const { text } = summarizeQuorum(model, builtAtMs);
    assert.ok(text.endsWith(statusBarMessages.otherAlarmsShort({ count: 1 })), text);
  });

  it('says in the status bar that the first checks are running', () => {
    const { model } = openOverview(buildSite('a', { cluster: { isForecastPending: true } }));
    assert.ok(summarizeQuorum(model, builtAtMs).text.endsWith(summaryMessages.loading()));
  });

  it('is not green before the first result of the failure tolerance', async () => {
    const { model, clock } = openOverview(buildSite('a'));
    const isChecking = (): boolean =>
      summarizeQuorum(model, builtAtMs).text.endsWith(summaryMessages.loading());
    const monitor = new PredictionMonitor(model, clock);
    assert.ok(isChecking());
    await clock.advance(5_000);
    assert.ok(!isChecking());
    monitor.dispose();
  });

  it('is not green while the backups of a cluster await their first check', () => {
    const backups = buildBackups({ uncheckedCount: 12, isPending: true });
    const view = openOverview(buildSite('a', { cluster: { backups } }));
    assert.ok(summarizeQuorum(view.model, builtAtMs).text.endsWith(summaryMessages.loading()));
    assert.deepEqual(view.verdicts(messages.backups()), [messages.checking()]);
  });

  it('counts the guests that have a backup, and links each figure', () => {
    const backups = buildBackups({ withoutBackupCount: 1, uncheckedCount: 2 });
    const view = openOverview(buildSite('a', { cluster: { backups } }));
    const withoutBackup = messages.withoutBackupCount({ count: 1 });
    assert.deepEqual(view.tile(backupHealthMessages.ok()), [
      messages.onlineOfTotal({ online: 9, total: 12 }),
      `${withoutBackup}, ${messages.unknownCount({ count: 2 })}`,
    ]);
    assert.deepEqual(view.verdicts(messages.backups()), ['9 / 12']);
    assert.ok(view.text().includes(advisoryMessages.backupGaps({ count: 1 }).slice(0, -1)));
    const totals = view.content().blocks.find((block) => block.kind === 'tiles') ?? assert.fail();
    assert.ok(totals.tiles.every(({ value }) => actionsIn(value).length === 1));
    assert.deepEqual(actionsIn(totals.tiles.at(-1)?.detail)[0], {
      kind: 'guests',
      id: 'all',
      query: 'is:no-backup',
    });
  });

  it('filters the clusters to those that a total counts', async () => {
    const view = openOverview(buildSite('a'), buildSite('b', { hasOfflineNode: true }));
    const totals = view.content().blocks.find((block) => block.kind === 'tiles') ?? assert.fail();
    await view.click(actionsIn(totals.tiles[0]?.detail)[0]);
    assert.ok(view.text().includes(messages.filteredClusters({ count: 1, total: 2 })));
  });

  it('names what a node failure would break', async () => {
    const view = openOverview(buildSite('a', { nodeCount: 2 }));
    assert.deepEqual(view.column(messages.tolerance()), [messages.checking()]);
    const monitor = new PredictionMonitor(view.model, view.clock);
    await view.clock.advance(10_000);
    assert.deepEqual(view.column(messages.tolerance()), [messages.noBecauseQuorum()]);
    monitor.dispose();
  });

  it('promises only quorum for a cluster without HA guests', async () => {
    const site = buildSite('a');
    const guests = site.guests.map((guest) => ({
      ...guest,
      haManaged: 'notManaged' as const,
      haState: null,
    }));
    const view = openOverview({ ...site, guests, resources: [] });
    const monitor = new PredictionMonitor(view.model, view.clock);
    await view.clock.advance(10_000);
    const label = failureToleranceMessages.quorumOnlyBadge();
    assert.deepEqual(view.column(messages.tolerance()), [label]);
    const tolerance = view.model.failureTolerance(view.model.clusters()[0]?.id ?? '');
    assert.deepEqual([tolerance?.badge, tolerance?.shortBadge], [label, label]);
    monitor.dispose();
  });

  it('lifts a cluster that needs attention out of a long list, and names that in the status bar', () => {
    const site = buildSite('z');
    const filling = {
      ...site,
      clusters: site.clusters.map((cluster) => ({ ...cluster, fillingStorages: ['local'] })),
    };
    const { model, clock } = openOverview(...[...'abcdefghi'].map((key) => buildSite(key)), filling);
    assert.equal(model.clusters()[0]?.record.key, 'z');
    assert.ok(summarizeQuorum(model, clock.now()).text.endsWith(alarmStatusMessages.warning({ count: 1 })));
  });

  it('limits a tolerated failure to HA guests if the cluster has others', async () => {
    const view = openOverview(buildSite('a', { guestCount: 9 }), buildSite('b', { guestCount: 12 }));
    const monitor = new PredictionMonitor(view.model, view.clock);
    await view.clock.advance(10_000);
    assert.deepEqual(view.column(messages.tolerance()), [
      commonMessages.yes(),
      clusterLabelMessages.yesForHaGuests(),
    ]);
    monitor.dispose();
  });

  it('gives an approximate failure tolerance, also during an outage', async () => {
    const cluster = { freshness: { consecutiveFailures: 1 } };
    const view = openOverview(
      buildSite('a', { nodeCount: 5, cluster }),
      buildSite('b', { nodeCount: 5, cluster, hasOfflineNode: true }),
    );
    const monitor = new PredictionMonitor(view.model, view.clock);
    await view.clock.advance(10_000);
    assert.deepEqual(view.column(messages.tolerance()), [messages.probably(), messages.probably()]);
    monitor.dispose();
  });

  it('shows a rolling update, as do the tree and the status bar', () => {
    const rollingUpdate = { mode: 'reboot', position: 2, total: 3 };
    const view = openOverview(buildSite('a'), buildSite('b', { cluster: { rollingUpdate } }));
    const id = 'cluster:c0.b';
    const progress = clusterLabelMessages.rollingReboot(rollingUpdate);
    assert.deepEqual(actionsIn(view.content().state), [{ kind: 'rollingUpdate', id }]);
    assert.equal(createFleetTree(view.model, view.clock).row(id)?.description, progress);
    assert.ok(summarizeQuorum(view.model, builtAtMs).text.includes(progress));
  });

  it('lists six problems and offers the rest', () => {
    const view = openOverview(...[...'abcdefg'].map((key) => buildSite(key, { storageRatio: 0.93 })));
    assert.equal(view.lists()[0]?.rows.length, 6);
    assert.ok(view.text().includes(problemListMessages.showAll({ count: 1 })));
  });

  it('sends the first screen of a large fleet before the rest', () => {
    const view = openOverview(...Array.from({ length: 40 }, (_, index) => buildSite(`site-${index}`)));
    const differ = new PageDiffer();
    const next = () => {
      const { blocks, hasMore } = differ.computeUpdate('', view.content(), builtAtMs) ?? assert.fail();
      const clusters = blocks.find(({ id }) => id === 'clusters');
      const [list] = clusters?.kind === 'section' ? clusters.blocks : [];
      return [list?.kind === 'list' && list.rows.length, blocks.at(-1)?.id, hasMore];
    };
    assert.deepEqual(next(), [firstScreenRows, 'clusters', true]);
    assert.deepEqual(next(), [40, 'maps', false]);
  });

  it('marks a cluster with a node in maintenance mode', () => {
    const site = buildSite('a');
    const nodes = site.nodes.map((node, index) => (index === 2 ? { ...node, haState: 'maintenance' } : node));
    const [cell] = openOverview({ ...site, nodes }).column(commonMessages.nodes());
    assert.ok(cell?.includes(messages.maintenanceCount({ count: 1 })), cell);
  });

  it('does not color memory that the ZFS cache would release', () => {
    const site = (key: string, zfsCacheBytes: number) => {
      const records = buildSite(key);
      const memory = { memoryBytes: 990, maxMemoryBytes: 1_000, zfsCacheBytes };
      return { ...records, nodes: records.nodes.map((node) => ({ ...node, ...memory })) };
    };
    const lists = openOverview(site('a', 500), site('b', 0)).lists();
    const { columns, rows } = lists.at(-1) ?? assert.fail();
    const index = columns.findIndex(({ title }) => title === commonMessages.memory());
    const [cached, full] = rows.map(({ cells }) => cells[index]?.[0]);
    assert.deepEqual(cached, { meter: 0.99 });
    assert.notDeepEqual(full, cached);
  });

  it('calls the fleet healthy only after every check has a result', async () => {
    const view = openOverview(
      buildSite('a', { cluster: { backups: buildBackups({ withoutBackupCount: 0, uncheckedCount: 0 }) } }),
    );
    assert.equal(view.tile(messages.clusters())[1], messages.uncheckedCount({ count: 1 }));
    const monitor = new PredictionMonitor(view.model, view.clock);
    await view.clock.advance(10_000);
    assert.equal(view.tile(messages.clusters())[1], summaryMessages.ok());
    monitor.dispose();
  });

  for (const [field, expected] of [
    ['withoutBackupCount', messages.warningCount],
    ['uncheckedCount', messages.uncheckedCount],
  ] as const)
    it(`is not healthy if the backup jobs succeeded but ${field} is not zero`, async () => {
      const view = openOverview(buildSite('a', { cluster: { backups: { ...buildBackups(), [field]: 12 } } }));
      const monitor = new PredictionMonitor(view.model, view.clock);
      await view.clock.advance(10_000);
      assert.equal(view.tile(messages.clusters())[1], expected({ count: 1 }));
      monitor.dispose();
    });

  it('opens the guests that are down', async () => {
    const view = openOverview(buildSite('a', { hasOfflineNode: true }));
    const { columns, rows } = view.lists()[1] ?? assert.fail();
    assert.deepEqual(actionsIn(rows[0]?.cells[columns.findIndex(({ title }) => title === messages.down())]), [
      { kind: 'guests', id: 'cluster:c0.a', query: 'is:outage' },
    ]);
  });

  it('is not healthy while a connection has reported no cluster', () => {
    const fixture = openModel({ c0: buildSite('a'), berlin: null });
    fixture.connections.berlin?.setState({ kind: 'halted', error: buildError({ code: 'unauthorized' }) });
    const view = openListPage(openOverviewPage, fixture);
    const totals = view.content().blocks.find((block) => block.kind === 'tiles');
    assert.deepEqual(totals?.tiles[0]?.detail, [
      { coloredText: messages.missingConnections({ count: 1 }), tone: 'warn' },
    ]);
    assert.ok(!view.text().includes(alarmViewMessages.allClear()));
  });

  it('offers to add a connection or to start the demo if there is none', async () => {
    const view = openListPage(openOverviewPage, openModel({}));
    const blocks = view.content().blocks.flatMap((block) => (block.kind === 'section' ? block.blocks : []));
    for (const { action } of blocks.flatMap((block) => (block.kind === 'buttons' ? block.buttons : [])))
      await view.click(action);
    assert.deepEqual(view.commands, [['proxbox.connection.add'], ['proxbox.demo.start']]);
  });

  it('offers the tour only with the demo', () => {
    const hasTour = (kind: 'demo' | 'proxmox') =>
      openListPage(openOverviewPage, openModel({ demo: buildSite('lab') }, { kind }))
        .content()
        .blocks.some(({ id }) => id === 'tour');
    assert.deepEqual([hasTour('demo'), hasTour('proxmox')], [true, false]);
  });
});
