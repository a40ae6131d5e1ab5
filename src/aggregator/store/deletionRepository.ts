import type { Insertable, Kysely, Updateable } from 'kysely';
import {
  type GuestSnapshot,
  guestSnapshotSchema,
  type RequestTarget,
  requestTargetSchema,
} from '../../contract/intent/deletionRequest.ts';
import type {
  DeletionRequestRow,
  DeletionRequestsTable,
  DeletionStepRow,
  StoreSchema,
} from '../database/schema.ts';
import { isLeaseOver } from './leaseEnd.ts';
import { storedJson } from './storedJson.ts';

const openStates = ['pending', 'approved', 'executing'] as const;

/** What a request holds as JSON. */
interface Held {
  /** The guest as it was when this was asked for. */
  readonly snapshot: GuestSnapshot;
  readonly target: RequestTarget | null;
}

/** A deletion request as it is stored, with the JSON in it read. */
export type DeletionRecord = Omit<DeletionRequestRow, 'snapshot_json' | 'target_json'> & Held;

/** A request as it is filed; what is left out is `null`. */
export type NewDeletion = Omit<Insertable<DeletionRequestsTable>, 'snapshot_json' | 'target_json'> & Held;

/** Fields that a change may set. */
export type DeletionPatch = Updateable<DeletionRequestsTable>;

/** Who took a step of a request, under which entry of the journal, and what there is to say about it. */
export type DeletionStep = Pick<DeletionStepRow, 'actor' | 'key_made_by' | 'audit_entry_id' | 'note'>;

interface DeletionFilter {
  readonly action?: DeletionRecord['action'];
  readonly states?: readonly DeletionRecord['state'][];
  readonly cluster?: string;
  readonly vmid?: number;
  readonly beforeId?: number;
  readonly limit: number;
}

export type DeletionStore = ReturnType<typeof deletionRepository>;

/**
 * Deletion requests and their histories.
 *
 * @param clean takes secrets out of what people typed as a reason: everybody who may look reads it.
 */
