import type { GuestCoverage } from '../../contract/model/storage/backupCoverage.ts';
import { backupHealths, isTemplateWithoutJob, reportedHealth } from '../backups/backupHealth.ts';

/** Sorts guests by the result of their backups, worst first. Guests with an excluded disk precede their equals. */
export function worstCoverageFirst(guests: readonly GuestCoverage[]): GuestCoverage[] {
  return guests
    .map((guest) => ({ guest, rank: coverageRank(guest) }))
    .sort((a, b) => a.rank - b.rank)
    .map(({ guest }) => guest);
}

/** Returns a guest's position in {@link worstCoverageFirst}, lowest first. */
export function coverageRank(guest: GuestCoverage): number {
  if (isTemplateWithoutJob(guest)) return 2 * backupHealths.length;
  return 2 * backupHealths.indexOf(reportedHealth(guest)) + (guest.excludedDisks?.length ? 0 : 1);
}
