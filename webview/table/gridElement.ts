import { render } from 'lit';
import { type GridInput, gridRowLimits } from '../../src/contract/pages/grid.ts';
import type { GridBlock, GridRow } from '../../src/contract/pages/page.ts';
import { openContextMenu } from '../contextMenu.ts';
import { sendAction } from '../host.ts';
import { gridTemplate } from './gridTemplate.ts';

/** The `<windowed-grid>` element, a long table whose rows are loaded as the user scrolls. */

/** Extra rows above and below the viewport, so that scrolling shows no gaps while the next rows are requested. */
const overscanRows = 12;
const minHeightPx = 240;
const maxBottomPx = 130;

/**
 * The `<windowed-grid>` element. It fills the rest of the page, and requests the rows that are in view. The table
 * itself has the focus, because its rows are replaced during scrolling.
 */
export class GridElement extends HTMLElement {
  #grid: GridBlock | null = null;
  #active = 0;
  /** The row where a selection with Shift starts. */
  #anchor = 0;
  #rowPx = 26;
  #heightPx = Math.max(minHeightPx, window.innerHeight);
  /** A phone shows no header. */
  #headerPx = 0;
  /** Until the user scrolls or moves in a long list, only the visible rows are drawn, which keeps typing fast. */
  #isAtStart = true;
  #pendingRequest = '';
  #isOrderFrozen = false;
  #hoveredCell: Element | null = null;
  readonly #resizeObserver = new ResizeObserver(() => requestAnimationFrame(() => this.#fit()));
  readonly #onResize = (): void => this.#fit();

