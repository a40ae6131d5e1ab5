import type { TargetNode } from '../../contract/model/whatIf.ts';

/** Returns whether a node runs out of memory if every incoming VM uses its full allocation. */
export function hasMemoryShortage({ incomingCount, afterBytes, maxBytes }: TargetNode): boolean {
  return (
    incomingCount !== null &&
    incomingCount > 0 &&
    afterBytes !== null &&
    maxBytes !== null &&
    afterBytes > maxBytes
  );
}
