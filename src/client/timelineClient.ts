import type { FleetEventKind, FleetEvents } from '../contract/model/fleetEvent.ts';
import { routes } from '../contract/routes.ts';
import type { ApiCaller } from './apiCaller.ts';

/** Reads and exports an aggregator's timeline. */

/** Selects timeline events. Times are epoch milliseconds on the server's clock. */
export interface EventsFilter {
  readonly cluster?: string;
  readonly vmid?: number;
  readonly kinds?: readonly FleetEventKind[];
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
 * Returns one page of a server's timeline, newest first. Rejects with `ClientError` (`unsupported` if there is no
 * timeline).
 */
export async function readEvents(api: ApiCaller, query: EventsQuery): Promise<FleetEvents> {
  const { limit, before } = query;
  return api.call(routes.fleetEvents, { query: { ...toQueryParams(query), limit, before } });
}

/** Returns all matching events as the contents of a file. */
export function exportEvents(api: ApiCaller, filter: EventsFilter, format: 'json' | 'csv'): Promise<string> {
  return api.callText(routes.fleetEventsExport, {
    query: { ...toQueryParams(filter), format },
    timeoutMs: exportTimeoutMs,
  });
}

function toQueryParams(filter: EventsFilter): Record<string, string> {
  const { cluster, vmid, kinds, sinceMs, untilMs } = filter;
  return {
    ...(cluster === undefined ? {} : { cluster }),
    ...(vmid === undefined ? {} : { vmid: String(vmid) }),
    ...(kinds === undefined ? {} : { kind: kinds.join(',') }),
    ...(sinceMs === undefined ? {} : { since: String(Math.max(0, Math.floor(sinceMs))) }),
    ...(untilMs === undefined ? {} : { until: String(Math.max(0, Math.floor(untilMs))) }),
  };
}
