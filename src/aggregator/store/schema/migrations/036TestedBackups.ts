import { type Kysely, sql } from 'kysely';
import * as z from 'zod';
import { parseJson } from '../../../../base/parseJson.ts';

const resultSchema = z.object({
  vmid: z.number(),
  backup: z.string(),
  stage: z.string(),
  problem: z.string().nullable(),
  endedAtMs: z.number(),
});

/** Stores what test restores have shown about each backup, beginning with the last test of each guest. */
export async function testedBackups(db: Kysely<unknown>): Promise<void> {
  await db.schema
    .createTable('tested_backups')
    .addColumn('cluster', 'text', (column) => column.notNull())
    .addColumn('vmid', 'bigint', (column) => column.notNull())
    .addColumn('storage', 'text', (column) => column.notNull())
    .addColumn('node', 'text', (column) => column.notNull())
    .addColumn('name', 'text', (column) => column.notNull())
    .addColumn('result', 'text', (column) => column.notNull())
    .addColumn('at_ms', 'bigint', (column) => column.notNull())
    .addPrimaryKeyConstraint('tested_backups_pk', ['cluster', 'vmid', 'storage', 'node', 'name'])
    .execute();
  const query = sql<{ cluster: string; result_json: string }>`select cluster, result_json from restore_tests`;
  for (const { cluster, result_json: json } of (await query.execute(db)).rows) {
    const test = resultSchema.safeParse(parseJson(json)).data;
    const result = test && resultOf(test);
    if (test === undefined || result === undefined) continue;
    const [storage, ...name] = test.backup.split(':');
    const values = [cluster, test.vmid, storage, '', name.join(':'), result, Math.round(test.endedAtMs)];
    await sql`insert into tested_backups values (${sql.join(values)})`.execute(db);
  }
}

/** Version 0.5.0 stored the cause of a failure only in these words. */
function resultOf({ stage, problem }: z.infer<typeof resultSchema>): string | undefined {
  if (stage !== 'failed') return 'intact';
  if (problem?.includes('the backup archive is damaged')) return 'damaged';
  return /state is NOT cleaned up|command failed: exit code/.test(problem ?? '') ? 'doubtful' : undefined;
}
