import { formatPercent } from '../../base/format.ts';
import type { ClusterNode } from '../../contract/model/node.ts';
import { usedMemoryBytes } from '../../contract/model/nodeMemory.ts';
import type { UsageLevels } from '../../contract/model/thresholds.ts';
import { usageLevel } from '../../contract/model/usageLevel.ts';
import type { Span } from '../../contract/pages/page.ts';
import type { Tone } from '../../contract/stateView.ts';
import type { ClusterEntry, FleetModel } from '../../domain/fleet/fleetModel.ts';
import { isNodeOffline } from '../../domain/states/nodeStates.ts';

/** Builds usage bars and percentages, colored by the alarm thresholds. */

/** Returns the tone of a usage that has reached an alarm threshold, and otherwise `null`. */
export function usageTone(ratio: number, levels: UsageLevels | null): Tone | null {
  const level = levels === null ? null : usageLevel(ratio, levels);
  return level === null ? null : level === 'critical' ? 'fail' : 'warn';
}

/** Returns the tone of the memory usage of nodes. As in the alarms, the reclaimable ZFS cache does not count. */
export function nodeMemoryTone(nodes: readonly ClusterNode[], levels: UsageLevels): Tone | null {
  const used = nodes.reduce((sum, node) => sum + (usedMemoryBytes(node) ?? 0), 0);
  const max = nodes.reduce((sum, node) => sum + (node.maxMemoryBytes ?? 0), 0);
  return max === 0 ? null : usageTone(used / max, levels);
}

/** Returns the tone of the memory usage of a cluster's online nodes. */
export function memoryTone(model: FleetModel, { id, record }: ClusterEntry): Tone | null {
  const nodes = [...model.index(id).ids.node].flatMap((nodeId) => model.node(nodeId) ?? []);
  return nodeMemoryTone(
    nodes.filter((node) => isNodeOffline(node) !== true),
    record.thresholds.memory,
  );
}

/** Returns a usage bar, which is neutral if `tone` is `null`. */
export function usageBar(ratio: number, tone: Tone | null): Span {
  return tone === null ? { meter: ratio } : { meter: ratio, tone };
}

/** Returns a percentage followed by its bar, as the value of a tile. */
export function usageWithBar(ratio: number, tone: Tone | null): Span[] {
  const percent = formatPercent(ratio);
  return [tone === null ? percent : { coloredText: percent, tone }, usageBar(ratio, tone)];
}
