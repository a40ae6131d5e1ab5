import type { Cluster } from './cluster.ts';

/** Determines how precisely the time of an observed change is known. */

/** If the observations before and after a change are further apart than this, its time is unknown. */
const maxObservationGapMs = 20_000;

/**
 * Returns whether the time of a change is known. A state that already existed when polling started or resumed may be
 * of any age.
 *
 * @param sinceMs when the new state was first observed.
 * @param beforeMs when the previous state was last observed, or `null` if never.
 */
export function isChangeTimeKnown(sinceMs: number | null, beforeMs: number | null): boolean {
  return sinceMs !== null && beforeMs !== null && sinceMs - beforeMs <= maxObservationGapMs;
}

/** Returns when HA was last seen armed or in standby, in epoch milliseconds, or `null` if never. */
export function lastArmedMs(cluster: Pick<Cluster, 'fencing' | 'sections'> | undefined): number | null {
  if (cluster === undefined) return null;
  const { fencing, sections } = cluster;
  return fencing.state === 'armed' || fencing.state === 'standby'
    ? sections.haStatus.readAtMs
    : fencing.lastArmedMs;
}
