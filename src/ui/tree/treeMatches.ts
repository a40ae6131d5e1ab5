import { filterWords } from '../../base/matchesWords.ts';
import type { FleetModel } from '../../domain/fleet/fleetModel.ts';
import { memberKinds } from '../../domain/model/health.ts';
import { pairedIds, rowOf } from './guestPairs.ts';
import { emptyFilter, isFiltering, matchesFilter } from './treeFilter.ts';
import type { TreeFilter } from './treeRow.ts';

/** The set of rows that match the tree's filter, updated incrementally. */
export class TreeMatches {
  readonly #model: FleetModel;
  #filter: TreeFilter = emptyFilter;
  #terms: readonly string[] = [];
  /** `null` if no filter is active. */
  #matching: Set<string> | null = null;

  constructor(model: FleetModel) {
    this.#model = model;
  }

  get filter(): TreeFilter {
    return this.#filter;
  }

  set filter(filter: TreeFilter) {
    this.#filter = filter;
    this.#terms = filterWords(filter.text);
    this.#matching = isFiltering(filter) ? this.#findAllMatches() : null;
  }

  get isFiltering(): boolean {
    return this.#matching !== null;
  }

  /** The search terms of the filter. */
  get terms(): readonly string[] {
    return this.#terms;
  }

  /** The number of matching rows, or 0 if no filter is active. */
  get count(): number {
    return this.#matching?.size ?? 0;
  }

  isShown(id: string): boolean {
    return this.#matching === null || this.#matching.has(id);
  }

  /** Re-evaluates a record that was changed, added or removed, and the record that shares its row. */
  update(id: string): void {
    if (this.#matching === null) return;
    for (const recordId of [id, ...pairedIds(id)])
      if (this.#isMatchingRow(recordId)) this.#matching.add(recordId);
      else this.#matching.delete(recordId);
  }

  #isMatchingRow(id: string): boolean {
    const model = this.#model;
    return (
      model.record(id) !== undefined &&
      rowOf(model, id) === id &&
      matchesFilter(model, id, this.#filter, this.#terms)
    );
  }

  #findAllMatches(): Set<string> {
    const matching = new Set<string>();
    for (const { id: clusterId } of this.#model.clusters()) {
      const { ids } = this.#model.index(clusterId);
      for (const kind of memberKinds)
        for (const id of ids[kind]) if (this.#isMatchingRow(id)) matching.add(id);
    }
    return matching;
  }
}
