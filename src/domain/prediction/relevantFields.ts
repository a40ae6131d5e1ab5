import type { Cluster } from '../../contract/model/cluster.ts';
import type { FleetRecord } from '../../contract/model/fleet.ts';
import type { Guest } from '../../contract/model/guests/guest.ts';

/**
 * Returns the fields of a record that findings and the configuration document depend on. Load, timestamps and raw
 * status texts are excluded, because they change with every poll.
 */
export function relevantFields(record: FleetRecord): unknown {
  if ('haManaged' in record) {
    const { kind, name, node, status, haManaged, template } = record;
    return [kind, name, node, status, haManaged, template, localResourceFields(record)];
  }
  if ('online' in record) return [record.name, record.online, record.haState];
  if ('sid' in record) return { ...record, rawStatus: null, crmState: null, stateSinceMs: null };
  if ('quorum' in record) return clusterFields(record);
  return 'usedRatio' in record ? null : record;
}

/** Returns the local resources of a guest without the time at which they were loaded. */
export function localResourceFields({ localResources }: Pick<Guest, 'localResources'>): unknown {
  return localResources === null ? null : { ...localResources, readAtMs: null };
}

function clusterFields(cluster: Cluster): unknown[] {
  const { name, mode, quorum, fencing, sections, placementModel, missingReadPrivileges } = cluster;
  return [
    name,
    mode,
    quorum.state,
    quorum.expectedVotes,
    quorum.device.state,
    fencing.state,
    fencing.sinceMs,
    placementModel,
    missingReadPrivileges,
    cluster.checks?.servedStorages,
    Object.entries(sections).map(([list, { state, droppedRows }]) => [list, state, droppedRows]),
  ];
}
