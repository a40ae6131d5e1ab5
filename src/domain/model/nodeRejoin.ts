/** The grace period in which a node that has just come back online may not report its services yet. */

/** A node that has just rebooted or rejoined its cluster. */
export interface NodeRejoin {
  /** Epoch milliseconds on the local clock. */
  readonly atMs: number;
  /** When its shutdown or outage was first seen, if it was. */
  readonly leftAtMs?: number | undefined;
  /** The fleet ids of the guests that were running before the outage. */
  readonly affectedGuests: ReadonlySet<string>;
}

/** How long a node's services may take to report after it has booted or rejoined. */
export const startupGraceMs = 2 * 60_000;

/** Whether a node has returned so recently that its services may not have reported yet. */
export function isStarting(rejoin: NodeRejoin | undefined, nowMs: number): boolean {
  return rejoin !== undefined && Math.abs(nowMs - rejoin.atMs) < startupGraceMs;
}
