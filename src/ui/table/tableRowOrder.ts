import { compareNatural } from '../../base/text.ts';
import type { TableRow } from '../../contract/pages/pageElements.ts';
import { toneRank } from '../../contract/stateView.ts';

/** The default order of table rows: by tone, then by id. */
export function compareTableRows(a: TableRow, b: TableRow): number {
  return toneRank[b.tone] - toneRank[a.tone] || compareIds(a, b);
}

function compareIds(a: TableRow, b: TableRow): number {
  const bySort = (a.cells.resource?.sort ?? 0) - (b.cells.resource?.sort ?? 0);
  return bySort || compareNatural(a.id, b.id);
}

/** Whether two versions of a row look the same. */
export function sameTableRow(a: TableRow, b: TableRow): boolean {
  if (a.tone !== b.tone || a.hasProblem !== b.hasProblem || a.searchText !== b.searchText) return false;
  if (a.parentId !== b.parentId || a.menuTags !== b.menuTags) return false;
  if (!sameFields(a.groups, b.groups) || JSON.stringify(a.open) !== JSON.stringify(b.open)) return false;
  const keys = Object.keys(a.cells);
  return (
    keys.length === Object.keys(b.cells).length &&
    keys.every((key) => {
      const before = a.cells[key];
      const after = b.cells[key];
      return before !== undefined && after !== undefined && sameFields(before, after);
    })
  );
}

function sameFields(a: object, b: object): boolean {
  const left = Object.entries(a);
  const right: Record<string, unknown> = { ...b };
  return (
    left.length === Object.keys(right).length &&
    left.every(([key, value]) =>
      typeof value === 'object' ? JSON.stringify(value) === JSON.stringify(right[key]) : value === right[key],
    )
  );
}
