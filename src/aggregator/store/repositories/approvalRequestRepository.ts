import type { Insertable, Kysely, Updateable } from 'kysely';
import { parseJson } from '../../../base/parseJson.ts';
import type { ClusterLimit } from '../../../contract/access/clusterLimit.ts';
import {
  type GuestSnapshot,
  guestSnapshotSchema,
  type RequestAction,
  type RequestTarget,
  requestTargetSchema,
} from '../../../contract/intent/approvalRequest.ts';
import { isListAction, type ListAction } from '../../../contract/intent/listActions.ts';
import { type RequestVolume, requestVolumeSchema } from '../../../contract/intent/reclaimableSpace.ts';
import { hasNamedSubject, namedSubjects } from '../../../contract/intent/requestSubjects.ts';
import { compileOnce, type Parameter } from '../database/compileOnce.ts';
import type {
  ApprovalRequestRow,
  ApprovalRequestsTable,
  RequestHistoryRow,
  StoreSchema,
} from '../database/schema.ts';
import { type RequestedConfirmation, requestedConfirmationSchema } from '../records/requestedConfirmation.ts';
import type { RequestedJobChange } from '../records/requestedJobChange.ts';
import { requestedJobChangeSchema } from '../records/requestedJobChange.ts';
import { storeMessages } from '../storeMessages.ts';
import { isLeaseExpired } from './leaseExpiry.ts';

/** Stores approval requests and their history. */

const openStates = ['pending', 'approved', 'executing'] as const;

interface GuestFields {
  readonly action: RequestAction;
  readonly kind: 'qemu' | 'lxc';
  /** The state of the guest when the request was created. */
  readonly snapshot: GuestSnapshot;
  readonly target: RequestTarget | null;
  readonly volumes?: undefined;
}

interface ListFields {
  readonly action: ListAction;
  readonly kind: 'storage' | 'drill';
  /** The name of the storage or the drill. */
  readonly name: string;
  readonly snapshot: null;
  readonly target: null;
  readonly volumes: readonly RequestVolume[];
}

interface JobFields {
  readonly action: 'set_retention';
  readonly kind: 'job';
  /** The ID of the backup job. Its `node` is empty, so a job has one open request in its cluster. */
  readonly name: string;
  readonly snapshot: null;
  readonly target: null;
  readonly volumes?: undefined;
  /** `null` if it cannot be read. */
  readonly job: RequestedJobChange | null;
}

interface ConfirmationFields {
  readonly action: 'confirm_guest';
  readonly kind: 'vmid';
  /** The VMID. Such a request changes no guest, so it does not keep the guest from having another one. */
  readonly name: string;
  readonly snapshot: null;
  readonly target: null;
  readonly volumes?: undefined;
  /** `null` if it cannot be read. */
  readonly confirmation: RequestedConfirmation | null;
}

/** The subject of a request that is not about one guest. */
export type NamedFields = ListFields | JobFields | ConfirmationFields;

type SubjectColumn = 'action' | 'kind' | 'snapshot_json' | 'target_json' | 'volumes_json';
type CommonFields = Omit<ApprovalRequestRow, SubjectColumn>;

/** A stored request for a guest. */
export type ApprovalRequestRecord = CommonFields & GuestFields;

/** A stored request to delete volumes of a storage, or the copies of a drill. */
export type VolumeRequestRecord = CommonFields & ListFields;

/** A stored request to change a backup job. */
export type JobRequestRecord = CommonFields & JobFields;

/** A stored request to confirm that a guest is the same as before. */
export type ConfirmationRequestRecord = CommonFields & ConfirmationFields;

export type AnyRequestRecord =
  | ApprovalRequestRecord
  | VolumeRequestRecord
  | JobRequestRecord
  | ConfirmationRequestRecord;

/** A new request. Omitted fields are `null`. */
export type NewRequestRecord<Subject = GuestFields> = Omit<Insertable<ApprovalRequestsTable>, SubjectColumn> &
  Subject;

/** The record with the same kind of subject, which never changes. */
type RecordLike<Request> = Request extends { readonly kind: ListFields['kind'] }
  ? VolumeRequestRecord
  : Request extends { readonly kind: 'job' }
    ? JobRequestRecord
    : Request extends { readonly kind: 'vmid' }
      ? ConfirmationRequestRecord
      : ApprovalRequestRecord;

