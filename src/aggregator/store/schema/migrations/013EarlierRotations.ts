import type { Kysely } from 'kysely';

/** Rotations of a key before its last one: who was shown a former secret may have made other keys with it. */
export async function earlierRotations({ schema }: Kysely<unknown>): Promise<void> {
  await schema.alterTable('keys').addColumn('earlier_rotations_json', 'text').execute();
}
