import assert from 'node:assert/strict';
import { backupStatusSchema } from '../../../src/contract/model/storage/backupStatus.ts';
import type { TableModel } from '../../../src/contract/pages/pageElements.ts';
import { backupStateMessages } from '../../../src/domain/states/backupStateMessages.ts';
import { storageLabel } from '../../../src/domain/text/labels.ts';
import { dataGapMessages } from '../../../src/ha/checks/dataGapMessages.ts';
import { capacityMessages } from '../../../src/ui/capacity/capacityMessages.ts';
import { openCapacityPage } from '../../../src/ui/capacity/capacityPage.ts';
import { spaceMessages } from '../../../src/ui/capacity/spaceMessages.ts';
import { storageHealthMessages } from '../../../src/ui/capacity/storageHealthMessages.ts';
import type { PageController } from '../../../src/ui/pages/pageController.ts';
import { pageText } from '../../../src/ui/pages/pageText.ts';
import { commonMessages } from '../../../src/ui/text/commonMessages.ts';
import { settle } from '../../support/fakeClock.ts';
import {
  buildCluster,
  buildError,
  buildFleet,
  buildGuest,
  buildNode,
  buildStorage,
  builtAtMs,
  joinFleets,
} from '../../support/fleetBuilders.ts';
import { messagePattern } from '../../support/messagePattern.ts';
import { assertIncludes, fullStorageHeadline } from './expectedTexts.ts';
import { type ModelFixture, onlyConnection, openModel } from './support.ts';

const gib = 2 ** 30;
const daySeconds = 86_400;

function open(about: string, fixture: ModelFixture): PageController {
  const page = openCapacityPage(about, {
    model: fixture.model,
    clock: fixture.clock,
    run: async () => undefined,
    copy: async () => undefined,
  });
  assert.ok(page);
  return page;
}

const tables = (page: PageController): Record<string, TableModel> =>
  Object.fromEntries(
    page
      .build(builtAtMs)
      .blocks.flatMap((block) => (block.kind === 'liveTable' ? [[block.id, block.source.fullTable()]] : [])),
  );

