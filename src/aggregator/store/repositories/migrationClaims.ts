import type { Kysely } from 'kysely';
import type { IntentRunItemRow, StoreSchema } from '../database/schema.ts';

/** Prevents concurrent migrations of the same guest. */

type Step = Pick<IntentRunItemRow, 'run_uuid' | 'item_index'>;

/** Lets one step at a time migrate a guest, across all processes that share the store. */
export function migrationClaims(db: Kysely<StoreSchema>) {
  const releaseMigration = async ({ run_uuid, item_index }: Step): Promise<void> => {
    await db
      .deleteFrom('migration_claims')
      .where((eb) => eb.and({ run_uuid, item_index }))
      .execute();
  };
  return {
    releaseMigration,

    /** Returns the unfinished steps that hold a claim in a cluster. */
    listActiveMigrations: (cluster: string): Promise<IntentRunItemRow[]> =>
      db
        .selectFrom('migration_claims as claim')
        .innerJoin('intent_run_items as item', (join) =>
          join
            .onRef('item.run_uuid', '=', 'claim.run_uuid')
            .onRef('item.item_index', '=', 'claim.item_index'),
        )
        .selectAll('item')
        .where('claim.cluster', '=', cluster)
        .where('item.ended_at_ms', 'is', null)
        .execute(),

    /** Claims a guest for a step. Returns `null` on success, otherwise the step that holds the claim. */
    async claimMigration(
      cluster: string,
      vmid: number,
      { run_uuid, item_index }: Step,
    ): Promise<IntentRunItemRow | null> {
      for (;;) {
        await db
          .insertInto('migration_claims')
          .values({ cluster, vmid, run_uuid, item_index })
          .onConflict((conflict) => conflict.columns(['cluster', 'vmid']).doNothing())
          .execute();
        const claim = await db
          .selectFrom('migration_claims')
          .select(['run_uuid', 'item_index'])
          .where((eb) => eb.and({ cluster, vmid }))
          .executeTakeFirst();
        if (claim === undefined) continue;
        if (claim.run_uuid === run_uuid && claim.item_index === item_index) return null;
        const holder = await db
          .selectFrom('intent_run_items')
          .selectAll()
          .where((eb) => eb.and(claim))
          .executeTakeFirst();
        if (holder?.ended_at_ms === null) return holder;
        await releaseMigration(claim);
      }
    },
  };
}
