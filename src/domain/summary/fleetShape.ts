import { missingPrivilegeFor } from '../../ha/checks/missingPrivileges.ts';
import type { FleetModel } from '../fleet/fleetModel.ts';
import type { ClusterEntry } from '../model/fleetRecordLookup.ts';

/** Determines what a fleet has, so that views can omit the rest. A feature is absent only if that is known. */

/** Whether an entry is, or may be, a cluster rather than a standalone node or one user's guests. */
export function isClustered({ record }: Pick<ClusterEntry, 'record'>): boolean {
  return record.mode !== 'standalone' && !record.onlyMyGuests;
}

/** Whether the nodes, storages and backups of an entry are monitored, and not only one user's guests. */
export function monitorsNodes({ record }: Pick<ClusterEntry, 'record'>): boolean {
  return !record.onlyMyGuests;
}

/** Whether new guests can be created. A token for one user's guests usually has no storage for their disks. */
export function offersCreation({ record }: Pick<ClusterEntry, 'record'>): boolean {
  return !record.onlyMyGuests || missingPrivilegeFor(record, 'storages')?.extent !== 'all';
}

/** Whether there are entries, and each shows only one user's guests. */
export function showsOnlyGuests(entries: readonly ClusterEntry[]): boolean {
  return entries.length > 0 && !entries.some(monitorsNodes);
}

/** Whether a cluster has, or may have, HA resources, rules or groups. */
export function usesHa(model: FleetModel, { id, record }: Pick<ClusterEntry, 'id' | 'record'>): boolean {
  const { ha, rule, group } = model.index(id).ids;
  const { haResources, haStatus } = record.sections;
  const isListed = haResources.state === 'read' && haResources.droppedRows + haStatus.droppedRows === 0;
  return ha.size + rule.size + group.size > 0 || (!isListed && isClustered({ record }));
}

/** Whether HA is in use or can be set up. */
export function offersHa(model: FleetModel, entry: ClusterEntry): boolean {
  return isClustered(entry) || usesHa(model, entry);
}

/** Returns the only entry of a fleet that consists of one standalone node, or of one user's guests. */
export function singleNodeOf(model: FleetModel): ClusterEntry | undefined {
  const [only, other] = model.clusters();
  return only !== undefined && other === undefined && model.connections.length === 1 && !isClustered(only)
    ? only
    : undefined;
}

/** Whether the fleet is one standalone node that is monitored as a whole. */
export function isSingleHost(model: FleetModel): boolean {
  const entry = singleNodeOf(model);
  return entry !== undefined && monitorsNodes(entry);
}
