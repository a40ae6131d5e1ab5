import type { Clock } from '../../base/clock.ts';
import { compareNatural } from '../../base/text.ts';
import { mayBeWrongServer } from '../../contract/model/networkFailure.ts';
import { toneRank } from '../../contract/stateView.ts';
import { needsAttention } from '../../domain/alarms/alarmProminence.ts';
import type { ClusterEntry, FleetModel, ModelConnection } from '../../domain/fleet/fleetModel.ts';
import { memberKinds } from '../../domain/model/health.ts';
import { clusterState } from '../../domain/summary/clusterState.ts';
import { usesHa } from '../../domain/summary/fleetShape.ts';
import { type ClusterOrder, sortClusterEntries } from './clusterOrder.ts';
import { guestInRow } from './guestPairs.ts';
import {
  type CategoryName,
  categories,
  categoryNames,
  missingPrivilegeIn,
  type PlaceholderKind,
  placeholderKindOf,
  placementCategories,
} from './treeCategories.ts';
import {
  type Branch,
  branchOfMoreRow,
  categoryId,
  clusterKeyOf,
  guestGroupId,
  moreRowId,
  parseBranch,
  placeholderId,
} from './treeIds.ts';
import type { TreeMatches } from './treeMatches.ts';
import type { TreeMembers } from './treeMembers.ts';

/** The parent-child structure of the Clusters tree. */

/** The maximum number of rows in a branch. */
export const maxBranchRows = 1_000;
/** How long a connection must be down before it gets its own row. Shorter outages only show as data age. */
const reconnectGraceMs = 10_000;
const haCategories: readonly CategoryName[] = ['groups', 'rules', 'resources'];

/** The id of the only row when nothing matches the filter. */
export const noMatchId = 'row:filter/none';

/** Computes the children and the parent of each row from the model, without caching. */
export class TreeLists {
  readonly #model: FleetModel;
  readonly #clock: Clock;
  readonly #matches: TreeMatches;
  readonly #members: TreeMembers;
  /** A row that is included in its branch even if it is beyond the limit. */
  pinnedRowId: string | null = null;
  clusterOrder: ClusterOrder = 'severity';

  constructor(model: FleetModel, clock: Clock, matches: TreeMatches, members: TreeMembers) {
    this.#model = model;
    this.#clock = clock;
    this.#matches = matches;
    this.#members = members;
  }

  /** Returns the ids of a row's children, or of the roots for `null`. */
  children(id: string | null): readonly string[] {
    if (id === null) return this.#roots();
    if (id.startsWith('cluster:')) return this.#clusterChildren(id);
    if (id.startsWith('node:')) return this.isStandaloneNode(id) ? [] : this.#nodeChildren(id);
    return id.startsWith('cat:') ? this.#categoryChildren(id) : [];
  }

