import type { ClusterApiClient } from '../collect/clusterApiClient.ts';
import type { FleetCollector } from '../collect/collector.ts';
import type { SyncProgress } from './compareWithNetBox.ts';
import type { SyncFleetAccess } from './netboxRun.ts';
import { readFleetSource } from './read/readFleetSource.ts';

/** Gives a NetBox sync access to the Proxmox clusters. */

/** A cluster's key, and a way to read its API outside the regular polls. */
interface OnDemandReader {
  readonly key: string;
  readonly endpoints: { getWithoutFailover(path: string): Promise<unknown> };
}

/** Creates a `SyncFleetAccess` whose `refresh` polls all clusters, and polls again if a guest list has not arrived. */
export function createFleetAccess(
  collector: Pick<FleetCollector, 'refresh' | 'snapshot'>,
  readers: readonly OnDemandReader[],
  onProgress: (progress: SyncProgress) => void,
): SyncFleetAccess {
  const apiClients = readers.map(
    ({ key, endpoints }): ClusterApiClient => ({ key, get: (path) => endpoints.getWithoutFailover(path) }),
  );
  return {
    apiClients,
    async refresh() {
      onProgress({ step: 'clusters', done: 0, total: null });
      await collector.refresh();
      const isIncomplete = collector
        .snapshot()
        .clusters.some(
          ({ freshness, sections }) => freshness.error === null && sections.resources.state === 'notLoaded',
        );
      if (isIncomplete) await collector.refresh();
      return collector.snapshot();
    },
    readDetails(records, withExtras) {
      let done = 0;
      const onRead = (): void => {
        done += 1;
        onProgress({ step: 'guests', done, total: records.guests.length });
      };
      return readFleetSource(records, apiClients, onRead, withExtras);
    },
  };
}
