import type { Kysely } from 'kysely';

/** Whether a guest ran when the order of its request was sent, to tell whether it runs again. */
export async function runningBefore({ schema }: Kysely<unknown>): Promise<void> {
  await schema.alterTable('deletion_requests').addColumn('was_running', 'integer').execute();
}
