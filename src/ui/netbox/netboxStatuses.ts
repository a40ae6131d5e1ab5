import type { FleetModel } from '../../domain/fleet/fleetModel.ts';
import type { NetBoxStatus } from '../../domain/model/netboxStatus.ts';
import { changesBySubject, describeDrift } from './driftText.ts';
import type { NetBoxSnapshot } from './netboxPoller.ts';
import { recordIdForSubject } from './netboxSubjects.ts';

/**
 * Stores the NetBox object and differences of each cluster, node and guest in the model, for the tree, pages and
 * menus.
 */
export function updateNetBoxStatuses(model: FleetModel, snapshots: readonly NetBoxSnapshot[]): void {
  const snapshotsById = new Map(snapshots.map((snapshot) => [snapshot.connectionId, snapshot]));
  for (const { id: connectionId } of model.connections)
    model.setNetBox(connectionId, statusesOf(snapshotsById.get(connectionId)));
}

function statusesOf(snapshot: NetBoxSnapshot | undefined): ReadonlyMap<string, NetBoxStatus> {
  const statuses = new Map<string, NetBoxStatus>();
  if (snapshot === undefined) return statuses;
  const { connectionId, objects, driftReport } = snapshot;
  for (const object of objects) {
    const id = recordIdForSubject(connectionId, object.subject);
    if (id !== null) statuses.set(id, { object, drift: [] });
  }
  for (const [subject, changes] of driftReport === null ? [] : changesBySubject(driftReport)) {
    const id = subject === null ? null : recordIdForSubject(connectionId, subject);
    if (id === null) continue;
    statuses.set(id, { object: statuses.get(id)?.object ?? null, drift: changes.flatMap(describeDrift) });
  }
  return statuses;
}
