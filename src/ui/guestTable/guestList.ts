import { delay } from '../../base/clock.ts';
import { deepEqual } from '../../base/deepEqual.ts';
import { type Disposable, DisposableStore } from '../../base/lifecycle.ts';
import type { Line } from '../../contract/pages/page.ts';
import { toneRank } from '../../contract/stateView.ts';
import { isProblemTone } from '../../domain/states/states.ts';
import type { PageServices } from '../pages/pageController.ts';
import { parseAddressQuery } from '../search/addressSearch.ts';
import { SortedRows } from '../table/sortedRows.ts';
import type { Steps } from '../table/sortPositions.ts';
import { WindowedRows } from '../table/windowedRows.ts';
import { guestColumns, showsUsage } from './guestColumns.ts';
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

/** The rows as of a sort, and their positions in display order. `null` is the filter's own order. */
interface SortResult {
  readonly source: GuestFilter;
  readonly order: Uint32Array | null;
}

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
  #sorted: SortResult = { source: new GuestFilter([]), order: null };
  /** Whether the user has chosen an order that is not shown yet. */
  #isOrderPending = false;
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
    return { total: this.#sorted.source.rows.length, byFlag: this.#sorted.source.flagCounts };
  }

  /** Notices about the guests for which the data needed by the filter is unknown. */
  get unknownDataNotices(): readonly Line[] {
    return this.#unknownDataNotices;
  }

  /** Applies the filter immediately. In a large list, a new order follows in later turns of the event loop. */
  setView(view: GuestView): void {
    const isSameOrder = deepEqual(sortOf(view), sortOf(this.#view));
    const isSameFilter = view.preset === this.#view.preset && view.query === this.#view.query;
    this.#view = view;
    if (!isSameOrder) this.#changeOrder();
    this.rows.reset(isSameFilter && this.#isOrderPending ? this.rows.all : this.#filter());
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
    const steps = this.#sort();
    for (let step = steps.next(); ; step = steps.next()) {
      if (step.done) return step.value.source.select(termsOf(this.#view), step.value.order);
      if (this.#isLarge) await delay(clock, 0);
    }
  }

  dispose(): void {
    this.setVisible(false);
    this.#disposables.dispose();
  }

  get #isLarge(): boolean {
    return this.index.guestCount > maxSynchronousRows;
  }

  #changeOrder(): void {
    if (this.#phase === 'new' || !this.#isLarge) {
      this.#sortNow();
      return;
    }
    this.#isOrderPending = true;
    // This replaces an update that is under way, which then starts again.
    if (this.#timer !== null) this.#isOutdated = true;
    this.#timer?.dispose();
    this.#schedule(() => (this.isLoading ? this.#rebuild() : this.#sortAndShow()));
  }

  #invalidate(): void {
    this.#isOutdated = true;
    if (!this.#isVisible || this.#timer !== null) return;
    if (this.#sorted.source.rows.length <= maxSynchronousRows) this.#onChange();
    else this.#scheduleUpdate();
  }

  #scheduleUpdate(): void {
    this.#scheduleExclusive(this.#sorted.source.rows.length / rowsPerDelayMs, () => this.#update());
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
    const limit = this.#isLarge ? rowsPerBatch : maxSynchronousRows;
    const isDone = this.index.rebuild(limit, this.#services.clock.now());
    if (isDone && this.index.filter.rows.length > maxSynchronousRows) {
      this.#scheduleExclusive(0, () => this.#sortAndShow());
      return;
    }
    if (isDone || isNew) {
      this.#sortNow();
      this.#showRows(isDone ? 'loaded' : 'loading');
    }
    if (!isDone) this.#schedule(() => this.#rebuild());
  }

  #showRows(phase: 'loading' | 'loaded'): void {
    this.rows.update(this.#filter(), (row) => this.index.has(row));
    // While the list is loading, or if the user chose it, apply the new order even if the user is pointing at a row.
    if (this.#phase !== 'loaded' || this.#isOrderPending) this.rows.applyOrder();
    this.#isOrderPending = false;
    this.#phase = phase;
  }

  /** Takes one step of a sort per turn of the event loop, and then shows the rows. */
  #sortAndShow(steps = this.#sort()): void {
    const step = steps.next();
    if (step.done) this.#sorted = step.value;
    this.#schedule(() => (step.done ? this.#showRows('loaded') : this.#sortAndShow(steps)));
  }

  #sortNow(): void {
    const steps = this.#sort();
    let step = steps.next();
    while (!step.done) step = steps.next();
    this.#sorted = step.value;
  }

  *#sort(): Steps<SortResult> {
    const sort = sortOf(this.#view);
    const column = guestColumns.find(({ id }) => id === sort?.column);
    const source = this.index.filter;
    if (column === undefined)
      return {
        source,
        order: source.flagCounts.has('outage')
          ? yield* this.#sorter.sort(source.rows, problemRank, false)
          : null,
      };
    return {
      source,
      order: yield* this.#sorter.sort(source.rows, column.sortKey, sort?.isDescending === true),
    };
  }

  #filter(): readonly GuestRow[] {
    this.#unknownDataNotices = unknownGuestNotices(this.#sorted.source, this.#view, showUnknownInput);
    return this.#sorted.source.select(termsOf(this.#view), this.#sorted.order);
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
    const { clusters } = this.index;
    this.details.usage.setClusters(this.#isVisible && showsUsage(clusters) ? clusters : []);
    if (!this.#isVisible) {
      this.details.setClusters([], []);
      return;
    }
    const visibleClusters = clustersOf(this.rows.window.rows);
    const all = [...new Set([...visibleClusters, ...this.index.clusters])];
    const isSmall = !this.isLoading && this.#sorted.source.rows.length <= maxEagerGuests;
    this.details.setClusters(
      isSmall || this.#needs('backupSummaries') ? all : visibleClusters,
      isSmall || this.#needs('addresses') ? all : visibleClusters,
    );
  }
}

/** During an outage, the default order starts with the guests that have a problem, most severe first. */
function problemRank({ state: { tone } }: GuestRow): number {
  return isProblemTone(tone) ? -toneRank[tone] : 0;
}

function clustersOf(rows: readonly GuestRow[]): GuestRow['owner']['entry'][] {
  return [...new Set(rows.map(({ owner }) => owner.entry))];
}
