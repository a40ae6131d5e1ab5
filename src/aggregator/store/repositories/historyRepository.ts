import type { ExpressionBuilder, Kysely, Transaction } from 'kysely';
import * as z from 'zod';
import { chunks } from '../../../base/chunks.ts';
import type { Clock } from '../../../base/clock.ts';
import { pollingEventName, recordingStartSubject } from '../../../contract/model/fleetEvent.ts';
import type { StoreSchema, TimelineLaneRow } from '../database/schema.ts';
import type { SettingsBaseline } from '../records/historyStore.ts';
import {
  classifyChange,
  clockSkewMs,
  type HistoryFilter,
  type HistoryStore,
  type StateChange,
} from '../records/historyStore.ts';
import { taskEvent } from '../records/taskEvents.ts';
import { pruneHistory, readPruneCutoff } from './historyRetention.ts';
import type { NewEvent } from './historyRows.ts';
import { eventRow, parseSettings, stateRow, toEvent, toLastState, toRow, withoutNul } from './historyRows.ts';

/** Stores the timeline in the database. */

/** The maximum rows per insert. SQLite keeps one prepared statement per row count, and their memory grows with it. */
const rowsPerStatement = 100;
/** How often to retry when another aggregator changes a subject concurrently. */
const maxAttempts = 10;

/** Creates the repository for a database. */
export function historyRepository(db: Kysely<StoreSchema>, clock: Pick<Clock, 'now'>): HistoryStore {
  return {
    backend: 'store',

    async lastStates(cluster) {
      const rows = await db.selectFrom('timeline_lanes').selectAll().where('cluster', '=', cluster).execute();
      return rows.map(toLastState);
    },

    async apply(cluster, changes) {
      // Every aggregator locks rows in the same order, which prevents deadlocks.
      const ordered = [...changes].sort((a, b) =>
        a.subject < b.subject ? -1 : a.subject > b.subject ? 1 : 0,
      );
      return db.transaction().execute(async (tx) => {
        const known = await readStates(tx, cluster, ordered);
        await insertNewStates(tx, cluster, ordered, known);
        const events: NewEvent[] = [];
        for (const change of ordered) {
          const event = await applyChange(tx, cluster, change, known, clock.now());
          if (event !== null) events.push(event);
        }
        await writeEvents(tx, events);
        return [...known.values()].map(toLastState);
      });
    },

    async recordPoll(cluster, atMs) {
      const primaryKey = { cluster, lane: pollingEventName };
      await db
        .updateTable('timeline_lanes')
        .set({ seen_at_ms: atMs })
        .where((where) => where.and(primaryKey))
        .where('state', '=', 'read')
        .where((where) =>
          where.or([
            where('seen_at_ms', 'is', null),
            where('seen_at_ms', '<', atMs),
            // A timestamp in the future came from a wrong clock.
            where('seen_at_ms', '>', atMs + clockSkewMs),
          ]),
        )
        .execute();
      const row = await db
        .selectFrom('timeline_lanes')
        .selectAll()
        .where((where) => where.and(primaryKey))
        .executeTakeFirst();
      return row === undefined ? null : toLastState(row);
    },

    async saveTasks(cluster, tasks) {
      const beforeMs = await readPruneCutoff(db);
      await db.transaction().execute(async (tx) => {
        const rows = tasks
          .map((task) => toRow(taskEvent(cluster, task)))
          .filter(({ at_ms }) => at_ms >= beforeMs);
        rows.sort((a, b) => (a.lane < b.lane ? -1 : 1));
        for (const chunk of chunks(rows, rowsPerStatement)) {
          await tx
            .insertInto('timeline_events')
            .values(chunk.map(withoutNul))
            .onConflict((conflict) =>
              conflict
                .columns(['cluster', 'lane', 'seq'])
                .doUpdateSet((row) => ({
                  end_ms: row.ref('excluded.end_ms'),
                  to_state: row.ref('excluded.to_state'),
                }))
                .where('timeline_events.end_ms', 'is', null),
            )
            .execute();
        }
      });
    },

    async baseline(cluster, vmid) {
      const row = await db
        .selectFrom('guest_settings')
        .selectAll()
        .where((where) => where.and({ cluster, vmid }))
        .executeTakeFirst();
      if (row === undefined) return null;
      return {
        seq: row.seq,
        readAtMs: row.read_at_ms,
        settings: parseSettings(row.settings_json),
        sources: z.array(z.string()).parse(JSON.parse(row.sources_json)),
      };
    },

    async findSettings(cluster, keyPrefix) {
      const rows = await db
        .selectFrom('guest_settings')
        .select(['vmid', 'settings_json'])
        .where('cluster', '=', cluster)
        .where('settings_json', 'like', `%"${keyPrefix}%`)
        .orderBy('vmid')
        .execute();
      return new Map(rows.map((row) => [row.vmid, parseSettings(row.settings_json)]));
    },

    async saveSettings(cluster, vmid, baseline, events) {
      const beforeMs = events.length === 0 ? 0 : await readPruneCutoff(db, 'settings');
      return db.transaction().execute(async (tx) => {
        if (!(await replaceBaseline(tx, cluster, vmid, baseline))) return false;
        const rows = events.filter(({ atMs }) => atMs >= beforeMs).map(toRow);
        for (const chunk of chunks(rows, rowsPerStatement))
          await tx
            .insertInto('timeline_events')
            .values(chunk.map(withoutNul))
            .onConflict((conflict) => conflict.columns(['cluster', 'lane', 'seq']).doNothing())
            .execute();
        return true;
      });
    },

    addBaselines: (cluster, baselines) =>
      db.transaction().execute(async (tx) => {
        const skipped: number[] = [];
        // Two aggregators would deadlock if they locked the same rows in different orders.
        for (const [vmid, baseline] of [...baselines].sort(([a], [b]) => a - b))
          if (!(await replaceBaseline(tx, cluster, vmid, baseline))) skipped.push(vmid);
        return skipped;
      }),

    async page(filter, before, limit) {
      let select = db
        .selectFrom('timeline_events')
        .selectAll()
        .where((where) => where.and(conditions(where, filter)));
      if (before !== null) {
        select = select.where((where) =>
          where.or([
            where('at_ms', '<', before.atMs),
            where.and([where('at_ms', '=', before.atMs), where('id', '<', before.row)]),
          ]),
        );
      }
      const rows = await select
        .orderBy('at_ms', 'desc')
        .orderBy('id', 'desc')
        .limit(limit + 1)
        .execute();
      const page = rows.slice(0, limit);
      const last = page.at(-1);
      return {
        events: page.map(toEvent),
        next: rows.length > limit && last !== undefined ? { atMs: last.at_ms, row: last.id } : null,
      };
    },

    async listRecordedSince(part) {
      const rows = await db
        .selectFrom('timeline_lanes')
        .select(['cluster', 'at_ms'])
        .where('lane', '=', recordingStartSubject)
        .orderBy('cluster')
        .execute();
      const beforeMs = await readPruneCutoff(db, part);
      return rows.map(({ cluster, at_ms }) => ({ cluster, sinceMs: Math.max(at_ms, beforeMs) }));
    },

    prune: (beforeMs, maxRows, part = 'timeline') => pruneHistory(db, part, beforeMs, maxRows),
  };
}

