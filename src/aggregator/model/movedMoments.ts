import type { Cluster } from '../../contract/model/cluster.ts';
import type { FleetRecords } from '../../contract/model/fleet.ts';
import type { FleetError } from '../../contract/model/fleetError.ts';
import type { ClusterParts } from './clusterParts.ts';

/** Shifts the timestamps in cluster records after the system clock was set back. */

/** Maps a timestamp to its shifted value. */
type Move = (moment: number | null) => number | null;

/** Returns a shift by this many milliseconds. */
export function moveBy(byMs: number): Move {
  return (moment) => (moment === null ? null : moment + byMs);
}

/** Shifts the start time of an error. */
export function moveError<T extends FleetError | null>(error: T, move: Move): T {
  return error === null ? error : { ...error, sinceMs: move(error.sinceMs) };
}

/** Shifts the read and error times of all sections. */
export function moveSections(sections: ClusterParts['sections'], move: Move): ClusterParts['sections'] {
  const moved = Object.entries(sections).map(([name, section]) => [
    name,
    { ...section, readAtMs: move(section.readAtMs), error: moveError(section.error, move) },
  ]);
  return Object.fromEntries(moved) as ClusterParts['sections'];
}

/**
 * Shifts the start times in the records that the next round builds on. Otherwise they would be in the future, and a
 * node would have been offline for a negative duration.
 */
export function moveRecords(records: FleetRecords, move: Move): FleetRecords {
  return {
    ...records,
    clusters: records.clusters.map(
      (cluster): Cluster => ({
        ...cluster,
        sections: moveSections(cluster.sections, move),
        fencing: {
          ...cluster.fencing,
          sinceMs: move(cluster.fencing.sinceMs),
          lastArmedMs: move(cluster.fencing.lastArmedMs),
        },
      }),
    ),
    nodes: records.nodes.map((node) => ({
      ...node,
      lostSinceMs: move(node.lostSinceMs),
      lastOnlineMs: move(node.lastOnlineMs),
    })),
    resources: records.resources.map((resource) => ({
      ...resource,
      stateSinceMs: move(resource.stateSinceMs),
    })),
  };
}
