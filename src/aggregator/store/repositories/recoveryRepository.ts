import type { Kysely } from 'kysely';
import * as z from 'zod';
import { deepEqual } from '../../../base/deepEqual.ts';
import { groupBy } from '../../../base/groupBy.ts';
import { guestIdentitySchema } from '../../../pve/guestIdentity.ts';
import type { StoreSchema } from '../database/schema.ts';

/** Stores which guests each recovery restores. Its progress is that of its run. */

const guestSchema = z.object({
  vmid: z.number(),
  kind: z.enum(['qemu', 'lxc']),
  name: z.string().nullable(),
});

const keepOffSchema = z.object({
  /** When the host of the original first responded again. */
  respondedAtMs: z.number().optional(),
  /** The runs that have tried to turn it off. */
  runUuids: z.array(z.string()),
  hasEnded: z.boolean().optional(),
});

/** The order to turn off an original when its host returns. */
export type KeepOffOrder = z.infer<typeof keepOffSchema>;

const planSchema = z.object({
  requestHash: z.string(),
  /** Identify its choices with and without the plan's proposals. Versions before 0.8.0 saved none. */
  choicesHashes: z.array(z.string()).optional(),
  /** By the aggregator's clock, which also dates the saved guests. */
  createdAtMs: z.number().default(0),
  sourceNode: z.string().nullable(),
  /** Whether a person confirmed that the source is off. */
  isConfirmed: z.boolean(),
  guests: z.array(
    guestSchema.extend({
      /** The identity in the backup, which the copy has. */
      identity: guestIdentitySchema,
      /** The last known identity of the original. */
      originalIdentity: guestIdentitySchema,
      /** Whether the source was known to have the original no longer. Versions before 0.8.0 did not save it. */
      hasVanished: z.boolean().optional(),
      newVmid: z.number(),
      node: z.string(),
      diskBytes: z.number(),
      start: z.boolean(),
      /** Whether the copy existed before the run. */
      isRestored: z.boolean(),
      /** Why some of its settings are not put back. */
      omissions: z.array(z.string()),
      /** What the user still has to do. */
      followUps: z.array(z.string()).optional(),
      keepOff: keepOffSchema.optional(),
    }),
  ),
  /** What `root` must do for the guests that keep their disks. Those have no copy. */
  rootStep: z.object({ text: z.string(), commands: z.array(z.string()) }).optional(),
  leftOut: z.array(guestSchema.extend({ reason: z.string() })),
});

/** A recovery or a drill. */
export interface RecoveryRecord extends z.infer<typeof planSchema> {
  readonly runUuid: string;
  readonly source: string;
  readonly target: string;
  readonly isDrill: boolean;
  readonly isRunning: boolean;
}

/** A guest that a recovery has moved with its shared disks. */
export interface GuestMove {
  readonly vmid: number;
  readonly from: string;
  /** When a person confirmed that node as off. */
  readonly atMs: number;
}

/** An original with the copy that a recovery has restored. Either may have been deleted since. */
export type RecoveredGuest = RecoveryRecord['guests'][number] & {
  readonly recovery: RecoveryRecord;
  readonly wasStarted: boolean;
};

export type RecoveryStore = ReturnType<typeof recoveryRepository>;

