import type { Clock } from '../../base/clock.ts';
import { deepEqual } from '../../base/deepEqual.ts';
import { Emitter } from '../../base/event.ts';
import type { Disposable } from '../../base/lifecycle.ts';
import type { Tone } from '../../contract/stateView.ts';
import { downGuests } from '../../domain/effective/downGuests.ts';
import {
  changedOutages,
  type GuestOutages,
  hasLostQuorum,
  outagesWithoutQuorum,
} from '../../domain/effective/quorumLoss.ts';
import type { FleetModel, ModelChange } from '../../domain/fleet/fleetModel.ts';
import type { ClusterOrder } from './clusterOrder.ts';
import type { GuestGrouping } from './guestGrouping.ts';
import { pairedIds } from './guestPairs.ts';
import { type CategoryName, categoryNames } from './treeCategories.ts';
import { treeBadge, treeDescription } from './treeHeader.ts';
import { categoryId } from './treeIds.ts';
import { TreeLists } from './treeLists.ts';
import { TreeMatches } from './treeMatches.ts';
import { categoriesAffectedBy, TreeMembers } from './treeMembers.ts';
import { TreeRenderer } from './treeRenderer.ts';
import type { FleetTree, RowTooltip, TreeChange, TreeFilter, TreeRow } from './treeRow.ts';
import type { RenderedRow } from './treeRowParts.ts';

/**
 * Creates the Clusters tree for a fleet model. It caches the rows and child lists that were requested. After a model
 * change, it re-renders only those that the changed records can affect, and reports the ones that differ.
 */
export function createFleetTree(model: FleetModel, clock: Clock): FleetTree {
  return new ModelTree(model, clock);
}

class ModelTree implements FleetTree {
  readonly #model: FleetModel;
  readonly #clock: Clock;
  readonly #changed = new Emitter<TreeChange>();
  readonly #subscription: Disposable;
  readonly #rows = new Map<string, TreeRow>();
  readonly #children = new Map<string | null, readonly string[]>();
  readonly #timeDependentRows = new Set<string>();
  readonly #alarmSubjects = new Map<string, readonly string[]>();
  readonly #downGuests = new Map<string, ReadonlyMap<string, Tone>>();
  readonly #outages = new Map<string, GuestOutages>();
  readonly #rowsByCluster = new Map<string, Set<string>>();
  readonly #matches: TreeMatches;
  readonly #members: TreeMembers;
  readonly #lists: TreeLists;
  readonly #renderer: TreeRenderer;
  #header: { readonly description: string; readonly badge: string };

  readonly onDidChange = this.#changed.event;

  constructor(model: FleetModel, clock: Clock) {
    this.#model = model;
    this.#clock = clock;
    this.#matches = new TreeMatches(model);
    this.#members = new TreeMembers(model, this.#matches);
    this.#lists = new TreeLists(model, clock, this.#matches, this.#members);
    this.#renderer = new TreeRenderer(model, clock, this.#lists, this.#members);
    this.#header = this.#currentHeader();
    for (const { id } of model.clusters()) {
      this.#invalidateAlarmSubjects(id, new Set());
      if (hasLostQuorum(model, id)) this.#outages.set(id, outagesWithoutQuorum(model, id));
    }
    this.#subscription = model.onDidChange((change) => this.#modelChanged(change));
  }

  dispose(): void {
    this.#subscription.dispose();
    this.#changed.dispose();
  }

  children(id: string | null): readonly string[] {
    const cached = this.#children.get(id);
    if (cached !== undefined) return cached;
    const list = this.#lists.children(id);
    this.#children.set(id, list);
    return list;
  }

  row(id: string): TreeRow | undefined {
    const cached = this.#rows.get(id);
    if (cached !== undefined) return cached;
    const rendered = this.#renderer.render(id);
    if (rendered === undefined) return undefined;
    this.#cacheRow(id, rendered);
    return rendered.row;
  }

  rowOf(id: string): string {
    return this.#members.rowOf(id);
  }

  parent(id: string): string | null {
    return this.#lists.parent(id);
  }

  pinRow(id: string): void {
    this.#lists.pinnedRowId = id;
    this.#emitChanges([this.parent(id)], []);
  }

