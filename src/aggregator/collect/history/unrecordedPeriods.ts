import { formatDuration } from '../../../base/format.ts';
import { formatUtc } from '../../../base/formatTime.ts';
import { pollingEventName } from '../../../contract/model/fleetEvent.ts';
import type { HistoryGap, HistoryQuery } from '../../../contract/model/history.ts';
import type { HistoryPart, HistoryStore } from '../../store/records/historyStore.ts';
import { historyEventMessages as messages } from './historyEventMessages.ts';

/** After a shorter pause, such as a restart, the cluster's log and task list normally still have what happened. */
const minPauseMs = 15 * 60_000;
const maxPollingEvents = 10_000;

/** Reports the parts of a query's time range for which the history of these clusters has no records. */
export async function findUnrecordedPeriods(
  store: HistoryStore,
  clusters: readonly string[],
  query: HistoryQuery,
): Promise<HistoryGap[]> {
  const { since, failed } = query;
  const kinds = query.kind?.length ? query.kind.filter((kind) => kind !== 'action') : null;
  // The journal is complete, and failed tasks are read from the nodes' archives.
  if (failed === 'true' || kinds?.length === 0) return [];
  const readStarts = async (part: HistoryPart) =>
    new Map((await store.listRecordedSince(part)).map(({ cluster, sinceMs }) => [cluster, sinceMs]));
  const settingsStarts = await readStarts('settings');
  const timelineStarts = await readStarts('timeline');
  const gaps: HistoryGap[] = [];
  for (const cluster of clusters) {
    const add = (message: string) => gaps.push({ cluster, reason: 'period', message });
    const settingsMs = settingsStarts.get(cluster);
    const timelineMs = timelineStarts.get(cluster);
    if (settingsMs === undefined || timelineMs === undefined) add(messages.neverRecorded());
    else if (since !== undefined) {
      if (since < settingsMs) {
        const message = messages.notRecordedBefore({ time: formatUtc(settingsMs) });
        gaps.push({ cluster, reason: 'period', message, isBeforeRecords: true });
      }
      if (Math.max(since, settingsMs) < timelineMs && kinds?.some((kind) => kind !== 'config') !== false)
        add(messages.timelineExpired({ time: formatUtc(timelineMs) }));
    }
    const pauses = await describePauses(store, cluster, query);
    if (pauses !== null) add(pauses);
  }
  return gaps;
}

async function describePauses(
  store: HistoryStore,
  cluster: string,
  { since, until = Number.POSITIVE_INFINITY }: HistoryQuery,
): Promise<string | null> {
  const { events } = await store.page(
    { cluster, subjects: [pollingEventName], sinceMs: since },
    null,
    maxPollingEvents,
  );
  const pauses = events.flatMap(({ to, afterMs, atMs }) =>
    to === 'read' && afterMs !== null && afterMs < until && atMs - afterMs >= minPauseMs
      ? { afterMs, atMs }
      : [],
  );
  const [latest] = pauses;
  if (latest === undefined) return null;
  const params = { duration: formatDuration(latest.atMs - latest.afterMs), time: formatUtc(latest.afterMs) };
  return pauses.length === 1
    ? messages.paused(params)
    : messages.pausedRepeatedly({ ...params, count: pauses.length });
}
