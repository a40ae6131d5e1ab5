import { html, render, type TemplateResult } from 'lit';
import { repeat } from 'lit/directives/repeat.js';
import { priorityWidthsEm } from '../../src/contract/pages/columnPriority.ts';
import type { PageAction, TableModel, TablePatch, TableRow } from '../../src/contract/pages/pageElements.ts';
import { ColumnWidths } from './columnWidths.ts';
import { RowSlots } from './rowSlots.ts';
import { RowWindow, virtualizationThreshold } from './rowWindow.ts';
import { type FrameActions, shortTableRows, tableFrame } from './tableFrame.ts';
import {
  defaultLayout,
  hasTextChanged,
  itemId,
  type OrderedRows,
  orderedRows,
  sortedIds,
  type TableItem,
  type TableLayout,
  visibleItems,
} from './tableItems.ts';
import { groupRow, type RowActions, spacer, tableRow } from './tableRow.ts';

/** The interactive table of the pages, with sorting, filtering, grouping and live updates. */

const deletedRowDurationMs = 10_000;
const highlightDurationMs = 2_000;

export interface DataTableOptions {
  readonly sendAction: (action: PageAction) => void;
  readonly layout: TableLayout | null;
  readonly onDidChangeLayout: (layout: TableLayout) => void;
}

/**
 * A table whose rows are keyed by ID and patched in place. Their order is frozen while the pointer or focus is
 * inside, and long tables are virtualized. Keyboard: arrows, Home, End, Page Up, Page Down, Enter, Space, `/` to
 * filter and Escape to clear the filter.
 */
