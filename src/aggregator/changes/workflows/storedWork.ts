import { maxLeaseMs } from '../../store/repositories/leaseExpiry.ts';
import type { Store } from '../../store/store.ts';
import { orphanedAfterMs } from '../execution/runs/orphanedAuditEntries.ts';

/** The tables that {@link findStoredWork} reads. */
export const workTables = [
  'audit',
  'deletion_requests',
  'intent_runs',
  'recoveries',
  'rolling_updates',
] as const;

/**
 * Returns whether the cleanup, the scheduler of rolling updates or a recovery's order has work, or will have some if another process does
 * not finish it. This must cover all their lookups, because they are not loaded before. Rejects if the store fails.
 */
export async function findStoredWork(store: Store): Promise<'due' | 'unfinished' | 'none'> {
  const { approvalRequests, runs, rolling, recoveries, audit, clock } = store;
  await clock.sync();
  const due = [
    () => rolling.listActive(),
    () => runs.listAbandoned(clock.now()),
    async () =>
      (await recoveries.listGuests()).filter(({ keepOff }) => keepOff !== undefined && !keepOff.hasEnded),
    () => approvalRequests.listOpen(),
    () => approvalRequests.listTagged(),
    () => audit.listOpenBefore(clock.now() - orphanedAfterMs),
  ];
  const unfinished = [
    () => runs.listAbandoned(clock.now() + maxLeaseMs),
    () => audit.listOpenBefore(Number.MAX_SAFE_INTEGER),
  ];
  return (await hasRows(due)) ? 'due' : (await hasRows(unfinished)) ? 'unfinished' : 'none';
}

async function hasRows(lookups: readonly (() => Promise<readonly unknown[]>)[]): Promise<boolean> {
  for (const lookUp of lookups) if ((await lookUp()).length > 0) return true;
  return false;
}
