import { containsWords } from '../../base/matchesWords.ts';
import { toneRank } from '../../contract/stateView.ts';
import { displayedHealth } from '../../domain/effective/displayedState.ts';
import type { FleetModel } from '../../domain/fleet/fleetModel.ts';
import { sidOf } from '../../ha/prediction/guestIds.ts';
import { recordsInRow } from './guestPairs.ts';
import { treeMessages } from './treeMessages.ts';
import type { TreeFilter } from './treeRow.ts';

/** The filter of the Clusters tree. */

/** The tree filter that shows all rows. */
export const emptyFilter: TreeFilter = { text: '', problemsOnly: false, haOnly: false, showTemplates: true };

/** Whether a filter can hide any rows. */
export function isFiltering(filter: TreeFilter): boolean {
  return filter.text.trim() !== '' || filter.problemsOnly || filter.haOnly || !filter.showTemplates;
}

/** Lists the active criteria of a filter: `"db", problems only`. */
function describeFilter(filter: TreeFilter): string {
  return [
    filter.text.trim() === '' ? null : `"${filter.text.trim()}"`,
    filter.problemsOnly ? treeMessages.filterProblems() : null,
    filter.haOnly ? treeMessages.filterHa() : null,
    filter.showTemplates ? null : treeMessages.filterNoTemplates(),
  ]
    .filter((part) => part !== null)
    .join(', ');
}

/** Describes the active filter and the number of matching rows. */
export function filterSummary(filter: TreeFilter, count: number): string {
  return treeMessages.filterSummary({ filter: describeFilter(filter), count });
}

/** Returns the searchable text of a record, in lowercase. */
export function searchTextOf(model: FleetModel, id: string): string {
  const record = model.record(id);
  const clusterId = model.clusterIdOf(id);
  const cluster = clusterId === undefined ? undefined : model.cluster(clusterId);
  if (record === undefined) return '';
  const terms: (string | null)[] = [cluster?.name ?? null];
  if ('name' in record) terms.push(record.name);
  if ('sid' in record) terms.push(record.sid);
  else if ('vmid' in record) terms.push(sidOf(record));
  if ('node' in record) terms.push(record.node);
  if ('tags' in record) terms.push(...record.tags);
  if ('pool' in record) terms.push(record.pool);
  if ('comment' in record) terms.push(record.comment);
  return terms
    .filter((term) => term !== null && term !== '')
    .join('\n')
    .toLowerCase();
}

/** Whether any record of a row passes the filter. All search terms must match. */
export function matchesFilter(
  model: FleetModel,
  id: string,
  filter: TreeFilter,
  terms: readonly string[],
): boolean {
  if (id.startsWith('guest:')) {
    const guest = model.guest(id);
    if (guest === undefined) return false;
    if (!filter.showTemplates && guest.template) return false;
    if (filter.haOnly && guest.haManaged !== 'managed') return false;
  }
  const records = recordsInRow(model, id);
  const isProblem = (recordId: string): boolean =>
    toneRank[displayedHealth(model, recordId)?.state.tone ?? 'neutral'] >= toneRank.warn;
  if (filter.problemsOnly && !records.some(isProblem)) return false;
  if (terms.length === 0) return true;
  const searchText = records.map((recordId) => searchTextOf(model, recordId)).join('\n');
  return containsWords(searchText, terms);
}
