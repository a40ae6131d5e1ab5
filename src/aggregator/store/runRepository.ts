import { isDeepStrictEqual } from 'node:util';
import type { Kysely, Updateable } from 'kysely';
import type {
  IntentRunItemRow,
  IntentRunRow,
  IntentRunsTable,
  RunEventRow,
  StoreSchema,
} from '../database/schema.ts';
import { isLeaseOver } from './leaseEnd.ts';
import { migrationClaims } from './migrationClaims.ts';

/** A run as it is stored. */
export type RunRecord = Omit<IntentRunRow, 'id' | 'version'>;

export type Overall = NonNullable<RunRecord['overall']>;

/** A change of a run as it is stored. */
export type RunItemRecord = IntentRunItemRow;

/** A run as its owner knows it, see `takeOver`. */
export type OwnRun = Pick<RunRecord, 'run_uuid' | 'lease_owner'>;

export interface RunWithItems {
  readonly run: RunRecord;
  readonly items: readonly RunItemRecord[];
}

export interface RunPage {
  readonly runs: readonly RunWithItems[];
  /** Names the end of this page; `null` when there is no next one. */
  readonly nextBefore: number | null;
}

export type RunEvent = Pick<RunEventRow, 'name' | 'data_json'>;

export type RunStore = ReturnType<typeof runRepository>;

