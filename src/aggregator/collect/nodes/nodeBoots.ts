import * as z from 'zod';

/** Infers a node's boots from its uptime. */

/** Uptimes are up to this old. */
export const uptimeMarginMs = 30_000;
/** pvestatd reports at this interval. */
export const reportIntervalMs = 10_000;
/** Proxmox drops a report after this long. */
export const reportLifetimeMs = 5 * 60_000;

/** When a node booted, and when its uptime last advanced, in epoch milliseconds. */
export const nodeBootSchema = z.object({ bootMs: z.number(), seenMs: z.number() });
export type NodeBoot = z.infer<typeof nodeBootSchema>;

/** One reading of an uptime. A saved one has no monotonic time. */
export interface BootReading extends NodeBoot {
  /** The boot on the monotonic clock, which a jump of the system clock does not move. */
  readonly monotonicBootMs?: number;
}

/** Returns the uptime of a reading in milliseconds. */
export function uptimeOf({ bootMs, seenMs }: NodeBoot): number {
  return seenMs - bootMs;
}

/** Whether a node has booted between two readings. */
export function hasBootedBetween(last: BootReading, next: Required<BootReading>): boolean {
  const dropMs = uptimeOf(last) - uptimeOf(next);
  // A lower uptime that reaches back to before the last report is only old data.
  if (dropMs > 0)
    return next.bootMs >= last.seenMs - (dropMs > uptimeMarginMs ? reportLifetimeMs : reportIntervalMs);
  const driftMs = Math.abs(next.monotonicBootMs - (last.monotonicBootMs ?? Number.NEGATIVE_INFINITY));
  return driftMs > uptimeMarginMs && next.bootMs > last.seenMs + uptimeMarginMs;
}
