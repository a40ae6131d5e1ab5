import { delay } from '../../base/clock.ts';
import { type Disposable, DisposableStore } from '../../base/lifecycle.ts';
import type { Line } from '../../contract/page.ts';
import type { PageServices } from '../pages/pageController.ts';
import { parseAddressQuery } from '../search/addressSearch.ts';
import { SortedRows } from '../table/sortedRows.ts';
import { WindowedRows } from '../table/windowedRows.ts';
import { guestColumns } from './guestColumns.ts';
import { GuestDetails } from './guestDetails.ts';
import { GuestFilter } from './guestFilter.ts';
import { GuestIndex, type GuestScope } from './guestIndex.ts';
import { filtersByBackupSummary, unknownGuestNotices } from './guestNotices.ts';
import type { GuestRow } from './guestRow.ts';
import { type GuestView, guestViewSchema, sortOf, termsOf } from './guestView.ts';

/** Keeps the rows of the guest table filtered and sorted. */

/** A list of up to this many rows is rebuilt, sorted and filtered in one turn of the event loop. */
const maxSynchronousRows = 3_000;

/** The rows of a larger list are rebuilt in batches of this size. */
const rowsPerBatch = 250;

/** Large lists delay each update by 1 ms per this many rows, which limits their CPU usage. */
const rowsPerDelayMs = 50;

/** Details are polled for all guests up to this count. Above it, only the details that the view needs are polled. */
const maxEagerGuests = 5_000;

/** The input that shows the guests for which the data needed by the filter is unknown. */
export const showUnknownInput = 'guests.undecided';

/** Keeps the guests of a scope filtered and sorted while they are visible. */
export class GuestList implements Disposable {
  readonly rows = new WindowedRows<GuestRow>();
  readonly index: GuestIndex;
  readonly details: GuestDetails;
  readonly #services: PageServices;
  readonly #onChange: () => void;
  readonly #disposables = new DisposableStore();
  readonly #sorter = new SortedRows<GuestRow>();
  #view = guestViewSchema.parse({});
  /** The rows as of the last sort, and their positions in display order. `null` is the filter's own order. */
  #source = new GuestFilter([]);
  #order: Uint32Array | null = null;
  #unknownDataNotices: readonly Line[] = [];
  #phase: 'new' | 'loading' | 'loaded' = 'new';
  #isOutdated = true;
  #isVisible = false;
  #timer: Disposable | null = null;

