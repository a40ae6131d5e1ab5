import type { Kysely } from 'kysely';

/** Adds the schedule of a repeating silence. */
export async function repeatingSilences({ schema }: Kysely<unknown>): Promise<void> {
  await schema.alterTable('silences').addColumn('repeat_json', 'text').execute();
}
