import { formatBytes, formatPercent } from '../../base/format.ts';
import type { ClusterNode } from '../../contract/model/node.ts';
import type { UsageLevels } from '../../contract/model/thresholds.ts';
import { levelsOf } from '../../contract/model/usageLevel.ts';
import type { TargetNode } from '../../contract/model/whatIf.ts';
import type { MapMemory } from '../../contract/pages/clusterMap.ts';
import type { ClusterEntry, FleetModel } from '../../domain/fleet/fleetModel.ts';
import { isNodeOffline } from '../../domain/states/nodeStates.ts';
import { nodeMemoryTone, usageTone } from '../pages/usageSpans.ts';
import { commonMessages } from '../text/commonMessages.ts';
import type { NodeChange } from './mapChanges.ts';
import { mapMessages as messages } from './mapMessages.ts';

const unknownMemory: MapMemory = {
  text: messages.memoryUnknown(),
  hint: commonMessages.unknown(),
  usedRatio: null,
  addedRatio: 0,
  tone: null,
};

/** Returns the memory bar of a node, or `null` if the node is not running or is assumed not to. */
export function nodeMemory(
  model: FleetModel,
  { id, record }: ClusterEntry,
  node: ClusterNode,
  change: NodeChange | undefined,
): MapMemory | null {
  if (isNodeOffline(node) === true) return null;
  const levels = levelsOf(node, 'memory', record.thresholds);
  if (change !== undefined)
    return change.load && predictedMemory(change.load, change.added?.memoryBytes ?? 0, levels);
  const { memoryBytes, maxMemoryBytes } = node;
  if (memoryBytes === null || !maxMemoryBytes) return unknownMemory;
  const usedRatio = memoryBytes / maxMemoryBytes;
  const isStale = model.isStale(model.nodeId(id, node.name));
  return {
    text: (isStale ? messages.lastKnownMemory : messages.memory)({ percent: formatPercent(usedRatio) }),
    hint: usedOfTotal(memoryBytes, maxMemoryBytes),
    usedRatio: isStale ? null : usedRatio,
    addedRatio: 0,
    tone: nodeMemoryTone([node], levels),
  };
}

function predictedMemory(load: TargetNode, newGuestBytes: number, levels: UsageLevels): MapMemory {
  const { beforeBytes, maxBytes } = load;
  if (beforeBytes === null || !maxBytes) return unknownMemory;
  const usedRatio = beforeBytes / maxBytes;
  const before = formatPercent(usedRatio);
  if (load.afterBytes === null)
    return { ...unknownMemory, text: messages.memoryChange({ before, after: messages.unknownPercent() }) };
  const afterBytes = load.afterBytes + newGuestBytes;
  const afterRatio = afterBytes / maxBytes;
  const after = formatPercent(afterRatio);
  return {
    text: after === before ? messages.memory({ percent: before }) : messages.memoryChange({ before, after }),
    hint: usedOfTotal(afterBytes, maxBytes),
    usedRatio: Math.min(usedRatio, afterRatio),
    addedRatio: Math.max(0, afterRatio - usedRatio),
    tone: usageTone(afterRatio, levels) === null ? null : 'warn',
  };
}

function usedOfTotal(usedBytes: number, maxBytes: number): string {
  return commonMessages.usedOfTotal({ used: formatBytes(usedBytes), total: formatBytes(maxBytes) });
}