/** Returns the subject of a request as the audit journal names it, such as `qemu/105` or `storage/local`. */
export function journalTarget({
  action,
  kind,
  vmid,
  name,
}: Pick<AnyRequestRecord, 'action' | 'kind' | 'vmid' | 'name'>): string {
  return hasNamedSubject(action) ? `${namedSubjects[action]}/${name}` : `${kind}/${vmid}`;
}

/** Returns whether the subject of a request is one guest. */
export function isGuestRequest(record: AnyRequestRecord): record is ApprovalRequestRecord {
  return !hasNamedSubject(record.action);
}

/** The fields that can be updated. */
export type ApprovalRequestPatch = Updateable<ApprovalRequestsTable>;

const unapproved = {
  state: 'pending',
  authorizer: null,
  approver_issuers_json: null,
  approved_at_ms: null,
  approved_material: null,
  executed_by: null,
  executed_at_ms: null,
  executor_run_uuid: null,
  audit_entry_id: null,
  lease_owner: null,
  lease_expires_at_ms: null,
  error: null,
} as const satisfies ApprovalRequestPatch;

/** The actor, journal entry and note of a step in a request's history. */
export type RequestHistoryEntry = Pick<
  RequestHistoryRow,
  'actor' | 'key_made_by' | 'audit_entry_id' | 'note'
>;

interface ApprovalRequestFilter extends Partial<ClusterLimit> {
  readonly action?: AnyRequestRecord['action'];
  readonly states?: readonly AnyRequestRecord['state'][];
  readonly cluster?: string;
  readonly vmid?: number;
  readonly runUuid?: string;
  readonly beforeId?: number;
  readonly limit: number;
}

export type ApprovalRequestStore = ReturnType<typeof approvalRequestRepository>;

/**
 * Creates the repository for a database.
 *
 * @param scrub removes secrets from user-entered reasons, which anyone with `view` can read.
 */
