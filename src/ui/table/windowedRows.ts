import { gridRowLimits } from '../../contract/pages/grid.ts';

/** Tracks the rows of a virtualized grid: their display order, the visible range and the selection. */
export class WindowedRows<Row extends { readonly id: string }> {
  #rows: readonly Row[] = [];
  /** The up-to-date rows that will be shown when the order is unfrozen; `null` if they are already shown. */
  #pending: readonly Row[] | null = null;
  #isOrderFrozen = false;
  #first = 0;
  #count: number = gridRowLimits.initial;
  #selected = new Set<Row>();
  /** The range that is being selected, and the selection before it. */
  #range: { readonly anchor: number; readonly before: ReadonlySet<Row> } | null = null;

  get all(): readonly Row[] {
    return this.#rows;
  }

  /** Whether rows are out of order, or no longer match, because the order is frozen. */
  get isOutdated(): boolean {
    return this.#pending !== null;
  }

  /** The selected rows. A row that leaves the table is deselected, so that no operation applies to a hidden row. */
  get selected(): ReadonlySet<Row> {
    return this.#selected;
  }

  /** The rows in view, and the index of the first. */
  get window(): { readonly first: number; readonly rows: readonly Row[] } {
    const first = Math.max(0, Math.min(this.#first, this.#rows.length - this.#count));
    return { first, rows: this.#rows.slice(first, first + this.#count) };
  }

  /** Replaces the rows and scrolls to the top. Used when the filter or the sort order changes. */
  reset(rows: readonly Row[]): void {
    this.#first = 0;
    this.#replace(rows);
  }

  /** Applies new data. While the order is frozen, rows keep their positions and new ones are appended. */
  update(rows: readonly Row[], exists: (row: Row) => boolean): void {
    if (!this.#isOrderFrozen || isSameList(rows, this.#rows)) {
      this.#show(rows);
      return;
    }
    const displayedRows = new Set(this.#rows);
    const inPreviousOrder = this.#rows.filter(exists).concat(rows.filter((row) => !displayedRows.has(row)));
    this.#show(inPreviousOrder);
    if (!isSameList(rows, inPreviousOrder)) this.#pending = rows;
  }

  setOrderFrozen(isFrozen: boolean): void {
    this.#isOrderFrozen = isFrozen;
    if (!isFrozen) this.applyOrder();
  }

  applyOrder(): void {
    if (this.#pending !== null) this.#show(this.#pending);
  }

  scrollTo(first: number, count: number): void {
    this.#first = first;
    this.#count = Math.max(1, Math.min(count, gridRowLimits.max));
  }

  toggle(id: string): void {
    const row = this.#rows.find((candidate) => candidate.id === id);
    if (row !== undefined && !this.#selected.delete(row)) this.#selected.add(row);
    this.#range = null;
  }

  /** Adds the rows between two indexes to the selection. It replaces the previous range with the same anchor. */
  selectRange(anchor: number, end: number): void {
    if (this.#range?.anchor !== anchor) this.#range = { anchor, before: this.#selected };
    const rows = this.#rows.slice(Math.min(anchor, end), Math.max(anchor, end) + 1);
    this.#selected = new Set([...this.#range.before, ...rows]);
  }

  selectAll(isSelected: boolean): void {
    this.#selected = new Set(isSelected ? this.#rows : []);
    this.#range = null;
  }

  #show(rows: readonly Row[]): void {
    if (isSameList(rows, this.#rows)) this.#pending = null;
    else this.#replace(rows);
  }

  #replace(rows: readonly Row[]): void {
    this.#pending = null;
    this.#rows = rows;
    this.#range = null;
    const selected = this.#selected;
    if (selected.size > 0) this.#selected = new Set(rows.filter((row) => selected.has(row)));
  }
}

function isSameList<Row>(a: readonly Row[], b: readonly Row[]): boolean {
  return a === b || (a.length === b.length && a.every((row, index) => row === b[index]));
}
