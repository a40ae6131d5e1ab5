import assert from 'node:assert/strict';
import type { TableModel } from '../../../src/contract/panels.ts';
import { openCapacityPage } from '../../../src/ui/capacity/capacityPage.ts';
import { growthText } from '../../../src/ui/capacity/growth.ts';
import type { ConsolePage } from '../../../src/ui/pages/consolePage.ts';
import { pageText } from '../../../src/ui/pages/pageText.ts';
import { settle } from '../../support/fakeClock.ts';
import {
  buildCluster,
  buildFleet,
  buildGuest,
  buildNode,
  buildStorage,
  builtAtMs,
  joinFleets,
} from '../../support/fleetBuilders.ts';
import { type ModelBench, only, openModel } from './support.ts';

const gib = 2 ** 30;
const dayS = 86_400;

function open(about: string, bench: ModelBench): ConsolePage {
  const page = openCapacityPage(about, {
    model: bench.model,
    clock: bench.clock,
    run: async () => undefined,
    copy: async () => undefined,
  });
  assert.ok(page);
  return page;
}

const tables = (page: ConsolePage): Record<string, TableModel> =>
  Object.fromEntries(
    page
      .build(builtAtMs)
      .blocks.flatMap((block) => (block.kind === 'liveTable' ? [[block.id, block.source.whole()]] : [])),
  );

describe('the page of what clusters have left', () => {
  it('says which storages the token may not see, and sums up no part of them', () => {
    const right = {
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
          clusters: [buildCluster('prod', { missingRights: [right] })],
          storages: [buildStorage('ceph', { node: null, usedRatio: 0.2 })],
        },
      }),
    );
    const { clusters, storages } = tables(page);
    const what = 'he token may see only some storages (Datastore.Audit on /storage shows all).';
    assert.equal(storages?.notice, `prod: t${what}`);
    assert.deepEqual(clusters?.rows[0]?.cells.storage, { text: 'unknown', hint: `T${what}`, sort: -1 });
    page.dispose();
  });

  const fleet = (key: string, usedGib: number) => ({
    ...buildFleet(key),
    nodes: [buildNode('pve1', { cluster: key, memoryBytes: usedGib * gib, maxMemoryBytes: 100 * gib })],
    storages: [buildStorage('ceph', { cluster: key, node: null, usedRatio: usedGib / 100 })],
  });
  const bench = openModel({ demo: joinFleets(fleet('roomy', 20), fleet('tight', 93)) });

  it('begins with the cluster that has the least memory, and with the fullest storage', () => {
    const page = open('all', bench);
    const { clusters, storages } = tables(page);
    assert.equal(clusters?.sortedBy, 'memory');
    const byMemory = [...(clusters?.rows ?? [])].sort(
      (a, b) => (b.cells.memory?.sort ?? 0) - (a.cells.memory?.sort ?? 0),
    );
    assert.deepEqual(
      byMemory.map(({ cells }) => [cells.cluster?.text, cells.memory?.text, cells.memoryUse?.text]),
      [
        ['tight', '7 GiB', '93 %'],
        ['roomy', '80 GiB', '20 %'],
      ],
    );
    const ceph = storages?.rows.find(({ id }) => id === 'storage:demo.tight/ceph');
    assert.deepEqual(
      [ceph?.cells.use?.text, ceph?.cells.node?.text, ceph?.cells.state?.text, ceph?.open],
      ['93 %', 'shared', 'running full', { kind: 'open', id: 'storage:demo.tight/ceph' }],
    );
    const old = buildCluster('tight', {
      freshness: { lastSuccessMs: builtAtMs - 600_000, consecutiveFailures: 9 },
    });
    only(bench).change({ clusters: [old] });
    assert.equal(
      tables(page).clusters?.rows.find(({ id }) => id === old.id.replace(':', ':demo.'))?.cells.cluster?.text,
      'tight · last known',
    );
    void page.handle({ kind: 'input', name: 'cluster', value: 'cluster:demo.roomy' });
    assert.deepEqual(
      tables(page).storages?.rows.map(({ id }) => id),
      ['storage:demo.roomy/ceph'],
    );
    page.dispose();
  });
});

