/** Virtual scrolling for long tables. */

/** Above this many rows, only the visible ones are rendered. */
export const virtualizationThreshold = 100;

/** Minimum height of a row, including its border. See `theme.css`. */
const minRowHeightPx = 27;

/** See the height of `.scroller.long` in `theme.css`. */
const maxVisibleRows = Math.ceil(620 / minRowHeightPx);

/** Extra rows to render above and below the viewport, so that scrolling shows no gaps. */
const overscanRows = 8;

/** The rows to render, and the height of the omitted rows before and after them. */
export interface VisibleRange {
  /** The range of row indexes. `to` is exclusive. */
  readonly from: number;
  readonly to: number;
  readonly beforePx: number;
  readonly afterPx: number;
}

/** Tracks which rows of a long table are visible, and scrolls to others. */
export class RowWindow {
  readonly #scroller: () => HTMLElement | null;
  #count = 0;
  #first = 0;
  /** One height for all rows. Measuring each row would make the cost grow with the table. */
  #rowPx = minRowHeightPx;

  /** @param scroller returns the scroll container, which rendering may replace. */
  constructor(scroller: () => HTMLElement | null) {
    this.#scroller = scroller;
  }

  get isVirtualized(): boolean {
    return this.#count > virtualizationThreshold;
  }

  setCount(count: number): void {
    this.#count = count;
    // Clamp the index now, because the browser corrects the scroll position of a shortened table asynchronously.
    this.#first = this.isVirtualized ? Math.min(this.#first, count - maxVisibleRows) : 0;
  }

  visibleRange(): VisibleRange {
    const count = this.#count;
    if (!this.isVirtualized) return { from: 0, to: count, beforePx: 0, afterPx: 0 };
    const from = Math.max(0, this.#first - overscanRows);
    const to = Math.min(count, this.#first + maxVisibleRows + overscanRows);
    return { from, to, beforePx: from * this.#rowPx, afterPx: (count - to) * this.#rowPx };
  }

  /** Updates the row height to the average of the rendered rows. Returns whether it changed. */
  measure(): boolean {
    const rows = [...(this.#scroller()?.querySelectorAll('tbody tr[data-id]') ?? [])];
    const heights = rows.map((row) => row.getBoundingClientRect().height);
    const rowPx = Math.max(minRowHeightPx, heights.reduce((sum, px) => sum + px, 0) / heights.length);
    if (!this.isVirtualized || rows.length === 0 || rowPx === this.#rowPx) return false;
    this.#rowPx = rowPx;
    return true;
  }

  /** Reads the scroll position. Returns whether the visible rows changed. */
  syncScrollPosition(): boolean {
    const first = Math.floor((this.#scroller()?.scrollTop ?? 0) / this.#rowPx);
    if (!this.isVirtualized || first === this.#first) return false;
    this.#first = first;
    return true;
  }

  /** Scrolls a row into view, below the sticky header. */
  scrollTo(index: number): void {
    const scroller = this.#scroller();
    if (!this.isVirtualized || scroller === null) return;
    const maxScrollPx = index * this.#rowPx;
    const minScrollPx = maxScrollPx + this.#rowPx + minRowHeightPx - scroller.clientHeight;
    scroller.scrollTop = Math.max(minScrollPx, Math.min(maxScrollPx, scroller.scrollTop));
    this.syncScrollPosition();
  }
}
