import { openEnum } from '../schemas/lenient.ts';

/** The verified outcomes of a change in Proxmox. */

/**
 * Outcomes of a change in Proxmox, verified against the guest. `waits_for_restart`: saved, and takes effect at the
 * guest's next start. `refused`: nothing was changed. `partly_done`: the message lists what was done and what
 * remains. `unknown`: Proxmox may have made the change; the message says where to check.
 */
export const outcomes = [
  'done',
  'done_with_warnings',
  'waits_for_restart',
  'refused',
  'partly_done',
  'unknown',
] as const;
export type Outcome = (typeof outcomes)[number];

/** `null` while the change is in progress, for steps that change nothing, and from aggregators that do not report it. */
export const outcomeSchema = openEnum(outcomes).nullable().catch('unknown').default(null);
