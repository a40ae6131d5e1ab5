import { productVersion } from '../../base/productVersion.ts';
import type { FleetAlarm } from '../../contract/model/fleetAlarm.ts';
import type { StoreState } from '../../contract/routes.ts';
import { countBySeverity } from './clusterMetrics.ts';
import { type Metric, single } from './metric.ts';

/** The aggregator itself at the time of a scrape. */
export interface ScrapedServer {
  readonly store: StoreState;
  /** The alarms that belong to no cluster. */
  readonly alarms: readonly FleetAlarm[];
}

/** The metrics of the aggregator's own health. */
export const serverMetrics: readonly Metric<ScrapedServer>[] = [
  {
    name: 'proxbox_build_info',
    help: "Always 1, with the aggregator's version as a label.",
    samples: () => [[{ version: productVersion }, 1]],
  },
  {
    name: 'proxbox_store_up',
    help: 'Whether the store accepts writes. Absent without a store.',
    samples: ({ store }) => single(store === 'none' ? null : store === 'ok'),
  },
  {
    name: 'proxbox_aggregator_alarms',
    help: 'Current alarms about the aggregator itself, such as a failing notification channel.',
    samples: ({ alarms }) => countBySeverity(alarms),
  },
  {
    name: 'process_start_time_seconds',
    help: 'Start time of the process since the Unix epoch.',
    samples: () => single(Math.round(performance.timeOrigin / 1_000)),
  },
  {
    name: 'process_cpu_seconds_total',
    help: 'User and system CPU time of the process.',
    samples: () => {
      const { user, system } = process.cpuUsage();
      return single((user + system) / 1_000_000);
    },
  },
  {
    name: 'process_resident_memory_bytes',
    help: 'Resident memory of the process.',
    samples: () => single(process.memoryUsage.rss()),
  },
];
