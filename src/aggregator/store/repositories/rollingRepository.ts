import type { Kysely } from 'kysely';
import type { ClusterLimit } from '../../../contract/access/clusterLimit.ts';
import { compileOnce, type Parameter } from '../database/compileOnce.ts';
import type { RollingUpdatesTable, StoreSchema } from '../database/schema.ts';
import { isLeaseExpired } from './leaseExpiry.ts';

/** Stores rolling updates and their leases. */

/** The lease expiry of a run that came back with a restored backup. */
export const restoredLeaseExpiryMs = 0;

/** A stored rolling update. */
export type RollingRecord = Readonly<RollingUpdatesTable>;

export type RollingStore = ReturnType<typeof rollingRepository>;

/** Stores rolling updates. Every change of their state is a compare-and-set on `version`. */
export function rollingRepository(db: Kysely<StoreSchema>) {
  const all = db.selectFrom('rolling_updates').selectAll();
  const selectSince = compileOnce((parameter: Parameter<number>) =>
    all.where((eb) =>
      eb('ended_at_ms', 'is', null).or(
        'ended_at_ms',
        '>=',
        parameter((sinceMs) => sinceMs),
      ),
    ),
  );
  const updateIfUnchanged = ({ run_uuid, version }: RollingRecord, patch: Partial<RollingRecord>) =>
    db
      .updateTable('rolling_updates')
      .set({ ...patch, version: version + 1 })
      .where((eb) => eb.and({ run_uuid, version }))
      .where('ended_at_ms', 'is', null);
  return {
    /** Creates a run without a lease. Returns `false` if its ID exists or its cluster has an unfinished run. */
    async create(
      run: Pick<RollingRecord, 'run_uuid' | 'cluster' | 'request_hash' | 'state_json' | 'created_at_ms'>,
    ): Promise<boolean> {
      const { numInsertedOrUpdatedRows } = await db
        .insertInto('rolling_updates')
        .values({
          ...run,
          version: 0,
          lease_owner: null,
          lease_expires_at_ms: run.created_at_ms,
          ended_at_ms: null,
        })
        .onConflict((conflict) => conflict.doNothing())
        .executeTakeFirst();
      return numInsertedOrUpdatedRows === 1n;
    },

    find: async (uuid: string): Promise<RollingRecord | null> =>
      (await all.where('run_uuid', '=', uuid).executeTakeFirst()) ?? null,

    listActive: (): Promise<RollingRecord[]> => all.where('ended_at_ms', 'is', null).execute(),

    /** Returns the runs that are unfinished or have ended since a given time. */
    listSince: async (sinceMs: number): Promise<RollingRecord[]> => (await selectSince(db, sinceMs)).rows,

    /** Returns runs newest first. */
    list(
      scope: ClusterLimit & {
        readonly cluster?: string | undefined;
        readonly isActive: boolean;
        readonly limit: number;
      },
    ): Promise<RollingRecord[]> {
      let query = all.orderBy('created_at_ms', 'desc').limit(scope.limit);
      if (scope.cluster !== undefined) query = query.where('cluster', '=', scope.cluster);
      if (scope.clusters !== null) query = query.where('cluster', 'in', scope.clusters);
      if (scope.isActive) query = query.where('ended_at_ms', 'is', null);
      return query.execute();
    },

    /** Replaces the state and returns the new record, or `null` if the run has changed since `record` was read. */
    async update(
      record: RollingRecord,
      stateJson: string,
      endedMs: number | null,
    ): Promise<RollingRecord | null> {
      const patch = { state_json: stateJson, ended_at_ms: endedMs };
      const { numUpdatedRows } = await updateIfUnchanged(record, patch).executeTakeFirst();
      return numUpdatedRows === 1n ? { ...record, ...patch, version: record.version + 1 } : null;
    },

    /** Takes over a run whose lease has expired. The new version makes every write of the previous owner fail. */
    async takeOver(
      record: RollingRecord,
      stateJson: string,
      owner: string,
      nowMs: number,
      leaseExpiresAtMs: number,
    ): Promise<boolean> {
      const patch = { state_json: stateJson, lease_owner: owner, lease_expires_at_ms: leaseExpiresAtMs };
      const result = await updateIfUnchanged(record, patch).where(isLeaseExpired(nowMs)).executeTakeFirst();
      return result.numUpdatedRows === 1n;
    },

    /** Extends a lease, unless it has expired. */
    async renewLease(uuid: string, owner: string, nowMs: number, leaseExpiresAtMs: number): Promise<void> {
      await db
        .updateTable('rolling_updates')
        .set({ lease_expires_at_ms: leaseExpiresAtMs })
        .where((eb) => eb.and({ run_uuid: uuid, lease_owner: owner }))
        .where('lease_expires_at_ms', '>', nowMs)
        .execute();
    },
  };
}
