import type { Clock } from '../../base/clock.ts';
import type { FleetCollector } from '../collector.ts';
import type { FleetPolling } from './notificationService.ts';

/** Reports the state of cluster polling to the notification service. */

/** How long a poll may be overdue. It exceeds the longest backoff for a failing cluster. */
const maxOverdueMs = 120_000;

/** Describes a collector's polling to the notification service. */
export function createFleetPolling(
  collector: FleetCollector,
  clock: Clock,
  pollIntervalMs: () => number,
): FleetPolling {
  return {
    pollIntervalMs,
    hasCluster: (key) => collector.readers.some((reader) => reader.key === key),
    watch: () => collector.watch({ guestConfigs: true }),
    isProgressing: () =>
      collector.readers.every(({ key }) => {
        const attemptMs = collector.records(key)?.clusters[0]?.freshness.lastAttemptMs ?? null;
        return attemptMs !== null && clock.now() - attemptMs < 2 * pollIntervalMs() + maxOverdueMs;
      }),
  };
}