/** Runs, their items and their events. */
export function runRepository(db: Kysely<StoreSchema>) {
  const withItems = async (rows: readonly IntentRunRow[]): Promise<RunWithItems[]> => {
    const ofRun = new Map<string, RunItemRecord[]>(rows.map((row) => [row.run_uuid, []]));
    if (rows.length === 0) return [];
    const items = db
      .selectFrom('intent_run_items')
      .selectAll()
      .where('run_uuid', 'in', [...ofRun.keys()]);
    for (const item of await items.orderBy('item_index').execute()) ofRun.get(item.run_uuid)?.push(item);
    return rows.map((run) => ({ run, items: ofRun.get(run.run_uuid) ?? [] }));
  };
  const changeOwn = async (
    on: Kysely<StoreSchema>,
    { run_uuid, lease_owner }: OwnRun,
    patch: Updateable<IntentRunsTable>,
  ): Promise<boolean> => {
    const { numUpdatedRows } = await on
      .updateTable('intent_runs')
      // Whoever else writes to this run waits until the commit.
      .set((eb) => ({ ...patch, version: eb('version', '+', 1) }))
      .where((eb) => eb.and({ run_uuid, lease_owner, state: 'running' }))
      .executeTakeFirst();
    return numUpdatedRows === 1n;
  };
  const addEvent = async (on: Kysely<StoreSchema>, uuid: string, event: RunEvent): Promise<void> => {
    const of = on.selectFrom('intent_run_events').where('run_uuid', '=', uuid);
    const seq = of.select((eb) => eb(eb.fn.coalesce(eb.fn.max('seq'), eb.lit(0)), '+', 1).as('seq'));
    await on
      .insertInto('intent_run_events')
      .values({ ...event, run_uuid: uuid, seq })
      .execute();
  };

  return {
    ...migrationClaims(db),

    /** Writes a run with its first event; `false` when one of that name exists already, and then nothing was written. */
    async create(run: RunRecord, items: readonly RunItemRecord[], first: RunEvent): Promise<boolean> {
      return db.transaction().execute(async (on) => {
        const { numInsertedOrUpdatedRows } = await on
          .insertInto('intent_runs')
          .values(run)
          .onConflict((conflict) => conflict.column('run_uuid').doNothing())
          .executeTakeFirst();
        if (numInsertedOrUpdatedRows !== 1n) return false;
        for (const item of items) await on.insertInto('intent_run_items').values(item).execute();
        await addEvent(on, run.run_uuid, first);
        return true;
      });
    },

    async find(uuid: string): Promise<RunWithItems | null> {
      const rows = await db.selectFrom('intent_runs').selectAll().where('run_uuid', '=', uuid).execute();
      return (await withItems(rows))[0] ?? null;
    },

    /** Newest first, those after the page that ended with `before`. */
    async list(of: {
      readonly cluster?: string;
      readonly before?: number;
      readonly limit: number;
    }): Promise<RunPage> {
      // By number, not by time: several runs may begin in one millisecond.
      let query = db.selectFrom('intent_runs').selectAll().orderBy('id', 'desc').limit(of.limit);
      if (of.cluster !== undefined) query = query.where('cluster', '=', of.cluster);
      if (of.before !== undefined) query = query.where('id', '<', of.before);
      const rows = await query.execute();
      const nextBefore = rows.length < of.limit ? null : (rows.at(-1)?.id ?? null);
      return { runs: await withItems(rows), nextBefore };
    },

    /**
     * Changes a run, and appends an event when one is given. Only for the owner; `false` when it no longer is, and then nothing was
     * written.
     */
    change: (
      run: OwnRun,
      patch: Updateable<IntentRunsTable>,
      event: RunEvent | null = null,
    ): Promise<boolean> =>
      db.transaction().execute(async (on) => {
        const isOwn = await changeOwn(on, run, patch);
        if (isOwn && event !== null) await addEvent(on, run.run_uuid, event);
        return isOwn;
      }),

    /** Writes an item and appends its event. Only for the owner; `false` when it no longer is, or when the item has ended. */
    async saveItem(run: OwnRun, item: RunItemRecord, event: RunEvent): Promise<boolean> {
      const { run_uuid, item_index } = item;
      return db.transaction().execute(async (on) => {
        if (!(await changeOwn(on, run, {}))) return false;
        const { numUpdatedRows } = await on
          .updateTable('intent_run_items')
          .set(item)
          .where((eb) => eb.and({ run_uuid, item_index }))
          // What has ended stays as it was written, whoever comes late.
          .where('ended_at_ms', 'is', null)
          .executeTakeFirst();
        if (numUpdatedRows === 1n) {
          await addEvent(on, run_uuid, event);
          return true;
        }
        // The answer to its writing may have been lost, and then it is written once more.
        const items = on.selectFrom('intent_run_items').selectAll();
        const written = await items.where((eb) => eb.and({ run_uuid, item_index })).executeTakeFirst();
        return isDeepStrictEqual(written, item);
      });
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

    /** Events after a number, in order. */
    events: (uuid: string, afterSeq: number): Promise<RunEventRow[]> =>
      db
        .selectFrom('intent_run_events')
        .selectAll()
        .where('run_uuid', '=', uuid)
        .where('seq', '>', afterSeq)
        .orderBy('seq')
        .execute(),

    /** Notes that a run is to begin nothing more, for good or for now. */
    async note(
      uuid: string,
      wish: Partial<Pick<RunRecord, 'cancel_requested' | 'is_paused' | 'pause_reason' | 'active_at_ms'>>,
    ): Promise<void> {
      await db.updateTable('intent_runs').set(wish).where('run_uuid', '=', uuid).execute();
    },

    /** Pauses a run that can be continued, unless a process has worked on it since the given time. */
    async pauseIfInactive(uuid: string, sinceMs: number, reason: string): Promise<void> {
      await db
        .updateTable('intent_runs')
        .set({ is_paused: 1, pause_reason: reason })
        .where((eb) => eb.and({ run_uuid: uuid, state: 'running', is_paused: 0 }))
        .where('key_id', 'is not', null)
        .where('active_at_ms', '<', sinceMs)
        .execute();
    },

    /** Runs whose owner fell silent. */
    async abandoned(nowMs: number): Promise<string[]> {
      const running = db.selectFrom('intent_runs').select('run_uuid').where('state', '=', 'running');
      return (await running.where(isLeaseOver(nowMs)).execute()).map(({ run_uuid: uuid }) => uuid);
    },

    /** Makes a run whose lease ended the new owner's; `false` when somebody else was faster. */
    async takeOver(uuid: string, owner: string, nowMs: number, leaseUntilMs: number): Promise<boolean> {
      const { numUpdatedRows } = await db
        .updateTable('intent_runs')
        .set({ lease_owner: owner, lease_expires_at_ms: leaseUntilMs })
        .where('run_uuid', '=', uuid)
        .where('state', '=', 'running')
        .where(isLeaseOver(nowMs))
        .executeTakeFirst();
      return numUpdatedRows === 1n;
    },
  };
}
