import { deepEqual } from '../../base/deepEqual.ts';
import { toFleetError } from '../../client/clientError.ts';
import type { EventsQuery } from '../../client/historyClient.ts';
import type { FleetError } from '../../contract/model/fleetError.ts';
import type { History, HistoryEntry, HistoryGap } from '../../contract/model/history.ts';

/** Loads timeline events from several servers, page by page, and merges them. */

/** A server that provides events. */
export interface FeedSource {
  readonly connectionId: string;
  /** The queries to send. Each is paged independently. */
  readonly queries: readonly Omit<EventsQuery, 'sinceMs' | 'untilMs' | 'limit' | 'before'>[];
  readonly read: (query: EventsQuery) => Promise<History>;
  /** Converts a server time to local time. */
  readonly toLocalTime: (serverMs: number) => number;
  readonly toServerTime: (localMs: number) => number;
}

/** An event with its times converted to local time. */
export interface FeedEvent {
  readonly connectionId: string;
  readonly event: HistoryEntry;
}

export interface FeedSnapshot {
  /** Oldest first. */
  readonly events: readonly FeedEvent[];
  /** For each connection, the time from which the loaded events are complete. */
  readonly completeFromMs: ReadonlyMap<string, number>;
  /** For each connection and cluster (`demo.prod`), the time at which recording started. */
  readonly recordedFromMs: ReadonlyMap<string, number>;
  readonly errors: ReadonlyMap<string, FleetError>;
  readonly notices: ReadonlyMap<string, string>;
  /** What the loaded events may lack. */
  readonly gaps: readonly (HistoryGap & { readonly connectionId: string })[];
  readonly hasMore: boolean;
  readonly isLoading: boolean;
}

const pageSize = 1_000;
/** Maximum number of events to load. To see more, the user must narrow the filter or export the events. */
const maxEvents = 20_000;
/**
 * Each refresh reloads this much history, because events can be written late, such as when a task ends or the
 * database was unavailable.
 */
const overlapMs = 10 * 60_000;

interface Cursor {
  readonly source: FeedSource;
  readonly query: FeedSource['queries'][number];
  hasStarted: boolean;
  next: string | null;
  /** Local time of the oldest loaded event. */
  oldestMs: number;
}

/** Holds the loaded events of one time range. */
export class HistoryFeed {
  readonly #cursors: readonly Cursor[];
  readonly #sinceMs: () => number;
  readonly #untilMs: number | null;
  readonly #gaps = new Map<Cursor, readonly HistoryGap[]>();
  readonly #events = new Map<string, FeedEvent>();
  readonly #recordedFromMs = new Map<string, number>();
  readonly #errors = new Map<Cursor, FleetError>();
  readonly #notices = new Map<string, string>();
  #running: Promise<void> | null = null;