/** The stored states by subject. The map is updated as changes are applied. */
type StoredStates = Map<string, TimelineLaneRow>;

async function readStates(
  db: Transaction<StoreSchema>,
  cluster: string,
  changes: readonly StateChange[],
): Promise<StoredStates> {
  const names = [...new Set(changes.map(({ subject }) => subject))];
  const known: StoredStates = new Map();
  for (const chunk of chunks(names, rowsPerStatement)) {
    const rows = await db
      .selectFrom('timeline_lanes')
      .selectAll()
      .where('cluster', '=', cluster)
      .where('lane', 'in', chunk)
      .execute();
    for (const row of rows) known.set(row.lane, row);
  }
  return known;
}

/** Inserts new subjects in bulk, because the first snapshot of a cluster has thousands. */
async function insertNewStates(
  db: Transaction<StoreSchema>,
  cluster: string,
  changes: readonly StateChange[],
  known: StoredStates,
): Promise<void> {
  const first = new Map<string, StateChange>();
  for (const change of changes)
    if (change.isSilent && !known.has(change.subject) && !first.has(change.subject))
      first.set(change.subject, change);
  for (const chunk of chunks([...first.values()], rowsPerStatement)) {
    const rows = chunk.map((change) => stateRow(cluster, change, null));
    const { numInsertedOrUpdatedRows } = await db
      .insertInto('timeline_lanes')
      .values(rows)
      .onConflict((conflict) => conflict.columns(['cluster', 'lane']).doNothing())
      .executeTakeFirst();
    const stored =
      numInsertedOrUpdatedRows === BigInt(rows.length)
        ? rows
        : (await readStates(db, cluster, chunk)).values();
    for (const row of stored) known.set(row.lane, row);
  }
}

