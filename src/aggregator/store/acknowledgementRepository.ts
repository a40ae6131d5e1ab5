import type { Kysely } from 'kysely';
import type { SharedAcknowledgement } from '../../contract/model/acknowledgement.ts';
import type { StoreSchema } from '../database/schema.ts';

/** Who has taken notice of which alarm, the newest word on each. */
export interface AcknowledgementRepository {
  /** Those since that moment by key of the cluster, oldest first. */
  list(sinceMs: number): Promise<ReadonlyMap<string, readonly SharedAcknowledgement[]>>;
  save(cluster: string, acknowledgement: SharedAcknowledgement): Promise<void>;
  /** Forgets one, unless somebody has acknowledged the alarm again since. Tells whether it was there. */
  end(cluster: string, alarm: string, atMs: number): Promise<boolean>;
  /** Forgets those from before that moment, but never the newest thousand: the clock may be wrong. */
  forgetBefore(ms: number): Promise<void>;
}

const alwaysKept = 1_000;

export function acknowledgementRepository(db: Kysely<StoreSchema>): AcknowledgementRepository {
  return {
    async list(sinceMs) {
      const rows = await db
        .selectFrom('acknowledgements')
        .selectAll()
        .where('at_ms', '>=', sinceMs)
        .orderBy('at_ms')
        .execute();
      const byCluster = new Map<string, SharedAcknowledgement[]>();
      for (const { cluster, alarm, actor, at_ms: atMs, guests_json: guests } of rows) {
        const list = byCluster.get(cluster) ?? [];
        byCluster.set(cluster, list);
        list.push({ alarm, by: actor, atMs, guests: JSON.parse(guests) as number[] });
      }
      return byCluster;
    },
    async save(cluster, { alarm, by, atMs, guests }) {
      const said = { actor: by, at_ms: atMs, guests_json: JSON.stringify(guests) };
      await db
        .insertInto('acknowledgements')
        .values({ cluster, alarm, ...said })
        .onConflict((conflict) => conflict.columns(['cluster', 'alarm']).doUpdateSet(said))
        .execute();
    },
    async end(cluster, alarm, atMs) {
      const { numDeletedRows } = await db
        .deleteFrom('acknowledgements')
        .where('cluster', '=', cluster)
        .where('alarm', '=', alarm)
        .where('at_ms', '=', atMs)
        .executeTakeFirst();
      return numDeletedRows > 0n;
    },
    async forgetBefore(ms) {
      const oldestKept = db
        .selectFrom('acknowledgements')
        .select('at_ms')
        .orderBy('at_ms', 'desc')
        .limit(1)
        .offset(alwaysKept - 1);
      await db
        .deleteFrom('acknowledgements')
        .where('at_ms', '<', ms)
        .where('at_ms', '<', oldestKept)
        .execute();
    },
  };
}
