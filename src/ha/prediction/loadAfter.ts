import { compareNatural } from '../../base/text.ts';
import type { Guest } from '../../contract/model/guest.ts';
import type { ClusterNode } from '../../contract/model/node.ts';
import type { FatedResource, TargetNode } from '../../contract/model/whatIf.ts';

/** What comes to a node: not a number where a figure was not reported. */
interface Arrivals {
  readonly count: number;
  readonly memoryBytes: number;
  readonly cores: number;
}

const nothing: Arrivals = { count: 0, memoryBytes: 0, cores: 0 };

/**
 * Nodes that stay, with memory and processor load of what comes to run there; `null` where a figure was not reported, or where
 * something may come of which nobody knows where it goes.
 *
 * @param guestOf the guest of an HA resource, by its id.
 * @param gone names of nodes that are off then.
 */
export function targetsAfter(
  nodes: readonly ClusterNode[],
  guestOf: (sid: string) => Guest | undefined,
  gone: ReadonlySet<string>,
  fates: readonly FatedResource[],
): TargetNode[] {
  const arriving = new Map<string, Arrivals>();
  for (const { sid, to, fate } of fates) {
    if (to === null || fate === 'fails' || fate === 'takenOver') continue;
    const guest = guestOf(sid);
    const { count, memoryBytes, cores } = arriving.get(to) ?? nothing;
    arriving.set(to, {
      count: count + 1,
      memoryBytes: memoryBytes + (guest?.maxMemoryBytes ?? Number.NaN),
      cores: cores + (guest?.cpuRatio ?? Number.NaN) * (guest?.maxCpu ?? Number.NaN),
    });
  }
  // Whoever has no place yet may come to any of them.
  const isOpen = fates.some(({ fate, to }) => fate === 'unknown' && to === null);
  return nodes
    .filter(({ name, online }) => online === true && !gone.has(name))
    .sort((a, b) => compareNatural(a.name, b.name))
    .map(({ name, memoryBytes, maxMemoryBytes, cpuRatio, maxCpu }) => {
      const { count, ...more } = arriving.get(name) ?? nothing;
      const target: TargetNode = {
        node: name,
        arriving: count,
        beforeBytes: memoryBytes,
        afterBytes: reported((memoryBytes ?? Number.NaN) + more.memoryBytes),
        maxBytes: maxMemoryBytes,
        cpuBefore: cpuRatio,
        cpuAfter: reported((cpuRatio ?? Number.NaN) + more.cores / (maxCpu ?? Number.NaN)),
      };
      // What is too much already stays too much.
      return isOpen && !isShortOfMemory(target)
        ? { ...target, arriving: null, afterBytes: null, cpuAfter: null }
        : target;
    });
}

function reported(figure: number): number | null {
  return Number.isFinite(figure) ? figure : null;
}

/** Whether a node gets short of memory if every guest that comes to it uses its limit. */
export function isShortOfMemory({ arriving, afterBytes, maxBytes }: TargetNode): boolean {
  return (
    arriving !== null && arriving > 0 && afterBytes !== null && maxBytes !== null && afterBytes > maxBytes
  );
}

export function shortOfMemory(node: string): string {
  return `${node} has too little memory if every arriving guest uses its limit.`;
}