  constructor() {
    super();
    this.addEventListener('scroll', () => this.#onScroll(), { capture: true, passive: true });
    this.addEventListener('click', (event) => this.#onClick(event));
    this.addEventListener('dblclick', (event) => this.#onDoubleClick(event));
    this.addEventListener('keydown', (event) => this.#onKey(event));
    this.addEventListener('pointerover', ({ target }) => this.#showTooltip(target));
    for (const type of ['pointerover', 'pointerleave', 'focusin', 'focusout'])
      this.addEventListener(type, () => this.#updateOrderFreeze());
  }

  connectedCallback(): void {
    this.#resizeObserver.observe(document.body);
    window.addEventListener('resize', this.#onResize);
  }

  disconnectedCallback(): void {
    this.#resizeObserver.disconnect();
    window.removeEventListener('resize', this.#onResize);
  }

  set block(grid: GridBlock) {
    const previousGrid = this.#grid;
    if (grid === previousGrid) return;
    this.#grid = grid;
    const isNewView = grid.view !== previousGrid?.view;
    const activeId = previousGrid?.rows[this.#active - previousGrid.firstRow]?.id;
    const offset = grid.rows.findIndex(({ id }) => id === activeId);
    const activeIndex = isNewView ? 0 : offset === -1 ? this.#active : grid.firstRow + offset;
    if (activeIndex !== this.#active || isNewView) this.#anchor = activeIndex;
    this.#active = Math.max(0, Math.min(activeIndex, grid.rowCount - 1));
    if (isNewView) this.#isAtStart = true;
    this.#draw();
    if (isNewView) {
      this.#pendingRequest = '';
      this.#scroller?.scrollTo(0, 0);
    }
    this.#requestRows();
  }

  get #scroller(): HTMLElement | null {
    return this.querySelector('.grid-scroller');
  }

  #send(input: GridInput, value: string): void {
    if (this.#grid !== null) sendAction({ kind: 'input', name: `${this.#grid.name}.${input}`, value });
  }

  #draw(): void {
    if (this.#grid === null) return;
    const send = (input: GridInput, value: string): void => this.#send(input, value);
    const { firstRow, rows, rowCount } = this.#grid;
    const isClipped = this.#isAtStart && firstRow === 0 && rowCount > rows.length;
    const grid = isClipped
      ? { ...this.#grid, rows: rows.slice(0, Math.ceil((this.#heightPx - this.#headerPx) / this.#rowPx)) }
      : this.#grid;
    render(gridTemplate(grid, { active: this.#active, rowPx: this.#rowPx, send }), this);
    // The rows are a single tab stop.
    for (const link of this.querySelectorAll<HTMLElement>('tbody a:not([tabindex])')) link.tabIndex = -1;
    this.#showTooltip(this.#hoveredCell);
  }

  /** Sets `title` only on the hovered cell, because updating it on every cell would trigger a restyle of each. */
  #showTooltip(target: EventTarget | null): void {
    this.#hoveredCell?.removeAttribute('title');
    this.#hoveredCell = target instanceof Element ? target.closest('tbody [aria-description]') : null;
    this.#hoveredCell?.setAttribute('title', this.#hoveredCell.getAttribute('aria-description') ?? '');
  }

  #fit(): void {
    const scroller = this.#scroller;
    // Keep the height while nothing matches, because the "no matches" note is only temporary.
    if (scroller === null || this.#grid?.rowCount === 0) return;
    const topPx = this.getBoundingClientRect().top + window.scrollY;
    const notesPx = this.querySelector<HTMLElement>('.grid-notes')?.offsetHeight ?? 0;
    // The body's padding includes the room for a phone's bottom tabs.
    const bottomPx =
      Math.min(Number.parseFloat(getComputedStyle(document.body).paddingBottom), maxBottomPx) + 2;
    const heightPx = Math.max(minHeightPx, Math.floor(window.innerHeight - topPx - notesPx - bottomPx));
    scroller.style.maxHeight = `${heightPx}px`;
    const rowPx = this.querySelector('tr[data-id]')?.getBoundingClientRect().height ?? 0;
    this.#headerPx = this.querySelector('thead')?.offsetHeight ?? 0;
    if (heightPx !== this.#heightPx || (rowPx > 0 && rowPx !== this.#rowPx)) {
      this.#heightPx = heightPx;
      if (rowPx > 0) this.#rowPx = rowPx;
      this.#draw();
    }
    this.#requestRows();
  }

  #onScroll(): void {
    if (this.#isAtStart && (this.#scroller?.scrollTop ?? 0) > 0) {
      this.#isAtStart = false;
      this.#draw();
    }
    this.#requestRows();
  }

  #requestRows(): void {
    const scroller = this.#scroller;
    if (scroller === null || this.#grid === null || scroller.clientHeight === 0) return;
    const { firstRow, rows, rowCount } = this.#grid;
    const top = Math.floor(scroller.scrollTop / this.#rowPx);
    const visibleRowCount = Math.ceil(Math.min(scroller.clientHeight, window.innerHeight) / this.#rowPx);
    const margin = overscanRows / 3;
    const hasRows =
      firstRow <= Math.max(0, top - margin) &&
      firstRow + rows.length >= Math.min(rowCount, top + visibleRowCount + margin);
    const request = `${Math.max(0, top - overscanRows)},${Math.min(gridRowLimits.max, visibleRowCount + 2 * overscanRows)}`;
    if (hasRows) this.#pendingRequest = '';
    else if (request !== this.#pendingRequest) {
      this.#pendingRequest = request;
      this.#send('scroll', request);
    }
  }

  #updateOrderFreeze(): void {
    const isFrozen = this.querySelector('tbody:hover, table:focus') !== null;
    if (isFrozen !== this.#isOrderFrozen) this.#send('freezeOrder', String(isFrozen));
    this.#isOrderFrozen = isFrozen;
  }

  #rowAt(index: number): GridRow | undefined {
    return this.#grid?.rows[index - this.#grid.firstRow];
  }

  #moveTo(index: number, extendsSelection: boolean): void {
    this.#isAtStart = false;
    this.#active = Math.max(0, Math.min(index, (this.#grid?.rowCount ?? 0) - 1));
    if (extendsSelection) this.#send('selectRange', `${this.#anchor},${this.#active}`);
    else this.#anchor = this.#active;
    const scroller = this.#scroller;
    if (scroller !== null) {
      const maxTopPx = this.#active * this.#rowPx;
      const minTopPx = maxTopPx + 2 * this.#rowPx + 2 - scroller.clientHeight;
      scroller.scrollTop = Math.min(maxTopPx, Math.max(minTopPx, scroller.scrollTop));
    }
    this.#draw();
  }

  #onClick(event: MouseEvent): void {
    const index = rowIndexOf(event);
    const row = this.#rowAt(index);
    if (row === undefined) return;
    const shouldToggleRow = isOnCheckbox(event) || event.ctrlKey || event.metaKey;
    if (shouldToggleRow && !event.shiftKey) this.#send('toggle', row.id);
    this.querySelector('table')?.focus({ preventScroll: true });
    this.#moveTo(index, event.shiftKey);
  }

  #onDoubleClick(event: MouseEvent): void {
    const row = this.#rowAt(rowIndexOf(event));
    if (row !== undefined && !isOnCheckbox(event)) sendAction({ kind: 'open', id: row.id });
  }

  #onKey(event: KeyboardEvent): void {
    if (!(event.target instanceof HTMLTableElement) || event.altKey || !this.#handleKey(event)) return;
    event.preventDefault();
    // VS Code would also run its own command for the key.
    event.stopPropagation();
  }

  /** Returns whether the key was handled. */
  #handleKey({ key, shiftKey, ctrlKey, metaKey }: KeyboardEvent): boolean {
    const active = this.#active;
    const row = this.#rowAt(active);
    if (ctrlKey || metaKey) {
      if (key === 'a') this.#send('selectAll', 'true');
      return key === 'a';
    }
    const pageSize = Math.max(1, Math.floor((this.#scroller?.clientHeight ?? 0) / this.#rowPx) - 2);
    const target = {
      ArrowDown: active + 1,
      ArrowUp: active - 1,
      PageDown: active + pageSize,
      PageUp: active - pageSize,
      Home: 0,
      End: Number.POSITIVE_INFINITY,
    }[key];
    if (target !== undefined) this.#moveTo(target, shiftKey);
    else if (key === 'Escape') this.#send('selectAll', 'false');
    else if (key === 'Enter' && row !== undefined) sendAction({ kind: 'open', id: row.id });
    else if (key === 'c' && row !== undefined) sendAction({ kind: 'console', id: row.id });
    else if (key === 'm') openContextMenu(this.querySelector('tr.current > th'));
    else if (key === ' ' && row !== undefined) {
      this.#send('toggle', row.id);
      this.#moveTo(active, false);
    } else return false;
    return true;
  }
}

function rowIndexOf({ target }: Event): number {
  return Number(
    target instanceof Element ? (target.closest<HTMLElement>('tr[data-index]')?.dataset.index ?? -1) : -1,
  );
}

function isOnCheckbox({ target }: Event): boolean {
  return target instanceof Element && target.closest('.check') !== null;
}
