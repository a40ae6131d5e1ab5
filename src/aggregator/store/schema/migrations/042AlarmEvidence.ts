import type { Kysely } from 'kysely';

/** Adds the evidence of alarms, and the table of the kernel and package versions from which it derives changes. */
export async function alarmEvidence({ schema }: Kysely<unknown>): Promise<void> {
  await schema.alterTable('alarm_occurrences').addColumn('evidence_json', 'text').execute();
  await schema
    .createTable('node_versions')
    .addColumn('cluster', 'text', (column) => column.notNull())
    .addColumn('node', 'text', (column) => column.notNull())
    .addColumn('versions_json', 'text', (column) => column.notNull())
    .addPrimaryKeyConstraint('node_versions_pk', ['cluster', 'node'])
    .execute();
}
