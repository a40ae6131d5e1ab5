import { isDeepStrictEqual } from 'node:util';
import type { Kysely, Updateable } from 'kysely';
import type { ClusterLimit } from '../../../contract/access/clusterLimit.ts';
import { compileOnce } from '../database/compileOnce.ts';
import type {
  IntentRunItemRow,
  IntentRunRow,
  IntentRunsTable,
  RunEventRow,
  StoreSchema,
} from '../database/schema.ts';
import { type RedactText, redactJson } from '../schema/redactStoredTexts.ts';
import { isLeaseExpired } from './leaseExpiry.ts';
import { migrationClaims } from './migrationClaims.ts';
import { outageClaims } from './outageClaims.ts';

/** Stores runs, their items and their events. */

/** SQLite is synchronous, so a large delete would block everything else. */
const runsPerRemoval = 20;

/** A stored run. */
export type RunRecord = Omit<IntentRunRow, 'id' | 'version'>;

export type OverallResult = NonNullable<RunRecord['overall']>;

/** A stored item of a run. */
export type RunItemRecord = IntentRunItemRow;

/** Identifies a run and the lease under which the caller owns it. */
export type OwnedRun = Pick<RunRecord, 'run_uuid' | 'lease_owner'>;

export interface RunWithItems {
  readonly run: RunRecord;
  readonly items: readonly RunItemRecord[];
}

export interface RunPage {
  readonly runs: readonly RunWithItems[];
  /** The cursor for the next page, or `null` on the last page. */
  readonly nextBefore: number | null;
}

export type RunEvent = Pick<RunEventRow, 'name' | 'data_json'>;

export type RunStore = ReturnType<typeof runRepository>;

