import type { FleetModel } from '../../domain/fleet/fleetModel.ts';
import { type MemberKind, memberKinds } from '../../domain/model/health.ts';
import { sortMemberIds } from '../../domain/model/memberOrder.ts';
import type { GuestGrouping } from './guestGrouping.ts';
import { GuestGroups } from './guestGroups.ts';
import { guestInRow, pairedIds, rowOf } from './guestPairs.ts';
import { type CategoryName, categories, categoryNames } from './treeCategories.ts';
import { categoryId } from './treeIds.ts';
import type { TreeMatches } from './treeMatches.ts';

/** The sorted and filtered records in each category of the Clusters tree. */

/** A row of a category. */
export interface ListedRow {
  readonly rowId: string;
  /** The guest that the row shows, alone or with its HA resource. */
  readonly guestId: string | undefined;
}

/** The rows of a category that match the filter. */
interface VisibleRows {
  readonly rowIds: readonly string[];
  readonly byGuest: ReadonlyMap<string, string>;
}

/**
 * Lists the visible records of each cluster in display order. Lists are cached until a record is added, removed or
 * moved.
 */
export class TreeMembers {
  readonly groups: GuestGroups;
  readonly #model: FleetModel;
  readonly #matches: TreeMatches;
  readonly #rowCache = new Map<string, readonly ListedRow[]>();
  readonly #visibleCache = new Map<string, VisibleRows>();
  /** The records of each tracked cluster, as of its last change. */
  readonly #knownIds = new Map<string, Set<string>>();

  constructor(model: FleetModel, matches: TreeMatches) {
    this.#model = model;
    this.#matches = matches;
    this.groups = new GuestGroups({
      model,
      guests: (clusterId) => this.#visibleRows(clusterId, 'guests').byGuest,
    });
  }

  /**
   * Whether the Guests category lists all guests, and HA Resources only the resources without a guest. Otherwise, nodes
   * list their guests, and HA Resources lists all resources.
   */
  get hasCombinedGuestList(): boolean {
    return this.groups.grouping !== 'automatic';
  }

  /** Whether anything below a cluster's row is cached. Most clusters of a large fleet are never expanded. */
  isTracked(clusterId: string): boolean {
    return this.#knownIds.has(clusterId);
  }

  /** Starts to track which records are added to a cluster, and returns the known ones. */
  track(clusterId: string): Set<string> {
    const { ids } = this.#model.index(clusterId);
    return getOrCompute(
      this.#knownIds,
      clusterId,
      () => new Set(memberKinds.flatMap((kind) => [...ids[kind]])),
    );
  }

  regroup(grouping: GuestGrouping): void {
    this.#rowCache.clear();
    this.#visibleCache.clear();
    this.groups.grouping = grouping;
  }

