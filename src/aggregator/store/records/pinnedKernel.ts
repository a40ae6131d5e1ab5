import type { NodeUpdates } from '../../../contract/model/updateStatus.ts';

/** Recognizes pinned kernels, which Proxmox does not report. */

/** The tolerance for comparing boot times. They are derived from the uptime, so they vary with the response latency. */
const bootTimeToleranceMs = 30_000;

/** A node that ran an old kernel while a newer one was installed. */
export interface KernelObservation {
  readonly runningKernel: string;
  readonly bootedAtMs: number;
  readonly observedAtMs: number;
  readonly isPinned: boolean;
}

/** Stores one observation per node. */
export interface KernelObservationStore {
  get(cluster: string, node: string): Promise<KernelObservation | null>;
  /** @param observation `null` deletes the stored one. */
  set(cluster: string, node: string, observation: KernelObservation | null): Promise<void>;
}

/** Creates an in-memory repository of observations, for an aggregator without a store. */
export function createInMemoryKernelObservationStore(): KernelObservationStore {
  const observations = new Map<string, KernelObservation | null>();
  return {
    get: async (cluster, node) => observations.get(`${cluster}/${node}`) ?? null,
    set: async (cluster, node, observation) => void observations.set(`${cluster}/${node}`, observation),
  };
}

/**
 * Records a node's status, and returns it with `reboot` set to `pinned` if that applies. A kernel is considered pinned
 * if the node rebooted into it while a newer one was installed. That lasts until the node runs another kernel. Rejects
 * if the store fails.
 */
export async function withPinnedKernel(
  observations: KernelObservationStore,
  cluster: string,
  status: NodeUpdates,
): Promise<NodeUpdates> {
  if (status.reboot === 'unknown') return status;
  const previous = await observations.get(cluster, status.node);
  const next = status.reboot === 'notNeeded' ? null : observe(status, previous);
  if (next !== previous) await observations.set(cluster, status.node, next);
  return next?.isPinned === true ? { ...status, reboot: 'pinned' } : status;
}

function observe(
  { runningKernel, bootedAtMs, readAtMs }: NodeUpdates,
  previous: KernelObservation | null,
): KernelObservation | null {
  if (runningKernel === null || bootedAtMs === null || readAtMs === null) return previous;
  if (previous?.runningKernel !== runningKernel)
    return { runningKernel, bootedAtMs, observedAtMs: readAtMs, isPinned: false };
  const hasRebooted =
    bootedAtMs > previous.bootedAtMs + bootTimeToleranceMs &&
    bootedAtMs > previous.observedAtMs - bootTimeToleranceMs;
  return hasRebooted && !previous.isPinned ? { ...previous, isPinned: true } : previous;
}