export function approvalRequestRepository(db: Kysely<StoreSchema>, scrub: (text: string) => string) {
  const scrubOptional = <Text extends string | null | undefined>(text: Text) =>
    typeof text === 'string' ? scrub(text) : text;
  const select = () => db.selectFrom('deletion_requests').selectAll();
  const records = async (query: ReturnType<typeof select>): Promise<AnyRequestRecord[]> =>
    (await query.execute()).map(toRecord);
  const ofGuests = async (query: ReturnType<typeof select>): Promise<ApprovalRequestRecord[]> =>
    (await records(query.where('kind', '!=', 'storage'))).filter(isGuestRequest);
  const addStep = async (
    tx: Kysely<StoreSchema>,
    { id, state, updated_at_ms }: ApprovalRequestRow,
    from: AnyRequestRecord['state'] | null,
    step: RequestHistoryEntry,
  ): Promise<void> => {
    const steps = tx.selectFrom('deletion_history').where('request_id', '=', id);
    await tx
      .insertInto('deletion_history')
      .values({
        ...step,
        note: scrubOptional(step.note),
        request_id: id,
        at_ms: updated_at_ms,
        from_state: from,
        to_state: state,
        seq: steps.select((eb) => eb(eb.fn.coalesce(eb.fn.max('seq'), eb.lit(0)), '+', 1).as('seq')),
      })
      .execute();
  };
  const filtered = (filter: ApprovalRequestFilter) => {
    const { action, states, clusters = null, cluster, vmid, runUuid, beforeId, limit } = filter;
    let query = select().orderBy('id', 'desc').limit(limit);
    if (action !== undefined) query = query.where('action', '=', action);
    if (states !== undefined) query = query.where('state', 'in', states);
    if (cluster !== undefined) query = query.where('cluster', '=', cluster);
    if (clusters !== null) query = query.where('cluster', 'in', clusters);
    if (vmid !== undefined) query = query.where('vmid', '=', vmid);
    if (runUuid !== undefined) query = query.where('run_uuid', '=', runUuid);
    if (beforeId !== undefined) query = query.where('id', '<', beforeId);
    return query;
  };
  const selectPending = compileOnce(() => filtered({ states: ['pending'], limit: 10_000 }));
  const selectChangedSince = compileOnce((parameter: Parameter<number>) =>
    select()
      .where(
        'updated_at_ms',
        '>=',
        parameter((sinceMs) => sinceMs),
      )
      .orderBy('id', 'desc')
      .limit(500),
  );
  const list = (filter: ApprovalRequestFilter) => ofGuests(filtered(filter));
  return {
    /** Creates a request. Returns `null` if its subject already has a pending, approved or executing one. */
    async create<Request extends NewRequestRecord<GuestFields | NamedFields>>(
      request: Request,
      step: RequestHistoryEntry,
    ): Promise<RecordLike<Request> | null> {
      const {
        snapshot,
        target,
        volumes,
        job,
        confirmation,
        ...fields
      }: NewRequestRecord<GuestFields | NamedFields> &
        Partial<Pick<JobFields, 'job'> & Pick<ConfirmationFields, 'confirmation'>> = request;
      const parameters = job ?? confirmation ?? target;
      const target_json = parameters === null ? null : JSON.stringify(parameters);
      const columns = {
        ...fields,
        kind: fields.kind === 'qemu' || fields.kind === 'lxc' ? fields.kind : ('storage' as const),
        reason: scrubOptional(fields.reason),
        snapshot_json: JSON.stringify(snapshot),
        volumes_json: volumes === undefined ? null : JSON.stringify(volumes),
      };
      return db.transaction().execute(async (tx) => {
        const row = await tx
          .insertInto('deletion_requests')
          .values({ ...columns, target_json })
          // A unique index on open requests resolves concurrent attempts.
          .onConflict((conflict) => conflict.doNothing())
          .returningAll()
          .executeTakeFirst();
        if (row === undefined) return null;
        await addStep(tx, row, null, step);
        return toRecord(row) as RecordLike<Request>;
      });
    },

    find: async (id: number): Promise<AnyRequestRecord | null> =>
      (await records(select().where('id', '=', id)))[0] ?? null,

    /** Returns the pending, approved or executing request of a guest. */
    findOpen: async (cluster: string, vmid: number): Promise<ApprovalRequestRecord | null> =>
      (await list({ cluster, vmid, states: openStates, limit: 1 }))[0] ?? null,

    /** Returns the pending and approved requests for test copies. */
    listOpenTestCopies: (): Promise<ApprovalRequestRecord[]> =>
      ofGuests(select().where('state', 'in', ['pending', 'approved']).where('is_test_copy', '=', 1)),

    /** Returns the requests for guests, newest first. */
    list,

    /** Like `list`, including the requests for storages. */
    listAll: (filter: ApprovalRequestFilter) => records(filtered(filter)),

    /** Returns the requests of any kind that wait for a decision, newest first. */
    listPending: async (): Promise<AnyRequestRecord[]> => (await selectPending(db)).rows.map(toRecord),

    /** Returns the requests that have entered their current state since a time, each with the step that did that. */
    async listChangedSince(sinceMs: number): Promise<(readonly [AnyRequestRecord, RequestHistoryRow])[]> {
      const changed = (await selectChangedSince(db, sinceMs)).rows.map(toRecord);
      if (changed.length === 0) return [];
      const steps = await db
        .selectFrom('deletion_history')
        .selectAll()
        .where(
          'request_id',
          'in',
          changed.map(({ id }) => id),
        )
        .where('at_ms', '>=', sinceMs)
        .orderBy('seq')
        .execute();
      return changed.flatMap((request) => {
        const step = steps.findLast(
          (row) =>
            row.request_id === request.id &&
            row.to_state === request.state &&
            row.from_state !== row.to_state,
        );
        return step === undefined ? [] : [[request, step] as const];
      });
    },
    /** Returns the steps of a request in order. */
    history: (id: number): Promise<RequestHistoryRow[]> =>
      db.selectFrom('deletion_history').selectAll().where('request_id', '=', id).orderBy('seq').execute(),

    /** Returns the step that belongs to a journal entry, if it was stored. */
    findStep: (entry: string): Promise<RequestHistoryRow | undefined> =>
      db.selectFrom('deletion_history').selectAll().where('audit_entry_id', '=', entry).executeTakeFirst(),

    /**
     * Updates a request if its version is unchanged, and adds the step to its history if one is given. Returns `null`
     * and writes nothing after a concurrent update.
     */
    async change<Request extends Pick<AnyRequestRecord, 'id' | 'version' | 'state'>>(
      expected: Request,
      patch: ApprovalRequestPatch,
      step: RequestHistoryEntry | null = null,
    ): Promise<RecordLike<Request> | null> {
      return db.transaction().execute(async (tx) => {
        const row = await tx
          .updateTable('deletion_requests')
          .set({ ...patch, reject_reason: scrubOptional(patch.reject_reason), version: expected.version + 1 })
          .where('id', '=', expected.id)
          .where('version', '=', expected.version)
          .returningAll()
          .executeTakeFirst();
        if (row === undefined) return null;
        if (step !== null) await addStep(tx, row, expected.state, step);
        return toRecord(row) as RecordLike<Request>;
      });
    },

    /** Returns the pending, approved and executing requests, oldest first. */
    listOpen: (): Promise<AnyRequestRecord[]> =>
      records(select().where('state', 'in', openStates).orderBy('id')),

    /**
     * Returns an approved request to `pending`, and ends an execution that has not been sent to Proxmox. Returns
     * `false` if it is too late for that.
     */
    withdrawApproval(id: number, nowMs: number, step: RequestHistoryEntry): Promise<boolean> {
      const withdraw = async (tx: Kysely<StoreSchema>): Promise<boolean> => {
        for (const state of ['approved', 'executing'] as const) {
          const row = await tx
            .updateTable('deletion_requests')
            .set((eb) => ({ ...unapproved, updated_at_ms: nowMs, version: eb('version', '+', 1) }))
            .where((eb) => eb.and({ id, state }))
            .$if(state === 'executing', (query) => query.where('destroy_sent_at_ms', 'is', null))
            .returningAll()
            .executeTakeFirst();
          if (row === undefined) continue;
          await addStep(tx, row, state, step);
          return true;
        }
        return false;
      };
      return db.isTransaction ? withdraw(db) : db.transaction().execute(withdraw);
    },

    /** Returns the pending and approved requests that have expired. */
    expired: (nowMs: number): Promise<AnyRequestRecord[]> =>
      records(select().where('state', 'in', ['pending', 'approved']).where('expires_at_ms', '<=', nowMs)),

    /** Returns the rejected and failed requests whose guest may still have the pending-deletion tag. */
    listTagged: (): Promise<ApprovalRequestRecord[]> =>
      ofGuests(select().where('state', 'in', ['rejected', 'failed']).where('tagged', 'is distinct from', 0)),

    /** Returns the approved requests whose execution started but had not reached Proxmox when an aggregator stopped. */
    listUnsent: (): Promise<AnyRequestRecord[]> =>
      records(select().where('state', '=', 'approved').where('executed_at_ms', 'is not', null)),

    /** Returns the executing requests whose lease has expired. */
    abandoned: (nowMs: number): Promise<AnyRequestRecord[]> =>
      records(select().where('state', '=', 'executing').where(isLeaseExpired(nowMs))),
  };
}

