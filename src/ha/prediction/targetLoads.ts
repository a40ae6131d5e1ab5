import { compareNatural } from '../../base/text.ts';
import type { Guest } from '../../contract/model/guests/guest.ts';
import type { ClusterNode } from '../../contract/model/node.ts';
import { usedMemoryBytes } from '../../contract/model/nodeMemory.ts';
import type { ResourceOutcome, TargetNode } from '../../contract/model/whatIf.ts';
import { expectedMemoryBytes } from '../localResources/expectedMemory.ts';
import { failoverStepMessages } from './failoverStepMessages.ts';
import { hasMemoryShortage } from './memoryShortage.ts';

/** Predicts the load of the remaining nodes after resources have moved. */

/** The total load of the guests that move to a node. A value is NaN if an input was not reported. */
interface IncomingLoad {
  readonly count: number;
  readonly memoryBytes: number;
  readonly cores: number;
}

const noIncomingLoad: IncomingLoad = { count: 0, memoryBytes: 0, cores: 0 };

/**
 * Returns the remaining nodes with their predicted memory and CPU load. A value is `null` if an input was not
 * reported, or if a resource with an unknown target could arrive.
 *
 * @param guestOf returns the guest of an HA resource.
 * @param offline names of the nodes that will be offline.
 */
export function predictTargetLoads(
  nodes: readonly ClusterNode[],
  guestOf: (sid: string) => Guest | undefined,
  offline: ReadonlySet<string>,
  outcomes: readonly ResourceOutcome[],
): TargetNode[] {
  const incomingLoads = new Map<string, IncomingLoad>();
  for (const { sid, to, outcome } of outcomes) {
    if (to === null || outcome === 'fails' || outcome === 'reassigned') continue;
    const guest = guestOf(sid);
    const { count, memoryBytes, cores } = incomingLoads.get(to) ?? noIncomingLoad;
    incomingLoads.set(to, {
      count: count + 1,
      memoryBytes: memoryBytes + ((guest && expectedMemoryBytes(guest)) ?? Number.NaN),
      cores: cores + (guest?.cpuRatio ?? Number.NaN) * (guest?.maxCpu ?? Number.NaN),
    });
  }
  // A resource without a known target could move to any node.
  const hasUnknownTargets = outcomes.some(({ outcome, to }) => outcome === 'unknown' && to === null);
  return nodes
    .filter(({ name, online }) => online === true && !offline.has(name))
    .sort((a, b) => compareNatural(a.name, b.name))
    .map((node) => {
      const { name, maxMemoryBytes, cpuRatio, maxCpu } = node;
      const memoryBytes = usedMemoryBytes(node);
      const { count, ...added } = incomingLoads.get(name) ?? noIncomingLoad;
      const target: TargetNode = {
        node: name,
        incomingCount: count,
        beforeBytes: memoryBytes,
        afterBytes: finiteOrNull((memoryBytes ?? Number.NaN) + added.memoryBytes),
        maxBytes: maxMemoryBytes,
        cpuBefore: cpuRatio,
        cpuAfter: finiteOrNull((cpuRatio ?? Number.NaN) + added.cores / (maxCpu ?? Number.NaN)),
      };
      // A known memory shortage is still reported, because additional guests can only make it worse.
      return hasUnknownTargets && !hasMemoryShortage(target)
        ? { ...target, incomingCount: null, afterBytes: null, cpuAfter: null }
        : target;
    });
}

function finiteOrNull(value: number): number | null {
  return Number.isFinite(value) ? value : null;
}

/** Returns the warning for a node that will run out of memory. */
export function lowMemoryWarning(node: string): string {
  return failoverStepMessages.insufficientMemory({ node });
}
