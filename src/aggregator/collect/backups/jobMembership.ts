import * as z from 'zod';

/** Remembers which guests were in a backup job, because Proxmox reports only the current members. */

/** After this time, a guest is assumed to have left its job on purpose. */
const warningPeriodMs = 7 * 24 * 3_600_000;

export const jobMembershipSchema = z.object({
  covered: z.array(z.number()),
  /** The guests that have lost their last job. */
  lost: z.array(z.object({ vmid: z.number(), sinceMs: z.number() })),
});
export type JobMembership = z.infer<typeof jobMembershipSchema>;

/** @param hasJob for each guest that needs backups, whether an enabled job includes it; `null` keeps its last state. */
export function observeMembership(
  previous: JobMembership,
  hasJob: ReadonlyMap<number, boolean | null>,
  nowMs: number,
): JobMembership {
  const covered = new Set(previous.covered);
  const lostSince = new Map(previous.lost.map(({ vmid, sinceMs }) => [vmid, sinceMs]));
  const next: JobMembership = { covered: [], lost: [] };
  for (const [vmid, isCovered] of hasJob) {
    const sinceMs = covered.has(vmid) ? nowMs : lostSince.get(vmid);
    if (isCovered ?? covered.has(vmid)) next.covered.push(vmid);
    else if (sinceMs !== undefined) next.lost.push({ vmid, sinceMs });
  }
  return next;
}

/** Returns the guests that lost their last job recently enough for a warning. */
export function recentlyLostVmids({ lost }: JobMembership, nowMs: number): number[] {
  return lost
    .flatMap(({ vmid, sinceMs }) => (nowMs - sinceMs < warningPeriodMs ? vmid : []))
    .sort((a, b) => a - b);
}