  constructor(services: PageServices, scope: GuestScope, onChange: () => void) {
    const { model } = services;
    this.#services = services;
    this.#onChange = onChange;
    this.details = this.#disposables.add(new GuestDetails(services, () => this.#invalidate()));
    this.index = new GuestIndex(model, scope, this.details);
    this.#disposables.add(
      model.onDidChange((change) => {
        this.index.invalidate(change);
        this.#invalidate();
      }),
    );
  }

  get view(): GuestView {
    return this.#view;
  }

  /** Whether some guests have no row yet. */
  get isLoading(): boolean {
    return this.#phase !== 'loaded';
  }

  /** The number of guests in the scope, and how many of them have each value of `is:`. */
  get counts(): { readonly total: number; readonly byFlag: ReadonlyMap<string, number> } {
    return { total: this.#source.rows.length, byFlag: this.#source.flagCounts };
  }

  /** Notices about the guests for which the data needed by the filter is unknown. */
  get unknownDataNotices(): readonly Line[] {
    return this.#unknownDataNotices;
  }

  setView(view: GuestView): void {
    const isSameOrder = JSON.stringify(sortOf(view)) === JSON.stringify(sortOf(this.#view));
    this.#view = view;
    if (!isSameOrder) this.#sort();
    this.rows.reset(this.#filter());
  }

  setVisible(isVisible: boolean): void {
    this.#isVisible = isVisible;
    if (!isVisible) {
      this.#timer?.dispose();
      this.#timer = null;
      this.#isOutdated = true;
      this.rows.setOrderFrozen(false);
    }
    this.#poll();
  }

  /** Prepares the rows for display. If many are outdated, the rest follow in later turns of the event loop. */
  prepare(): void {
    if (this.#isOutdated && this.#timer === null) this.#update();
    this.#poll();
  }

  /** Returns the matching rows after reading the details of their clusters. */
  async loadAll(): Promise<readonly GuestRow[]> {
    const { clock } = this.#services;
    const dependsOnDetails = this.#needs('backupSummaries') || this.#needs('addresses');
    await this.details.load(dependsOnDetails ? this.index.clusters : clustersOf(this.rows.all));
    this.index.syncClusters();
    while (!this.index.rebuild(rowsPerBatch, clock.now())) await delay(clock, 0);
    this.#sort();
    return this.#filter();
  }

  dispose(): void {
    this.setVisible(false);
    this.#disposables.dispose();
  }

  #invalidate(): void {
    this.#isOutdated = true;
    if (!this.#isVisible || this.#timer !== null) return;
    if (this.#source.rows.length <= maxSynchronousRows) this.#onChange();
    else this.#scheduleUpdate();
  }

  #scheduleUpdate(): void {
    this.#scheduleExclusive(this.#source.rows.length / rowsPerDelayMs, () => this.#update());
  }

  /** Schedules a short step. These bypass the background queue, where hundreds of them would delay predictions. */
  #schedule(step: () => void): void {
    this.#timer = this.#services.clock.setTimeout(() => this.#runStep(step), 0);
  }

  /** Schedules a step that reads all alarms or all rows, so that it shares no turn with a page update. */
  #scheduleExclusive(delayMs: number, step: () => void): void {
    const { model } = this.#services;
    this.#timer = model.background.schedulePrepared(
      delayMs,
      () => model.prepareAlarms(),
      () => this.#runStep(step),
    );
  }

  #runStep(step: () => void): void {
    this.#timer = null;
    step();
    if (this.#timer !== null) return;
    // Schedule first. Without a timer, `onChange` would make `prepare` run the next update synchronously.
    if (this.#isOutdated) this.#scheduleUpdate();
    this.#onChange();
  }

  #update(): void {
    this.#isOutdated = false;
    this.index.syncClusters();
    this.#rebuild();
  }

  #rebuild(): void {
    const isNew = this.#phase === 'new';
    const limit = this.index.guestCount > maxSynchronousRows ? rowsPerBatch : maxSynchronousRows;
    const isDone = this.index.rebuild(limit, this.#services.clock.now());
    if (isDone && this.index.filter.rows.length > maxSynchronousRows) {
      this.#scheduleExclusive(0, () => {
        this.#sort();
        this.#schedule(() => this.#showRows('loaded'));
      });
      return;
    }
    if (isDone || isNew) {
      this.#sort();
      this.#showRows(isDone ? 'loaded' : 'loading');
    }
    if (!isDone) this.#schedule(() => this.#rebuild());
  }

  #showRows(phase: 'loading' | 'loaded'): void {
    this.rows.update(this.#filter(), (row) => this.index.has(row));
    // While the list is loading, apply the new order even if the user is pointing at a row.
    if (this.#phase !== 'loaded') this.rows.applyOrder();
    this.#phase = phase;
  }

  #sort(): void {
    const sort = sortOf(this.#view);
    const column = guestColumns.find(({ id }) => id === sort?.column);
    this.#source = this.index.filter;
    this.#order =
      column === undefined
        ? null
        : this.#sorter.sort(this.#source.rows, column.sortKey, sort?.isDescending === true);
  }

  #filter(): readonly GuestRow[] {
    this.#unknownDataNotices = unknownGuestNotices(this.#source, this.#view, showUnknownInput);
    return this.#source.select(termsOf(this.#view), this.#order);
  }

  /** Whether the view's filter or order depends on these details. */
  #needs(details: 'backupSummaries' | 'addresses'): boolean {
    const view = this.#view;
    const sortColumn = sortOf(view)?.column;
    if (guestColumns.some(({ id, requiredDetails }) => id === sortColumn && requiredDetails === details))
      return true;
    return details === 'backupSummaries'
      ? filtersByBackupSummary(view)
      : parseAddressQuery(view.query) !== null;
  }

  #poll(): void {
    if (!this.#isVisible) {
      this.details.setClusters([], []);
      return;
    }
    const visibleClusters = clustersOf(this.rows.window.rows);
    const all = [...new Set([...visibleClusters, ...this.index.clusters])];
    const isSmall = !this.isLoading && this.#source.rows.length <= maxEagerGuests;
    this.details.setClusters(
      isSmall || this.#needs('backupSummaries') ? all : visibleClusters,
      isSmall || this.#needs('addresses') ? all : visibleClusters,
    );
  }
}

function clustersOf(rows: readonly GuestRow[]): GuestRow['owner']['entry'][] {
  return [...new Set(rows.map(({ owner }) => owner.entry))];
}
