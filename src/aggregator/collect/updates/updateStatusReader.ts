import type { Clock } from '../../../base/clock.ts';
import { forEachBounded } from '../../../base/forEachBounded.ts';
import type { Logger } from '../../../base/logger.ts';
import { compareNatural } from '../../../base/text.ts';
import { waitWithTimeout } from '../../../base/waitWithTimeout.ts';
import { fleetError } from '../../../contract/model/createFleetError.ts';
import type { FleetRecords } from '../../../contract/model/fleet.ts';
import type { FleetError } from '../../../contract/model/fleetError.ts';
import type { ClusterNode } from '../../../contract/model/node.ts';
import type { ClusterUpdates, FleetUpdates, NodeUpdates } from '../../../contract/model/updateStatus.ts';
import { bootTimeOf } from '../../../domain/states/nodeStates.ts';
import { type KernelObservationStore, withPinnedKernel } from '../../store/records/pinnedKernel.ts';
import { collectMessages } from '../collectMessages.ts';
import type { FleetCollector } from '../collector.ts';
import { detailReadMessages } from '../detailReadMessages.ts';
import type { ReadBudget } from '../polling/readBudget.ts';
import { readNodeUpdates, unknownNodeUpdates } from './nodeUpdates.ts';

/** Reads and caches the update status of a cluster's nodes. */

/** How long a request waits for Proxmox. Data that arrives later is included in the next response. */
const timeoutMs = 4_000;
/** A node whose read failed is read again after this long. */
const retryMs = 15_000;
/** How many nodes are read at once. It is low because all requests go through the node that also serves the polls. */
const concurrentNodes = 2;

export interface UpdateStatusOptions {
  readonly collector: Pick<FleetCollector, 'records' | 'apiClient'>;
  readonly kernels: KernelObservationStore;
  readonly clock: Clock;
  readonly logger: Logger;
}

interface ClusterCache {
  readonly nodes: Map<string, NodeUpdates>;
  loading: Promise<void> | null;
}

/** Reads the update status of nodes on request, and caches it. It sends nothing in the background. */
export class UpdateStatusReader {
  readonly #options: UpdateStatusOptions;
  readonly #clusters = new Map<string, ClusterCache>();

  constructor(options: UpdateStatusOptions) {
    this.#options = options;
  }

  /** Returns the status of these clusters, after reading the nodes whose status is too old. Never rejects. */
  async read(keys: readonly string[], maxAgeMs: number, budget?: ReadBudget): Promise<FleetUpdates> {
    const { collector, clock } = this.#options;
    for (const key of this.#clusters.keys())
      if (collector.apiClient(key) === null) this.#clusters.delete(key);
    await waitWithTimeout(
      Promise.all(keys.map((key) => this.#load(key, maxAgeMs, budget))),
      clock,
      timeoutMs,
    );
    return { serverTimeMs: clock.now(), clusters: keys.flatMap((key) => this.#getClusterStatus(key) ?? []) };
  }

  #load(key: string, maxAgeMs: number, budget: ReadBudget | undefined): Promise<void> {
    const cache = this.#clusters.get(key) ?? { nodes: new Map(), loading: null };
    this.#clusters.set(key, cache);
    cache.loading ??= this.#readDueNodes(key, cache.nodes, maxAgeMs, budget).finally(() => {
      cache.loading = null;
    });
    return cache.loading;
  }

  async #readDueNodes(
    key: string,
    cached: ClusterCache['nodes'],
    maxAgeMs: number,
    budget: ReadBudget | undefined,
  ): Promise<void> {
    const { collector, kernels, clock, logger } = this.#options;
    const client = collector.apiClient(key);
    const records = collector.records(key);
    if (client === null || records === null || clusterError(records) !== null) return;
    // pveproxy would wait 30 seconds for an offline node.
    const due = records.nodes.filter(
      (node) => node.online !== false && isDue(node, cached.get(node.name), clock.now(), maxAgeMs),
    );
    const readAtMs = ({ name }: ClusterNode): number => cached.get(name)?.readAtMs ?? 0;
    const selected = budget?.take(due.sort((a, b) => readAtMs(a) - readAtMs(b))) ?? due;
    await forEachBounded(selected, concurrentNodes, async ({ name }) => {
      const status = await readNodeUpdates(client.get, name, clock);
      cached.set(
        name,
        await withPinnedKernel(kernels, key, status).catch((error: unknown) => {
          logger.warn('cannot check for a pinned kernel', { cluster: key, node: name, error });
          return status;
        }),
      );
    });
  }

  #getClusterStatus(key: string): ClusterUpdates | null {
    const records = this.#options.collector.records(key);
    const cache = this.#clusters.get(key);
    if (records === null || cache === undefined) return null;
    const error = clusterError(records);
    const nodes = records.nodes
      .map((node) => {
        const status = cache.nodes.get(node.name);
        const problem = error ?? offlineError(node);
        if (problem === null) return status ?? unknownNodeUpdates(node.name, null);
        // Keep the last known versions. Report the update and reboot status as unknown, because it cannot be verified.
        const { managerVersion = null, runningKernel = null, readAtMs = null } = status ?? {};
        return { ...unknownNodeUpdates(node.name, problem), managerVersion, runningKernel, readAtMs };
      })
      .sort((a, b) => compareNatural(a.node, b.node));
    return {
      cluster: key,
      error,
      isLoading: cache.loading !== null,
      differences: findVersionDifferences(nodes),
      nodes,
    };
  }
}

function isDue(node: ClusterNode, status: NodeUpdates | undefined, nowMs: number, maxAgeMs: number): boolean {
  if (status?.readAtMs == null) return true;
  const ageMs = Math.abs(nowMs - status.readAtMs);
  const hasRebooted = (bootTimeOf(node, nowMs) ?? 0) > status.readAtMs;
  const hasFailed = status.error !== null || (status.pendingError?.code ?? 'forbidden') !== 'forbidden';
  return hasRebooted || ageMs >= (hasFailed ? Math.min(retryMs, maxAgeMs) : maxAgeMs);
}

function clusterError({ clusters, nodes }: FleetRecords): FleetError | null {
  const error = clusters[0]?.freshness.error ?? null;
  return (
    error ?? (nodes.length === 0 ? fleetError('nodeUnreachable', detailReadMessages.nodesUnknown()) : null)
  );
}

function offlineError({ name, online, offlineSinceMs }: ClusterNode): FleetError | null {
  return online === false
    ? fleetError('nodeUnreachable', collectMessages.nodeOffline({ node: name }), { sinceMs: offlineSinceMs })
    : null;
}

function findVersionDifferences(nodes: readonly NodeUpdates[]): ClusterUpdates['differences'] {
  const versionsOf = (field: 'managerVersion' | 'runningKernel'): string[] =>
    [...new Set(nodes.flatMap((node) => node[field] ?? []))].sort((a, b) => compareNatural(b, a));
  return [
    { component: 'manager' as const, versions: versionsOf('managerVersion') },
    { component: 'kernel' as const, versions: versionsOf('runningKernel') },
  ].filter(({ versions }) => versions.length > 1);
}
