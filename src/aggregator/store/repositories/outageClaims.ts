import type { Kysely } from 'kysely';
import type { IntentRunItemRow, StoreSchema } from '../database/schema.ts';

/** Coordinates the reboots and shutdowns of a cluster's nodes across all processes that share the store. */

/** A step that was allowed to power off a node. */
export type OutageStep = IntentRunItemRow & { readonly cluster: string; readonly actor: string };

/** Creates the queries for outage claims. A claim is in effect until its step ends. */
export function outageClaims(db: Kysely<StoreSchema>) {
  const steps = db
    .selectFrom('node_outages as claim')
    .innerJoin('intent_run_items as item', (join) =>
      join.onRef('item.run_uuid', '=', 'claim.run_uuid').onRef('item.item_index', '=', 'claim.item_index'),
    )
    .innerJoin('intent_runs as run', 'run.run_uuid', 'claim.run_uuid')
    .selectAll('item')
    .select(['claim.cluster', 'run.actor']);
  return {
    /** Returns the number of a cluster's latest claim, or 0. */
    async lastOutageSeq(cluster: string): Promise<number> {
      const claims = db.selectFrom('node_outages').select('seq').where('cluster', '=', cluster);
      return (await claims.orderBy('seq', 'desc').limit(1).executeTakeFirst())?.seq ?? 0;
    },

    /** Adds a claim. Returns `false` if another one has been added since `lastSeq` was read. */
    async claimOutage(
      cluster: string,
      lastSeq: number,
      { run_uuid, item_index }: Pick<IntentRunItemRow, 'run_uuid' | 'item_index'>,
    ): Promise<boolean> {
      const { numInsertedOrUpdatedRows } = await db
        .insertInto('node_outages')
        .values({ cluster, seq: lastSeq + 1, run_uuid, item_index })
        .onConflict((conflict) => conflict.doNothing())
        .executeTakeFirst();
      return numInsertedOrUpdatedRows === 1n;
    },

    listActiveOutages: (cluster: string): Promise<OutageStep[]> =>
      steps.where('claim.cluster', '=', cluster).where('item.ended_at_ms', 'is', null).execute(),
  };
}