describe('the Capacity page', () => {
  it('distinguishes a backup job without guests from one that has not run', () => {
    const jobs = [0, 2].map((guestCount) => ({ id: `job-${guestCount}`, state: 'notRun', guestCount }));
    const clusters = [buildCluster('prod', { backups: backupStatusSchema.parse({ jobs }) })];
    const { backupJobs } = tables(open('', openModel({ c0: { clusters } })));
    assert.deepEqual(
      backupJobs?.rows.map(({ cells }) => cells.state?.text),
      [backupStateMessages.noGuests(), backupStateMessages.notRun()],
    );
  });

  it('shows backup jobs and disks, and what is unknown about them', () => {
    const job = {
      id: 'nightly',
      comment: null,
      schedule: '02:00',
      storage: 'pbs',
      reason: null,
      guestCount: 2,
      lastRunMs: null,
      missedVmids: [],
      missedAtMs: null,
    };
    const backups = backupStatusSchema.parse({ jobs: [{ ...job, state: 'missed' }], uncoveredCount: 3 });
    const pool = (health: string) => [{ name: 'rpool', health, storages: [] }];
    const readErrors = [{ part: 'zfsPools', reason: 'timeout' } as const];
    const nodes = [
      buildNode('pve1', { diskHealth: { zfsPools: pool('DEGRADED'), disks: null, readErrors } }),
      buildNode('pve2', { diskHealth: { zfsPools: pool('ONLINE'), disks: null, readErrors } }),
    ];
    const { backupJobs, disks } = tables(
      open('', openModel({ c0: { clusters: [buildCluster('prod', { backups })], nodes } })),
    );
    assert.equal(backupJobs?.rows[0]?.cells.state?.text, backupStateMessages.missed());
    assert.match(
      backupJobs?.notice ?? '',
      messagePattern(storageHealthMessages.guestsWithoutJob, { count: 3 }),
    );
    assert.deepEqual(
      disks?.rows.map(({ cells }) => [cells.pools?.tone, cells.pools?.hint]),
      [
        ['warn', undefined],
        [undefined, storageHealthMessages.readFailed({ reason: 'timeout' })],
      ],
    );
  });

  it('names the missing privilege for hidden storages and shows no partial sum', () => {
    const privilege = {
      part: 'storages',
      extent: 'some',
      privilege: 'Datastore.Audit',
      path: '/storage',
    } as const;
    const page = open(
      'all',
      openModel({
        demo: {
          ...buildFleet('prod'),
          clusters: [buildCluster('prod', { missingReadPrivileges: [privilege] })],
          storages: [buildStorage('ceph', { node: null, usedRatio: 0.2 })],
        },
      }),
    );
    const { clusters, storages } = tables(page);
    const hint = dataGapMessages.partialAccess({
      part: dataGapMessages.storagesPart(),
      privilege: 'Datastore.Audit',
      path: '/storage',
    });
    assert.equal(storages?.notice, `prod: ${hint}`);
    assert.deepEqual(clusters?.rows[0]?.cells.storage, { text: commonMessages.unknown(), hint, sort: -1 });
    page.dispose();
  });

  const fleet = (key: string, usedGib: number) => ({
    ...buildFleet(key),
    nodes: [buildNode('pve1', { cluster: key, memoryBytes: usedGib * gib, maxMemoryBytes: 100 * gib })],
    storages: [buildStorage('ceph', { cluster: key, node: null, usedRatio: usedGib / 100 })],
  });
  const fixture = openModel({ demo: joinFleets(fleet('roomy', 20), fleet('tight', 93)) });

  it('lists the cluster with the least free memory and the fullest storage first', () => {
    const page = open('all', fixture);
    const { clusters, storages } = tables(page);
    assert.deepEqual([clusters?.sortedBy, clusters?.isAscending], ['memory', true]);
    const byMemory = [...(clusters?.rows ?? [])].sort(
      (a, b) => (a.cells.memory?.sort ?? 0) - (b.cells.memory?.sort ?? 0),
    );
    assert.deepEqual(
      byMemory.map(({ cells }) => [cells.cluster?.text, cells.memory?.text, cells.memoryUse?.text]),
      [
        ['tight', '7 GiB', '93%'],
        ['roomy', '80 GiB', '20%'],
      ],
    );
    const ceph = storages?.rows.find(({ id }) => id === 'storage:demo.tight/ceph');
    assert.deepEqual(
      [ceph?.cells.use?.text, ceph?.cells.node?.text, ceph?.cells.state?.text, ceph?.open],
      [
        '93%',
        capacityMessages.shared(),
        capacityMessages.lowSpace(),
        { kind: 'open', id: 'storage:demo.tight/ceph' },
      ],
    );
    const old = buildCluster('tight', {
      freshness: { lastSuccessMs: builtAtMs - 600_000, consecutiveFailures: 9 },
    });
    onlyConnection(fixture).change({ clusters: [old] });
    assert.equal(
      tables(page).clusters?.rows.find(({ id }) => id === old.id.replace(':', ':demo.'))?.cells.cluster?.text,
      capacityMessages.staleCluster({ cluster: 'tight' }),
    );
    void page.handle({ kind: 'input', name: 'cluster', value: 'cluster:demo.roomy' });
    assert.deepEqual(
      tables(page).storages?.rows.map(({ id }) => id),
      ['storage:demo.roomy/ceph'],
    );
    page.dispose();
  });
});

