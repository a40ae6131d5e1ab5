import type { FleetModel } from '../../domain/fleet/fleetModel.ts';
import type { GuestGroupKind } from '../../domain/model/guestGroupKinds.ts';
import { sortMemberIds } from '../../domain/model/memberOrder.ts';
import { compareGroupKeys, type GuestGrouping, groupKindOf } from './guestGrouping.ts';
import { guestGroupId } from './treeIds.ts';

/** The data from which the tree's guest groups are built. */
export interface GuestGroupsSource {
  readonly model: FleetModel;
  /** Returns the visible rows under a cluster's Guests category in order, as a map from guest id to row id. */
  readonly guests: (clusterId: string) => ReadonlyMap<string, string>;
}

/**
 * Groups the guests of each cluster. A group's list is cached until a guest is added, removed or moved, so that a
 * state change only affects that guest's groups.
 */
export class GuestGroups {
  readonly #source: GuestGroupsSource;
  readonly #groupOf = new Map<string, string>();
  readonly #lists = new Map<string, readonly string[]>();
  #grouping: GuestGrouping = 'automatic';

  constructor(source: GuestGroupsSource) {
    this.#source = source;
    this.#assignGroups();
  }

  get grouping(): GuestGrouping {
    return this.#grouping;
  }

  set grouping(grouping: GuestGrouping) {
    this.#grouping = grouping;
    this.#lists.clear();
    this.#assignGroups();
  }

  /** The property by which guests are grouped, or `null` for a flat list. */
  get kind(): GuestGroupKind | null {
    return groupKindOf(this.#grouping);
  }

  /** Returns the row ids of a cluster's groups that have visible guests. */
  groups(clusterId: string, kind: GuestGroupKind): readonly string[] {
    return [...this.#source.model.index(clusterId).guestGroups(kind)]
      .sort(compareGroupKeys)
      .filter((key) => this.guests(clusterId, kind, key).length > 0)
      .map((key) => guestGroupId(clusterId, kind, key));
  }

  /** Returns the visible rows of a group, in order. */
  guests(clusterId: string, kind: GuestGroupKind, key: string): readonly string[] {
    const id = guestGroupId(clusterId, kind, key);
    const cached = this.#lists.get(id);
    if (cached !== undefined) return cached;
    const inGroup = this.#source.model.index(clusterId).guestsIn(kind, key);
    const all = this.#source.guests(clusterId);
    // For a large group, filter the sorted list of all guests. A small group is cheaper to sort.
    const guests =
      inGroup.size * 8 > all.size
        ? [...all.keys()].filter((guestId) => inGroup.has(guestId))
        : sortMemberIds(inGroup, 'guest');
    const list = guests.flatMap((guestId) => all.get(guestId) ?? []);
    this.#lists.set(id, list);
    return list;
  }

  /** Returns the row id of a guest's group, or `null` if guests are not grouped. */
  groupOf(clusterId: string, guestId: string): string | null {
    const { kind } = this;
    const key = kind === null ? null : this.#source.model.index(clusterId).guestGroupKey(kind, guestId);
    return kind === null || key === null ? null : guestGroupId(clusterId, kind, key);
  }

  /** Updates the cache for a guest that was changed, added or removed. Returns the row ids of the affected groups. */
  invalidate(clusterId: string, guestId: string, wasAddedOrRemoved: boolean): readonly string[] {
    const before = this.#groupOf.get(guestId);
    const after = this.groupOf(clusterId, guestId) ?? undefined;
    if (after === undefined) this.#groupOf.delete(guestId);
    else this.#groupOf.set(guestId, after);
    const groups = [...new Set([before, after])].filter((id) => id !== undefined);
    if (wasAddedOrRemoved || before !== after) for (const id of groups) this.#lists.delete(id);
    return groups;
  }

  /** Removes a guest whose cluster was removed as well. */
  evict(guestId: string): void {
    const group = this.#groupOf.get(guestId);
    if (group !== undefined) this.#lists.delete(group);
    this.#groupOf.delete(guestId);
  }

  /** Clears all cached lists. Call this when the set of visible guests changes. */
  reset(): void {
    this.#lists.clear();
  }

  #assignGroups(): void {
    this.#groupOf.clear();
    const { model } = this.#source;
    for (const { id: clusterId } of model.clusters()) {
      for (const guestId of model.index(clusterId).ids.guest) {
        const group = this.groupOf(clusterId, guestId);
        if (group !== null) this.#groupOf.set(guestId, group);
      }
    }
  }
}
