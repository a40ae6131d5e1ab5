import { attentionRoutes, type StorageForecasts } from '../../contract/alarms/attentionRoutes.ts';
import type { ClusterEntry } from '../../domain/fleet/fleetModel.ts';
import type { PageServices } from '../pages/pageController.ts';
import { ServerReads } from '../pages/serverReads.ts';

/** Polls the storage forecasts of all servers while a page shows them. */
export class ForecastReads extends ServerReads<StorageForecasts> {
  constructor(services: PageServices, onChange: () => void) {
    super(services, {
      read: (call) => call(attentionRoutes.storageForecasts),
      intervalMs: (value) => (value?.isLoading ? 2_000 : 120_000),
      onChange,
    });
  }

  /** Returns no forecasts while the server's last request has failed. */
  forCluster({ connection, record }: ClusterEntry): StorageForecasts['storages'] {
    const { value, error } = this.resultOf(connection.id);
    return error === null ? (value?.storages.filter(({ cluster }) => cluster === record.key) ?? []) : [];
  }
}
