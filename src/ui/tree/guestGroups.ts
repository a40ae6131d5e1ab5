import { displayedState } from '../../domain/effective/displayedState.ts';
import { downGuests } from '../../domain/effective/downGuests.ts';
import { hasLostQuorum } from '../../domain/effective/quorumLoss.ts';
import type { FleetModel } from '../../domain/fleet/fleetModel.ts';
import type { GuestGroupKind } from '../../domain/model/guestGroupKinds.ts';
import { sortMemberIds } from '../../domain/model/memberOrder.ts';
import { isProblemTone } from '../../domain/states/states.ts';
import { compareGroupKeys, type GuestGrouping, groupKindOf } from './guestGrouping.ts';
import { guestInRow, primaryRecord, rowOf } from './guestPairs.ts';
import { guestGroupId } from './treeIds.ts';
import { treeMessages } from './treeMessages.ts';

/** Groups the guests of each cluster in the Clusters tree. */

/** The data from which the tree's guest groups are built. */
export interface GuestGroupsSource {
  readonly model: FleetModel;
  /** Returns the visible rows under a cluster's Guests category in order, as a map from guest id to row id. */
  readonly guests: (clusterId: string) => ReadonlyMap<string, string>;
}

interface CachedGroup {
  /** All guests of the group at the time of caching, including those that the filter hides. */
  readonly guestIds: ReadonlySet<string>;
  readonly rowIds: readonly string[];
}

const noDisplayedStates: ReadonlyMap<string, string> = new Map();

/**
 * Groups the guests of each cluster. A group's list is cached until a guest is added, removed or moved, so that a
 * state change only affects that guest's groups.
 */
export class GuestGroups {
  readonly #source: GuestGroupsSource;
  /** The cached groups, by cluster id and row id. */
  readonly #clusters = new Map<string, Map<string, CachedGroup>>();
  /** The result of {@link displayedStateGroups} that the cached groups are based on, by cluster id. */
  readonly #displayedStates = new Map<string, ReadonlyMap<string, string>>();
  #grouping: GuestGrouping = 'automatic';

  constructor(source: GuestGroupsSource) {
    this.#source = source;
  }

  get grouping(): GuestGrouping {
    return this.#grouping;
  }

  set grouping(grouping: GuestGrouping) {
    this.#grouping = grouping;
    this.#clusters.clear();
    this.#displayedStates.clear();
  }

