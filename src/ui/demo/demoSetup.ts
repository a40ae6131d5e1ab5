import type { ClusterEntry } from '../../domain/model/fleetRecordLookup.ts';

/** The demo has two users, so that requesting, rejecting, approving and executing can all be tried. */
export const demoActors = ['mira', 'tom'] as const;

/** The key of the demo cluster that starts writable and expanded. The others are read-only. */
export const tourCluster = 'lab';

/** Returns whether a cluster is the one that the demo's tour uses. */
export function isTourCluster(entry: ClusterEntry | undefined): boolean {
  return entry?.connection.kind === 'demo' && entry.record.key === tourCluster;
}
