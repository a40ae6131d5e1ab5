import type { Kysely } from 'kysely';
import * as z from 'zod';
import { groupBy } from '../../../base/groupBy.ts';
import { parseJson } from '../../../base/parseJson.ts';
import type { Dismissal } from '../../../contract/model/alarms/acknowledgement.ts';
import type { StoreSchema } from '../database/schema.ts';

const subjectsSchema = z.array(z.string()).catch([]);

export type DismissalRepository = ReturnType<typeof dismissalRepository>;

/** Creates the repository of the dismissed advisories. */
export function dismissalRepository(db: Kysely<StoreSchema>) {
  return {
    /** Lists the dismissals that have not expired, by cluster. */
    async list(nowMs: number): Promise<Map<string, Dismissal[]>> {
      const rows = await db
        .selectFrom('attention_dismissals')
        .selectAll()
        .where('until_ms', '>', Math.round(nowMs))
        .execute();
      const toDismissal = (row: (typeof rows)[number]): Dismissal => ({
        id: row.item,
        subjects: subjectsSchema.parse(parseJson(row.subjects_json)),
        by: row.dismissed_by,
        untilMs: row.until_ms,
      });
      return new Map(
        [...groupBy(rows, ({ cluster }) => cluster)].map(([cluster, own]) => [cluster, own.map(toDismissal)]),
      );
    },
    /** Adds or replaces a dismissal, and deletes those that have expired. */
    async save(cluster: string, { id, subjects, by, untilMs }: Dismissal, nowMs: number): Promise<void> {
      const columns = {
        subjects_json: JSON.stringify(subjects),
        dismissed_by: by,
        until_ms: Math.round(untilMs),
      };
      await db.deleteFrom('attention_dismissals').where('until_ms', '<=', Math.round(nowMs)).execute();
      await db
        .insertInto('attention_dismissals')
        .values({ cluster, item: id, ...columns })
        .onConflict((conflict) => conflict.columns(['cluster', 'item']).doUpdateSet(columns))
        .execute();
    },
    async remove(cluster: string, id: string): Promise<void> {
      await db
        .deleteFrom('attention_dismissals')
        .where('cluster', '=', cluster)
        .where('item', '=', id)
        .execute();
    },
  };
}
