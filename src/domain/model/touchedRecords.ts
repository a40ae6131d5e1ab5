import type { IndexLink } from './clusterIndex.ts';
import type { JoinedRecords } from './joinedRecords.ts';
import type { MemberKind } from './judgement.ts';

/** Ids whose verdict or words depend on what changed. */
export class Touched {
  readonly clusters = new Set<string>();
  readonly nodes = new Set<string>();
  /** Resources, guests, rules and groups to judge again. */
  readonly others = new Set<string>();
  /** Records whose words mention the changed one. */
  readonly joined = new Set<string>();

  of(id: string, kind: MemberKind | undefined): void {
    if (kind === 'node') this.nodes.add(id);
    else this.others.add(id);
  }

  forget(id: string): void {
    this.nodes.delete(id);
    this.others.delete(id);
    this.joined.delete(id);
  }

  /** A record that came, changed or went, with what it is or was joined to. */
  neighbours(
    model: JoinedRecords,
    id: string,
    clusterId: string,
    before: IndexLink | undefined,
    after: IndexLink | undefined,
  ): void {
    const kind = (after ?? before)?.kind;
    if (after !== undefined) this.of(id, kind);
    const moved =
      before?.node !== after?.node ||
      before?.isBusy !== after?.isBusy ||
      before?.haManaged !== after?.haManaged ||
      (before === undefined) !== (after === undefined);
    if (moved && (kind === 'ha' || kind === 'guest')) {
      for (const node of [before?.node, after?.node]) {
        if (node !== null && node !== undefined) this.joined.add(model.nodeId(clusterId, node));
      }
    }
    if (kind === 'guest' && (before?.standstill ?? null) !== (after?.standstill ?? null)) {
      const resourceId = model.resourceIdOf(id);
      if (resourceId !== undefined) this.others.add(resourceId);
    }
    if (kind === 'ha') {
      const sid = id.slice(id.lastIndexOf('/') + 1);
      for (const ruleId of model.index(clusterId).rulesNaming(sid)) this.others.add(ruleId);
      this.joined.add(model.guestId(clusterId, Number(sid.slice(sid.indexOf(':') + 1))));
    }
    if (kind === 'rule') {
      for (const sid of new Set([...(before?.sids ?? []), ...(after?.sids ?? [])]))
        this.joined.add(model.resourceId(clusterId, sid));
    }
  }

  /** Guests and HA resources of a node, and storages, whose states are worth less once it is lost. */
  membersOn(model: JoinedRecords, nodeId: string, clusterId: string): void {
    const name = nodeId.slice(nodeId.lastIndexOf('/') + 1);
    const index = model.index(clusterId);
    for (const id of [...index.guestsOn(name), ...index.resourcesOn(name), ...index.ids.storage])
      this.others.add(id);
  }
}
