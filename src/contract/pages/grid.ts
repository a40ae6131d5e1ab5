import type { ColumnPriority } from './columnPriority.ts';

/**
 * Input events, row limits and column types of the grid, a webview table that loads only its visible rows.
 *
 * The guest table can have 100,000 rows, so the host sorts and filters them in short slices.
 */

/**
 * The inputs of a grid, and their values:
 * - `scroll`: the index of the first row to send and the number of rows, separated by a comma.
 * - `sort`: a column's ID.
 * - `toggle`: the ID of the row to select or deselect.
 * - `selectRange`: the indexes of the row where the selection started and of the row where it ends.
 * - `selectAll`: `true` or `false`.
 * - `freezeOrder`: `true` or `false`. Keeps the rows in place while the pointer or the focus is on them.
 */
export type GridInput = 'scroll' | 'sort' | 'toggle' | 'selectRange' | 'selectAll' | 'freezeOrder';

/** The number of rows that are sent initially, and the maximum that the webview can request. */
export const gridRowLimits = { initial: 32, max: 200 } as const;

export interface GridColumn {
  readonly id: string;
  readonly title: string;
  /** The minimum width. */
  readonly widthEm: number;
  readonly priority: ColumnPriority;
  readonly align?: 'end';
  /** Draws usage bars next to their values, instead of below them. */
  readonly hasRoomForBar?: boolean;
  /** Truncates a long value at its start, for names that differ only at the end. */
  readonly truncatesStart?: boolean;
  /** `null` unless the rows are sorted by this column. */
  readonly order: 'ascending' | 'descending' | null;
}