function toRecord({
  snapshot_json,
  target_json,
  volumes_json,
  ...row
}: ApprovalRequestRow): AnyRequestRecord {
  const { action, kind } = row;
  if (action === 'set_retention') {
    const job = requestedJobChangeSchema.safeParse(parseJson(target_json)).data ?? null;
    return { ...row, action, kind: 'job', name: row.name ?? '', snapshot: null, target: null, job };
  }
  if (action === 'confirm_guest') {
    const confirmation = requestedConfirmationSchema.safeParse(parseJson(target_json)).data ?? null;
    return { ...row, action, kind: 'vmid', name: row.name ?? '', snapshot: null, target: null, confirmation };
  }
  if (isListAction(action) || kind === 'storage')
    return {
      ...row,
      action: isListAction(action) ? action : 'delete_volumes',
      kind: isListAction(action) ? namedSubjects[action] : 'storage',
      name: row.name ?? '',
      snapshot: null,
      target: null,
      volumes: requestVolumeSchema.array().safeParse(parseJson(volumes_json)).data ?? [],
    };
  return {
    ...row,
    action,
    kind,
    snapshot: guestSnapshotSchema.safeParse(parseJson(snapshot_json)).data ?? placeholderSnapshot(row),
    target: requestTargetSchema.safeParse(parseJson(target_json)).data ?? null,
  };
}

/**
 * Returns a placeholder for an unreadable guest state, so that the request can still be listed. It never matches the
 * live guest.
 */
function placeholderSnapshot({
  vmid,
  kind,
  node,
  name,
  created_at_ms,
}: CommonFields & Pick<ApprovalRequestRow, 'kind'>) {
  const message = storeMessages.unreadableGuestRecord();
  const id = `${kind === 'lxc' ? 'ct' : 'vm'}:${vmid}`;
  const ha = [{ subject: 'resource', id, effect: 'unknown', message }];
  return guestSnapshotSchema.parse({ vmid, kind, node, name, ha, taken_at: created_at_ms / 1000 });
}
