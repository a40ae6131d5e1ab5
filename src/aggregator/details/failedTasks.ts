import { forEachBounded } from '../../base/boundedWork.ts';
import type { Clock } from '../../base/clock.ts';
import type { FailedTask, FailedTasks } from '../../contract/model/failedTasks.ts';
import type { FleetRecords } from '../../contract/model/fleet.ts';
import type { FleetError } from '../../contract/model/fleetError.ts';
import type { ClusterNode } from '../../contract/model/node.ts';
import { fleetError } from '../../contract/model/plainFleetError.ts';
import type { ClusterPaths } from '../clusterPaths.ts';
import { toFleetError } from '../collect/toFleetError.ts';
import { withLimit } from '../collect/withLimit.ts';
import { toSeenTasks } from '../history/taskEvents.ts';

/** How many tasks of a node are reported, the newest, and how many nodes of a cluster are asked at once. */
const tasksPerNode = 100;
const inFlightLimit = 4;

/** What is not answered by then is reported as such, milliseconds. */
const limitMs = 8_000;

type NodeAnswer = { readonly tasks: readonly FailedTask[] } | { readonly error: FleetError };

/**
 * Tasks of a cluster that did not end well. The nodes themselves are asked, who remember tasks for weeks, whether or not this
 * server ran at that time. Never rejects; a node that does not answer is named.
 */
export async function readFailedTasks(
  { key, get }: ClusterPaths,
  { clusters, nodes }: FleetRecords,
  { sinceS, node: only }: { readonly sinceS: number; readonly node: string | undefined },
  clock: Clock,
): Promise<Omit<FailedTasks, 'serverTimeMs'>> {
  const asked = nodes.filter(({ name }) => only === undefined || name === only);
  if (asked.length === 0) {
    const error = clusters[0]?.freshness.error ?? fleetError('nodeUnreachable', 'Its nodes are not known.');
    return { tasks: [], unread: [{ cluster: key, node: only ?? null, error }], cut: [] };
  }
  const answers = new Map<string, NodeAnswer>();
  const ask = async ({ name, online, lostSinceMs }: ClusterNode): Promise<NodeAnswer> => {
    if (online === false)
      return { error: fleetError('nodeUnreachable', `${name} is offline.`, { sinceMs: lostSinceMs }) };
    const query = `errors=1&since=${sinceS}&limit=${tasksPerNode}`;
    try {
      const rows = await get(`/nodes/${encodeURIComponent(name)}/tasks?${query}`);
      // Anything else would read as "none failed".
      return Array.isArray(rows) ? { tasks: toFailedTasks(key, rows) } : { error: notUnderstood };
    } catch (error) {
      return { error: toFleetError(error, clock.now(), null) };
    }
  };
  const work = forEachBounded(asked, inFlightLimit, async (node) => {
    answers.set(node.name, await ask(node));
  });
  await withLimit(work, clock, limitMs);
  const late: NodeAnswer = { error: fleetError('timeout', `no answer within ${limitMs / 1000} s`) };
  const reported = asked.map(({ name }) => ({ cluster: key, node: name, answer: answers.get(name) ?? late }));
  return {
    tasks: reported.flatMap(({ answer }) => ('tasks' in answer ? answer.tasks : [])),
    unread: reported.flatMap(({ answer, ...place }) =>
      'error' in answer ? [{ ...place, error: answer.error }] : [],
    ),
    cut: reported.flatMap(({ answer, ...place }) =>
      'tasks' in answer && answer.tasks.length >= tasksPerNode ? [place] : [],
    ),
  };
}

const notUnderstood = fleetError('unexpectedShape', 'the answer is no list of tasks');

function toFailedTasks(cluster: string, rows: Parameters<typeof toSeenTasks>[0]): FailedTask[] {
  return toSeenTasks(rows).map(({ startMs, endMs, ...task }) => ({
    ...task,
    cluster,
    startS: startMs / 1000,
    endS: endMs === null ? null : endMs / 1000,
  }));
}
