import assert from 'node:assert/strict';
import type { FleetRecords } from '../../../src/contract/model/fleet.ts';
import type { RankingName } from '../../../src/ui/rankings/rankedRecords.ts';
import { rankingMessages } from '../../../src/ui/rankings/rankingMessages.ts';
import { Rankings, rankingIntervalMs } from '../../../src/ui/rankings/rankings.ts';
import { buildGuest, builtAtMs, type ClusterOverrides, joinFleets } from '../../support/fleetBuilders.ts';
import { buildSite } from '../../support/overviewFleet.ts';
import { onlyConnection, openModel } from './support.ts';

function openRanking(name: RankingName, ...sites: readonly FleetRecords[]) {
  const fixture = openModel({ c0: joinFleets(...sites) });
  const rankings = new Rankings(fixture.model, { location: 'cluster', lists: [{ name }] });
  const rows = (afterMs = 0) => {
    const block = rankings.block(fixture.model.clusters(), builtAtMs + afterMs);
    const [section] = block.kind === 'columns' ? block.blocks : [];
    const [list] = section?.kind === 'section' ? section.blocks : [];
    return list?.kind === 'list' ? list.rows : [];
  };
  return { fixture, rows, ids: (afterMs = 0) => rows(afterMs).map(({ id }) => id?.replace(/^.*?\./, '')) };
}

const busyGuest = (cluster: string, vmid: number, cpuRatio: number | null, node = 'pve1') =>
  buildGuest(vmid, { cluster, cpuRatio, node });

describe('the lists of the highest usage', () => {
  it('show the five busiest guests of all clusters', () => {
    const site = (key: string, ratios: readonly number[]) => ({
      ...buildSite(key, { guestCount: 0 }),
      guests: ratios.map((ratio, index) => busyGuest(key, 100 + index, ratio)),
    });
    const { ids } = openRanking('guestCpu', site('a', [0.1, 0.9, 0.3, 0.2]), site('b', [0.5, 0.05, 1]));
    assert.deepEqual(ids(), ['b/102', 'a/101', 'b/100', 'a/102', 'a/103']);
  });

  it('distinguish a cluster without guests from one whose guests are hidden', () => {
    const emptyText = (cluster: ClusterOverrides) => {
      const { model } = openModel({ c0: buildSite('a', { guestCount: 0, cluster }) });
      const rankings = new Rankings(model, { location: 'cluster', lists: [{ name: 'guestCpu' }] });
      return JSON.stringify(rankings.block(model.clusters(), builtAtMs));
    };
    const missingReadPrivileges = [
      { part: 'guests', extent: 'all', privilege: 'VM.Audit', path: '/vms' } as const,
    ];
    assert.ok(emptyText({}).includes(rankingMessages.noGuests()));
    assert.ok(emptyText({ missingReadPrivileges }).includes(rankingMessages.noData()));
  });

  it('omit guests whose usage is not current', () => {
    const freshness = { lastSuccessMs: builtAtMs - 600_000 };
    const stale = { ...buildSite('old', { cluster: { freshness } }), guests: [busyGuest('old', 100, 1)] };
    const guests = [
      busyGuest('a', 100, 0.2),
      busyGuest('a', 101, 0.9, 'pve2'),
      busyGuest('a', 102, null),
      { ...busyGuest('a', 103, 0.8), status: 'stopped' },
    ];
    const { ids } = openRanking('guestCpu', stale, { ...buildSite('a', { hasOfflineNode: true }), guests });
    assert.deepEqual(ids(), ['a/100']);
  });

  it('keep their order between renewals', () => {
    const guests = [busyGuest('a', 100, 0.5), busyGuest('a', 101, 0.4)];
    const { ids, fixture } = openRanking('guestCpu', { ...buildSite('a'), guests });
    ids();
    onlyConnection(fixture).change({ guests: [busyGuest('a', 101, 0.6)] });
    assert.deepEqual(ids(rankingIntervalMs - 1), ['a/100', 'a/101']);
    assert.deepEqual(ids(rankingIntervalMs), ['a/101', 'a/100']);
  });

  it('drop a node as soon as it goes offline', () => {
    const { ids, fixture } = openRanking('nodeMemory', buildSite('a'));
    assert.equal(ids().length, 3);
    onlyConnection(fixture).change(buildSite('a', { hasOfflineNode: true }));
    assert.deepEqual(ids(), ['a/pve1', 'a/pve3']);
  });
});