  #roots(): readonly string[] {
    const clusters = sortClusterEntries(this.#model, this.clusterOrder)
      .filter((entry) => this.#isClusterShown(entry))
      .map(({ id }) => id);
    const connections = this.#model.connections
      .filter((connection) => this.#isConnectionShown(connection))
      .sort((a, b) => compareNatural(a.name, b.name) || (a.id < b.id ? -1 : 1))
      .map(({ id }) => `connection:${id}`);
    const roots = [...clusters, ...connections];
    return roots.length === 0 && this.#matches.isFiltering && this.#model.connections.length > 0
      ? [noMatchId]
      : roots;
  }

  #isConnectionShown({ connection }: ModelConnection): boolean {
    const { state } = connection;
    if (connection.store.list('clusters').size === 0) return true;
    if (state.kind === 'halted') return true;
    if (state.kind !== 'waiting') return false;
    const { code, sinceMs } = state.error;
    return (
      code === 'lockedOut' ||
      code === 'rateLimited' ||
      mayBeWrongServer(code) ||
      (sinceMs !== null && this.#clock.now() - sinceMs >= reconnectGraceMs)
    );
  }

  #isClusterShown(entry: ClusterEntry): boolean {
    const matches = this.#matches;
    if (!matches.isFiltering) return true;
    if (memberKinds.some((kind) => some(this.#model.index(entry.id).ids[kind], (id) => matches.isShown(id))))
      return true;
    if (matches.terms.length > 0)
      return (
        !matches.filter.problemsOnly &&
        matches.terms.every((word) => entry.record.name.toLowerCase().includes(word))
      );
    if (!matches.filter.problemsOnly) return true;
    const context = this.#model.context(entry.id);
    return (
      context !== undefined &&
      (toneRank[clusterState(this.#model, context, entry.id).tone] >= 4 ||
        this.#model.alarms.forCluster(entry.id).some(needsAttention))
    );
  }

  #clusterChildren(clusterId: string): readonly string[] {
    const cluster = this.#model.cluster(clusterId);
    if (cluster === undefined) return [];
    const index = this.#model.index(clusterId);
    if (cluster.freshness.lastSuccessMs === null && index.isEmpty) {
      return !this.#matches.isFiltering
        ? [placeholderId(clusterId, 'nodes', placeholderKindOf(cluster, 'nodes', 0) ?? 'notLoaded')]
        : [];
    }
    const placement = placementCategories(cluster, index);
    const hasHa = usesHa(this.#model, { id: clusterId, record: cluster });
    const rows = categoryNames
      .filter((name) => {
        if (cluster.onlyMyGuests) return name === 'guests';
        // Every node has a storage, so an empty list means that the server does not report storages.
        if (name === 'storages' && index.ids.storage.size === 0 && missingPrivilegeIn(cluster, name) === null)
          return false;
        if (!hasHa && haCategories.includes(name) && this.#placeholderKind(clusterId, name) !== 'failed')
          return false;
        if ((name === 'groups' || name === 'rules') && !placement.includes(name)) return false;
        // If guests are listed under their nodes, this category has only a placeholder and guests on unknown nodes.
        if (name === 'guests' && !this.#members.hasCombinedGuestList)
          return this.guestGroups(clusterId).length > 0 || this.#placeholderKind(clusterId, name) !== null;
        if (this.#members.members(clusterId, name).length > 0) return true;
        const placeholder = this.#placeholderKind(clusterId, name);
        // In a combined guest list, each row shows its own HA state, so this category only appears to report an
        // incomplete list.
        if (name === 'resources' && this.#members.hasCombinedGuestList)
          return placeholder === 'failed' || placeholder === 'unrecognizedRows';
        return placeholder !== null;
      })
      .flatMap((name) =>
        name === 'nodes' && this.#listsNodeDirectly(clusterId)
          ? this.#members.members(clusterId, name)
          : categoryId(clusterId, name),
      );
    return [...rows, ...rows.flatMap((id) => this.#nodeChildren(id))];
  }

  /** Whether the root row stands for this node, and lists its guests. */
  isStandaloneNode(nodeId: string): boolean {
    return this.#listsNodeDirectly(this.#model.clusterIdOf(nodeId) ?? '');
  }

  /** A standalone node needs no folder, unless the folder has an error to report. */
  #listsNodeDirectly(clusterId: string): boolean {
    return (
      this.#model.cluster(clusterId)?.mode === 'standalone' &&
      this.#placeholderKind(clusterId, 'nodes') === null
    );
  }

  /** Returns a category's placeholder row. A category whose records are all listed elsewhere does not count as empty. */
  #placeholderKind(clusterId: string, name: CategoryName): PlaceholderKind | null {
    const cluster = this.#model.cluster(clusterId);
    const { kind } = categories[name];
    if (cluster === undefined || this.#matches.isFiltering) return null;
    const count = this.#model.index(clusterId).ids[kind].size;
    const placeholder = placeholderKindOf(cluster, name, count);
    // If the whole cluster is unreachable, only the cluster's row reports it.
    return placeholder === 'failed' && count > 0 && this.#model.staleReason(clusterId) === 'stale'
      ? null
      : placeholder;
  }

  #categoryChildren(id: string): readonly string[] {
    const branch = this.branch(id);
    if (branch === undefined) return [];
    const { clusterId, name, group } = branch;
    if (group !== null)
      return this.#truncate(this.#members.groups.guests(clusterId, group.kind, group.key), id);
    const members = this.#members.members(clusterId, name);
    const placeholder = this.#placeholderKind(clusterId, name);
    const placeholders = placeholder === null ? [] : [placeholderId(clusterId, name, placeholder)];
    const isGrouped = name === 'guests' && this.#members.groups.kind !== null;
    return [...placeholders, ...(isGrouped ? this.guestGroups(clusterId) : this.#truncate(members, id))];
  }

  #nodeChildren(nodeId: string): readonly string[] {
    const clusterId = this.#model.clusterIdOf(nodeId);
    const node = this.#model.node(nodeId);
    if (clusterId === undefined || node === undefined) return [];
    const guests = this.#members.guestsUnder(clusterId, nodeId);
    return this.#truncate(guests, guestGroupId(clusterId, 'node', node.name));
  }

  /** Returns the groups that have a row of their own in a cluster's Guests category. */
  guestGroups(clusterId: string): readonly string[] {
    const { groups } = this.#members;
    return groups.kind === null
      ? []
      : groups.groups(clusterId, groups.kind).filter((id) => this.rowOfBranch(id) === id);
  }

  /** Returns the row that lists a branch's children: the node's row for the guests of a node, or else the branch itself. */
  rowOfBranch(branchId: string): string {
    const branch = this.#members.hasCombinedGuestList ? undefined : this.branch(branchId);
    if (branch?.group == null) return branchId;
    const nodeId = this.#model.nodeId(branch.clusterId, branch.group.key);
    if (this.#model.node(nodeId) === undefined) return branchId;
    return this.isStandaloneNode(nodeId) ? branch.clusterId : nodeId;
  }

  #truncate(ids: readonly string[], branchId: string): readonly string[] {
    if (ids.length <= maxBranchRows) return ids;
    const pinned =
      this.pinnedRowId !== null && ids.includes(this.pinnedRowId, maxBranchRows) ? [this.pinnedRowId] : [];
    return [...ids.slice(0, maxBranchRows - pinned.length), ...pinned, moreRowId(branchId)];
  }

  /** Returns the parent of a row, or `null` for roots. */
  parent(id: string): string | null {
    if (id.startsWith('connection:') || id.startsWith('cluster:') || id === noMatchId) return null;
    const clusterId = this.clusterOfRow(id);
    if (clusterId === undefined) return null;
    if (id.startsWith('cat:')) {
      const branch = this.branch(id);
      return branch === undefined || branch.group === null ? clusterId : categoryId(clusterId, 'guests');
    }
    if (id.startsWith('row:')) {
      if (this.children(clusterId).includes(id)) return clusterId;
      const branch = branchOfMoreRow(id);
      if (branch !== null && this.branch(branch) !== undefined) return this.rowOfBranch(branch);
      const [name = ''] = id.slice(`row:${clusterKeyOf(clusterId)}/`.length).split('/');
      return categoryId(clusterId, name as CategoryName);
    }
    const name = this.#members.categoryOfRow(id);
    if (name === undefined) return null;
    if (name === 'nodes' && this.#listsNodeDirectly(clusterId)) return clusterId;
    const guestId = name === 'guests' ? guestInRow(this.#model, id) : undefined;
    const group = guestId === undefined ? null : this.#members.groups.groupOf(clusterId, guestId);
    return group === null ? categoryId(clusterId, name) : this.rowOfBranch(group);
  }

  /** Returns the branch for a `cat:` row. A guest group only exists while its grouping is active. */
  branch(id: string): Branch | undefined {
    const clusterId = this.clusterOfRow(id);
    const branch = clusterId === undefined ? undefined : parseBranch(id, clusterId);
    if (branch === undefined || branch.group === null) return branch;
    return this.#members.groups.kind === branch.group.kind ? branch : undefined;
  }

  /** Returns the cluster of any row below the roots, even if the row's record has been removed. */
  clusterOfRow(id: string): string | undefined {
    const direct = this.#model.clusterIdOf(id);
    if (direct !== undefined) return direct;
    const colon = id.indexOf(':');
    const rest = id.slice(colon + 1);
    const dot = rest.indexOf('.');
    if (dot === -1) return undefined;
    // The key ends at a slash, but can also contain slashes, so try each one in turn.
    for (let slash = rest.indexOf('/'); slash !== -1; slash = rest.indexOf('/', slash + 1)) {
      const candidate = `cluster:${rest.slice(0, slash)}`;
      if (this.#model.cluster(candidate) !== undefined) return candidate;
    }
    return undefined;
  }
}

function some(ids: Iterable<string>, test: (id: string) => boolean): boolean {
  for (const id of ids) if (test(id)) return true;
  return false;
}
