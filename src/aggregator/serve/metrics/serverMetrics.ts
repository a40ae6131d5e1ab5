import { productVersion } from '../../../base/productVersion.ts';
import type { StoreState } from '../../../contract/http/metaRoutes.ts';
import type { FleetAlarm } from '../../../contract/model/alarms/fleetAlarm.ts';
import type { ChannelStatus } from '../../alarms/notifications/channelWorker.ts';
import { severitySamples } from './clusterMetrics.ts';
import { type Metric, singleSample, toSeconds } from './metric.ts';

/** The Prometheus metrics of the aggregator's own health. */

/** The aggregator itself at the time of a scrape. */
export interface ScrapedServer {
  readonly store: StoreState;
  /** The notification channels for which this aggregator is the sender. */
  readonly channels: readonly ChannelStatus[];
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
    help: 'Whether the store is intact and accepts writes. Absent without a store.',
    samples: ({ store }) => singleSample(store === 'none' ? null : store === 'ok'),
  },
  {
    name: 'proxbox_aggregator_alarms',
    help: 'Current alarms about the aggregator itself, such as a failing notification channel.',
    samples: ({ alarms }) => severitySamples(alarms),
  },
  {
    name: 'proxbox_notification_channel_up',
    help: 'Whether the channel accepts messages. Only the aggregator that currently sends to a channel reports it.',
    samples: ({ channels }) => channels.map(({ name, isFailing }) => [{ channel: name }, !isFailing]),
  },
  {
    name: 'proxbox_notifications_pending',
    help: 'Messages that are waiting to be delivered.',
    samples: ({ channels }) => channels.map(({ name, pendingCount }) => [{ channel: name }, pendingCount]),
  },
  {
    name: 'proxbox_notification_last_success_timestamp_seconds',
    help: 'Time of the last delivery to the channel.',
    samples: ({ channels }) =>
      channels.map(({ name, lastSuccessMs }) => [{ channel: name }, toSeconds(lastSuccessMs)]),
  },
  {
    name: 'process_start_time_seconds',
    help: 'Start time of the process since the Unix epoch.',
    samples: () => singleSample(Math.round(performance.timeOrigin / 1_000)),
  },
  {
    name: 'process_cpu_seconds_total',
    help: 'User and system CPU time of the process.',
    samples: () => {
      const { user, system } = process.cpuUsage();
      return singleSample((user + system) / 1_000_000);
    },
  },
  {
    name: 'process_resident_memory_bytes',
    help: 'Resident memory of the process.',
    samples: () => singleSample(process.memoryUsage.rss()),
  },
];
