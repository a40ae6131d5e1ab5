/** Decides when a column of any table is hidden. 1 is always shown, and 4 is hidden first. */
export type ColumnPriority = 1 | 2 | 3 | 4;

/**
 * The page width above which the columns of a priority are shown, as in the container queries of `theme.css`. The
 * editor has room for priority 3 in a window of 1280 px, and for priority 4 in one of 1440 px.
 */
export const priorityWidthsEm = { 2: 49, 3: 67, 4: 80 } as const;