/** Creates the repository for a database. */
export function recoveryRepository(db: Kysely<StoreSchema>) {
  /** Returns the recoveries whose run has started, newest first. */
  async function list(filter: { runUuid?: string; isDrill?: false } = {}): Promise<RecoveryRecord[]> {
    let query = db
      .selectFrom('recoveries as recovery')
      .innerJoin('intent_runs as run', 'run.run_uuid', 'recovery.run_uuid')
      .selectAll('recovery')
      .select(['run.cluster', 'run.state'])
      .orderBy('run.id', 'desc');
    if (filter.runUuid !== undefined) query = query.where('run.run_uuid', '=', filter.runUuid);
    if (filter.isDrill === false) query = query.where('is_drill', '=', 0);
    return (await query.execute()).map((row) => ({
      ...planSchema.parse(JSON.parse(row.plan_json)),
      runUuid: row.run_uuid,
      source: row.source,
      target: row.cluster,
      isDrill: row.is_drill === 1,
      isRunning: row.state !== 'done',
    }));
  }

  return {
    list,

    /** Stores a recovery before its run starts. It replaces one whose run never did. */
    async save({
      runUuid,
      source,
      isDrill,
      ...plan
    }: Omit<RecoveryRecord, 'target' | 'isRunning'>): Promise<void> {
      const row = { source, is_drill: isDrill ? 1 : 0, plan_json: JSON.stringify(plan) } as const;
      await db
        .insertInto('recoveries')
        .values({ run_uuid: runUuid, ...row })
        .onConflict((conflict) => conflict.column('run_uuid').doUpdateSet(row))
        .execute();
    },

    /** Replaces the orders of some guests. Returns `false`, and changes none, if any is no longer as the caller has read it. */
    async changeOrders(
      runUuid: string,
      changes: readonly (readonly [Pick<RecoveredGuest, 'vmid' | 'keepOff'>, KeepOffOrder])[],
    ): Promise<boolean> {
      const row = await db
        .selectFrom('recoveries')
        .select('plan_json')
        .where('run_uuid', '=', runUuid)
        .executeTakeFirst();
      if (row === undefined) return false;
      const plan = planSchema.parse(JSON.parse(row.plan_json));
      for (const [{ vmid, keepOff }, order] of changes) {
        const guest = plan.guests.find((other) => other.vmid === vmid && deepEqual(other.keepOff, keepOff));
        if (guest === undefined) return false;
        guest.keepOff = order;
      }
      const { numUpdatedRows } = await db
        .updateTable('recoveries')
        .set({ plan_json: JSON.stringify(plan) })
        .where((eb) => eb.and({ run_uuid: runUuid, plan_json: row.plan_json }))
        .executeTakeFirst();
      return numUpdatedRows > 0n;
    },

    /** Returns the guests whose configurations a recovery has seen moved away from their lost node, newest first. */
    async listMoves(cluster: string): Promise<GuestMove[]> {
      const steps = await db
        .selectFrom('recoveries as recovery')
        .innerJoin('intent_run_items as step', 'step.run_uuid', 'recovery.run_uuid')
        .select(['recovery.run_uuid', 'step.vmid'])
        .where('recovery.source', '=', cluster)
        .where('step.op', '=', 'await_move')
        .where('step.status', '=', 'skipped')
        .execute();
      if (steps.length === 0) return [];
      return (await list()).flatMap(({ runUuid, sourceNode: from, createdAtMs: atMs }) =>
        steps.flatMap(({ run_uuid: uuid, vmid }) =>
          uuid === runUuid && vmid !== null && from !== null ? { vmid, from, atMs } : [],
        ),
      );
    },

    /** Returns the guests that were restored from or to a cluster, or any cluster, newest first. */
    async listGuests(cluster?: string): Promise<RecoveredGuest[]> {
      const guests: RecoveredGuest[] = [];
      for (const recovery of await list({ isDrill: false })) {
        if (cluster !== undefined && recovery.source !== cluster && recovery.target !== cluster) continue;
        const steps = await db
          .selectFrom('intent_run_items')
          .select(['op', 'vmid'])
          .where((eb) => eb.and({ run_uuid: recovery.runUuid, status: 'succeeded' }))
          .execute();
        const done = new Set(steps.map(({ op, vmid }) => `${op} ${vmid}`));
        for (const guest of recovery.guests)
          if (guest.isRestored || done.has(`restore ${guest.newVmid}`))
            guests.push({ ...guest, recovery, wasStarted: done.has(`start ${guest.newVmid}`) });
      }
      return guests;
    },
  };
}

/** Returns the guests of a cluster that a copy has replaced, unless a later recovery has put a copy in their place. */
export function originalsIn(cluster: string, newestFirst: readonly RecoveredGuest[]): RecoveredGuest[] {
  const seen = new Set<number>();
  const originals = newestFirst.filter(({ recovery, vmid, newVmid, hasVanished }) => {
    if (recovery.target === cluster) seen.add(newVmid);
    if (recovery.source !== cluster || seen.has(vmid)) return false;
    if (!hasVanished) seen.add(vmid);
    return true;
  });
  // Of the guests that have had one VMID, the one that still had it can return.
  return [...groupBy(originals, ({ vmid }) => vmid).values()].flatMap(
    (rows) => rows.find(({ hasVanished }) => !hasVanished) ?? rows.slice(0, 1),
  );
}
