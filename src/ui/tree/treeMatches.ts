import type { FleetModel } from '../../domain/fleet/fleetModel.ts';
import { memberKinds } from '../../domain/model/judgement.ts';
import { partnersOf, rowOf } from './guestPairs.ts';
import { emptyFilter, filterWordList, isFiltering, matchesFilter } from './treeFilter.ts';
import type { TreeFilter } from './treeRow.ts';

/** Which rows stay under the tree's filter, kept up record by record. */
export class TreeMatches {
  readonly #model: FleetModel;
  #filter: TreeFilter = emptyFilter;
  #words: readonly string[] = [];
  /** `null` without a filter. */
  #matching: Set<string> | null = null;

  constructor(model: FleetModel) {
    this.#model = model;
  }

  get filter(): TreeFilter {
    return this.#filter;
  }

  set filter(filter: TreeFilter) {
    this.#filter = filter;
    this.#words = filterWordList(filter);
    this.#matching = isFiltering(filter) ? this.#all() : null;
  }

  get isFiltering(): boolean {
    return this.#matching !== null;
  }

  /** Words of the filter's text. */
  get words(): readonly string[] {
    return this.#words;
  }

  /** How many rows stay; 0 without a filter. */
  get count(): number {
    return this.#matching?.size ?? 0;
  }

  isShown(id: string): boolean {
    return this.#matching === null || this.#matching.has(id);
  }

  /** Looks at a record that changed, came or went, and at the one that shares its row. */
  update(id: string): void {
    if (this.#matching === null) return;
    for (const one of [id, ...partnersOf(id)])
      if (this.#isMatchingRow(one)) this.#matching.add(one);
      else this.#matching.delete(one);
  }

  #isMatchingRow(id: string): boolean {
    const model = this.#model;
    return (
      model.record(id) !== undefined &&
      rowOf(model, id) === id &&
      matchesFilter(model, id, this.#filter, this.#words)
    );
  }

  #all(): Set<string> {
    const matching = new Set<string>();
    for (const { id: clusterId } of this.#model.clusters()) {
      const { ids } = this.#model.index(clusterId);
      for (const kind of memberKinds)
        for (const id of ids[kind]) if (this.#isMatchingRow(id)) matching.add(id);
    }
    return matching;
  }
}