describe('the storage page', () => {
  const points = (perDay: number, days = 7) =>
    Array.from({ length: days + 1 }, (_, day) => ({
      timeSeconds: builtAtMs / 1000 - (days - day) * daySeconds,
      usedBytes: day === 3 ? null : 500 * gib + day * perDay,
      totalBytes: 1000 * gib,
    }));

  it("shows the storage's own alarm with a link to its details", () => {
    const storages = ['local-lvm', 'local'].map((name) => buildStorage(name, { usedRatio: 1 }));
    const fixture = openModel({ demo: { ...buildFleet('prod'), storages } });
    const page = open('storage:demo.prod/local-lvm@pve1', fixture);
    const { tab, banners } = page.build(builtAtMs);
    assert.equal(
      tab,
      capacityMessages.storageTab({
        storage: storageLabel({ name: 'local-lvm', node: 'pve1' }),
        cluster: 'prod',
      }),
    );
    assert.equal(banners.length, 1);
    assertIncludes(banners[0]?.summary, fullStorageHeadline('local-lvm', 'pve1'));
    assert.deepEqual(banners[0]?.buttons[0]?.action, { kind: 'alarms', id: page.pageKey });
    page.dispose();
  });

  it('shows no load error for an unknown storage', async () => {
    const page = open('storage:demo.prod/gone@pve1', openModel({ demo: buildFleet('prod') }));
    page.setVisible?.(true);
    await settle();
    assert.doesNotMatch(pageText(page.build(builtAtMs)), messagePattern(capacityMessages.loadFailed));
    page.dispose();
  });

  it('loads without an error as soon as its storage arrives, if it was opened earlier', async () => {
    const fixture = openModel({ demo: { ...buildFleet('prod'), storages: [] } });
    const paths: string[] = [];
    onlyConnection(fixture).responder = (path) => {
      paths.push(path);
      return { serverTimeMs: builtAtMs, loadedGuests: 0, totalGuests: 0, consumers: [], error: null };
    };
    const page = open('storage:demo.prod/local-lvm@pve1', fixture);
    page.setVisible?.(true);
    await settle();
    onlyConnection(fixture).change({ storages: [buildStorage('local-lvm')] });
    await fixture.clock.advance(250);
    assert.ok(paths.some((path) => path.endsWith('/local-lvm')));
    assert.doesNotMatch(pageText(page.build(builtAtMs)), messagePattern(capacityMessages.loadFailed));
    page.dispose();
  });

  it('lists what fills the storage again within a minute if Proxmox failed to', async () => {
    const fixture = openModel({ demo: { ...buildFleet('prod'), storages: [buildStorage('local-lvm')] } });
    let count = 0;
    onlyConnection(fixture).responder = (path) => {
      if (!path.endsWith('/usage')) throw new Error('not now');
      count += 1;
      return { consumers: [], error: count === 1 ? buildError() : null };
    };
    const page = open('storage:demo.prod/local-lvm@pve1', fixture);
    page.setVisible?.(true);
    await settle();
    await fixture.clock.advance(180_000);
    assert.equal(count, 2);
    page.dispose();
  });

  it('shows usage, thin pool, growth and guests, and polls until all guests are scanned', async () => {
    const storages = [buildStorage('local-lvm')];
    const fixture = openModel({
      demo: { ...buildFleet('prod'), storages, guests: [buildGuest(101, { name: 'db' })] },
    });
    const requests: unknown[] = [];
    onlyConnection(fixture).responder = (path, query) => {
      if (path.endsWith('/usage'))
        return { consumers: [{ content: 'images', vmid: 999, count: 2, sizeBytes: gib }], error: null };
      requests.push([path, query]);
      return {
        serverTimeMs: builtAtMs,
        storage: storages[0],
        usedBytes: 600 * gib,
        totalBytes: 1000 * gib,
        thinPool: {
          name: 'pve/data',
          usedBytes: 600,
          totalBytes: 1000,
          metadataUsedBytes: 85,
          metadataTotalBytes: 100,
        },
        growth: points(20 * gib),
        growthTimeframe: 'week',
        forecast: { trend: 'growing', bytesPerDay: 20 * gib, daysLeft: 20 },
        guests: [{ vmid: 101, sizeBytes: 32 * gib }],
        totalGuests: 5,
        loadedGuests: requests.length === 1 ? 3 : 5,
      };
    };
    const page = open('storage:demo.prod/local-lvm@pve1', fixture);
    assert.equal(page.build(builtAtMs).title, storageLabel({ name: 'local-lvm', node: 'pve1' }));
    page.setVisible?.(true);
    await settle();
    const text = pageText(page.build(builtAtMs));
    for (const part of [
      `${spaceMessages.free()}: 400 GiB (${spaceMessages.usedOfTotal({ used: '600 GiB', total: '1000 GiB' })})`,
      `${capacityMessages.fullIn()}: ${spaceMessages.aboutDays({ days: 20 })} (${capacityMessages.growing({ size: '20 GiB' })})`,
      `${capacityMessages.thinPool()} ${capacityMessages.thinPoolUsage({ pool: 'pve/data', percent: '60%' })}`,
      `${capacityMessages.metadata()} ${capacityMessages.metadataUsage({ percent: '85%' })}`,
      capacityMessages.guestsPending({ count: 2 }),
      spaceMessages.unlistedGuest({ vmid: 999 }),
      'db (VM 101) · 32 GiB · pve1',
    ])
      assert.ok(text.includes(part), `${part}\n${text}`);
    assert.deepEqual(
      page.build(builtAtMs).blocks.map(({ id }) => id),
      ['free', 'shares', 'problems', 'growth', 'space', 'facts', 'guests'],
    );
    await fixture.clock.advance(2_000);
    assert.deepEqual(requests[1], [
      '/fleet/clusters/prod/storages/local-lvm',
      { timeframe: 'week', node: 'pve1' },
    ]);
    assert.doesNotMatch(pageText(page.build(builtAtMs)), messagePattern(capacityMessages.guestsPending));
    await fixture.clock.advance(30_000);
    assert.equal(requests.length, 2);
    page.dispose();
    assert.doesNotMatch(JSON.stringify(requests), /undefined/);
  });

  it('divides the used space among its guests only if their sizes fit into it', async () => {
    const sharesFor = async (sizeBytes: number) => {
      const storages = [buildStorage('local-lvm')];
      const fixture = openModel({
        demo: { ...buildFleet('prod'), storages, guests: [buildGuest(101, { name: 'db' })] },
      });
      onlyConnection(fixture).responder = (path) =>
        path.endsWith('/usage')
          ? { consumers: [{ content: 'images', vmid: 101, count: 1, sizeBytes }] }
          : { serverTimeMs: builtAtMs, usedBytes: 600, totalBytes: 1000, growthTimeframe: 'week' };
      const page = open('storage:demo.prod/local-lvm@pve1', fixture);
      page.setVisible?.(true);
      await settle();
      const bar = page.build(builtAtMs).blocks.find((block) => block.kind === 'shares');
      page.dispose();
      return Object.fromEntries(bar?.shares.map(({ label, ratio }) => [label, ratio]) ?? []);
    };
    const free = { [spaceMessages.free()]: 0.4 };
    assert.deepEqual(await sharesFor(500), { db: 0.5, [spaceMessages.otherData()]: 0.1, ...free });
    assert.deepEqual(await sharesFor(700), { [capacityMessages.used()]: 0.6, ...free });
  });

  it('does not name the only node of a standalone host in its title', () => {
    const clusters = [buildCluster('prod', { mode: 'standalone' })];
    const fixture = openModel({
      demo: { ...buildFleet('prod'), clusters, storages: [buildStorage('local')] },
    });
    const page = open('storage:demo.prod/local@pve1', fixture);
    assert.equal(page.build(builtAtMs).title, 'local');
    page.dispose();
  });

  it('reports a load error and keeps the known facts', async () => {
    const fixture = openModel({
      demo: { ...buildFleet('prod'), storages: [buildStorage('nas', { node: null })] },
    });
    const page = open('storage:demo.prod/nas', fixture);
    page.setVisible?.(true);
    await settle();
    assert.match(pageText(page.build(builtAtMs)), messagePattern(capacityMessages.loadFailed));
    assertIncludes(
      pageText(page.build(builtAtMs)),
      `${commonMessages.nodes()} ${capacityMessages.sharedBy({ nodes: 'pve1, pve2, pve3' })}`,
    );
    page.dispose();
  });
});
