import type { FilterField, Line } from './page.ts';
import type { ActionButton, ActionMenu, PageAction } from './panels.ts';
import type { Tone } from './stateView.ts';

/** The blocks of a table that is too long to send to a page. The host sorts, filters and selects its rows. */

/** The part of a long table that is in view. */
export interface GridBlock {
  readonly kind: 'grid';
  /** The prefix of its inputs, which are named `<name>.<GridInput>`. */
  readonly name: string;
  /** The table's accessible name. */
  readonly caption: string;
  readonly columns: readonly GridColumn[];
  /** Identifies the filter and the order. The page scrolls to the top when it changes. */
  readonly view: string;
  readonly rowCount: number;
  /** The index of the first entry of `rows` in the whole table. */
  readonly firstRow: number;
  readonly rows: readonly GridRow[];
  readonly selectedCount: number;
  /** The text shown instead of rows. */
  readonly empty: string;
  /** Why the rows may be stale or incomplete. */
  readonly notices: readonly Line[];
}

/**
 * The inputs of a grid, and their values:
 * - `scroll`: the index of the first row to send and the number of rows, separated by a comma.
 * - `sort`: a column's ID.
 * - `toggle`: the ID of the row to select or deselect.
 * - `selectRange`: the indexes of the row where the selection started and of the row where it ends.
 * - `selectAll`, `hold`: `true` or `false`. `hold` keeps the rows in place while the pointer or the focus is on them.
 */
export type GridInput = 'scroll' | 'sort' | 'toggle' | 'selectRange' | 'selectAll' | 'hold';

/** The number of rows that a grid has until the page requests others, and the most that it can request. */
export const gridRowLimits = { initial: 40, max: 200 } as const;

export interface GridColumn {
  readonly id: string;
  readonly title: string;
  /** The minimum width. The table scrolls sideways if its columns do not fit. */
  readonly widthEm: number;
  readonly align?: 'end';
  /** Keeps the second column in view, like the first, while the table scrolls sideways. */
  readonly isPinned?: boolean;
  /** `null` unless the rows are sorted by this column. */
  readonly order: 'ascending' | 'descending' | null;
}

export interface GridRow {
  /** The record that Enter opens and that the context menu applies to. */
  readonly id: string;
  /** Names the row for screen readers. */
  readonly label: string;
  /** Operations to hide from the context menu. */
  readonly unfit: string;
  readonly tone: Tone;
  readonly isSelected: boolean;
  /** In column order. The first cell is the row header. */
  readonly cells: readonly GridCell[];
}

export interface GridCell {
  readonly line: Line;
  /** The tooltip: the value in full, or why it is unknown. */
  readonly hint: string;
}

/** The controls above a table. */
export interface ToolbarBlock {
  readonly kind: 'toolbar';
  /** Mutually exclusive views of the table. */
  readonly presets: readonly {
    readonly label: string;
    readonly hint: string;
    readonly isSelected: boolean;
    readonly action: PageAction;
  }[];
  readonly filter: FilterField;
  /** The number of rows. Screen readers announce it when it changes. */
  readonly status: string;
  /** Shown after the status. */
  readonly links: Line;
  readonly buttons: readonly ActionButton[];
  readonly menus: readonly ActionMenu[];
  /** Actions on the whole table, shown after those on the selection. */
  readonly tableButtons: readonly ActionButton[];
}
