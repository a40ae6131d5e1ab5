import type { Kysely } from 'kysely';
import type { IntentPlanRow, StoreSchema } from '../database/schema.ts';

/** Plans are kept so long after their end that an apply which comes late is told so, rather than "not known". */
const keptAfterEndMs = 24 * 3600_000;

/** The newest plans stay whatever their age: the clock that calls them old may be wrong. */
const alwaysKept = 100;

export type PlanStore = ReturnType<typeof planRepository>;

/** Plans that an apply can be bound to. */
export function planRepository(db: Kysely<StoreSchema>) {
  return {
    async save(plan: IntentPlanRow): Promise<void> {
      const oldestKept = db
        .selectFrom('intent_plans')
        .select('expires_at_ms')
        .orderBy('expires_at_ms', 'desc')
        .limit(1)
        .offset(alwaysKept - 1);
      await db
        .deleteFrom('intent_plans')
        .where('expires_at_ms', '<', plan.created_at_ms - keptAfterEndMs)
        .where('expires_at_ms', '<', oldestKept)
        .execute();
      await db
        .insertInto('intent_plans')
        .values(plan)
        // The same state seen again is the same plan, and counts from now.
        .onConflict((conflict) => conflict.column('plan_hash').doUpdateSet(plan))
        .execute();
    },

    find: (hash: string): Promise<IntentPlanRow | undefined> =>
      db.selectFrom('intent_plans').selectAll().where('plan_hash', '=', hash).executeTakeFirst(),
  };
}
