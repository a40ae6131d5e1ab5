import { type Kysely, sql } from 'kysely';

/** Announcements of the journal without an end, so that one whose writer died is found without reading the journal. */
export async function openEntries(db: Kysely<unknown>): Promise<void> {
  await db.schema
    .createTable('audit_open')
    .addColumn('entry_id', 'text', (column) => column.primaryKey())
    .addColumn('at_ms', 'bigint', (column) => column.notNull())
    .execute();
  await sql`insert into audit_open (entry_id, at_ms)
    select a.entry_id, a.at_ms from audit a where a.phase = 'begin'
      and not exists (select 1 from audit e where e.entry_id = a.entry_id and e.phase = 'end')`.execute(db);
}
