import type { TableModel, TablePatch, TableRow } from '../../contract/pages/pageElements.ts';
import type { TableSource } from '../pages/pageController.ts';
import { sameTableRow } from './tableRowOrder.ts';

/** A table source that rebuilds all rows on each update and compares them to compute a patch. */
export class DiffedTable implements TableSource {
  readonly #build: () => TableModel;
  #rows = new Map<string, TableRow>();
  #metadataJson = '';

  constructor(build: () => TableModel) {
    this.#build = build;
  }

  hasMore(): boolean {
    return false;
  }

  fullTable(): TableModel {
    const table = this.#build();
    this.#saveBaseline(table);
    return table;
  }

  /**
   * Returns the changes since the last call. Removed rows only stopped matching the query, so they are not shown as
   * deleted.
   */
  patch(): TablePatch | null {
    const before = { rows: this.#rows, metadataJson: this.#metadataJson };
    const table = this.#build();
    this.#saveBaseline(table);
    const upserted = table.rows.filter((row) => {
      const previous = before.rows.get(row.id);
      return previous === undefined || !sameTableRow(previous, row);
    });
    const removed = [...before.rows.keys()].filter((id) => !this.#rows.has(id));
    if (upserted.length === 0 && removed.length === 0 && before.metadataJson === this.#metadataJson)
      return null;
    return { upserted, removed, deferRemoval: true, emptyText: table.emptyText, notice: table.notice };
  }

  #saveBaseline({ rows, emptyText, notice }: TableModel): void {
    this.#rows = new Map(rows.map((row) => [row.id, row]));
    this.#metadataJson = JSON.stringify([emptyText, notice]);
  }
}
