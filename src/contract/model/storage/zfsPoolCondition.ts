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