  /**
   * @param sinceMs returns the current start of the time range, in local time
   * @param untilMs the end of a range that lies in the past
   */
  constructor(sources: readonly FeedSource[], sinceMs: () => number, untilMs: number | null = null) {
    this.#sinceMs = sinceMs;
    this.#untilMs = untilMs;
    this.#cursors = sources.flatMap((source) =>
      source.queries.map((query) => ({ source, query, hasStarted: false, next: null, oldestMs: Infinity })),
    );
  }

  /** Loads new events, or the latest page on the first call. Never rejects: errors are reported in the snapshot. */
  refresh(): Promise<void> {
    return this.#run((cursor) => this.#readNew(cursor));
  }

  /** Loads the next older page of each query that has one. */
  loadOlder(): Promise<void> {
    return this.#run(async (cursor) => {
      if (cursor.next !== null) await this.#readPage(cursor, { before: cursor.next });
    });
  }

  snapshot(): FeedSnapshot {
    const sinceMs = this.#sinceMs();
    const completeFromMs = new Map<string, number>();
    for (const { source, hasStarted, next, oldestMs } of this.#cursors) {
      const previousFromMs = completeFromMs.get(source.connectionId) ?? sinceMs;
      const cursorFromMs = !hasStarted ? Infinity : next === null ? sinceMs : oldestMs;
      completeFromMs.set(source.connectionId, Math.max(previousFromMs, cursorFromMs));
    }
    return {
      events: [...this.#events.values()]
        .filter(({ event }) => event.atMs >= sinceMs)
        .sort((a, b) => a.event.atMs - b.event.atMs),
      completeFromMs,
      recordedFromMs: this.#recordedFromMs,
      errors: new Map([...this.#errors].map(([{ source }, error]) => [source.connectionId, error])),
      notices: this.#notices,
      gaps: [...this.#gaps].flatMap(([{ source }, gaps]) =>
        gaps.map((gap) => ({ ...gap, connectionId: source.connectionId })),
      ),
      hasMore: this.#events.size < maxEvents && this.#cursors.some(({ next }) => next !== null),
      isLoading: this.#running !== null,
    };
  }

  /** Runs loads one at a time, in the order in which they were requested. */
  #run(read: (cursor: Cursor) => Promise<void>): Promise<void> {
    const previousRun = this.#running ?? Promise.resolve();
    const run = previousRun
      .then(() => Promise.all(this.#cursors.map((cursor) => this.#readSafely(cursor, read))))
      .then(() => {
        if (this.#running === run) this.#running = null;
      });
    this.#running = run;
    return run;
  }

  async #readSafely(cursor: Cursor, read: (cursor: Cursor) => Promise<void>): Promise<void> {
    try {
      await read(cursor);
      this.#errors.delete(cursor);
    } catch (error) {
      this.#errors.set(cursor, toFleetError(error));
    }
  }

  async #readNew(cursor: Cursor): Promise<void> {
    if (!cursor.hasStarted) {
      await this.#readPage(cursor, {});
      return;
    }
    const newest = Math.max(
      ...[...this.#events.values()]
        .filter(({ connectionId }) => connectionId === cursor.source.connectionId)
        .map(({ event }) => event.atMs),
      this.#sinceMs(),
    );
    const { source, query } = cursor;
    // The nodes' lists of failed tasks can arrive late, and reach far back.
    const fromMs = query.isFailedOnly ? this.#sinceMs() : Math.max(newest - overlapMs, this.#sinceMs());
    const { events, next } = await this.#request(cursor, { sinceMs: source.toServerTime(fromMs) });
    if (next !== null && query.isFailedOnly) return;
    if (next === null) {
      // The server omits an action as soon as it lists the action's task.
      const ids = new Set(events.map(({ id }) => id));
      for (const [key, { connectionId, event }] of query.kinds === undefined ? this.#events : [])
        if (
          connectionId === source.connectionId &&
          event.kind === 'action' &&
          event.atMs > fromMs &&
          !ids.has(event.id)
        )
          this.#events.delete(key);
      return;
    }
    // There are more new events than fit in one page, which leaves a gap, so start over.
    cursor.hasStarted = false;
    cursor.oldestMs = Infinity;
    await this.#readPage(cursor, {});
  }

  async #readPage(cursor: Cursor, query: Pick<EventsQuery, 'before'>): Promise<void> {
    const page = await this.#request(cursor, {
      ...query,
      sinceMs: cursor.source.toServerTime(this.#sinceMs()),
    });
    cursor.hasStarted = true;
    cursor.next = page.next;
    cursor.oldestMs = Math.min(
      cursor.oldestMs,
      ...page.events.map(({ atMs }) => cursor.source.toLocalTime(atMs)),
    );
  }

  async #request(cursor: Cursor, overrides: Partial<EventsQuery>): Promise<History> {
    const { source, query } = cursor;
    const end = this.#untilMs === null ? {} : { untilMs: source.toServerTime(this.#untilMs) };
    const reply = await source.read({ ...query, limit: pageSize, ...end, ...overrides });
    // A refresh covers only the last minutes, so it does not repeat the earlier periods without records.
    const earlier = (this.#gaps.get(cursor) ?? []).filter(
      (gap) => gap.reason === 'period' && !reply.gaps?.some((other) => deepEqual(other, gap)),
    );
    this.#gaps.set(cursor, [...earlier, ...(reply.gaps ?? [])]);
    const { connectionId } = source;
    for (const event of reply.events)
      this.#events.set(`${connectionId} ${event.id}`, { connectionId, event: withLocalTimes(event, source) });
    for (const { cluster, sinceMs } of reply.recordingStarts)
      this.#recordedFromMs.set(`${connectionId}.${cluster}`, source.toLocalTime(sinceMs));
    if (reply.caveat === null) this.#notices.delete(connectionId);
    else this.#notices.set(connectionId, reply.caveat);
    return reply;
  }
}

function withLocalTimes(event: HistoryEntry, { toLocalTime }: FeedSource): HistoryEntry {
  const toLocalOrNull = (ms: number | null): number | null => (ms === null ? null : toLocalTime(ms));
  return {
    ...event,
    atMs: toLocalTime(event.atMs),
    afterMs: toLocalOrNull(event.afterMs),
    endMs: toLocalOrNull(event.endMs),
  };
}
