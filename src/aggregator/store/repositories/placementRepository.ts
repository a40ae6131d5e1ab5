import type { Kysely } from 'kysely';
import { parseJson } from '../../../base/parseJson.ts';
import type { StoreSchema } from '../database/schema.ts';
import type { PlacementRepository } from '../records/placementRepository.ts';

/** Stores the last known guest requirements and node capabilities for placement checks. */

/** The number of rows per statement. It is small because SQLite blocks the process while one runs. */
const batchSize = 100;

/** Creates the repository for a database. */
export function placementRepository(db: Kysely<StoreSchema>): PlacementRepository {
  return {
    async load(cluster, sinceMs) {
      await db.deleteFrom('placement_inputs').where('read_at_ms', '<', sinceMs).execute();
      const rows = await db
        .selectFrom('placement_inputs')
        .selectAll()
        .where('cluster', '=', cluster)
        .execute();
      return rows.map(({ subject, read_at_ms: readAtMs, value_json: json }) => ({
        subject,
        readAtMs,
        value: parseJson(json) ?? null,
      }));
    },
    async save(cluster, rows, removedSubjects) {
      for (let start = 0; start < rows.length; start += batchSize)
        await db
          .insertInto('placement_inputs')
          .values(
            rows.slice(start, start + batchSize).map(({ subject, readAtMs, value }) => ({
              cluster,
              subject,
              read_at_ms: Math.round(readAtMs),
              value_json: JSON.stringify(value),
            })),
          )
          .onConflict((conflict) =>
            conflict.columns(['cluster', 'subject']).doUpdateSet(({ ref }) => ({
              read_at_ms: ref('excluded.read_at_ms'),
              value_json: ref('excluded.value_json'),
            })),
          )
          .execute();
      for (let start = 0; start < removedSubjects.length; start += batchSize)
        await db
          .deleteFrom('placement_inputs')
          .where('cluster', '=', cluster)
          .where('subject', 'in', removedSubjects.slice(start, start + batchSize))
          .execute();
    },
  };
}
