import type { Cluster, SectionName } from '../../contract/model/cluster.ts';
import type { MemberListName } from '../../contract/model/fleetLists.ts';

/** Keeps a server's records after it restarts, until it has loaded each cluster again. */

/** The section that provides the records of each list. */
const sectionByList: Readonly<Record<MemberListName, SectionName>> = {
  nodes: 'status',
  groups: 'haGroups',
  rules: 'haRules',
  resources: 'haResources',
  storages: 'resources',
  guests: 'resources',
};

/**
 * Tracks the records that are retained across a server restart. A server that has just started has not loaded its
 * clusters yet, which must not erase recent data. Each list is released once the server has loaded it.
 */
export class RetainedRecords {
  readonly #members = new Map<string, Map<string, MemberListName>>();

  /** Retains the records of a cluster that the restarted server has not loaded yet. */
  retain(clusterKey: string, members: Iterable<readonly [id: string, list: MemberListName]>): void {
    this.#members.set(clusterKey, new Map(members));
  }

  clear(): void {
    this.#members.clear();
  }

  has(clusterKey: string): boolean {
    return this.#members.has(clusterKey);
  }

  /** Stops tracking a record, because the restarted server has reported it. */
  confirm(clusterKey: string, id: string): void {
    this.#members.get(clusterKey)?.delete(id);
  }

  /** Returns the retained ids that no longer exist, based on the sections that the restarted server has loaded. */
  release(cluster: Cluster): string[] {
    const members = this.#members.get(cluster.key);
    if (members === undefined || !hasBeenLoaded(cluster)) return [];
    const removed: string[] = [];
    for (const [id, list] of members) {
      const section = cluster.sections[sectionByList[list]];
      // A slow list arrives after the first poll has been published. Groups and rules may never be requested.
      const isPending = section.state === 'notLoaded' && list !== 'groups' && list !== 'rules';
      if (isPending || (section.state === 'failed' && section.readAtMs === null)) continue;
      members.delete(id);
      removed.push(id);
    }
    if (members.size === 0) this.#members.delete(cluster.key);
    return removed;
  }
}

/** Whether the server has loaded the cluster at least once. */
export function hasBeenLoaded(cluster: Cluster): boolean {
  return cluster.freshness.lastSuccessMs !== null;
}

/** Returns the last loaded version of a cluster, with the polling status of a server that has not loaded it yet. */
export function withRetainedData(stored: Cluster, reported: Cluster): Cluster {
  return { ...stored, freshness: { ...reported.freshness, lastSuccessMs: stored.freshness.lastSuccessMs } };
}
