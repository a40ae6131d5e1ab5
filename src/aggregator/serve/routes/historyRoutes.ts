import { Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import type { FastifyReply, FastifyRequest } from 'fastify';
import type { Clock } from '../../../base/clock.ts';
import { waitWithTimeout } from '../../../base/waitWithTimeout.ts';
import { canAccessCluster } from '../../../contract/access/clusterLimit.ts';
import { routes } from '../../../contract/fleet/routes.ts';
import { type FleetEvent, type FleetEventKind, fleetEventKinds } from '../../../contract/model/fleetEvent.ts';
import type { GuestTask } from '../../../contract/model/guests/guestDetail.ts';
import type { HistoryGap, HistoryQuery } from '../../../contract/model/history.ts';
import type { FleetCollector } from '../../collect/collector.ts';
import { exportEvents } from '../../collect/history/eventExport.ts';
import { historyEventMessages } from '../../collect/history/historyEventMessages.ts';
import { HistoryGaps } from '../../collect/history/historyGaps.ts';
import type { HistoryRecorder } from '../../collect/history/historyRecorder.ts';
import { type HistorySources, readHistory } from '../../collect/history/readHistory.ts';
import { findUnrecordedPeriods } from '../../collect/history/unrecordedPeriods.ts';
import { authorize } from '../../identity/authorize.ts';
import type { AuditJournal } from '../../store/audit/auditJournal.ts';
import type { HistoryFilter, HistoryPosition } from '../../store/records/historyStore.ts';
import { apiErrorMessages } from '../apiErrorMessages.ts';
import { unknownCluster } from '../replyError.ts';
import type { RouteRegistrar } from '../routeRegistrar.ts';
import { identityOf } from './identityRoutes.ts';
import type { AddTaskActors } from './taskActors.ts';

const defaultLimit = 200;

/** How long a request waits for the latest changes, and for the nodes' lists of failed tasks. */
const catchUpTimeoutMs = 4_000;
const failedTasksTimeoutMs = 9_000;

export interface HistoryRoutesOptions {
  readonly recorder: HistoryRecorder;
  readonly collector: FleetCollector;
  /** `null` without a store. */
  readonly journal: AuditJournal | null;
  readonly addTaskActors: AddTaskActors;
  readonly clock: Clock;
}

/** Registers the routes for paging through the timeline and the history, and for exporting them. */
export function registerHistoryRoutes(registrar: RouteRegistrar, options: HistoryRoutesOptions): void {
  const { recorder, collector, journal, addTaskActors, clock } = options;
  const { store, config } = recorder;
  const historyGaps = new HistoryGaps(collector, store, clock);
  const sources: HistorySources = {
    store,
    journal,
    async findActors(cluster, entries) {
      const tasks = entries.map(({ subject, detail, node, user, atMs }) => ({
        upid: subject.slice('task:'.length),
        type: detail ?? '',
        node,
        user,
        startSeconds: atMs / 1000,
        endSeconds: null,
        status: null,
      }));
      const annotated: readonly GuestTask[] = await addTaskActors(cluster, tasks);
      return new Map(annotated.flatMap(({ upid, actor }) => (actor == null ? [] : [[upid, actor]])));
    },
  };

  /** Returns the keys of the clusters that a request covers. */
  const selectClusters = (request: FastifyRequest, cluster: string | undefined): string[] => {
    const keys = collector.readers.map(({ key }) => key);
    if (cluster !== undefined && !keys.includes(cluster)) throw unknownCluster();
    return keys.filter((key) => (cluster ?? key) === key && canAccessCluster(identityOf(request), key));
  };

  const toEventFilter = (query: EventsFilter, request: FastifyRequest): HistoryFilter => {
    selectClusters(request, query.cluster);
    return {
      clusters: identityOf(request).clusters,
      cluster: query.cluster,
      vmid: query.vmid ?? (query.sid === undefined ? undefined : Number(query.sid.slice(3))),
      node: query.node,
      kinds: query.kind?.length ? query.kind : fleetEventKinds,
      sinceMs: query.since,
      untilMs: query.until,
    };
  };

  const describeRecording = async (request: FastifyRequest, selected: string | undefined) => ({
    serverTimeMs: clock.now(),
    persistence: store.backend,
    retentionDays: config.retentionDays,
    maxRows: config.maxRows,
    recordingStarts: (await store.listRecordedSince()).filter(
      ({ cluster }) =>
        authorize(identityOf(request), 'view', { cluster }) && (selected ?? cluster) === cluster,
    ),
    caveat: store.backend === 'memory' ? apiErrorMessages.historyInMemory() : null,
  });

  /** Brings the history of a cluster up to date, as far as it can in time, and returns its gaps. */
  const catchUp = async (cluster: string, query: HistoryQuery): Promise<HistoryGap[]> => {
    const isFailedOnly = query.failed === 'true';
    if (!isFailedOnly && query.kind?.length && !query.kind.includes('config')) return [];
    let gaps: HistoryGap[] = [{ cluster, reason: 'tasks', message: historyEventMessages.stillReading() }];
    const read = async (): Promise<void> => {
      await collector.ensureFresh(30_000, catchUpTimeoutMs, cluster);
      if (isFailedOnly) gaps = await historyGaps.addFailedTasks(cluster, query.node, query.since ?? 0);
      // The cluster's own state reports that it is unreachable.
      else if (collector.records(cluster)?.clusters[0]?.freshness.error !== null) gaps = [];
      else {
        const vmids = query.vmid?.length === 1 ? query.vmid : [];
        [gaps] = await Promise.all([historyGaps.checkLogAccess(cluster), recorder.catchUp(cluster, vmids)]);
      }
    };
    await waitWithTimeout(read(), clock, isFailedOnly ? failedTasksTimeoutMs : catchUpTimeoutMs);
    return gaps;
  };

  const prepareHistory = async (request: FastifyRequest, query: HistoryQuery): Promise<HistoryGap[]> => {
    const keys = selectClusters(request, query.cluster);
    const gaps = await Promise.all(keys.map((key) => catchUp(key, query)));
    await recorder.flush();
    return [...gaps.flat(), ...(await findUnrecordedPeriods(store, keys, query))];
  };

  registrar.route(routes.fleetEvents, async ({ query }, request) => {
    const filter = toEventFilter(query, request);
    await recorder.flush();
    const { events, next } = await store.page(filter, toPosition(query.before), query.limit ?? defaultLimit);
    return {
      ...(await describeRecording(request, query.cluster)),
      // The filter selects only the kinds of the timeline.
      events: events as FleetEvent[],
      next: next === null ? null : `${next.atMs}.${next.row}`,
    };
  });

  registrar.route(routes.fleetEventsExport, async ({ query }, request, reply) => {
    const filter = toEventFilter(query, request);
    await recorder.flush();
    const readPage = (before: HistoryPosition | null, limit: number) => store.page(filter, before, limit);
    await sendFile(reply, exportEvents(readPage, 'timeline', query.format), `timeline.${query.format}`);
  });

  registrar.route(routes.history, async ({ query }, request) => {
    const gaps = await prepareHistory(request, query);
    const page = await readHistory(sources, { ...query, clusters: identityOf(request).clusters });
    return { ...(await describeRecording(request, query.cluster)), ...page, gaps };
  });

  registrar.route(routes.historyExport, async ({ query: { format, ...query } }, request, reply) => {
    await prepareHistory(request, query);
    const { clusters } = identityOf(request);
    const readPage = (before: string | null, limit: number) =>
      readHistory(sources, { ...query, clusters, limit, before: before ?? undefined });
    await sendFile(reply, exportEvents(readPage, 'history', format), `history.${format}`);
  });
}

async function sendFile(reply: FastifyReply, file: AsyncGenerator<string>, name: string): Promise<void> {
  // Read the first page before sending anything, so that a store failure becomes a proper error response.
  const first = await file.next();
  const all = async function* () {
    if (first.done === true) return;
    yield first.value;
    yield* file;
  };
  reply.hijack();
  reply.raw.writeHead(200, {
    'content-type': name.endsWith('.csv') ? 'text/csv; charset=utf-8' : 'application/json; charset=utf-8',
    'content-disposition': `attachment; filename="${name}"`,
    'cache-control': 'no-store',
    'x-content-type-options': 'nosniff',
  });
  await pipeline(Readable.from(all()), reply.raw).catch(() => undefined);
}

interface EventsFilter {
  readonly cluster?: string | undefined;
  readonly sid?: string | undefined;
  readonly vmid?: number | undefined;
  readonly node?: string | undefined;
  readonly kind?: FleetEventKind[] | undefined;
  readonly since?: number | undefined;
  readonly until?: number | undefined;
}

function toPosition(before: string | undefined): HistoryPosition | null {
  if (before === undefined) return null;
  const [atMs, row] = before.split('.');
  return { atMs: Number(atMs), row: Number(row) };
}
