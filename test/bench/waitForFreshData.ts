import { setTimeout as pause } from 'node:timers/promises';
import type { FleetCollector } from '../../src/aggregator/collect/collector.ts';

/**
 * Waits until a cluster has been polled after `sinceMs` through a node other than `exceptNode`, and returns that
 * node.
 */
export async function waitForFreshData(
  collector: Pick<FleetCollector, 'snapshot'>,
  cluster: number,
  sinceMs: number,
  exceptNode: string | null,
): Promise<string> {
  for (;;) {
    const { quorum, freshness } = collector.snapshot().clusters[cluster] ?? {};
    const node = quorum?.respondingNode ?? null;
    if (node !== null && node !== exceptNode && (freshness?.lastSuccessMs ?? 0) > sinceMs) return node;
    await pause(10);
  }
}
