import type { Clock } from '../../base/clock.ts';
import { Emitter } from '../../base/event.ts';
import type { Disposable } from '../../base/lifecycle.ts';
import type { FleetModel, ModelChange } from '../../domain/fleet/fleetModel.ts';
import type { GuestGrouping } from './guestGrouping.ts';
import { pairedIds, rowOf } from './guestPairs.ts';
import { categoryNames } from './treeCategories.ts';
import { treeBadge, treeMessage } from './treeHeadline.ts';
import { attentionId, categoryId } from './treeIds.ts';
import { TreeLists } from './treeLists.ts';
import { TreeMatches } from './treeMatches.ts';
import { categoriesAffectedBy, TreeMembers } from './treeMembers.ts';
import { TreeRenderer } from './treeRenderer.ts';
import type { FleetTree, RowTooltip, TreeChange, TreeFilter, TreeRow } from './treeRow.ts';
import type { RenderedRow } from './treeRowParts.ts';
import { rowTooltip } from './treeTooltips.ts';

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
  readonly #timedRows = new Set<string>();
  readonly #countdownRows = new Set<string>();
  readonly #rowsByCluster = new Map<string, Set<string>>();
  readonly #matches: TreeMatches;
  readonly #members: TreeMembers;
  readonly #lists: TreeLists;
  readonly #renderer: TreeRenderer;
  #headline: { readonly message: string; readonly badge: string };

  readonly onDidChange = this.#changed.event;

  constructor(model: FleetModel, clock: Clock) {
    this.#model = model;
    this.#clock = clock;
    this.#matches = new TreeMatches(model);
    this.#members = new TreeMembers(model, this.#matches);
    this.#lists = new TreeLists(model, clock, this.#matches, this.#members);
    this.#renderer = new TreeRenderer(model, clock, this.#lists, this.#members);
    this.#headline = this.#currentHeadline();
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
    // No row has changed, but the view must start calling `tick`.
    if (rendered.hasCountdown === true) this.#changed.fire({ rows: [] });
    return rendered.row;
  }

  rowOf(id: string): string {
    return rowOf(this.#model, id);
  }

  parent(id: string): string | null {
    return this.#lists.parent(id);
  }

  include(id: string): void {
    this.#lists.included = id;
    this.#emitChanges([this.parent(id)], []);
  }

  tooltip(id: string): RowTooltip {
    return rowTooltip(this.#model, id, this.row(id), this.#clock.now());
  }

  get hasCountdown(): boolean {
    return this.#countdownRows.size > 0;
  }

  tick(): void {
    this.#emitChanges([], [...this.#countdownRows]);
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

  get message(): string {
    return treeMessage(this.#model, this.#matches, this.#members);
  }

  get badge(): { readonly count: number; readonly tooltip: string } {
    return treeBadge(this.#model);
  }

  /** Determines the rows and child lists that a model change can affect, and reports those that differ. */
  #modelChanged(change: ModelChange): void {
    const rows = new Set<string>();
    const parents = new Set<string | null>();
    if (change.ticked) for (const id of this.#timedRows) rows.add(id);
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
    for (const id of change.removed) this.#invalidate(id, true, rows, parents);
    for (const id of change.changed) this.#invalidate(id, false, rows, parents);
    for (const id of [...rows]) if (id.startsWith('cluster:')) this.#invalidateAlarmSubjects(id, rows);
    this.#emitChanges(parents, rows);
  }

  /** Invalidates the subjects of a cluster's alarms, whose rows depend on which alarm is the cluster's headline. */
  #invalidateAlarmSubjects(clusterId: string, rows: Set<string>): void {
    if (!this.#children.has(categoryId(clusterId, 'attention'))) return;
    for (const { recordId: subjectId } of this.#model.alarms.forCluster(clusterId))
      if (subjectId !== clusterId) rows.add(attentionId(this.rowOf(subjectId)));
  }

  #invalidate(id: string, removed: boolean, rows: Set<string>, parents: Set<string | null>): void {
    rows.add(id);
    const clusterId = id.startsWith('cluster:') ? id : this.#lists.clusterOfRow(id);
    if (clusterId === undefined) {
      this.#members.evict(id);
      return;
    }
    rows.add(clusterId);
    if (id === clusterId) {
      if (removed) this.#members.evictCluster(clusterId);
      parents.add(null);
      parents.add(clusterId);
      for (const name of categoryNames) {
        parents.add(categoryId(clusterId, name));
        rows.add(categoryId(clusterId, name));
      }
      // Alarms about otherwise healthy records change together with the cluster record.
      for (const row of this.#children.get(categoryId(clusterId, 'attention')) ?? []) rows.add(row);
      return;
    }
    for (const group of this.#members.invalidate(id, clusterId, removed)) {
      rows.add(group);
      parents.add(group);
    }
    for (const recordId of [id, ...pairedIds(id)]) rows.add(recordId).add(attentionId(recordId));
    for (const name of [...categoriesAffectedBy(id), 'attention' as const]) {
      rows.add(categoryId(clusterId, name));
      parents.add(categoryId(clusterId, name));
    }
    parents.add(clusterId);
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
    const headline = this.#currentHeadline();
    const headlineDiffers =
      headline.message !== this.#headline.message || headline.badge !== this.#headline.badge;
    this.#headline = headline;
    if (changedIds.size > 0 || headlineDiffers) this.#changed.fire({ rows: [...changedIds] });
  }

  #cacheRow(id: string, rendered: RenderedRow): void {
    this.#rows.set(id, rendered.row);
    if (rendered.isTimed) this.#timedRows.add(id);
    else this.#timedRows.delete(id);
    if (rendered.hasCountdown === true) this.#countdownRows.add(id);
    else this.#countdownRows.delete(id);
    const clusterId = id.startsWith('cluster:') ? id : this.#lists.clusterOfRow(id);
    if (clusterId === undefined) return;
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
    this.#timedRows.delete(id);
    this.#countdownRows.delete(id);
    const clusterId = id.startsWith('cluster:') ? id : this.#lists.clusterOfRow(id);
    if (clusterId !== undefined) this.#rowsByCluster.get(clusterId)?.delete(id);
  }

  #currentHeadline(): { readonly message: string; readonly badge: string } {
    const { count, tooltip } = this.badge;
    return { message: this.message, badge: `${count}\n${tooltip}` };
  }
}

function sameList(a: readonly string[], b: readonly string[]): boolean {
  return a === b || (a.length === b.length && a.every((id, index) => id === b[index]));
}

function sameRow(a: TreeRow, b: TreeRow): boolean {
  return (
    a.label === b.label &&
    a.description === b.description &&
    a.icon === b.icon &&
    a.tone === b.tone &&
    a.badgeLetter === b.badgeLetter &&
    a.contextValue === b.contextValue &&
    a.collapsible === b.collapsible &&
    a.accessibleLabel === b.accessibleLabel &&
    JSON.stringify(a.open) === JSON.stringify(b.open)
  );
}
