import type { Kysely } from 'kysely';
import type { IntentPlanRow, StoreSchema } from '../database/schema.ts';

/** Stores the plans that an apply request can refer to. */

/** Expired plans are kept for this long, so that a late apply gets "expired" instead of "unknown". */
const retentionMs = 24 * 3600_000;

/** This many of the newest plans are kept regardless of age, in case the clock is wrong. */
const minRetained = 100;

export type PlanStore = ReturnType<typeof planRepository>;

/** Stores the plans that an apply can refer to. */
export function planRepository(db: Kysely<StoreSchema>) {
  return {
    async save(plan: IntentPlanRow): Promise<void> {
      const oldestRetained = db
        .selectFrom('intent_plans')
        .select('expires_at_ms')
        .orderBy('expires_at_ms', 'desc')
        .limit(1)
        .offset(minRetained - 1);
      await db
        .deleteFrom('intent_plans')
        .where('expires_at_ms', '<', plan.created_at_ms - retentionMs)
        .where('expires_at_ms', '<', oldestRetained)
        .execute();
      await db
        .insertInto('intent_plans')
        .values(plan)
        // Planning the same state again yields the same hash and renews the plan.
        .onConflict((conflict) => conflict.column('plan_hash').doUpdateSet(plan))
        .execute();
    },

    find: (hash: string): Promise<IntentPlanRow | undefined> =>
      db.selectFrom('intent_plans').selectAll().where('plan_hash', '=', hash).executeTakeFirst(),
  };
}
