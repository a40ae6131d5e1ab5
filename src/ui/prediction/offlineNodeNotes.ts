import { formatNameList } from '../../base/format.ts';
import { nameText } from '../../domain/text/labels.ts';
import { type ClusterSnapshot, offlineNodeNames } from '../../ha/prediction/clusterSnapshot.ts';
import { predictionPageMessages as messages } from './predictionPageMessages.ts';

/** Builds the note about offline nodes that affect a prediction although the user did not select them. */

/** Returns the `nodes` and `count` parameters for a message that lists nodes. */
export function nodeListParams(names: readonly string[]): { nodes: string; count: number } {
  return { nodes: formatNameList(names.map(nameText), 3), count: names.length };
}

/** Returns a note that lists the unselected nodes that are already offline, because they also affect the result. */
export function offlineNodeNotes(snapshot: ClusterSnapshot, selected: readonly string[]): string[] {
  const names = offlineNodeNames(snapshot).filter((name) => !selected.includes(name));
  return names.length === 0 ? [] : [messages.alreadyOffline(nodeListParams(names))];
}
