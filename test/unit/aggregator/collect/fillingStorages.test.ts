import assert from 'node:assert/strict';
import type { ClusterReader } from '../../../../src/aggregator/collect/collector.ts';
import { FillingStorages } from '../../../../src/aggregator/collect/details/fillingStorages.ts';
import type { FleetRecords } from '../../../../src/contract/model/fleet.ts';
import type { StorageForecast } from '../../../../src/contract/model/storage/storageForecast.ts';
import { unknownForecast } from '../../../../src/domain/attention/forecastStorage.ts';
import { FakeClock } from '../../../support/fakeClock.ts';

const fullIn = (daysLeft: number): StorageForecast => ({
  trend: 'growing',
  bytesPerDay: 1,
  daysLeft,
  reason: null,
});

describe('the filling storages of a cluster', () => {
  it('follow the forecast every 15 minutes, and survive a failed read', async () => {
    const clock = new FakeClock();
    let forecast: StorageForecast;
    let fillingStorages: string[] = [];
    const filling = new FillingStorages({
      clock,
      collector: {
        readers: [{ key: 'lab' } as ClusterReader],
        records: () => ({ clusters: [{ fillingStorages }], storages: [{ name: 'nas' }] }) as FleetRecords,
        setFillingStorages: (_key, ids) => {
          fillingStorages = ids;
        },
      },
      forecasts: {
        read: async () => ({
          isLoading: false,
          storages: [{ ...forecast, cluster: 'lab', name: 'nas', node: null }],
        }),
      },
    });
    const countAfter = async (minutes: number, next: StorageForecast) => {
      forecast = next;
      await clock.advance(minutes * 60_000);
      filling.updateInBackground();
      await clock.advance(0);
      return fillingStorages.length;
    };
    assert.equal(await countAfter(1, fullIn(25)), 1);
    assert.equal(await countAfter(14, fullIn(31)), 1);
    assert.equal(await countAfter(1, unknownForecast('timeout')), 1);
    assert.equal(await countAfter(1, fullIn(31)), 0);
  });
});