  /** Returns the id of the row that shows a record. In the combined list, a guest shares the row of its HA resource. */
  rowOf(recordId: string): string {
    return this.hasCombinedGuestList ? rowOf(this.#model, recordId) : recordId;
  }

  /** Returns the visible guests under a node's row. */
  guestsUnder(clusterId: string, nodeId: string): readonly string[] {
    const name = this.hasCombinedGuestList ? undefined : this.#model.node(nodeId)?.name;
    return name === undefined ? [] : this.groups.guests(clusterId, 'node', name);
  }

  /** Returns the category that contains a record's row, or `undefined` for other ids. */
  categoryOfRow(rowId: string): CategoryName | undefined {
    return this.hasCombinedGuestList && guestInRow(this.#model, rowId) !== undefined
      ? 'guests'
      : categoryOf(rowId);
  }

  /** Returns all rows of a category in display order, ignoring the filter. */
  allRows(clusterId: string, name: CategoryName): readonly ListedRow[] {
    const { kind } = categories[name];
    const shouldOmitGuests = this.hasCombinedGuestList && name === 'resources';
    return getOrCompute(this.#rowCache, categoryId(clusterId, name), () => {
      const index = this.#model.index(clusterId);
      const knownIds = this.track(clusterId);
      // Drop removed records before their removal event arrives, so that a re-added record counts as new.
      for (const id of knownIds) if (index.fields(id) === undefined) knownIds.delete(id);
      return sortMemberIds(index.ids[kind], kind)
        .map((id) => ({ rowId: this.rowOf(id), guestId: guestInRow(this.#model, id) }))
        .filter(({ guestId }) => guestId === undefined || !shouldOmitGuests);
    });
  }

  /** Returns the ids of a category's rows that match the filter. */
  members(clusterId: string, name: CategoryName): readonly string[] {
    // Alarms and Ceph health can change whether a node or storage matches, even if its record has not changed.
    if (this.#matches.filter.problemsOnly && (name === 'nodes' || name === 'storages')) {
      for (const { rowId } of this.allRows(clusterId, name)) this.#matches.update(rowId);
      this.#visibleCache.delete(categoryId(clusterId, name));
    }
    return this.#visibleRows(clusterId, name).rowIds;
  }

  #visibleRows(clusterId: string, name: CategoryName): VisibleRows {
    return getOrCompute(this.#visibleCache, categoryId(clusterId, name), () => {
      const visibleRows = this.allRows(clusterId, name).filter(
        ({ rowId }) =>
          !this.#matches.isFiltering ||
          this.#matches.isShown(rowOf(this.#model, rowId)) ||
          (name === 'nodes' && this.guestsUnder(clusterId, rowId).length > 0),
      );
      const byGuest = new Map<string, string>();
      for (const { rowId, guestId } of visibleRows) if (guestId !== undefined) byGuest.set(guestId, rowId);
      return { rowIds: visibleRows.map(({ rowId }) => rowId), byGuest };
    });
  }

  /** Clears all filtered lists. Call this when the set of visible records changes. */
  reset(): void {
    this.#visibleCache.clear();
    this.groups.reset();
  }

  /** Updates the caches for a changed record. Returns the row ids of the affected guest groups. */
  invalidate(id: string, clusterId: string, removed: boolean): readonly string[] {
    const knownIds = this.#knownIds.get(clusterId);
    if (knownIds === undefined) return [];
    const isNew = !knownIds.has(id);
    if (removed) knownIds.delete(id);
    else knownIds.add(id);
    const wasAddedOrRemoved = removed || isNew;
    const visibilityMayChange = wasAddedOrRemoved || this.#matches.isFiltering;
    if (visibilityMayChange)
      for (const name of categoriesAffectedBy(id)) {
        const key = categoryId(clusterId, name);
        if (wasAddedOrRemoved) this.#rowCache.delete(key);
        this.#visibleCache.delete(key);
      }
    const guestId = id.startsWith('guest:') ? id : pairedIds(id)[0];
    return guestId === undefined ? [] : this.groups.invalidate(clusterId, guestId, visibilityMayChange);
  }

  /** Clears the lists of a removed cluster. */
  evictCluster(clusterId: string): void {
    this.#knownIds.delete(clusterId);
    this.groups.evictCluster(clusterId);
    for (const name of categoryNames)
      for (const lists of [this.#rowCache, this.#visibleCache]) lists.delete(categoryId(clusterId, name));
  }
}

function getOrCompute<T>(cache: Map<string, T>, key: string, compute: () => T): T {
  const value = cache.get(key) ?? compute();
  cache.set(key, value);
  return value;
}

/** Returns the categories that a change to a record can affect. */
export function categoriesAffectedBy(id: string): readonly CategoryName[] {
  const name = categoryOf(id);
  if (name === 'guests' || name === 'resources') return ['nodes', 'resources', 'guests'];
  if (name === 'nodes') return ['nodes', 'guests'];
  return name === undefined ? [] : [name];
}

function categoryOf(id: string): CategoryName | undefined {
  const kind = id.slice(0, id.indexOf(':')) as MemberKind;
  return categoryNames.find((candidate) => categories[candidate].kind === kind);
}
