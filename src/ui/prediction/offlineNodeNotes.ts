import { formatNameList } from '../../base/format.ts';
import { nameText } from '../../domain/text/labels.ts';
import type { ClusterSnapshot } from '../../ha/prediction/clusterSnapshot.ts';
import { predictionPageMessages as messages } from './predictionPageMessages.ts';

/** Names the offline nodes that were not selected, because the result would be inexplicable without them. */
export function offlineNodeNotes({ nodes }: ClusterSnapshot, selected: readonly string[]): string[] {
  const names = nodes
    .filter(({ name, online }) => online === false && !selected.includes(name))
    .map(({ name }) => nameText(name));
  return names.length === 0
    ? []
    : [messages.alreadyOffline({ nodes: formatNameList(names, 3), count: names.length })];
}
