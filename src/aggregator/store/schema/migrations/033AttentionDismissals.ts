import type { Kysely } from 'kysely';

/** Creates the table of the items that users have dismissed from "Needs attention". */
export async function attentionDismissals(db: Kysely<unknown>): Promise<void> {
  await db.schema
    .createTable('attention_dismissals')
    .addColumn('cluster', 'text', (column) => column.notNull())
    .addColumn('item', 'text', (column) => column.notNull())
    .addColumn('subjects_json', 'text', (column) => column.notNull())
    .addColumn('dismissed_by', 'text', (column) => column.notNull())
    .addColumn('until_ms', 'bigint', (column) => column.notNull())
    .addPrimaryKeyConstraint('attention_dismissals_pk', ['cluster', 'item'])
    .execute();
}
