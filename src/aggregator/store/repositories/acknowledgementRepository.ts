import type { Kysely } from 'kysely';
import type { SharedAcknowledgement } from '../../../contract/model/alarms/acknowledgement.ts';
import { alarmSeverities } from '../../../contract/model/alarms/alarmSeverity.ts';
import type { StoreSchema } from '../database/schema.ts';

/** Stores the latest acknowledgment of each alarm. The cluster is `null` for an alarm about the aggregator. */
export interface AcknowledgementRepository {
  /** Returns the acknowledgments that were made or expire after a time, by cluster key, oldest first. */
  list(sinceMs: number): Promise<ReadonlyMap<string | null, readonly SharedAcknowledgement[]>>;
  save(cluster: string | null, acknowledgement: SharedAcknowledgement): Promise<void>;
  /** Deletes an acknowledgment unless the alarm was acknowledged again since. Returns whether it existed. */
  end(cluster: string | null, alarm: string, atMs: number): Promise<boolean>;
  /**
   * Deletes acknowledgments that expired before `ms`, or were made before it and have no expiry. Keeps the newest
   * 1,000 in case the clock is wrong.
   */
  deleteBefore(ms: number): Promise<void>;
}

const minRetained = 1_000;
/**
 * The `cluster` value for the aggregator's own alarms. The column is part of the primary key, so it cannot be null. No
 * cluster has an empty key.
 */
const noCluster = '';

/** Creates the repository for a database. */
export function acknowledgementRepository(db: Kysely<StoreSchema>): AcknowledgementRepository {
  return {
    async list(sinceMs) {
      const rows = await db
        .selectFrom('acknowledgements')
        .selectAll()
        .where((eb) => eb('at_ms', '>=', sinceMs).or('expires_at_ms', '>=', sinceMs))
        .orderBy('at_ms')
        .execute();
      const byCluster = new Map<string | null, SharedAcknowledgement[]>();
      for (const { alarm, actor, at_ms: atMs, guests_json: guests, ...row } of rows) {
        const cluster = row.cluster === noCluster ? null : row.cluster;
        const list = byCluster.get(cluster) ?? [];
        byCluster.set(cluster, list);
        list.push({
          alarm,
          by: actor,
          atMs,
          guests: JSON.parse(guests) as number[],
          severity: alarmSeverities.find((known) => known === row.severity) ?? null,
          comment: row.comment,
          expiresAtMs: row.expires_at_ms,
        });
      }
      return byCluster;
    },
    async save(cluster, { alarm, by, atMs, guests, severity, comment, expiresAtMs }) {
      const columns = {
        actor: by,
        at_ms: atMs,
        guests_json: JSON.stringify(guests),
        severity,
        comment,
        expires_at_ms: expiresAtMs,
      };
      await db
        .insertInto('acknowledgements')
        .values({ cluster: cluster ?? noCluster, alarm, ...columns })
        .onConflict((conflict) => conflict.columns(['cluster', 'alarm']).doUpdateSet(columns))
        .execute();
    },
    async end(cluster, alarm, atMs) {
      const { numDeletedRows } = await db
        .deleteFrom('acknowledgements')
        .where('cluster', '=', cluster ?? noCluster)
        .where('alarm', '=', alarm)
        .where('at_ms', '=', atMs)
        .executeTakeFirst();
      return numDeletedRows > 0n;
    },
    async deleteBefore(ms) {
      const oldestRetained = db
        .selectFrom('acknowledgements')
        .select('at_ms')
        .orderBy('at_ms', 'desc')
        .limit(1)
        .offset(minRetained - 1);
      await db
        .deleteFrom('acknowledgements')
        .where((eb) => eb(eb.fn.coalesce('expires_at_ms', 'at_ms'), '<', ms))
        .where('at_ms', '<', oldestRetained)
        .execute();
    },
  };
}