export function deletionRepository(db: Kysely<StoreSchema>, clean: (text: string) => string) {
  const cleaned = <Text extends string | null | undefined>(text: Text) =>
    typeof text === 'string' ? clean(text) : text;
  const select = () => db.selectFrom('deletion_requests').selectAll();
  const records = async (query: ReturnType<typeof select>): Promise<DeletionRecord[]> =>
    (await query.execute()).map(toRecord);
  const addStep = async (
    on: Kysely<StoreSchema>,
    { id, state, updated_at_ms }: DeletionRequestRow,
    from: DeletionRecord['state'] | null,
    step: DeletionStep,
  ): Promise<void> => {
    const of = on.selectFrom('deletion_history').where('request_id', '=', id);
    await on
      .insertInto('deletion_history')
      .values({
        ...{ ...step, note: cleaned(step.note) },
        ...{ request_id: id, at_ms: updated_at_ms, from_state: from, to_state: state },
        seq: of.select((eb) => eb(eb.fn.coalesce(eb.fn.max('seq'), eb.lit(0)), '+', 1).as('seq')),
      })
      .execute();
  };
  const list = async (filter: DeletionFilter): Promise<DeletionRecord[]> => {
    const { action, states, cluster, vmid, beforeId, limit } = filter;
    let query = select().orderBy('id', 'desc').limit(limit);
    if (action !== undefined) query = query.where('action', '=', action);
    if (states !== undefined) query = query.where('state', 'in', states);
    if (cluster !== undefined) query = query.where('cluster', '=', cluster);
    if (vmid !== undefined) query = query.where('vmid', '=', vmid);
    if (beforeId !== undefined) query = query.where('id', '<', beforeId);
    return records(query);
  };
  return {
    /** `null` when the guest already has a request that is pending, approved or executing. */
    async create(
      { snapshot, target, ...fields }: NewDeletion,
      step: DeletionStep,
    ): Promise<DeletionRecord | null> {
      const target_json = target === null ? null : JSON.stringify(target);
      const filed = { ...fields, reason: cleaned(fields.reason), snapshot_json: JSON.stringify(snapshot) };
      return db.transaction().execute(async (on) => {
        const row = await on
          .insertInto('deletion_requests')
          .values({ ...filed, target_json })
          // The index over open requests is what makes two askers one.
          .onConflict((conflict) => conflict.doNothing())
          .returningAll()
          .executeTakeFirst();
        if (row === undefined) return null;
        await addStep(on, row, null, step);
        return toRecord(row);
      });
    },

    find: async (id: number): Promise<DeletionRecord | null> =>
      (await records(select().where('id', '=', id)))[0] ?? null,

    /** The pending, approved or executing request of a guest. */
    findOpen: async (cluster: string, vmid: number): Promise<DeletionRecord | null> =>
      (await list({ cluster, vmid, states: openStates, limit: 1 }))[0] ?? null,

    /** Newest first. */
    list,

    /** The steps of a request, in order. */
    history: (id: number): Promise<DeletionStepRow[]> =>
      db.selectFrom('deletion_history').selectAll().where('request_id', '=', id).orderBy('seq').execute(),

    /** The step that was taken under a journal entry, when it came to that. */
    findStep: (entry: string): Promise<DeletionStepRow | undefined> =>
      db.selectFrom('deletion_history').selectAll().where('audit_entry_id', '=', entry).executeTakeFirst(),

    /**
     * Changes a record only if it still has the version that the caller saw, and adds a step to its history when one is
     * given. `null` when somebody else was faster; then nothing was written.
     */
    async change(
      seen: Pick<DeletionRecord, 'id' | 'version' | 'state'>,
      patch: DeletionPatch,
      step: DeletionStep | null = null,
    ): Promise<DeletionRecord | null> {
      return db.transaction().execute(async (on) => {
        const row = await on
          .updateTable('deletion_requests')
          .set({ ...patch, reject_reason: cleaned(patch.reject_reason), version: seen.version + 1 })
          .where('id', '=', seen.id)
          .where('version', '=', seen.version)
          .returningAll()
          .executeTakeFirst();
        if (row === undefined) return null;
        if (step !== null) await addStep(on, row, seen.state, step);
        return toRecord(row);
      });
    },

    /** Pending and approved requests whose time is over. */
    expired: (nowMs: number): Promise<DeletionRecord[]> =>
      records(select().where('state', 'in', ['pending', 'approved']).where('expires_at_ms', '<=', nowMs)),

    /** Rejected and failed requests whose guest carries the pending mark, or may: nobody decides on them any more. */
    marked: (): Promise<DeletionRecord[]> =>
      records(select().where('state', 'in', ['rejected', 'failed']).where('tagged', 'is distinct from', 0)),

    /** Approved requests with an order that a stopped server did not give. */
    ordered: (): Promise<DeletionRecord[]> =>
      records(select().where('state', '=', 'approved').where('executed_at_ms', 'is not', null)),

    /** Executing requests whose owner fell silent. */
    abandoned: (nowMs: number): Promise<DeletionRecord[]> =>
      records(select().where('state', '=', 'executing').where(isLeaseOver(nowMs))),
  };
}

function toRecord({ snapshot_json, target_json, ...row }: DeletionRequestRow): DeletionRecord {
  return {
    ...row,
    snapshot: guestSnapshotSchema.safeParse(storedJson(snapshot_json)).data ?? unreadable(row),
    target: requestTargetSchema.safeParse(storedJson(target_json)).data ?? null,
  };
}

/**
 * Stands for a snapshot that cannot be read. That costs what it tells, not the request and not the list: it compares as
 * different from whatever the guest is now.
 */
function unreadable({ vmid, kind, node, name, created_at_ms }: Omit<DeletionRecord, keyof Held>) {
  const message = 'What was recorded about the guest when this was asked for cannot be read.';
  const id = `${kind === 'lxc' ? 'ct' : 'vm'}:${vmid}`;
  const ha = [{ subject: 'resource', id, effect: 'unknown', message }];
  return guestSnapshotSchema.parse({ vmid, kind, node, name, ha, taken_at: created_at_ms / 1000 });
}
