import { type Kysely, sql } from 'kysely';
import type { Dialect } from '../../database/dialect.ts';

const tables = [
  'acknowledgements',
  'attention_dismissals',
  'audit',
  'cluster_addresses',
  'deletion_requests',
  'guest_settings',
  'intent_run_items',
  'intent_runs',
  'keys',
  'live_marker',
  'node_outages',
  'notification_gaps',
  'notification_missed_outages',
  'off_marks',
  'plugin_endpoints',
  'recoveries',
  'restore_tests',
  'rolling_updates',
  'sessions',
  'settings',
  'silences',
  'tested_backups',
];

/**
 * Lets the database announce which tables have changed. Triggers also cover the writes of an earlier release that is
 * still running, and announce nothing that is rolled back.
 */
export async function changeTriggers(db: Kysely<unknown>, dialect: Dialect): Promise<void> {
  await (dialect === 'sqlite' ? countChanges(db) : notifyOfChanges(db));
}

async function countChanges(db: Kysely<unknown>): Promise<void> {
  await sql`create table table_versions (name text primary key, version integer not null) without rowid`.execute(
    db,
  );
  for (const table of tables) {
    await sql`insert into table_versions values (${table}, 0)`.execute(db);
    for (const verb of ['insert', 'update', 'delete'])
      await sql
        .raw(
          `create trigger ${table}_announce_${verb} after ${verb} on "${table}"
           begin update table_versions set version = version + 1 where name = '${table}'; end`,
        )
        .execute(db);
  }
}

async function notifyOfChanges(db: Kysely<unknown>): Promise<void> {
  await sql`create function proxbox_announce_change() returns trigger language plpgsql as
    $$ begin perform pg_notify('proxbox_changes', tg_table_name); return null; end $$`.execute(db);
  for (const table of tables)
    await sql`create trigger announce_change after insert or update or delete on ${sql.table(table)}
      for each row execute function proxbox_announce_change()`.execute(db);
}