  /** The property by which guests are grouped, or `null` for a flat list. */
  get kind(): GuestGroupKind | null {
    return groupKindOf(this.#grouping);
  }

  /** Returns the row ids of a cluster's groups that have visible guests. */
  groups(clusterId: string, kind: GuestGroupKind): readonly string[] {
    const reportedKeys = this.#source.model.index(clusterId).guestGroups(kind);
    return [...new Set([...reportedKeys, ...this.#displayedStatesOf(clusterId, kind).values()])]
      .sort(compareGroupKeys)
      .filter((key) => this.guests(clusterId, kind, key).length > 0)
      .map((key) => guestGroupId(clusterId, kind, key));
  }

  /** Returns the visible rows of a group, in order. */
  guests(clusterId: string, kind: GuestGroupKind, key: string): readonly string[] {
    const id = guestGroupId(clusterId, kind, key);
    const groups = this.#clusters.get(clusterId) ?? new Map<string, CachedGroup>();
    const cached = groups.get(id);
    if (cached !== undefined) return cached.rowIds;
    const inGroup = new Set(this.#source.model.index(clusterId).guestsIn(kind, key));
    for (const [guestId, stateKey] of this.#displayedStatesOf(clusterId, kind))
      if (stateKey === key) inGroup.add(guestId);
      else inGroup.delete(guestId);
    const all = this.#source.guests(clusterId);
    // For a large group, filter the sorted list of all guests. A small group is cheaper to sort.
    const guests =
      inGroup.size * 8 > all.size
        ? [...all.keys()].filter((guestId) => inGroup.has(guestId))
        : sortMemberIds(inGroup, 'guest');
    const rowIds = guests.flatMap((guestId) => all.get(guestId) ?? []);
    this.#clusters.set(clusterId, groups.set(id, { guestIds: inGroup, rowIds }));
    return rowIds;
  }

  /** Returns the row id of a guest's group, or `null` if guests are not grouped. */
  groupOf(clusterId: string, guestId: string): string | null {
    const { kind } = this;
    const key = kind === null ? null : this.#source.model.index(clusterId).guestGroupKey(kind, guestId);
    if (kind === null || key === null) return null;
    return guestGroupId(clusterId, kind, this.#displayedStatesOf(clusterId, kind).get(guestId) ?? key);
  }

  #displayedStatesOf(clusterId: string, kind: GuestGroupKind): ReadonlyMap<string, string> {
    if (kind !== 'state') return noDisplayedStates;
    const states =
      this.#displayedStates.get(clusterId) ?? displayedStateGroups(this.#source.model, clusterId);
    this.#displayedStates.set(clusterId, states);
    return states;
  }

  /**
   * Reevaluates the shown states, which can change while a guest's record does not. Returns the guests that the caller
   * must invalidate.
   */
  updateDisplayedStates(): string[] {
    return [...this.#displayedStates].flatMap(([clusterId, before]) => {
      const after = displayedStateGroups(this.#source.model, clusterId);
      this.#displayedStates.set(clusterId, after);
      return [...new Set([...before.keys(), ...after.keys()])].filter(
        (id) => before.get(id) !== after.get(id),
      );
    });
  }

  /** Updates the cache for a guest that was changed, added or removed. Returns the row ids of the affected groups. */
  invalidate(clusterId: string, guestId: string, visibilityMayChange: boolean): readonly string[] {
    const groups = this.#clusters.get(clusterId);
    if (groups === undefined) return [];
    const current = this.groupOf(clusterId, guestId);
    const currentGroup = groups.get(current ?? '');
    const affected: string[] = [];
    for (const [id, group] of groups) {
      const wasMember = group.guestIds.has(guestId);
      const isMember = group === currentGroup;
      if (!wasMember && !isMember) continue;
      affected.push(id);
      if (visibilityMayChange || wasMember !== isMember) groups.delete(id);
    }
    return affected;
  }

  /** Clears the groups of a removed cluster. */
  evictCluster(clusterId: string): void {
    this.#clusters.delete(clusterId);
    this.#displayedStates.delete(clusterId);
  }

  /** Clears all cached lists. Call this when the set of visible guests changes. */
  reset(): void {
    this.#clusters.clear();
  }
}

/**
 * Returns the state group of each guest whose row shows an outage or an HA problem instead of its reported state, by
 * guest id. While the cluster has quorum, the cost grows only with its problems.
 */
function displayedStateGroups(model: FleetModel, clusterId: string): ReadonlyMap<string, string> {
  const index = model.index(clusterId);
  const candidates = hasLostQuorum(model, clusterId)
    ? index.ids.guest
    : [
        ...downGuests(model, clusterId).keys(),
        ...[...index.problems].flatMap((id) => guestInRow(model, id) ?? []),
      ];
  const groups = new Map<string, string>();
  for (const guestId of candidates) {
    const label = index.fields(guestId)?.template === false ? displayedLabel(model, guestId) : undefined;
    if (label !== undefined) groups.set(guestId, label);
  }
  return groups;
}

function displayedLabel(model: FleetModel, guestId: string): string | undefined {
  const recordId = primaryRecord(model, rowOf(model, guestId));
  const state = displayedState(model, recordId);
  if (state === undefined) return undefined;
  if (state.label !== model.state(recordId)?.label) return state.label;
  if (recordId === guestId) return undefined;
  return isProblemTone(state.tone) ? treeMessages.haState({ state: state.label }) : undefined;
}
