import type { TableModel, TablePatch, TableRow } from '../../contract/panels.ts';
import type { TableSource } from '../pages/consolePage.ts';
import { sameTableRow } from './tableRowOrder.ts';

/** A table source that rebuilds all rows on each update and compares them to compute a patch. */
export class ListedTable implements TableSource {
  readonly #make: () => TableModel;
  #rows = new Map<string, TableRow>();
  #frame = '';

  constructor(make: () => TableModel) {
    this.#make = make;
  }

  hasMore(): boolean {
    return false;
  }

  whole(): TableModel {
    const table = this.#make();
    this.#take(table);
    return table;
  }

  /** Removed rows no longer match the query, so the patch marks them to be removed without notice. */
  patch(): TablePatch | null {
    const before = { rows: this.#rows, frame: this.#frame };
    const table = this.#make();
    this.#take(table);
    const upserted = table.rows.filter((row) => {
      const known = before.rows.get(row.id);
      return known === undefined || !sameTableRow(known, row);
    });
    const removed = [...before.rows.keys()].filter((id) => !this.#rows.has(id));
    if (upserted.length === 0 && removed.length === 0 && before.frame === this.#frame) return null;
    return { upserted, removed, deferRemoval: true, empty: table.empty, notice: table.notice };
  }

  #take({ rows, empty, notice }: TableModel): void {
    this.#rows = new Map(rows.map((row) => [row.id, row]));
    this.#frame = JSON.stringify([empty, notice]);
  }
}
