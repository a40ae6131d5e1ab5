import type { Cluster } from '../../../contract/model/cluster.ts';
import { fleetErrorCodeSchema } from '../../../contract/model/fleetError.ts';
import { pollingEventName, recordingStartSubject } from '../../../contract/model/fleetEvent.ts';
import { wireValue } from '../../../contract/wireNames.ts';
import type { LastState, StateChange } from '../../store/records/historyStore.ts';

/**
 * Timeline events about the aggregator's own polling of a cluster. The stored subject `reading` holds the polling
 * status, and `began` holds the time at which recording started.
 */

/** Shorter gaps are not reported. They result from a restart or a long poll interval. */
const minGapMs = 60_000;

/** How many rounds must fail before the connection counts as lost. */
const failureThreshold = 2;

const pollingChange = {
  subject: pollingEventName,
  kind: pollingEventName,
  node: null,
  vmid: null,
  name: null,
  isSilent: false,
} as const;

/**
 * Returns events that mark gaps in the timeline: `lost` when rounds fail, and `paused` when the cluster was not
 * polled for a while. They do not describe the cluster itself.
 *
 * @param previousSuccessMs the last successful poll by any aggregator before this round.
 */
export function pollingEvents(
  known: LastState | undefined,
  cluster: Cluster,
  previousSuccessMs: number | null,
): StateChange[] {
  const { freshness } = cluster;
  if (freshness.error !== null) {
    if (known === undefined || known.state !== 'read') return [];
    if (freshness.consecutiveFailures < failureThreshold || freshness.lastAttemptMs === null) return [];
    return [
      {
        ...pollingChange,
        state: 'lost',
        atMs: freshness.lastAttemptMs,
        afterMs: previousSuccessMs,
        detail: wireValue(fleetErrorCodeSchema, freshness.error.code),
        ...(previousSuccessMs === null ? {} : { skipIfSeenAfterMs: previousSuccessMs }),
      },
    ];
  }
  const readMs = freshness.lastSuccessMs;
  if (readMs === null) return [];
  const read: StateChange = {
    ...pollingChange,
    state: 'read',
    atMs: readMs,
    afterMs: previousSuccessMs,
    detail: null,
  };
  if (known === undefined)
    return [
      { ...read, detail: recordingStartSubject },
      { ...read, subject: recordingStartSubject, isSilent: true },
    ];
  if (known.state !== 'read') return [read];
  const maxGapMs = Math.max(minGapMs, 3 * (freshness.intervalMs ?? 0));
  if (previousSuccessMs === null || readMs - previousSuccessMs <= maxGapMs) return [];
  return [
    {
      ...pollingChange,
      state: 'paused',
      atMs: previousSuccessMs,
      afterMs: previousSuccessMs,
      detail: null,
      skipIfSeenAfterMs: previousSuccessMs,
    },
    read,
  ];
}
