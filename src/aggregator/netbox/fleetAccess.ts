import type { ClusterPaths } from '../clusterPaths.ts';
import type { FleetCollector } from '../collector.ts';
import type { SyncProgress } from './compareWithNetBox.ts';
import type { RunFleet } from './netboxRun.ts';
import { readFleetSource } from './readFleetSource.ts';

/** A cluster's name, and how to read a path of it beside the rounds. */
interface AsideReader {
  readonly key: string;
  readonly endpoints: { getAside(path: string): Promise<unknown> };
}

/** Reads the clusters anew for each run; what is late in the first round is waited for in a second. */
export function fleetAccess(
  collector: Pick<FleetCollector, 'refresh' | 'snapshot'>,
  readers: readonly AsideReader[],
  onProgress: (progress: SyncProgress) => void,
): RunFleet {
  const paths = readers.map(
    ({ key, endpoints }): ClusterPaths => ({ key, get: (path) => endpoints.getAside(path) }),
  );
  return {
    paths,
    async refresh() {
      onProgress({ step: 'clusters', done: 0, of: null });
      await collector.refresh();
      const isLate = collector
        .snapshot()
        .clusters.some(
          ({ freshness, sections }) => freshness.error === null && sections.resources.state === 'never',
        );
      if (isLate) await collector.refresh();
      return collector.snapshot();
    },
    readParts(records, withExtras) {
      let done = 0;
      const onRead = (): void => {
        done += 1;
        onProgress({ step: 'guests', done, of: records.guests.length });
      };
      return readFleetSource(records, paths, onRead, withExtras);
    },
  };
}