describe('the page of a storage', () => {
  const points = (perDay: number, days = 7) =>
    Array.from({ length: days + 1 }, (_, day) => ({
      timeS: builtAtMs / 1000 - (days - day) * dayS,
      usedBytes: day === 3 ? null : 500 * gib + day * perDay,
      totalBytes: 1000 * gib,
    }));

  it('words growth by its trend, and foresees nothing that is far away or not reported', () => {
    const text = (perDay: number) => growthText(points(perDay), 600 * gib, 1000 * gib);
    assert.equal(text(20 * gib), 'grows by 20 GiB a day, full in about 20 days');
    assert.equal(text(gib / 2), 'grows by 512 MiB a day');
    assert.equal(text(-30 * gib), 'shrinks by 30 GiB a day');
    assert.equal(
      growthText(points(20 * gib), 995 * gib, 1000 * gib),
      'grows by 20 GiB a day, full within a day',
    );
    assert.equal(growthText(points(20 * gib), 1000 * gib, 1000 * gib), 'grows by 20 GiB a day');
    assert.equal(text(0), 'hardly changes');
    assert.equal(growthText([], 1, 2), 'not reported');
  });

  it('begins with its own alarm, without a button that leads to itself', () => {
    const storages = ['local-lvm', 'local'].map((name) => buildStorage(name, { usedRatio: 1 }));
    const bench = openModel({ demo: { ...buildFleet('prod'), storages } });
    const page = open('storage:demo.prod/local-lvm@pve1', bench);
    const { tab, banners } = page.build(builtAtMs);
    assert.equal(tab, 'local-lvm on pve1 in prod');
    assert.equal(banners.length, 1);
    assert.match(banners[0]?.what ?? '', /^storage local-lvm on pve1 100 % full/);
    assert.match(banners[0]?.next ?? '', /^Free space/);
    assert.ok(!banners[0]?.buttons.some(({ action }) => action.kind === 'open'));
    page.dispose();
  });

  it('blames no program for a storage that is not listed', async () => {
    const page = open('storage:demo.prod/gone@pve1', openModel({ demo: buildFleet('prod') }));
    page.setVisible?.(true);
    await settle();
    assert.doesNotMatch(pageText(page.build(builtAtMs)), /went wrong/);
    page.dispose();
  });

  it('shows use, thin pool, growth and the guests that lie there, and reads on until all were looked at', async () => {
    const storages = [buildStorage('local-lvm')];
    const bench = openModel({
      demo: { ...buildFleet('prod'), storages, guests: [buildGuest(101, { name: 'db' })] },
    });
    const asked: unknown[] = [];
    only(bench).answers = (path, query) => {
      asked.push([path, query]);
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
        guests: [{ vmid: 101, sizeBytes: 32 * gib }],
        guestsAsked: 5,
        guestsRead: asked.length === 1 ? 3 : 5,
      };
    };
    const page = open('storage:demo.prod/local-lvm@pve1', bench);
    assert.equal(page.build(builtAtMs).title, 'local-lvm on pve1');
    page.setVisible?.(true);
    await settle();
    const text = pageText(page.build(builtAtMs));
    for (const part of [
      'Used 600 GiB of 1000 GiB · 400 GiB free',
      'Growth grows by 20 GiB a day, full in about 20 days',
      'Thin pool pve/data, 60 % used',
      'Metadata 85 % of its metadata used',
      '2 more guests still to be read.',
      '101 db · 32 GiB · pve1',
    ])
      assert.ok(text.includes(part), `${part}\n${text}`);
    await bench.clock.advance(2_000);
    assert.deepEqual(asked[1], [
      '/fleet/clusters/prod/storages/local-lvm',
      { timeframe: 'week', node: 'pve1' },
    ]);
    assert.doesNotMatch(pageText(page.build(builtAtMs)), /still to be read/);
    await bench.clock.advance(30_000);
    assert.equal(asked.length, 2);
    page.dispose();
    assert.doesNotMatch(JSON.stringify(asked), /undefined/);
  });

  it('says that it cannot be read, and keeps what was', async () => {
    const bench = openModel({
      demo: { ...buildFleet('prod'), storages: [buildStorage('nas', { node: null })] },
    });
    const page = open('storage:demo.prod/nas', bench);
    page.setVisible?.(true);
    await settle();
    assert.match(pageText(page.build(builtAtMs)), /Not readable/);
    assert.match(pageText(page.build(builtAtMs)), /Nodes shared by pve1, pve2, pve3/);
    page.dispose();
  });
});
