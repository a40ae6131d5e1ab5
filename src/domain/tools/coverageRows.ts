import type { GuestCoverage } from '../../contract/model/storage/backupCoverage.ts';

/** The rows of the backup report for assistants. */

/** The number of brief rows that fit in one result. */
export const briefLimit = 200;

/** Returns a guest's verdict and its reasons. */
export function briefCoverage({
  cluster,
  vmid,
  name,
  health = 'unknown',
  problems,
  usableMs,
}: GuestCoverage): Partial<GuestCoverage> {
  return { cluster, vmid, name, health, usableMs, ...(problems?.length ? { problems } : {}) };
}

/** Returns the whole row. An assistant would take the `ok` of successful jobs for the verdict on a guest without a backup. */
export function consistentCoverage(guest: GuestCoverage): GuestCoverage {
  return guest.health === 'missing' && guest.state === 'ok' ? { ...guest, state: 'missing' } : guest;
}
