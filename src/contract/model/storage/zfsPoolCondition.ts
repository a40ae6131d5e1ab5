import type { ZfsPool } from './diskHealth.ts';

/** Classifies the health of a ZFS pool. */

/** The states in which a pool cannot be read or written. */
const failedPoolStates: ReadonlySet<string> = new Set([
  'FAULTED',
  'UNAVAIL',
  'SUSPENDED',
  'REMOVED',
  'OFFLINE',
]);

/** Classifies the state that ZFS reports for a pool. */
export function zfsPoolCondition(health: string | null): 'online' | 'degraded' | 'failed' | 'unknown' {
  if (health === 'ONLINE') return 'online';
  if (health === 'DEGRADED') return 'degraded';
  return health !== null && failedPoolStates.has(health) ? 'failed' : 'unknown';
}

/** Whether a pool has stopped working, has a failed device, or is still recovering from one. */
export function hasDeviceProblem({ health, failedMembers, isRecovering }: ZfsPool): boolean {
  const condition = zfsPoolCondition(health);
  return (
    condition === 'degraded' || condition === 'failed' || failedMembers !== undefined || isRecovering === true
  );
}

/** Returns the number of failed devices, or 0 if none of them reduces the pool's redundancy. */
export function countDangerousFailures({ failedMembers = [], isRedundancyReduced }: ZfsPool): number {
  return isRedundancyReduced ? failedMembers.filter(({ state }) => state !== 'INUSE').length : 0;
}
