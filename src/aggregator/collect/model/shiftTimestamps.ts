import type { Cluster } from '../../../contract/model/cluster.ts';
import type { FleetRecords } from '../../../contract/model/fleet.ts';
import type { FleetError } from '../../../contract/model/fleetError.ts';
import type { ClusterParts } from './clusterParts.ts';

/** Shifts the timestamps in cluster records after the system clock was set back. */

/** Maps a timestamp to its shifted value. */
type TimeShift = (timeMs: number | null) => number | null;

/** Returns a shift by this many milliseconds. */
export function shiftBy(byMs: number): TimeShift {
  return (timeMs) => (timeMs === null ? null : timeMs + byMs);
}

/** Shifts the start time of an error. */
export function shiftError<T extends FleetError | null>(error: T, shift: TimeShift): T {
  return error === null ? error : { ...error, sinceMs: shift(error.sinceMs) };
}

/** Shifts the read and error times of all sections. */
export function shiftSections(
  sections: ClusterParts['sections'],
  shift: TimeShift,
): ClusterParts['sections'] {
  const shifted = Object.entries(sections).map(([name, section]) => [
    name,
    { ...section, readAtMs: shift(section.readAtMs), error: shiftError(section.error, shift) },
  ]);
  return Object.fromEntries(shifted) as ClusterParts['sections'];
}

/**
 * Shifts the start times in the records that the next round builds on. Otherwise they would be in the future, and a
 * node would have been offline for a negative duration.
 */
export function shiftRecords(records: FleetRecords, shift: TimeShift): FleetRecords {
  return {
    ...records,
    clusters: records.clusters.map(
      (cluster): Cluster => ({
        ...cluster,
        sections: shiftSections(cluster.sections, shift),
        fencing: {
          ...cluster.fencing,
          sinceMs: shift(cluster.fencing.sinceMs),
          lastArmedMs: shift(cluster.fencing.lastArmedMs),
        },
      }),
    ),
    nodes: records.nodes.map((node) => ({
      ...node,
      offlineSinceMs: shift(node.offlineSinceMs),
      lastOnlineMs: shift(node.lastOnlineMs),
    })),
    resources: records.resources.map((resource) => ({
      ...resource,
      stateSinceMs: shift(resource.stateSinceMs),
    })),
  };
}
