import type { Kysely } from 'kysely';
import type { Clock } from '../../base/clock.ts';
import { AuditJournal } from './audit/auditJournal.ts';
import type { Dialect } from './database/dialect.ts';
import type { StoreSchema } from './database/schema.ts';
import { approvalRequestRepository } from './repositories/approvalRequestRepository.ts';
import { restoredLeaseExpiryMs } from './repositories/rollingRepository.ts';
import { storeMessages } from './storeMessages.ts';
import { withdrawApproval } from './withdrawApproval.ts';

/** Makes a restored backup safe to use. Whatever was rejected, revoked, canceled or signed out after the backup is back in it. */

const restoreActor = { actor: 'proxbox', keyId: null };

/**
 * Withdraws the approvals, suspends the keys, ends the sessions and pauses the runs of a store that has just been
 * restored, in one transaction. Returns whether it was restored.
 */
export async function resetIfRestored(
  db: Kysely<StoreSchema>,
  dialect: Dialect,
  clock: Clock,
): Promise<boolean> {
  if ((await db.selectFrom('live_marker').select('id').executeTakeFirst()) !== undefined) return false;
  return db.transaction().execute(async (tx) => {
    // Another process that starts at the same time waits here, and then inserts nothing.
    const { numInsertedOrUpdatedRows } = await tx
      .insertInto('live_marker')
      .values({ id: 1, restored_at_ms: clock.now() })
      .onConflict((conflict) => conflict.doNothing())
      .executeTakeFirst();
    if (numInsertedOrUpdatedRows !== 1n) return false;
    const audit = new AuditJournal({ db: tx, dialect, clock, secrets: [] });
    const approvals = await withdrawApprovals(tx, audit, clock);
    const { numDeletedRows } = await tx.deleteFrom('sessions').executeTakeFirst();
    const { numUpdatedRows: keys } = await tx
      .updateTable('keys')
      .set({ suspended_at_ms: clock.now() })
      .where('revoked_at_ms', 'is', null)
      .executeTakeFirst();
    const details = {
      approvals,
      keys: Number(keys),
      sessions: Number(numDeletedRows),
      runs: await pauseRuns(tx),
    };
    await audit.event({ ...restoreActor, action: 'store_restore', result: 'succeeded', details });
    return true;
  });
}

/** Returns when the store was last restored, or `null` if it never was. */
export async function readRestoreTime(db: Kysely<StoreSchema>): Promise<number | null> {
  return (await db.selectFrom('live_marker').selectAll().executeTakeFirst())?.restored_at_ms ?? null;
}

async function withdrawApprovals(
  db: Kysely<StoreSchema>,
  audit: AuditJournal,
  clock: Clock,
): Promise<number> {
  const approvalRequests = approvalRequestRepository(db, (text) => text);
  const note = storeMessages.approvalRestored();
  let count = 0;
  for (const request of await approvalRequests.listOpen())
    if (
      request.state !== 'pending' &&
      (await withdrawApproval({ approvalRequests, audit, clock }, request, restoreActor, note))
    )
      count += 1;
  // A call that was sent is followed to its end. If it had no effect, the final check refuses a second attempt.
  await db
    .updateTable('deletion_requests')
    .set({ approved_material: null })
    .where('state', '=', 'executing')
    .execute();
  return count;
}

/** A run that cannot be resumed needs no pause, because recovery cancels its remaining steps. */
async function pauseRuns(db: Kysely<StoreSchema>): Promise<number> {
  const runs = await db
    .updateTable('intent_runs')
    .set({ is_paused: 1, pause_reason: storeMessages.runRestored() })
    .where((eb) => eb.and({ state: 'running', is_paused: 0 }))
    .where('key_id', 'is not', null)
    .executeTakeFirst();
  const rollingUpdates = await db
    .updateTable('rolling_updates')
    .set({ lease_owner: null, lease_expires_at_ms: restoredLeaseExpiryMs })
    .where('ended_at_ms', 'is', null)
    .executeTakeFirst();
  return Number(runs.numUpdatedRows + rollingUpdates.numUpdatedRows);
}
