import { isInMaintenance } from '../../ha/prediction/maintenanceState.ts';
import type { IndexedFields } from './clusterIndex.ts';
import type { MemberKind } from './health.ts';
import type { RelatedRecordLookup } from './relatedRecordLookup.ts';

/** Collects the records whose health or text depends on a change. */
export class AffectedRecords {
  readonly clusters = new Set<string>();
  readonly nodes = new Set<string>();
  /** Resources, guests, storages, rules and groups to reevaluate. */
  readonly others = new Set<string>();
  /** Records whose text mentions a changed record. */
  readonly related = new Set<string>();

  add(id: string, kind: MemberKind | undefined): void {
    if (kind === 'node') this.nodes.add(id);
    else this.others.add(id);
  }

  delete(id: string): void {
    this.nodes.delete(id);
    this.others.delete(id);
    this.related.delete(id);
  }

  /** Adds a record that was added, changed or removed, together with its current and previous related records. */
  addWithRelated(
    model: RelatedRecordLookup,
    id: string,
    clusterId: string,
    before: IndexedFields | undefined,
    after: IndexedFields | undefined,
  ): void {
    const kind = (after ?? before)?.kind;
    if (after !== undefined) this.add(id, kind);
    const moved =
      before?.node !== after?.node ||
      before?.blocksDrain !== after?.blocksDrain ||
      before?.haManaged !== after?.haManaged ||
      (before === undefined) !== (after === undefined);
    if (moved && (kind === 'ha' || kind === 'guest')) {
      for (const node of [before?.node, after?.node]) {
        if (node !== null && node !== undefined) this.related.add(model.nodeId(clusterId, node));
      }
    }
    if (kind === 'guest' && after?.node != null && before?.status !== after.status) {
      // The state of a node in maintenance mode counts its running guests.
      const nodeId = model.nodeId(clusterId, after.node);
      const node = model.node(nodeId);
      if (node !== undefined && isInMaintenance(node) === true) this.nodes.add(nodeId);
    }
    if (kind === 'guest' && (before?.inactiveStatus ?? null) !== (after?.inactiveStatus ?? null)) {
      const resourceId = model.resourceIdOf(id);
      if (resourceId !== undefined) this.others.add(resourceId);
    }
    if (kind === 'ha') {
      const sid = id.slice(id.lastIndexOf('/') + 1);
      for (const ruleId of model.index(clusterId).rulesReferencing(sid)) this.others.add(ruleId);
      this.related.add(model.guestId(clusterId, Number(sid.slice(sid.indexOf(':') + 1))));
    }
    if (kind === 'rule') {
      for (const sid of new Set([...(before?.sids ?? []), ...(after?.sids ?? [])]))
        this.related.add(model.resourceId(clusterId, sid));
    }
  }

  /**
   * Adds the guests and HA resources of a node and all storages, because their states depend on whether the node is
   * online.
   */
  addNodeMembers(model: RelatedRecordLookup, nodeId: string, clusterId: string): void {
    const name = nodeId.slice(nodeId.lastIndexOf('/') + 1);
    const index = model.index(clusterId);
    for (const id of [...index.guestsOn(name), ...index.resourcesOn(name), ...index.ids.storage])
      this.others.add(id);
  }
}
