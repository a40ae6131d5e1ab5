import { groupBy } from '../../src/base/groupBy.ts';
import { containsWords, filterWords } from '../../src/base/matchesWords.ts';
import type { Cell, TableRow } from '../../src/contract/pages/pageElements.ts';
import { toneRank } from '../../src/contract/stateView.ts';

/** Sorts, filters and groups the rows of a table. */

/** The user's table settings, which are saved across reloads. */
export interface TableLayout {
  readonly sort: string | null;
  readonly descending: boolean;
  readonly filter: string;
  readonly problems: boolean | null;
  readonly group: string | null;
}

export const defaultLayout: TableLayout = {
  sort: null,
  descending: false,
  filter: '',
  problems: null,
  group: null,
};

export interface GroupItem {
  readonly kind: 'group';
  readonly key: string;
  readonly count: number;
}
export interface RowItem {
  readonly kind: 'row';
  readonly row: TableRow;
  /** Nesting level, starting at 0. */
  readonly depth: number;
  /** Whether the row's children are shown, or `null` if it has none. */
  readonly isExpanded: boolean | null;
}
/** A line of the table: a group header or a row. */
export type TableItem = GroupItem | RowItem;

/** Returns an item's ID, or `null` if there is no item. */
export function itemId(item: TableItem): string;
export function itemId(item: TableItem | undefined): string | null;
export function itemId(item: TableItem | undefined): string | null {
  if (item === undefined) return null;
  return item.kind === 'row' ? item.row.id : `group ${item.key}`;
}

/** The sorted top-level rows, and the child rows by parent ID. */
export interface OrderedRows {
  readonly rows: readonly TableRow[];
  readonly childrenByParent: ReadonlyMap<string, readonly TableRow[]>;
  /** Number of top-level rows that have a problem. */
  readonly problems: number;
}

/** Arranges rows in the given order. The result does not depend on the filter, so it is reused while the user types. */
export function orderedRows(order: readonly string[], byId: ReadonlyMap<string, TableRow>): OrderedRows {
  const all = order.flatMap((id) => byId.get(id) ?? []);
  const rows = all.filter(({ parentId }) => parentId === undefined);
  const childrenByParent = groupBy(
    all.filter(({ parentId }) => parentId !== undefined),
    ({ parentId = '' }) => parentId,
  );
  return { rows, childrenByParent, problems: rows.filter(({ hasProblem }) => hasProblem).length };
}

/**
 * Returns the rows that match the filters, in order and under their group headers. Child rows are included if their parent is
 * expanded, or if they match the filter and their parent does not.
 *
 * @param toggled IDs of the rows and groups that the user expanded or collapsed.
 */
export function visibleItems(
  { rows, childrenByParent, problems }: OrderedRows,
  layout: TableLayout,
  toggled: ReadonlySet<string>,
): readonly TableItem[] {
  const terms = filterWords(layout.filter);
  const problemsOnly = layout.problems === true && problems > 0;
  const matches = (row: TableRow): boolean => containsWords(row.searchText, terms);
  const hasMatch = (row: TableRow): boolean =>
    matches(row) || (childrenByParent.get(row.id)?.some(hasMatch) ?? false);
  const items: TableItem[] = [];
  const add = (row: TableRow, depth: number): void => {
    const children = childrenByParent.get(row.id);
    if (children === undefined) {
      items.push({ kind: 'row', row, depth, isExpanded: null });
      return;
    }
    const visibleChildren = !matches(row) ? children.filter(hasMatch) : toggled.has(row.id) ? children : [];
    items.push({ kind: 'row', row, depth, isExpanded: visibleChildren.length > 0 });
    for (const child of visibleChildren) add(child, depth + 1);
  };
  const matchingRows = rows.filter((row) => (!problemsOnly || row.hasProblem) && hasMatch(row));
  const { group } = layout;
  if (group === null) {
    for (const row of matchingRows) add(row, 0);
    return items;
  }
  const groups = groupBy(matchingRows, (row) => row.groups[group] ?? '');
  for (const [key, list] of [...groups].sort(([a], [b]) => collator.compare(a, b))) {
    items.push({ kind: 'group', key, count: list.length });
    if (!toggled.has(`group ${key}`)) for (const row of list) add(row, 0);
  }
  return items;
}

/** Returns whether a row's text has changed. Ages and load are ignored, because they change constantly. */
export function hasTextChanged(before: TableRow, after: TableRow): boolean {
  return Object.entries(after.cells).some(
    ([column, { text, ratio }]) => ratio === undefined && text !== before.cells[column]?.text,
  );
}

/** Sorts by the selected column, or otherwise by severity, and then by ID. */
export function sortedIds(rows: Iterable<TableRow>, layout: TableLayout): string[] {
  const { sort, descending } = layout;
  const direction = descending ? -1 : 1;
  const compare = (a: TableRow, b: TableRow): number => {
    const byColumn =
      sort === null
        ? toneRank[b.tone] - toneRank[a.tone]
        : direction * compareCells(a.cells[sort], b.cells[sort]);
    return byColumn || collator.compare(a.id, b.id);
  };
  return [...rows].sort(compare).map((row) => row.id);
}

const collator = new Intl.Collator('en', { numeric: true });

function compareCells(a: Cell | undefined, b: Cell | undefined): number {
  if (a?.sort !== undefined && b?.sort !== undefined) return a.sort - b.sort;
  return collator.compare(a?.text ?? '', b?.text ?? '');
}