  async tooltip(id: string): Promise<RowTooltip> {
    const { rowTooltip } = await import('./treeTooltips.ts');
    return rowTooltip(this.#model, id, this.row(id), this.#clock.now());
  }

  get clusterOrder(): ClusterOrder {
    return this.#lists.clusterOrder;
  }

  set clusterOrder(order: ClusterOrder) {
    this.#lists.clusterOrder = order;
    this.#emitChanges([null], []);
  }

  get filter(): TreeFilter {
    return this.#matches.filter;
  }

  set filter(filter: TreeFilter) {
    this.#matches.filter = filter;
    this.#members.reset();
    this.#emitChanges([...this.#children.keys()], [...this.#rows.keys()]);
  }

  get guestGrouping(): GuestGrouping {
    return this.#members.groups.grouping;
  }

  set guestGrouping(grouping: GuestGrouping) {
    if (grouping === this.#members.groups.grouping) return;
    this.#members.regroup(grouping);
    this.#emitChanges([...this.#children.keys()], [...this.#rows.keys()]);
  }

  get description(): string {
    return treeDescription(this.#model, this.#matches);
  }

  get badge(): { readonly count: number; readonly tooltip: string } {
    return treeBadge(this.#model);
  }

  /** Determines the rows and child lists that a model change can affect, and reports those that differ. */
  #modelChanged(change: ModelChange): void {
    const rows = new Set<string>();
    const parents = new Set<string | null>();
    if (change.ticked) for (const id of this.#timeDependentRows) rows.add(id);
    for (const connectionId of change.connections) {
      rows.add(`connection:${connectionId}`);
      parents.add(null);
    }
    if (change.ticked) parents.add(null);
    for (const clusterId of change.contexts) {
      for (const id of this.#rowsByCluster.get(clusterId) ?? []) rows.add(id);
      for (const name of categoryNames) parents.add(categoryId(clusterId, name));
      parents.add(clusterId);
      parents.add(null);
    }
    const regrouped = this.#members.groups
      .updateDisplayedStates()
      .filter((id) => this.#model.guest(id) !== undefined);
    const groups = new Set<string>();
    const categoriesByCluster = new Map<string, Set<CategoryName>>();
    for (const id of change.removed) this.#invalidate(id, true, rows, parents, groups, categoriesByCluster);
    for (const id of change.changed) this.#invalidate(id, false, rows, parents, groups, categoriesByCluster);
    for (const id of [...this.#changedOutages(change), ...regrouped])
      this.#invalidate(id, false, rows, parents, groups, categoriesByCluster);
    for (const [clusterId, names] of categoriesByCluster) {
      // Node rows show a guest count, so update them even if the guests are not listed under them.
      if (this.#members.hasCombinedGuestList)
        for (const nodeId of this.#model.index(clusterId).ids.node) rows.add(nodeId);
      for (const id of [clusterId, ...[...names].map((name) => categoryId(clusterId, name))]) {
        rows.add(id);
        parents.add(id);
      }
    }
    for (const group of groups) {
      const id = this.#lists.rowOfBranch(group);
      rows.add(id);
      parents.add(id);
    }
    for (const id of [...rows].filter((row) => row.startsWith('cluster:'))) {
      this.#invalidateAlarmSubjects(id, rows);
      this.#invalidateDownGuests(id, rows);
    }
    this.#emitChanges(parents, rows);
  }

  /**
   * Returns the guests and HA resources whose state has changed because of their cluster's quorum rather than their own
   * record.
   */
  #changedOutages({ changed, removed, contexts }: ModelChange): string[] {
    const model = this.#model;
    for (const id of removed) this.#outages.delete(id);
    const clusterIds = new Set([...this.#outages.keys(), ...contexts]);
    for (const id of changed) if (id.startsWith('cluster:')) clusterIds.add(id);
    return [...clusterIds]
      .flatMap((clusterId) => {
        const before = this.#outages.get(clusterId);
        const after = outagesWithoutQuorum(model, clusterId);
        if (hasLostQuorum(model, clusterId)) this.#outages.set(clusterId, after);
        else this.#outages.delete(clusterId);
        return changedOutages(before, after);
      })
      .flatMap((id) => [id, ...pairedIds(id)])
      .filter((id) => model.record(id) !== undefined);
  }

  /** Invalidates the rows that currently show, or previously showed, one of a cluster's alarms or its Ceph health. */
  #invalidateAlarmSubjects(clusterId: string, rows: Set<string>): void {
    const subjects = this.#model.alarms
      .forCluster(clusterId)
      .flatMap(({ recordId }) => [
        recordId,
        // A node's row also shows the alarms of its local storages.
        this.#model.nodeId(clusterId, this.#model.storage(recordId)?.node ?? ''),
      ])
      .flatMap((id) => [id, ...pairedIds(id)]);
    if (this.#model.cluster(clusterId)?.ceph != null)
      for (const id of this.#model.index(clusterId).ids.storage)
        if (this.#model.storage(id)?.node === null) subjects.push(id);
    for (const id of [...(this.#alarmSubjects.get(clusterId) ?? []), ...subjects]) rows.add(id);
    if (subjects.length === 0) this.#alarmSubjects.delete(clusterId);
    else this.#alarmSubjects.set(clusterId, subjects);
  }

  /** Invalidates the guests that alarms have started or stopped to report as down. Thousands may remain down. */
  #invalidateDownGuests(clusterId: string, rows: Set<string>): void {
    const before = this.#downGuests.get(clusterId);
    const after = downGuests(this.#model, clusterId);
    if (this.#members.isTracked(clusterId))
      for (const id of [...(before?.keys() ?? []), ...after.keys()])
        if (before?.get(id) !== after.get(id)) for (const rowId of [id, ...pairedIds(id)]) rows.add(rowId);
    if (after.size === 0) this.#downGuests.delete(clusterId);
    else this.#downGuests.set(clusterId, after);
  }

  #invalidate(
    id: string,
    removed: boolean,
    rows: Set<string>,
    parents: Set<string | null>,
    groups: Set<string>,
    categoriesByCluster: Map<string, Set<CategoryName>>,
  ): void {
    if (id.startsWith('cluster:')) {
      if (removed) this.#members.evictCluster(id);
      rows.add(id);
      parents.add(null);
      parents.add(id);
      for (const name of categoryNames) {
        parents.add(categoryId(id, name));
        rows.add(categoryId(id, name));
      }
      return;
    }
    this.#matches.update(id);
    if (this.#rows.has(id)) rows.add(id);
    const clusterId = this.#lists.clusterOfRow(id);
    if (clusterId === undefined) return;
    const names = categoriesByCluster.get(clusterId) ?? new Set();
    categoriesByCluster.set(clusterId, names);
    if (!this.#members.isTracked(clusterId)) return;
    for (const group of this.#members.invalidate(id, clusterId, removed)) groups.add(group);
    for (const pairedId of pairedIds(id)) if (this.#rows.has(pairedId)) rows.add(pairedId);
    for (const name of categoriesAffectedBy(id)) names.add(name);
  }

  /** Re-renders these rows and child lists, and fires an event for those that differ from the cache. */
  #emitChanges(parents: Iterable<string | null>, rows: Iterable<string>): void {
    const changedIds = new Set<string | null>();
    for (const id of parents) {
      const before = this.#children.get(id);
      if (before === undefined) continue;
      const after = this.#lists.children(id);
      if (sameList(before, after)) continue;
      this.#children.set(id, after);
      this.#evictRemoved(before, after);
      changedIds.add(id);
    }
    for (const id of rows) {
      const before = this.#rows.get(id);
      if (before === undefined) continue;
      const rendered = this.#renderer.render(id);
      if (rendered === undefined) {
        this.#evictRow(id);
        continue;
      }
      this.#cacheRow(id, rendered);
      if (!sameRow(before, rendered.row)) changedIds.add(id);
    }
    const header = this.#currentHeader();
    const hasHeaderChanged =
      header.description !== this.#header.description || header.badge !== this.#header.badge;
    this.#header = header;
    if (changedIds.size > 0 || hasHeaderChanged) this.#changed.fire({ rows: [...changedIds] });
  }

  #cacheRow(id: string, rendered: RenderedRow): void {
    this.#rows.set(id, rendered.row);
    if (rendered.isTimeDependent) this.#timeDependentRows.add(id);
    else this.#timeDependentRows.delete(id);
    const clusterId = id.startsWith('cluster:') ? id : this.#lists.clusterOfRow(id);
    if (clusterId === undefined) return;
    if (id !== clusterId) this.#members.track(clusterId);
    const cached = this.#rowsByCluster.get(clusterId);
    if (cached === undefined) this.#rowsByCluster.set(clusterId, new Set([id]));
    else cached.add(id);
  }

  #evictRemoved(before: readonly string[], after: readonly string[]): void {
    const present = new Set(after);
    for (const id of before) if (!present.has(id)) this.#evictBranch(id);
  }

  #evictBranch(id: string): void {
    for (const child of this.#children.get(id) ?? []) this.#evictBranch(child);
    this.#children.delete(id);
    this.#evictRow(id);
  }

  #evictRow(id: string): void {
    this.#rows.delete(id);
    this.#timeDependentRows.delete(id);
    const clusterId = id.startsWith('cluster:') ? id : this.#lists.clusterOfRow(id);
    if (clusterId !== undefined) this.#rowsByCluster.get(clusterId)?.delete(id);
  }

  #currentHeader(): { readonly description: string; readonly badge: string } {
    const { count, tooltip } = this.badge;
    return { description: this.description, badge: `${count}\n${tooltip}` };
  }
}

function sameList(a: readonly string[], b: readonly string[]): boolean {
  return a === b || (a.length === b.length && a.every((id, index) => id === b[index]));
}

function sameRow(a: TreeRow, b: TreeRow): boolean {
  return (
    a.label === b.label &&
    a.shortLabel === b.shortLabel &&
    a.description === b.description &&
    a.icon === b.icon &&
    a.tone === b.tone &&
    // Only a badge shows the count.
    (a.badgeLetter === null || a.alarmCount === b.alarmCount) &&
    a.badgeLetter === b.badgeLetter &&
    a.contextValue === b.contextValue &&
    a.collapsible === b.collapsible &&
    a.accessibleLabel === b.accessibleLabel &&
    deepEqual(a.open, b.open)
  );
}
