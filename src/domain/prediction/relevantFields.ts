import type { Cluster } from '../../contract/model/cluster.ts';
import type { FleetRecord } from '../../contract/model/fleet.ts';
import type { Guest } from '../../contract/model/guest.ts';

/**
 * Everything of a record that findings and the configuration document depend on. Load figures, times of reading and texts of rows
 * change with every round and find nothing.
 */
export function relevantFields(record: FleetRecord): unknown {
  if ('haManaged' in record) {
    const { kind, name, node, status, haManaged, template } = record;
    return [kind, name, node, status, haManaged, template, tieFields(record)];
  }
  if ('online' in record) return [record.name, record.online, record.haState];
  if ('sid' in record) return { ...record, rawStatus: null, crmState: null, stateSinceMs: null };
  if ('quorum' in record) return clusterFields(record);
  return 'usedRatio' in record ? null : record;
}

/** What ties a guest, whenever it was read. */
export function tieFields({ ties }: Pick<Guest, 'ties'>): unknown {
  return ties === null ? null : { ...ties, readAtMs: null };
}

function clusterFields(cluster: Cluster): unknown[] {
  const { name, mode, quorum, fencing, sections, placementModel, missingRights } = cluster;
  return [
    name,
    mode,
    quorum.state,
    quorum.expectedVotes,
    quorum.device.state,
    fencing.state,
    fencing.sinceMs,
    placementModel,
    missingRights,
    Object.entries(sections).map(([list, { state, droppedRows }]) => [list, state, droppedRows]),
  ];
}
