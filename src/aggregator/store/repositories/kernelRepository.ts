import type { Kysely } from 'kysely';
import type { StoreSchema } from '../database/schema.ts';
import type { KernelObservationStore } from '../records/pinnedKernel.ts';

/** Stores which nodes were seen running an old kernel while a newer one was installed. */

/** Creates the repository for a database. */
export function kernelRepository(db: Kysely<StoreSchema>): KernelObservationStore {
  return {
    async get(cluster, node) {
      const row = await db
        .selectFrom('kernel_observations')
        .selectAll()
        .where('cluster', '=', cluster)
        .where('node', '=', node)
        .executeTakeFirst();
      return row === undefined
        ? null
        : {
            runningKernel: row.running_kernel,
            bootedAtMs: row.booted_at_ms,
            observedAtMs: row.observed_at_ms,
            isPinned: row.is_pinned === 1,
          };
    },
    async set(cluster, node, observation) {
      if (observation === null) {
        await db
          .deleteFrom('kernel_observations')
          .where('cluster', '=', cluster)
          .where('node', '=', node)
          .execute();
        return;
      }
      const columns = {
        running_kernel: observation.runningKernel,
        booted_at_ms: Math.round(observation.bootedAtMs),
        observed_at_ms: Math.round(observation.observedAtMs),
        is_pinned: observation.isPinned ? (1 as const) : (0 as const),
      };
      await db
        .insertInto('kernel_observations')
        .values({ cluster, node, ...columns })
        .onConflict((conflict) => conflict.columns(['cluster', 'node']).doUpdateSet(columns))
        .execute();
    },
  };
}
