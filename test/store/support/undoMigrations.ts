import { sql } from 'kysely';
import { watchedTables } from '../../../src/aggregator/store/changes/storeChanges.ts';
import type { Store } from '../../../src/aggregator/store/store.ts';
import { emptyResumeColumns } from './emptyResumeColumns.ts';

/** Reverts a store's schema to its state before a migration. */
export async function undoMigrations({ db, dialect }: Store, from: '004' | '006'): Promise<void> {
  if (dialect === 'postgres') await sql`drop function proxbox_announce_change cascade`.execute(db);
  else {
    for (const table of watchedTables)
      for (const verb of ['insert', 'update', 'delete'])
        await sql.raw(`drop trigger ${table}_announce_${verb}`).execute(db);
    await db.schema.dropTable('table_versions').execute();
  }
  for (const table of [
    'audit_open',
    'live_marker',
    'backup_inventories',
    'guest_backups',
    'cluster_addresses',
    'recoveries',
    'restore_tests',
    'tested_backups',
    'guest_settings',
    'kernel_observations',
    'attention_dismissals',
    'leases',
    'people',
    'person_links',
    'sessions',
    'node_outages',
    'node_versions',
    'plugin_endpoints',
    'plugin_reported_orphans',
    'acknowledgements',
    'silences',
    'off_marks',
    'migration_claims',
    'write_probe',
    'notification_channels',
    'notification_gaps',
    'notification_incidents',
    'notification_missed_outages',
    'notification_outbox',
    'alarm_occurrences',
    'alarm_rule_states',
    'placement_inputs',
    'rolling_updates',
  ])
    await db.schema.dropTable(table).execute();
  await db.schema.dropIndex('intent_run_items_by_upid').execute();
  await db.schema.dropIndex('intent_run_items_by_vmid').execute();
  await db.schema.dropIndex('deletion_requests_one_per_storage').execute();
  const later = {
    keys: ['earlier_rotations_json', 'clusters_json', 'suspended_at_ms'],
    intent_runs: ['is_paused', ...Object.keys(emptyResumeColumns)],
    intent_run_items: ['outcome', 'options_json', 'sent_json', 'dependencies_json'],
    deletion_requests: [
      'outcome',
      'warning',
      'action',
      'target_json',
      'was_running',
      'key_issuers_json',
      'approver_issuers_json',
      'is_test_copy',
      'volumes_json',
    ],
  };
  for (const [table, columns] of Object.entries(later))
    for (const column of columns) await db.schema.alterTable(table).dropColumn(column).execute();
  const added = {
    intent_runs: ['audit_entry_id'],
    intent_run_items: ['audit_entry_id'],
    deletion_history: ['audit_entry_id', 'key_made_by'],
  };
  if (from === '004')
    for (const [table, columns] of Object.entries(added))
      for (const column of columns) await db.schema.alterTable(table).dropColumn(column).execute();
  await sql`delete from kysely_migration where name >= ${from}`.execute(db);
}
