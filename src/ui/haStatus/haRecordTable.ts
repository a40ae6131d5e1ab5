import { compareNatural } from '../../base/text.ts';
import type { TableModel, TablePatch, TableRow } from '../../contract/pages/pageElements.ts';
import { type StateView, toneRank } from '../../contract/stateView.ts';
import { displayedHealth, displayedState } from '../../domain/effective/displayedState.ts';
import type { FleetModel } from '../../domain/fleet/fleetModel.ts';
import type { TableSource } from '../pages/pageController.ts';
import { compareTableRows, sameTableRow } from '../table/tableRowOrder.ts';
import type { HaRecordTableId } from './haTableIds.ts';
import { emptyTableText, tableNotice } from './haTableNotices.ts';
import { tableColumns, tableGroupings, tableKinds, tableRow, tableTitles } from './haTables.ts';

/** The live table of nodes, resources, rules or groups on the HA tab. */

/** The number of rows in the first message: more than fit on a screen, so that the rest can follow later. */
const initialRowCount = 200;
/** The number of records processed per patch, small enough to keep the extension and the webview responsive. */
const rowsPerPatch = 1_000;

/**
 * A table of fleet records on the HA tab. It sends its first rows at once, and the remaining rows and all
 * changes in batches.
 */
export class HaRecordTable implements TableSource {
  readonly #model: FleetModel;
  readonly #clusterId: string;
  readonly id: HaRecordTableId;
  readonly #rows = new Map<string, TableRow>();
  /** The queue of records whose rows still have to be built or rebuilt. */
  readonly #pending = new Set<string>();
  #metadataJson = '';

  constructor(model: FleetModel, clusterId: string, table: HaRecordTableId) {
    this.#model = model;
    this.#clusterId = clusterId;
    this.id = table;
  }

  /** Whether {@link patch} has more records to process. */
  hasMore(): boolean {
    return this.#pending.size > 0;
  }

  /** Returns the table with its first rows, most severe first. This becomes the baseline for later patches. */
  fullTable(): TableModel {
    const table = this.id;
    this.#rows.clear();
    this.#pending.clear();
    for (const id of this.#idsBySeverity()) this.#pending.add(id);
    const { upserted } = this.#build(initialRowCount);
    const metadata = this.#metadata();
    this.#metadataJson = JSON.stringify(metadata);
    return {
      id: table,
      title: tableTitles[table],
      columns: tableColumns[table].filter(
        ({ id }) =>
          id !== 'watchdog' || this.#model.cluster(this.#clusterId)?.fencing.state !== 'unsupported',
      ),
      rows: upserted.sort(compareTableRows),
      groupings: tableGroupings(table),
      ...metadata,
    };
  }

  /** Queues a record so that a later patch rebuilds its row. */
  invalidate(id: string): void {
    if (this.#model.clusterIdOf(id) === this.#clusterId || this.#rows.has(id)) this.#pending.add(id);
    else this.#pending.delete(id);
  }

  /** Returns the next batch of changed rows, or `null` if nothing changed. */
  patch(): TablePatch | null {
    const { upserted, removed } = this.#build(rowsPerPatch);
    const metadata = this.#metadata();
    const metadataJson = JSON.stringify(metadata);
    if (upserted.length === 0 && removed.length === 0 && this.#metadataJson === metadataJson) return null;
    this.#metadataJson = metadataJson;
    return { upserted, removed, ...metadata };
  }

  #build(count: number): { readonly upserted: TableRow[]; readonly removed: string[] } {
    const upserted: TableRow[] = [];
    const removed: string[] = [];
    for (const id of [...this.#pending].slice(0, count)) {
      this.#pending.delete(id);
      const entry = this.#model.entryOf(id);
      const previousRow = this.#rows.get(id);
      if (entry === undefined) {
        if (this.#rows.delete(id)) removed.push(id);
        continue;
      }
      const row = tableRow(this.#model, this.id, id, entry);
      if (row === undefined || (previousRow !== undefined && sameTableRow(previousRow, row))) continue;
      this.#rows.set(id, row);
      upserted.push(row);
    }
    return { upserted, removed };
  }

  /** Returns the table's record ids with problems first, and otherwise in display order. */
  #idsBySeverity(): string[] {
    const model = this.#model;
    const rankOf = (state: StateView | undefined): number => toneRank[state?.tone ?? 'unknown'];
    return [...model.index(this.#clusterId).ids[tableKinds[this.id]]]
      .map((id) => {
        const isProblem = rankOf(displayedHealth(model, id)?.state) >= toneRank.warn;
        return { id, rank: rankOf(displayedState(model, id)) + (isProblem ? 100 : 0) };
      })
      .sort((a, b) => b.rank - a.rank || compareNatural(a.id, b.id))
      .map(({ id }) => id);
  }

  #metadata(): Pick<TableModel, 'emptyText' | 'notice' | 'pendingRows'> {
    const entry = this.#model.clusterEntry(this.#clusterId);
    const pendingRows = [...this.#pending].filter((id) => !this.#rows.has(id)).length;
    return {
      emptyText: emptyTableText(this.id, entry),
      notice: entry === undefined ? null : tableNotice(this.#model, this.id, entry),
      ...(pendingRows === 0 ? {} : { pendingRows }),
    };
  }
}