/** Creates the repository for a database. */
export function runRepository(db: Kysely<StoreSchema>, redact: RedactText) {
  const unfinishedSteps = (ops: readonly RunItemRecord['op'][]) =>
    db
      .selectFrom('intent_run_items as item')
      .innerJoin('intent_runs as run', 'run.run_uuid', 'item.run_uuid')
      .selectAll('item')
      .select('run.cluster')
      .where(
        'item.run_uuid',
        'in',
        db.selectFrom('intent_runs').select('run_uuid').where('state', '!=', 'done'),
      )
      .where('item.op', 'in', ops)
      .where('item.ended_at_ms', 'is', null);
  const selectUnfinishedTestRestores = compileOnce(() => unfinishedSteps(['test_restore']));
  /** An unfinished item keeps its exact options, so that another process can continue it. */
  const toRow = (item: RunItemRecord): RunItemRecord =>
    item.ended_at_ms === null || item.options_json === null
      ? item
      : { ...item, options_json: redactJson(item.options_json, redact) };
  const withItems = async (rows: readonly IntentRunRow[]): Promise<RunWithItems[]> => {
    const itemsByRun = new Map<string, RunItemRecord[]>(rows.map((row) => [row.run_uuid, []]));
    if (rows.length === 0) return [];
    const items = db
      .selectFrom('intent_run_items')
      .selectAll()
      .where('run_uuid', 'in', [...itemsByRun.keys()]);
    for (const item of await items.orderBy('item_index').execute()) itemsByRun.get(item.run_uuid)?.push(item);
    return rows.map((run) => ({ run, items: itemsByRun.get(run.run_uuid) ?? [] }));
  };
  const updateIfOwned = async (
    tx: Kysely<StoreSchema>,
    { run_uuid, lease_owner }: OwnedRun,
    patch: Updateable<IntentRunsTable>,
  ): Promise<boolean> => {
    const { numUpdatedRows } = await tx
      .updateTable('intent_runs')
      // This row lock makes other writers of the run wait until the commit.
      .set((eb) => ({ ...patch, version: eb('version', '+', 1) }))
      .where((eb) => eb.and({ run_uuid, lease_owner, state: 'running' }))
      .executeTakeFirst();
    return numUpdatedRows === 1n;
  };
  const addEvent = async (tx: Kysely<StoreSchema>, uuid: string, event: RunEvent): Promise<void> => {
    const scope = tx.selectFrom('intent_run_events').where('run_uuid', '=', uuid);
    const seq = scope.select((eb) => eb(eb.fn.coalesce(eb.fn.max('seq'), eb.lit(0)), '+', 1).as('seq'));
    await tx
      .insertInto('intent_run_events')
      .values({ ...event, run_uuid: uuid, seq })
      .execute();
  };

  return {
    ...migrationClaims(db),
    ...outageClaims(db),

    /** Creates a run with its first event. Returns `false` and writes nothing if the ID already exists. */
    async create(run: RunRecord, items: readonly RunItemRecord[], firstEvent: RunEvent): Promise<boolean> {
      return db.transaction().execute(async (tx) => {
        const { numInsertedOrUpdatedRows } = await tx
          .insertInto('intent_runs')
          .values(run)
          .onConflict((conflict) => conflict.column('run_uuid').doNothing())
          .executeTakeFirst();
        if (numInsertedOrUpdatedRows !== 1n) return false;
        for (const item of items) await tx.insertInto('intent_run_items').values(toRow(item)).execute();
        await addEvent(tx, run.run_uuid, firstEvent);
        return true;
      });
    },

    async find(uuid: string): Promise<RunWithItems | null> {
      const rows = await db.selectFrom('intent_runs').selectAll().where('run_uuid', '=', uuid).execute();
      return (await withItems(rows))[0] ?? null;
    },

    /** Returns runs newest first, starting after the cursor `before`. */
    async list(
      scope: Partial<ClusterLimit> & {
        readonly cluster?: string;
        readonly before?: number;
        readonly limit: number;
      },
    ): Promise<RunPage> {
      // Sort by ID, because several runs can start in the same millisecond.
      let query = db.selectFrom('intent_runs').selectAll().orderBy('id', 'desc').limit(scope.limit);
      if (scope.cluster !== undefined) query = query.where('cluster', '=', scope.cluster);
      if (scope.clusters != null) query = query.where('cluster', 'in', scope.clusters);
      if (scope.before !== undefined) query = query.where('id', '<', scope.before);
      const rows = await query.execute();
      const nextBefore = rows.length < scope.limit ? null : (rows.at(-1)?.id ?? null);
      return { runs: await withItems(rows), nextBefore };
    },

    /**
     * Updates a run and appends the event, if one is given. Returns `false` and writes nothing if the caller no
     * longer owns the run.
     */
    change: (
      run: OwnedRun,
      patch: Updateable<IntentRunsTable>,
      event: RunEvent | null = null,
    ): Promise<boolean> =>
      db.transaction().execute(async (tx) => {
        const isOwned = await updateIfOwned(tx, run, patch);
        if (isOwned && event !== null) await addEvent(tx, run.run_uuid, event);
        return isOwned;
      }),

    /**
     * Updates an item and appends its event. Returns `false` if the caller no longer owns the run or the item has
     * ended.
     */
    async saveItem(run: OwnedRun, item: RunItemRecord, event: RunEvent): Promise<boolean> {
      const { run_uuid, item_index } = item;
      return db.transaction().execute(async (tx) => {
        if (!(await updateIfOwned(tx, run, {}))) return false;
        const { numUpdatedRows } = await tx
          .updateTable('intent_run_items')
          .set(toRow(item))
          .where((eb) => eb.and({ run_uuid, item_index }))
          // A finished item is never overwritten.
          .where('ended_at_ms', 'is', null)
          .executeTakeFirst();
        if (numUpdatedRows === 1n) {
          await addEvent(tx, run_uuid, event);
          return true;
        }
        // This may be the retry of a write whose response was lost.
        const items = tx.selectFrom('intent_run_items').selectAll();
        const storedItem = await items.where((eb) => eb.and({ run_uuid, item_index })).executeTakeFirst();
        return isDeepStrictEqual(storedItem, toRow(item));
      });
    },

    /** Returns the steps of all clusters with one of these operations that are queued or in progress. */
    listUnfinishedSteps(
      ops: readonly RunItemRecord['op'][],
    ): Promise<(RunItemRecord & { readonly cluster: string })[]> {
      return unfinishedSteps(ops).execute();
    },

    /** Returns the unfinished test restores. */
    listUnfinishedTestRestores: async (): Promise<(RunItemRecord & { readonly cluster: string })[]> =>
      (await selectUnfinishedTestRestores(db)).rows,

    /** Returns the items with these operations for these guests, oldest first. */
    listSteps(
      cluster: string,
      vmids: readonly number[],
      ops: readonly RunItemRecord['op'][],
    ): Promise<(RunItemRecord & { readonly actor: string })[]> {
      return db
        .selectFrom('intent_run_items as item')
        .innerJoin('intent_runs as run', 'run.run_uuid', 'item.run_uuid')
        .selectAll('item')
        .select('run.actor')
        .where('item.vmid', 'in', vmids)
        .where('item.op', 'in', ops)
        .where('run.cluster', '=', cluster)
        .orderBy('run.id')
        .orderBy('item.item_index')
        .execute();
    },

    /** Whether a step of a run or an approval request has recorded this Proxmox task as its own. */
    async isTaskClaimed(upid: string): Promise<boolean> {
      const owner = await db
        .selectFrom('intent_run_items')
        .select('upid')
        .where('upid', '=', upid)
        .unionAll(db.selectFrom('deletion_requests').select('upid').where('upid', '=', upid))
        .executeTakeFirst();
      return owner !== undefined;
    },

    /** Returns the events after a sequence number, in order. */
    events: (uuid: string, afterSeq: number): Promise<RunEventRow[]> =>
      db
        .selectFrom('intent_run_events')
        .selectAll()
        .where('run_uuid', '=', uuid)
        .where('seq', '>', afterSeq)
        .orderBy('seq')
        .execute(),

    /** Sets the flags that cancel, pause or resume a run. */
    async setControlFlags(
      uuid: string,
      flags: Partial<Pick<RunRecord, 'cancel_requested' | 'is_paused' | 'pause_reason' | 'active_at_ms'>>,
    ): Promise<void> {
      await db.updateTable('intent_runs').set(flags).where('run_uuid', '=', uuid).execute();
    },

    /** Pauses a resumable run that has been inactive since `sinceMs`. */
    async pauseIfInactive(uuid: string, sinceMs: number, reason: string): Promise<void> {
      await db
        .updateTable('intent_runs')
        .set({ is_paused: 1, pause_reason: reason })
        .where((eb) => eb.and({ run_uuid: uuid, state: 'running', is_paused: 0 }))
        .where('key_id', 'is not', null)
        .where('active_at_ms', '<', sinceMs)
        .execute();
    },

    /**
     * Returns some of the runs that ended before a time and are no longer needed. An open journal entry needs its run, and a
     * rolling update would repeat a step whose run is missing. The originals of a recovery can return at any time.
     */
    async listRemovable(beforeMs: number): Promise<string[]> {
      const rows = await db
        .selectFrom('intent_runs as run')
        .select('run_uuid')
        .where('state', '=', 'done')
        .where('created_at_ms', '<', beforeMs)
        .where('ended_at_ms', '<', beforeMs)
        .where('run_uuid', 'not in', db.selectFrom('recoveries').select('run_uuid').where('is_drill', '=', 0))
        .where(
          'cluster',
          'not in',
          db.selectFrom('rolling_updates').select('cluster').where('ended_at_ms', 'is', null),
        )
        .where((eb) =>
          eb.not(
            eb.exists(
              eb.selectFrom('audit_open').select('entry_id').whereRef('entry_id', '=', 'run.audit_entry_id'),
            ),
          ),
        )
        .limit(runsPerRemoval)
        .execute();
      return rows.map(({ run_uuid: uuid }) => uuid);
    },

    /** Deletes runs with their items and events. */
    async remove(uuids: readonly string[]): Promise<void> {
      await db.transaction().execute(async (tx) => {
        for (const table of [
          'migration_claims',
          'recoveries',
          'intent_run_events',
          'intent_run_items',
          'intent_runs',
        ] as const)
          await tx.deleteFrom(table).where('run_uuid', 'in', uuids).execute();
      });
    },

    /** Returns the running runs whose lease has expired. */
    async listAbandoned(nowMs: number): Promise<string[]> {
      const running = db.selectFrom('intent_runs').select('run_uuid').where('state', '=', 'running');
      return (await running.where(isLeaseExpired(nowMs)).execute()).map(({ run_uuid: uuid }) => uuid);
    },

    /** Takes over a run whose lease has expired. Returns `false` if another process was first. */
    async takeOver(uuid: string, owner: string, nowMs: number, leaseExpiresAtMs: number): Promise<boolean> {
      const { numUpdatedRows } = await db
        .updateTable('intent_runs')
        .set({ lease_owner: owner, lease_expires_at_ms: leaseExpiresAtMs })
        .where('run_uuid', '=', uuid)
        .where('state', '=', 'running')
        .where(isLeaseExpired(nowMs))
        .executeTakeFirst();
      return numUpdatedRows === 1n;
    },
  };
}
