import assert from 'node:assert/strict';
import type { ClusterReader } from '../../../../../src/aggregator/collect/collector.ts';
import { FillingStorages } from '../../../../../src/aggregator/collect/details/fillingStorages.ts';
import type { StorageForecasts } from '../../../../../src/contract/attentionRoutes.ts';
import type { Cluster } from '../../../../../src/contract/model/cluster.ts';
import type { FleetRecords } from '../../../../../src/contract/model/fleet.ts';
import type { StorageForecast } from '../../../../../src/contract/model/storage/storageForecast.ts';
import { unknownForecast } from '../../../../../src/domain/attention/forecastStorage.ts';
import { FakeClock } from '../../../../support/fakeClock.ts';

const fullIn = (daysLeft: number): StorageForecast => ({
  trend: 'growing',
  bytesPerDay: 1,
  daysLeft,
  reason: null,
});

function setUp() {
  const clock = new FakeClock();
  const cluster = {
    backups: {},
    freshness: { error: null },
    sections: { resources: { readAtMs: 0 } },
    isForecastPending: true,
  } as Cluster;
  let result: StorageForecasts;
  const filling = new FillingStorages({
    clock,
    collector: {
      readers: [{ key: 'lab' } as ClusterReader],
      records: () => ({ clusters: [cluster] }) as FleetRecords,
      setFillingStorages: (_key, fillingStorages) =>
        Object.assign(cluster, { fillingStorages, isForecastPending: false }),
    },
    forecasts: { read: async () => result },
  });
  const countAfter = async (minutes: number, forecast: StorageForecast, isLoading = false) => {
    result = { isLoading, storages: [{ ...forecast, cluster: 'lab', name: 'nas', node: null }] };
    await clock.advance(minutes * 60_000);
    filling.updateInBackground();
    await clock.advance(0);
    return cluster.fillingStorages?.length;
  };
  return { cluster, countAfter };
}

describe('the filling storages of a cluster', () => {
  it('are not reported as none until the first read has ended', async () => {
    const { cluster, countAfter } = setUp();
    cluster.sections.resources.readAtMs = null;
    assert.equal(await countAfter(1, unknownForecast('not loaded')), undefined);
    cluster.sections.resources.readAtMs = 0;
    assert.equal(await countAfter(0, unknownForecast('not loaded'), true), undefined);
    assert.equal(await countAfter(0, fullIn(31)), 0);
  });

  it('follow the forecast every 15 minutes, and survive a failed read', async () => {
    const { countAfter } = setUp();
    assert.equal(await countAfter(1, fullIn(25)), 1);
    assert.equal(await countAfter(14, fullIn(31)), 1);
    assert.equal(await countAfter(1, unknownForecast('timeout')), 1);
    assert.equal(await countAfter(1, fullIn(31)), 0);
  });
});
