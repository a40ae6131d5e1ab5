import { routes } from '../contract/fleet/routes.ts';
import { fleetEventKinds } from '../contract/model/fleetEvent.ts';
import type { History, HistoryKind } from '../contract/model/history.ts';
import { type ApiCaller, isUnsupportedRoute } from './apiCaller.ts';
import { clientMessages } from './clientMessages.ts';

/** Reads and exports an aggregator's history. Aggregators before version 0.5.0 have only its timeline. */

/** Selects entries of the history. Times are epoch milliseconds on the server's clock. */
export interface EventsFilter {
  readonly cluster?: string;
  readonly vmid?: number;
  /** Several guests. It is ignored if `vmid` is set. */
  readonly vmids?: readonly number[];
  readonly node?: string;
  readonly person?: string;
  readonly isFailedOnly?: boolean;
  readonly kinds?: readonly HistoryKind[];
  readonly sinceMs?: number;
  readonly untilMs?: number;
}

export interface EventsQuery extends EventsFilter {
  readonly limit?: number;
  /** The `next` value of the previous page. */
  readonly before?: string;
}

const exportTimeoutMs = 60_000;

/**
 * Returns one page of a server's history, newest first. An older server ignores `vmids`, `person` and `isFailedOnly`.
 * Rejects with `ClientError` (`unsupported` if there is no timeline either).
 */
export async function readEvents(api: ApiCaller, query: EventsQuery): Promise<History> {
  const { limit, before } = query;
  try {
    return await api.call(routes.history, { query: { ...historyParams(query), limit, before } });
  } catch (error) {
    if (!isUnsupportedRoute(error)) throw error;
    const page = await api.call(routes.fleetEvents, { query: { ...timelineParams(query), limit, before } });
    return { ...page, caveat: clientMessages.timelineOnly() };
  }
}

/** Returns all matching entries as the contents of a file. */
export async function exportEvents(
  api: ApiCaller,
  filter: EventsFilter,
  format: 'json' | 'csv',
): Promise<string> {
  const timeoutMs = exportTimeoutMs;
  try {
    return await api.callText(routes.historyExport, {
      query: { ...historyParams(filter), format },
      timeoutMs,
    });
  } catch (error) {
    if (!isUnsupportedRoute(error)) throw error;
    return api.callText(routes.fleetEventsExport, {
      query: { ...timelineParams(filter), format },
      timeoutMs,
    });
  }
}

function timelineParams({ cluster, vmid, node, kinds, sinceMs, untilMs }: EventsFilter) {
  const toTime = (ms: number | undefined) => (ms === undefined ? undefined : Math.max(0, Math.floor(ms)));
  const kind = kinds && fleetEventKinds.filter((candidate) => kinds.includes(candidate)).join(',');
  return { cluster, vmid, node, kind, since: toTime(sinceMs), until: toTime(untilMs) };
}

function historyParams(filter: EventsFilter) {
  const { vmid, vmids, person, isFailedOnly, kinds } = filter;
  return {
    ...timelineParams(filter),
    vmid: vmid?.toString() ?? vmids?.join(','),
    kind: kinds?.join(','),
    person,
    failed: isFailedOnly ? ('true' as const) : undefined,
  };
}
