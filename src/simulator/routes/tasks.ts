import { PveError, parameterError } from '../pveError.ts';
import type { Task } from '../world/tasks.ts';
import {
  enumParameter,
  get,
  integerParameter,
  nodeFromPath,
  type Route,
  type RouteContext,
  reply,
} from './route.ts';

/** Routes for task lists, task status and task logs. */

/** The number of tasks per node in the cluster-wide list. */
const tasksPerNode = 25;

export const taskRoutes: readonly Route[] = [
  get('/cluster/tasks', null, (context) => {
    const { view } = context;
    const rows = view.nodes
      .filter((node) => view.hasStatsFor(node))
      .flatMap((node) =>
        view.cluster.tasks
          .listByNode(node.name)
          // Proxmox strips the token name from the task's user, so a token needs Sys.Audit to see its own tasks.
          .filter(
            (task) => task.user.split('!')[0] === context.user || context.hasPrivilege('/', 'Sys.Audit'),
          )
          .slice(0, tasksPerNode)
          .map((task) => {
            const { pid, pstart: _pstart, ...row } = taskRow(task);
            return { ...row, ...(task.endtime === undefined ? { pid } : { saved: '1' }) };
          }),
      );
    return reply(rows);
  }),
  get('/cluster/log', null, (context) => {
    const rows = context.view.cluster.tasks.clusterLog
      .filter(({ user }) => user === context.user || context.hasPrivilege('/', 'Sys.Syslog'))
      .slice(0, integerParameter(context.query, 'max', 50));
    return reply(rows.map((row) => ({ ...row, tag: 'pvedaemon', id: `${row.uid}:${row.node}` })));
  }),
  get('/nodes/{node}/tasks', null, (context) => {
    const { query, view } = context;
    const source = enumParameter(query, 'source', ['archive', 'active', 'all']) ?? 'archive';
    const limit = integerParameter(query, 'limit', 50);
    const start = integerParameter(query, 'start', 0);
    const since = integerParameter(query, 'since', 0);
    const until = integerParameter(query, 'until', Number.MAX_SAFE_INTEGER);
    const vmid = query.get('vmid');
    if (vmid !== null) integerParameter(query, 'vmid', 0, 100);
    const type = query.get('typefilter');
    const onlyErrors = query.get('errors') === '1';
    const matching = view.cluster.tasks.listByNode(nodeFromPath(context).name).filter((task) => {
      if (!canView(context, task, `/nodes/${task.node}`)) return false;
      if (source !== 'all' && (task.endtime === undefined) !== (source === 'active')) return false;
      if (vmid !== null && task.id !== vmid) return false;
      if (type !== null && task.type !== type) return false;
      if (onlyErrors && (task.status === undefined || task.status === 'OK')) return false;
      return task.starttime >= since && task.starttime <= until;
    });
    const rows = matching
      .slice(start, limit === 0 ? undefined : start + limit)
      .map((task) => (task.endtime === undefined ? activeRow(task) : taskRow(task)));
    return { data: rows, total: matching.length };
  }),
  get('/nodes/{node}/tasks/{upid}', null, (context) => {
    taskFromPath(context);
    return reply([{ name: 'log' }, { name: 'status' }]);
  }),
  get('/nodes/{node}/tasks/{upid}/status', null, (context) => {
    const { endtime, status, ...task } = taskRow(taskFromPath(context));
    return reply({
      ...task,
      status: endtime === undefined ? 'running' : 'stopped',
      ...(status === undefined ? {} : { exitstatus: status }),
    });
  }),
  get('/nodes/{node}/tasks/{upid}/log', null, (context) => {
    const task = taskFromPath(context);
    const start = integerParameter(context.query, 'start', 0);
    const limit = integerParameter(context.query, 'limit', 50);
    const texts = task.log.length === 0 ? ['no content'] : task.log;
    const lines = texts.map((text, index) => ({ n: index + 1, t: text }));
    return { data: lines.slice(start, limit === 0 ? undefined : start + limit), total: lines.length };
  }),
];

/** Returns a task's list row, with the token name separated from the user. */
function taskRow({ log: _log, warnings: _warnings, ...task }: Task): Record<string, unknown> {
  const [user, tokenid] = task.user.split('!');
  return { ...task, user, ...(tokenid === undefined ? {} : { tokenid }) };
}

/** Returns the row of a running task, where the user still includes the token name. */
function activeRow({ log: _log, warnings: _warnings, ...task }: Task): Record<string, unknown> {
  return { ...task, status: 'RUNNING', saved: '0' };
}

/** Whether the caller may see a task: its own, or any with Sys.Audit. */
function canView({ user, hasPrivilege }: RouteContext, task: Task, path: string): boolean {
  return task.user === user || task.user.startsWith(`${user}!`) || hasPrivilege(path, 'Sys.Audit');
}

/** The task named in the path, which must have run on the node named in the path. */
export function taskFromPath(context: RouteContext): Task {
  const upid = context.parameters.upid ?? '';
  if (!/^UPID:[^:]+:[0-9A-F]{8}:[0-9A-F]{8,9}:[0-9A-F]{8}:[^:]+:[^:]*:[^:]+:$/.test(upid)) {
    throw parameterError({ upid: `unable to parse worker upid '${upid}'` });
  }
  const task = context.view.cluster.tasks.byUpid(upid);
  if (task === undefined || task.node !== nodeFromPath(context).name)
    throw parameterError({ upid: 'no such task' });
  if (!canView(context, task, `/nodes/${task.node}`))
    throw new PveError(403, `Permission check failed (/nodes/${task.node}, Sys.Audit)\n`);
  return task;
}
