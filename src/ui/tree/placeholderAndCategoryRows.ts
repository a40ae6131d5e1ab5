import type { Tone } from '../../contract/stateView.ts';
import type { RowFact } from './rowDescription.ts';
import type { RowTarget, TreeRow } from './treeRow.ts';
import { toRow } from './treeRowParts.ts';

/** Builds the placeholder rows and the category rows of the Clusters tree. */

/** Creates a placeholder row, such as "loading", "empty", "not supported", "failed" or "more". */
export function placeholderRow(
  id: string,
  options: {
    readonly label: string;
    readonly tone: Tone;
    readonly icon: string;
    readonly contextValue?: string;
    readonly clusterName?: string;
    readonly open?: RowTarget;
  },
): TreeRow {
  return toRow({
    id,
    label: options.label,
    facts: [],
    icon: options.icon,
    tone: options.tone,
    isStale: false,
    contextValue: options.contextValue ?? 'row',
    collapsible: 'none',
    kindLabel: '',
    clusterName: options.clusterName ?? null,
    open: options.open ?? null,
  });
}

/** Creates the row of a category or of a group of guests. */
export function categoryRow(
  id: string,
  label: string,
  facts: readonly RowFact[],
  tone: Tone,
  icon: string,
  collapsible: TreeRow['collapsible'],
  isStale: boolean,
  clusterName: string,
): TreeRow {
  return toRow({
    id,
    label,
    facts,
    icon,
    tone,
    isStale,
    contextValue: 'category',
    collapsible,
    kindLabel: '',
    clusterName,
    open: null,
  });
}
