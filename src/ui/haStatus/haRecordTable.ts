import { compareNatural } from '../../base/text.ts';
import type { TableModel, TablePatch, TableRow } from '../../contract/panels.ts';
import { type StateView, toneRank } from '../../contract/stateView.ts';
import { clusterDisplayName } from '../../domain/fleet/clusterNames.ts';
import type { ClusterEntry, FleetModel } from '../../domain/fleet/fleetModel.ts';
import { compareTableRows, sameTableRow } from '../table/tableRowOrder.ts';
import type { HaRecordTableId } from './haTableIds.ts';
import { emptySentence, tableNotice } from './haTableNotices.ts';
import { tableColumns, tableGroupings, tableKinds, tableRow, tableTitles } from './haTables.ts';

/** Rows of the first message: more than any screen holds, so that the others may follow while these are read. */
const firstRows = 200;
/** Records that are looked at for each later message: what keeps neither side from its other work. */
const laterRows = 1_000;

/** A table of fleet records on the HA status page: its first rows, then the others and what differs, in parts. */
export class HaRecordTable {
  readonly #model: FleetModel;
  readonly id: HaRecordTableId;
  readonly #rows = new Map<string, TableRow>();
  /** Records whose rows are not built yet, or are to be looked at again, in that order. */
  readonly #due = new Set<string>();
  #frame = '';

  constructor(model: FleetModel, table: HaRecordTableId) {
    this.#model = model;
    this.id = table;
  }

  /** Whether {@link patch} has more to look at. */
  get hasMore(): boolean {
    return this.#due.size > 0;
  }

  /** The table with its first rows, the worst. Patches from now on compare with what this returned. */
  whole(clusters: readonly ClusterEntry[], all: boolean): TableModel {
    const table = this.id;
    this.#rows.clear();
    this.#due.clear();
    for (const id of this.#worstFirst(clusters)) this.#due.add(id);
    const { upserted } = this.#build(new Map(clusters.map((entry) => [entry.id, entry])), firstRows);
    const frame = this.#frameOf(clusters);
    this.#frame = JSON.stringify(frame);
    return {
      id: table,
      title: tableTitles[table],
      columns: tableColumns(table, all),
      rows: upserted.sort(compareTableRows),
      groupings: tableGroupings(table, all),
      ...frame,
    };
  }

  /** Has the row of a record looked at with the next patches. */
  touch(id: string, isShown: boolean): void {
    if (isShown || this.#rows.has(id)) this.#due.add(id);
    else this.#due.delete(id);
  }

  /** The next rows that differ from what was sent; `null` when the table would look the same. */
  patch(clusters: ReadonlyMap<string, ClusterEntry>): TablePatch | null {
    const { upserted, removed } = this.#build(clusters, laterRows);
    const frame = this.#frameOf([...clusters.values()]);
    const frameText = JSON.stringify(frame);
    if (upserted.length === 0 && removed.length === 0 && this.#frame === frameText) return null;
    this.#frame = frameText;
    return { upserted, removed, ...frame };
  }

  #build(
    clusters: ReadonlyMap<string, ClusterEntry>,
    count: number,
  ): { readonly upserted: TableRow[]; readonly removed: string[] } {
    const upserted: TableRow[] = [];
    const removed: string[] = [];
    const names = new Map<string, string>();
    for (const id of [...this.#due].slice(0, count)) {
      this.#due.delete(id);
      const clusterId = this.#model.clusterIdOf(id);
      const entry = clusterId === undefined ? undefined : clusters.get(clusterId);
      const before = this.#rows.get(id);
      if (entry === undefined) {
        if (this.#rows.delete(id)) removed.push(id);
        continue;
      }
      const name = names.get(entry.id) ?? clusterDisplayName(this.#model, entry);
      names.set(entry.id, name);
      const row = tableRow(this.#model, this.id, id, entry, name);
      if (row === undefined || (before !== undefined && sameTableRow(before, row))) continue;
      this.#rows.set(id, row);
      upserted.push(row);
    }
    return { upserted, removed };
  }

  /** Records of the table as a reader needs them: problems first, then in the order in which the page shows them. */
  #worstFirst(clusters: readonly ClusterEntry[]): string[] {
    const model = this.#model;
    const rankOf = (state: StateView | undefined): number => toneRank[state?.tone ?? 'unknown'];
    return clusters
      .flatMap((entry) => [...model.index(entry.id).ids[tableKinds[this.id]]])
      .map((id) => {
        const isProblem = rankOf(model.judgement(id)?.state) >= toneRank.warn;
        return { id, rank: rankOf(model.state(id)) + (isProblem ? 100 : 0) };
      })
      .sort((a, b) => b.rank - a.rank || compareNatural(a.id, b.id))
      .map(({ id }) => id);
  }

  #frameOf(clusters: readonly ClusterEntry[]): Pick<TableModel, 'empty' | 'notice' | 'awaited'> {
    const awaited = [...this.#due].filter((id) => !this.#rows.has(id)).length;
    return {
      empty: emptySentence(this.id, clusters),
      notice: tableNotice(this.#model, this.id, clusters),
      ...(awaited === 0 ? {} : { awaited }),
    };
  }
}
