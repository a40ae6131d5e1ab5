import type { TableBlock, TableChange } from '../../src/contract/pages/page.ts';
import { loadLayout, saveLayout, sendAction } from '../host.ts';
import { DataTable } from './dataTable.ts';
import { defaultLayout, type TableLayout } from './tableItems.ts';

/** The `<live-table>` element. It receives a full table first, and patches after that. */
export class TableElement extends HTMLElement {
  #table: DataTable | null = null;

  set block(block: TableBlock | TableChange) {
    if (block.kind === 'tableChange') {
      this.#table?.patch(block.patch);
      return;
    }
    const { id, sortedBy, isAscending = false } = block.table;
    const sorted =
      sortedBy === undefined ? null : { ...defaultLayout, sort: sortedBy, descending: !isAscending };
    this.#table ??= new DataTable(this, {
      sendAction,
      layout: parseLayout(loadLayout(id)) ?? sorted,
      onDidChangeLayout: (layout) => saveLayout(id, layout),
    });
    this.#table.setModel(block.table);
  }
}

/** Parses a saved layout, replacing invalid fields with their defaults. */
function parseLayout(value: unknown): TableLayout | null {
  if (typeof value !== 'object' || value === null) return null;
  const stored: Partial<Record<keyof TableLayout, unknown>> = value;
  return {
    sort: typeof stored.sort === 'string' ? stored.sort : null,
    descending: stored.descending === true,
    filter: typeof stored.filter === 'string' ? stored.filter : '',
    problems: typeof stored.problems === 'boolean' ? stored.problems : null,
    group: typeof stored.group === 'string' ? stored.group : null,
  };
}