export class DataTable {
  readonly #root: HTMLElement;
  readonly #options: DataTableOptions;
  #model: TableModel | null = null;
  #rows = new Map<string, TableRow>();
  #order: readonly string[] = [];
  #ordered: OrderedRows = orderedRows([], this.#rows);
  #isExpanded = false;
  #outOfOrderCount = 0;
  readonly #deleted = new Set<string>();
  /** Rows that have left the table's scope. They stay until the user leaves the table. */
  readonly #pendingRemoval = new Set<string>();
  readonly #changed = new Set<string>();
  /** Rows and groups that the user expanded or collapsed. */
  readonly #toggled = new Set<string>();
  #layout: TableLayout;
  #isInteracting = false;
  #isWide = false;
  #active: string | null = null;
  #items: readonly TableItem[] = [];
  readonly #window = new RowWindow(() => this.#root.querySelector<HTMLElement>('.scroller'));
  readonly #slots = new RowSlots();
  readonly #widths: ColumnWidths;
  readonly #frameActions: FrameActions = {
    setLayout: (change) => this.#setLayout(change),
    sortBy: (column) => this.#sortBy(column),
    setExpanded: (isExpanded) => {
      this.#isExpanded = isExpanded;
      this.draw();
    },
    applyOrder: () => this.#applyAndDraw(),
  };
  readonly #rowActions: RowActions = {
    focus: (id) => this.#focusRow(id),
    open: (row) => this.#open(row),
    toggle: (id) => this.#toggle(id),
  };

  constructor(root: HTMLElement, options: DataTableOptions) {
    this.#root = root;
    this.#options = options;
    this.#layout = options.layout ?? defaultLayout;
    new ResizeObserver(([entry]) => {
      const emPx = Number.parseFloat(getComputedStyle(document.body).fontSize);
      const isWide = (entry?.contentRect.width ?? 0) > priorityWidthsEm[3] * emPx;
      if (isWide === this.#isWide) return;
      this.#isWide = isWide;
      this.draw();
    }).observe(root);
    // Created after the observer above, so that it measures the rows at their final height.
    this.#widths = new ColumnWidths(root, () => {
      if (this.#window.measure()) this.#drawBody(true);
    });
    root.addEventListener('pointerenter', () => this.#setInteracting(true));
    root.addEventListener('pointerleave', () => this.#setInteracting(root.contains(document.activeElement)));
    root.addEventListener('focusin', () => this.#setInteracting(true));
    root.addEventListener('focusout', () =>
      this.#setInteracting(root.matches(':hover') || root.contains(document.activeElement)),
    );
    root.addEventListener('keydown', (event) => this.#onKey(event));
    const onScroll = (): void => {
      if (this.#window.syncScrollPosition()) this.#drawBody(true);
    };
    root.addEventListener('scroll', onScroll, { capture: true, passive: true });
  }

  /** Replaces the whole table. */
  setModel(model: TableModel): void {
    this.#model = model;
    this.#widths.release();
    this.#rows = new Map(model.rows.map((row) => [row.id, row]));
    if (this.#layout.problems === null)
      this.#layout = {
        ...this.#layout,
        problems:
          model.id === 'resources' &&
          model.rows.length > shortTableRows &&
          model.rows.some((row) => row.hasProblem),
      };
    this.#deleted.clear();
    this.#pendingRemoval.clear();
    this.#applyOrder();
    this.draw();
  }

  /** Applies added, changed and removed rows. */
  patch(patch: TablePatch): void {
    if (this.#model === null) return;
    const { pendingRows: previousPendingRows = 0, ...model } = this.#model;
    const { pendingRows = 0, emptyText, notice } = patch;
    this.#model = { ...model, emptyText, notice, pendingRows };
    const changed: string[] = [];
    for (const row of patch.upserted) {
      const before = this.#rows.get(row.id);
      if (before !== undefined && hasTextChanged(before, row)) changed.push(row.id);
      this.#deleted.delete(row.id);
      this.#pendingRemoval.delete(row.id);
      this.#rows.set(row.id, row);
    }
    this.#highlight(changed);
    if (patch.deferRemoval === true) for (const id of patch.removed) this.#pendingRemoval.add(id);
    else this.#markDeleted(patch.removed.filter((id) => this.#rows.has(id)));
    this.#flushPendingRemovals();
    // While rows are still loading, sort them even if the user is in the table.
    if (previousPendingRows > 0) this.#applyOrder();
    else this.#refreshOrder();
    this.draw();
  }

  /** Renders the table. Called after every change to the data, layout or scroll position. */
  draw(): void {
    const model = this.#model;
    if (model === null) return;
    this.#items = visibleItems(this.#ordered, this.#layout, this.#toggled);
    this.#window.setCount(this.#items.length);
    const virtual = this.#window.isVirtualized;
    const frameState = {
      rowCount: this.#rows.size,
      ordered: this.#ordered,
      items: this.#items,
      layout: this.#layout,
      virtual,
      outOfOrderCount: this.#outOfOrderCount,
      isExpanded: this.#isExpanded,
    };
    render(tableFrame(model, frameState, this.#frameActions), this.#root);
    this.#drawBody(false);
    if (this.#rows.size > virtualizationThreshold) this.#widths.lock();
  }

  /** @param isScrollOnly whether only the scroll position has changed. */
  #drawBody(isScrollOnly: boolean): void {
    const body = this.#root.querySelector('tbody');
    const columns = this.#model?.columns;
    if (body === null || columns === undefined) return;
    const { from, to, beforePx, afterPx } = this.#window.visibleRange();
    const renderedRows = this.#drawItems(columns, this.#items.slice(from, to), from, isScrollOnly);
    render(html`${spacer(beforePx, columns.length)}${renderedRows}${spacer(afterPx, columns.length)}`, body);
  }

  #drawItems(
    columns: TableModel['columns'],
    items: readonly TableItem[],
    offset: number,
    isScrollOnly: boolean,
  ): TemplateResult {
    const tabStopId = this.#active !== null && this.#indexOf(this.#active) >= 0 ? this.#active : null;
    const focused = this.#root.querySelector('tbody :focus')?.closest<HTMLElement>('tr')?.dataset.id ?? null;
    const ids = items.map((item) => itemId(item));
    const slots = this.#slots.assign(ids, focused, isScrollOnly);
    const slotOf = (item: TableItem): number | undefined => slots.get(itemId(item));
    return html`${repeat(items, slotOf, (item, visibleIndex) => {
      const index = offset + visibleIndex;
      const isTabStop = tabStopId === null ? index === 0 : itemId(item) === tabStopId;
      const position = { index, tabIndex: isTabStop ? 0 : -1 };
      if (item.kind === 'group')
        return groupRow(columns.length, item, this.#isOpen(item), position, this.#rowActions.toggle);
      const { id } = item.row;
      const flags = {
        deleted: this.#deleted.has(id),
        changed: this.#changed.has(id),
        active: id === this.#active,
        isWide: this.#isWide,
      };
      return tableRow(columns, item, { ...position, ...flags }, this.#rowActions);
    })}`;
  }

  #applyOrder(): void {
    this.#setOrder(this.#sortedOrder());
  }

  #setOrder(order: readonly string[], outOfOrderCount = 0): void {
    this.#order = order;
    this.#ordered = orderedRows(order, this.#rows);
    this.#outOfOrderCount = outOfOrderCount;
  }

  /** Starts from the previous order, because a nearly sorted list sorts faster. */
  #sortedOrder(): string[] {
    const previousRows = this.#order.flatMap((id) => this.#rows.get(id) ?? []);
    return sortedIds(new Set([...previousRows, ...this.#rows.values()]), this.#layout);
  }

  #applyAndDraw(): void {
    this.#applyOrder();
    this.draw();
  }

  /** Adds new rows immediately. While the user is in the table, existing rows keep their positions. */
  #refreshOrder(): void {
    const sorted = this.#sortedOrder();
    if (!this.#isInteracting) {
      this.#setOrder(sorted);
      return;
    }
    const previousIds = new Set(this.#order);
    const order = [
      ...this.#order.filter((id) => this.#rows.has(id)),
      ...sorted.filter((id) => !previousIds.has(id)),
    ];
    this.#setOrder(order, order.filter((id, index) => sorted[index] !== id).length);
  }

  #setInteracting(isInteracting: boolean): void {
    if (this.#isInteracting === isInteracting) return;
    this.#isInteracting = isInteracting;
    if (isInteracting || (this.#outOfOrderCount === 0 && this.#pendingRemoval.size === 0)) return;
    this.#flushPendingRemovals();
    this.#applyAndDraw();
  }

  #flushPendingRemovals(): void {
    if (this.#isInteracting) return;
    for (const id of this.#pendingRemoval) this.#rows.delete(id);
    this.#pendingRemoval.clear();
  }

  #setLayout(change: Partial<TableLayout>): void {
    const group = change.group === '' ? null : (change.group ?? this.#layout.group);
    this.#layout = { ...this.#layout, ...change, group };
    this.#options.onDidChangeLayout(this.#layout);
    this.draw();
  }

  #sortBy(column: string): void {
    const isSameColumn = this.#layout.sort === column;
    // A third click on a column restores the order by severity.
    this.#layout =
      isSameColumn && this.#layout.descending
        ? { ...this.#layout, sort: null, descending: false }
        : { ...this.#layout, sort: column, descending: isSameColumn };
    this.#options.onDidChangeLayout(this.#layout);
    this.#applyAndDraw();
  }

  /** Briefly highlights changed rows. */
  #highlight(ids: readonly string[]): void {
    if (ids.length === 0) return;
    for (const id of ids) this.#changed.add(id);
    setTimeout(() => {
      const expired = ids.filter((id) => this.#changed.delete(id));
      if (expired.length > 0) this.draw();
    }, highlightDurationMs);
  }

  /** Shows deleted rows with a strikethrough for a short time before removing them. */
  #markDeleted(ids: readonly string[]): void {
    if (ids.length === 0) return;
    for (const id of ids) this.#deleted.add(id);
    setTimeout(() => {
      const expired = ids.filter((id) => this.#deleted.delete(id));
      if (expired.length === 0) return;
      for (const id of expired) this.#rows.delete(id);
      this.#refreshOrder();
      this.draw();
    }, deletedRowDurationMs);
  }

  #toggle(id: string): void {
    if (!this.#toggled.delete(id)) this.#toggled.add(id);
    this.draw();
  }

  /** Returns whether a row or group is expanded, or `null` if it has no children. */
  #isOpen(item: TableItem | undefined): boolean | null {
    if (item === undefined) return null;
    return item.kind === 'row' ? item.isExpanded : !this.#toggled.has(itemId(item) ?? '');
  }

  #indexOf(id: string): number {
    return this.#items.findIndex((item) => itemId(item) === id);
  }

  #focusRow(id: string): void {
    this.#active = id;
    this.#window.scrollTo(this.#indexOf(id));
    this.draw();
    // Some rows are taller than estimated. Focusing makes the browser scroll the rest of the way.
    this.#rowElement(id)?.focus();
  }

  #rowElement(id: string): HTMLElement | null {
    return this.#root.querySelector<HTMLElement>(`tr[data-id="${CSS.escape(id)}"]`);
  }

  #open(row: TableRow): void {
    if (row.open !== undefined) this.#options.sendAction(row.open);
  }

  #onKey(event: KeyboardEvent): void {
    const filter = this.#root.querySelector<HTMLInputElement>('input.filter');
    const isInFilter = event.target === filter;
    if (event.key === 'Escape' && this.#layout.filter !== '') {
      this.#setLayout({ filter: '' });
      this.#focusRow(this.#active ?? itemId(this.#items[0]) ?? '');
      return;
    }
    if (
      !isInFilter &&
      filter !== null &&
      (event.key === '/' || (event.key === 'f' && (event.ctrlKey || event.metaKey)))
    ) {
      event.preventDefault();
      filter.focus();
      return;
    }
    const rowElement =
      event.target instanceof Element ? event.target.closest<HTMLElement>('tr[data-id]') : null;
    if (rowElement === null || event.target !== rowElement) return;
    const index = this.#indexOf(rowElement.dataset.id ?? '');
    const item = this.#items[index];
    const isOpen = this.#isOpen(item);
    const pageSize = 15;
    const targetIndexByKey: Readonly<Record<string, number>> = {
      ArrowDown: index + 1,
      ArrowUp: index - 1,
      Home: 0,
      End: this.#items.length - 1,
      PageDown: index + pageSize,
      PageUp: index - pageSize,
    };
    const target = targetIndexByKey[event.key];
    if (target !== undefined) {
      event.preventDefault();
      const next = this.#items[Math.max(0, Math.min(this.#items.length - 1, target))];
      this.#focusRow(itemId(next) ?? '');
    } else if (item?.kind === 'row' && event.key === 'Enter') this.#open(item.row);
    else if (isOpen !== null && isToggleKey(event.key, isOpen)) {
      event.preventDefault();
      this.#toggle(itemId(item) ?? '');
    } else if (item?.kind === 'row' && event.key === 'c' && (event.ctrlKey || event.metaKey)) {
      const text = (this.#model?.columns ?? [])
        .map(({ id }) => [item.row.cells[id]?.text, item.row.cells[id]?.detail].join(' ').trim())
        .join('\t');
      this.#options.sendAction({ kind: 'copy', text });
    }
  }
}

/** Returns whether a key expands or collapses a row. */
function isToggleKey(key: string, isOpen: boolean): boolean {
  return key === 'Enter' || key === ' ' || key === (isOpen ? 'ArrowLeft' : 'ArrowRight');
}
