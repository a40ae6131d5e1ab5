import type { Clock } from '../../../base/clock.ts';
import { forEachBounded } from '../../../base/forEachBounded.ts';
import { waitWithTimeout } from '../../../base/waitWithTimeout.ts';
import { fleetError } from '../../../contract/model/createFleetError.ts';
import type { FailedTask, FailedTasks } from '../../../contract/model/failedTasks.ts';
import type { FleetRecords } from '../../../contract/model/fleet.ts';
import type { FleetError } from '../../../contract/model/fleetError.ts';
import type { ClusterNode } from '../../../contract/model/node.ts';
import { pveApi } from '../../../pve/api/pveApi.ts';
import type { PveTask } from '../../../pve/tasks.ts';
import { describeTasks } from '../../store/records/taskEvents.ts';
import type { ClusterApiClient } from '../clusterApiClient.ts';
import { collectMessages } from '../collectMessages.ts';
import { detailReadMessages } from '../detailReadMessages.ts';
import { toFleetError } from '../toFleetError.ts';

/** Reads the newest Proxmox tasks from the nodes of a cluster. */

/** How many of a node's newest tasks are returned, and how many nodes are queried concurrently. */
const tasksPerNode = 100;
const inFlightLimit = 4;

/** Nodes that take longer are reported as timed out. */
const timeoutMs = 8_000;

export interface TaskFilter {
  /** Lists only the tasks that failed or had warnings and started at this time or later, in epoch seconds. */
  readonly failedSinceSeconds?: number;
  readonly node: string | undefined;
}

type NodeResult = { readonly tasks: readonly FailedTask[] } | { readonly error: FleetError };

/**
 * Reads the newest tasks of a cluster. It queries each node, because nodes keep weeks of tasks, including those from
 * before the aggregator started. Never rejects. Nodes that do not respond are listed in `unreadableNodes`.
 */
export async function readNodeTasks(
  { key, get }: ClusterApiClient,
  { clusters, nodes }: FleetRecords,
  { failedSinceSeconds, node: nodeFilter }: TaskFilter,
  clock: Clock,
): Promise<Omit<FailedTasks, 'serverTimeMs'>> {
  const queried = nodes.filter(({ name }) => nodeFilter === undefined || name === nodeFilter);
  if (queried.length === 0) {
    const error =
      clusters[0]?.freshness.error ?? fleetError('nodeUnreachable', detailReadMessages.nodesUnknown());
    return {
      tasks: [],
      unreadableNodes: [{ cluster: key, node: nodeFilter ?? null, error }],
      truncatedNodes: [],
    };
  }
  const results = new Map<string, NodeResult>();
  const queryNode = async ({ name, online, offlineSinceMs }: ClusterNode): Promise<NodeResult> => {
    if (online === false)
      return {
        error: fleetError('nodeUnreachable', collectMessages.nodeOffline({ node: name }), {
          sinceMs: offlineSinceMs,
        }),
      };
    const filter =
      failedSinceSeconds === undefined ? { source: 'all' } : { errors: 1, since: failedSinceSeconds };
    try {
      const rows = await pveApi.nodeTasks.readAll(get, { ...filter, node: name, limit: tasksPerNode });
      return { tasks: toTasks(key, rows) };
    } catch (error) {
      return { error: toFleetError(error, clock.now(), null) };
    }
  };
  const work = forEachBounded(queried, inFlightLimit, async (node) => {
    results.set(node.name, await queryNode(node));
  });
  await waitWithTimeout(work, clock, timeoutMs);
  const timedOut: NodeResult = {
    error: fleetError('timeout', detailReadMessages.timedOut({ seconds: timeoutMs / 1000 })),
  };
  const nodeResults = queried.map(({ name }) => ({
    cluster: key,
    node: name,
    result: results.get(name) ?? timedOut,
  }));
  return {
    tasks: nodeResults.flatMap(({ result }) => ('tasks' in result ? result.tasks : [])),
    unreadableNodes: nodeResults.flatMap(({ result, ...location }) =>
      'error' in result ? [{ ...location, error: result.error }] : [],
    ),
    truncatedNodes: nodeResults.flatMap(({ result, ...location }) =>
      'tasks' in result && result.tasks.length >= tasksPerNode ? [location] : [],
    ),
  };
}

function toTasks(cluster: string, rows: readonly PveTask[]): FailedTask[] {
  return describeTasks(rows).map(({ startMs, endMs, ...task }) => ({
    ...task,
    cluster,
    startSeconds: startMs / 1000,
    endSeconds: endMs === null ? null : endMs / 1000,
  }));
}
