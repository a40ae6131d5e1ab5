import type { FleetModel } from '../../domain/fleet/fleetModel.ts';
import type { ClusterIndex } from '../../domain/model/clusterIndex.ts';
import { RevisionCache } from '../../domain/model/revisionCache.ts';

/** Counts guests for the cluster page. The counts are cached, and load changes do not invalidate them. */

/** The guests of one node, without templates. */
interface NodeGuests {
  /** Running guests without an HA resource. */
  unmanaged: number;
  /**
   * The HA resources of running guests whose requested state could be `ignored`. The index does not store that state,
   * so `countUnprotected` looks it up.
   */
  readonly inactiveResources: string[];
}

const cache = new RevisionCache<ReadonlyMap<string | null, NodeGuests>>();

/** Counts the running guests that HA would not restart, because it does not manage them or ignores them. */
export function countUnprotected(model: FleetModel, clusterId: string): number {
  let count = 0;
  for (const [node, { unmanaged, inactiveResources }] of guestsByNode(model, clusterId))
    if (!model.isOffline(clusterId, node))
      count +=
        unmanaged + inactiveResources.filter((id) => model.resource(id)?.requestState === 'ignored').length;
  return count;
}

function guestsByNode(model: FleetModel, clusterId: string): ReadonlyMap<string | null, NodeGuests> {
  const index = model.index(clusterId);
  return cache.get(index, '', () => groupByNode(model, clusterId, index));
}

function groupByNode(
  model: FleetModel,
  clusterId: string,
  index: ClusterIndex,
): Map<string | null, NodeGuests> {
  const byNode = new Map<string | null, NodeGuests>();
  const inactiveResourceIds: string[] = [];
  index.forEachRecord((fields, id) => {
    if (fields.kind === 'ha' && fields.blocksDrain === false) inactiveResourceIds.push(id);
    if (fields.kind !== 'guest' || fields.template) return;
    const guests = byNode.get(fields.node) ?? {
      unmanaged: 0,
      inactiveResources: [],
    };
    byNode.set(fields.node, guests);
    if (fields.status === 'running' && fields.haManaged === 'notManaged') guests.unmanaged += 1;
  });
  for (const resourceId of inactiveResourceIds) {
    const vmid = model.resource(resourceId)?.vmid;
    const fields = vmid == null ? undefined : index.fields(model.guestId(clusterId, vmid));
    if (fields?.status === 'running' && !fields.template && fields.haManaged !== 'notManaged')
      byNode.get(fields.node)?.inactiveResources.push(resourceId);
  }
  return byNode;
}