/** Applies a change with compare-and-set on its sequence number. Returns the event to write, or `null`. */
async function applyChange(
  db: Transaction<StoreSchema>,
  cluster: string,
  change: StateChange,
  known: StoredStates,
  nowMs: number,
): Promise<NewEvent | null> {
  for (let attempt = 0; attempt < maxAttempts; attempt += 1) {
    const before = known.get(change.subject);
    const action = classifyChange(change, before === undefined ? undefined : toLastState(before), nowMs);
    if (action === 'skip') return null;
    const row = stateRow(cluster, change, before ?? null);
    if (await compareAndSet(db, row, before)) {
      known.set(change.subject, row);
      return action === 'event' ? eventRow(change, row, before) : null;
    }
    const fresh = (await readStates(db, cluster, [change])).get(change.subject);
    if (fresh !== undefined) known.set(change.subject, fresh);
  }
  throw new Error(
    `could not update timeline subject ${change.subject} of ${cluster} because of repeated concurrent changes`,
  );
}

async function compareAndSet(
  db: Transaction<StoreSchema>,
  row: TimelineLaneRow,
  before: TimelineLaneRow | undefined,
): Promise<boolean> {
  if (before === undefined) {
    const { numInsertedOrUpdatedRows } = await db
      .insertInto('timeline_lanes')
      .values(row)
      .onConflict((conflict) => conflict.columns(['cluster', 'lane']).doNothing())
      .executeTakeFirst();
    return numInsertedOrUpdatedRows === 1n;
  }
  const { numUpdatedRows } = await db
    .updateTable('timeline_lanes')
    .set(row)
    .where('cluster', '=', row.cluster)
    .where('lane', '=', row.lane)
    .where('seq', '=', before.seq)
    .executeTakeFirst();
  return numUpdatedRows === 1n;
}

/** Returns false if the stored settings are not the predecessor of the new ones. */
async function replaceBaseline(
  db: Transaction<StoreSchema>,
  cluster: string,
  vmid: number,
  baseline: SettingsBaseline | null,
): Promise<boolean> {
  if (baseline === null) {
    await db
      .deleteFrom('guest_settings')
      .where((where) => where.and({ cluster, vmid }))
      .execute();
    return true;
  }
  const row = {
    seq: baseline.seq,
    read_at_ms: baseline.readAtMs,
    settings_json: JSON.stringify(baseline.settings),
    sources_json: JSON.stringify(baseline.sources),
  };
  const { numInsertedOrUpdatedRows } = await db
    .insertInto('guest_settings')
    .values({ cluster, vmid, ...row })
    .onConflict((conflict) =>
      conflict
        .columns(['cluster', 'vmid'])
        .doUpdateSet(row)
        .where('guest_settings.seq', '=', baseline.seq - 1),
    )
    .executeTakeFirst();
  return numInsertedOrUpdatedRows === 1n;
}

async function writeEvents(db: Transaction<StoreSchema>, events: readonly NewEvent[]): Promise<void> {
  for (const chunk of chunks(events, rowsPerStatement))
    await db.insertInto('timeline_events').values(chunk.map(withoutNul)).execute();
}

function conditions(where: ExpressionBuilder<StoreSchema, 'timeline_events'>, filter: HistoryFilter) {
  const { clusters = null, cluster, vmid, vmids, subjects, node, kinds, sinceMs, untilMs } = filter;
  return [
    ...(clusters === null ? [] : [where('cluster', 'in', clusters)]),
    ...(cluster === undefined ? [] : [where('cluster', '=', cluster)]),
    ...(vmid === undefined ? [] : [where('vmid', '=', vmid)]),
    ...(vmids === undefined ? [] : [where('vmid', 'in', vmids)]),
    ...(subjects === undefined ? [] : [where('lane', 'in', subjects)]),
    ...(node === undefined ? [] : [where.or([where('to_node', '=', node), where('from_node', '=', node)])]),
    ...(kinds === undefined || kinds.length === 0 ? [] : [where('kind', 'in', kinds as NewEvent['kind'][])]),
    ...(sinceMs === undefined ? [] : [where('at_ms', '>=', sinceMs)]),
    ...(untilMs === undefined ? [] : [where('at_ms', '<=', untilMs)]),
  ];
}
