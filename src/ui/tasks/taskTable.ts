import { formatAge } from '../../base/format.ts';
import { plainText } from '../../base/text.ts';
import type { FailedTask, FailedTasks } from '../../contract/model/failedTasks.ts';
import type { FleetError } from '../../contract/model/fleetError.ts';
import type { TableModel, TableRow } from '../../contract/panels.ts';
import { clusterDisplayName, everyCluster } from '../../domain/fleet/clusterNames.ts';
import type { ClusterEntry, FleetModel, ModelConnection } from '../../domain/fleet/fleetModel.ts';
import { toConsoleId } from '../../domain/model/fleetIds.ts';
import { explainFleetError } from '../../domain/text/errorText.ts';
import { guestLabel, nameText } from '../../domain/text/labels.ts';
import { whyHidden } from '../../ha/checks/hiddenParts.ts';
import { taskState, taskWord } from '../guest/guestTasks.ts';
import { stateCell } from '../table/tableCells.ts';
import { momentText } from '../timeline/timeText.ts';

/** What one server said, or why it did not. */
export interface ServerTasks {
  readonly connection: ModelConnection;
  readonly answer: FailedTasks | FleetError;
}

/** Tasks that did not end well, the newest first; a click opens their log. */
export function failedTaskTable(
  model: FleetModel,
  place: string,
  answers: readonly ServerTasks[] | null,
  nowMs: number,
): TableModel {
  const rows = (answers ?? []).flatMap(({ connection, answer }) =>
    'tasks' in answer
      ? answer.tasks.flatMap((task) => {
          const entry = model.clusterEntry(toConsoleId(connection.id, `cluster:${task.cluster}`));
          return entry === undefined ? [] : [taskRow(model, entry, task, nowMs)];
        })
      : [],
  );
  const gaps = (answers ?? []).flatMap((server) => gapsOf(model, place, server));
  return {
    id: 'tasks',
    title: 'Tasks',
    columns: [
      { id: 'time', title: 'Started', priority: 1 },
      { id: 'task', title: 'Task', priority: 1 },
      { id: 'result', title: 'Result', priority: 1 },
      { id: 'node', title: 'Node', priority: 2 },
      ...(place === everyCluster ? [{ id: 'cluster', title: 'Cluster', priority: 2 } as const] : []),
      { id: 'took', title: 'Took', priority: 3, align: 'end' },
      { id: 'user', title: 'User', priority: 3 },
    ],
    rows,
    empty:
      answers === null
        ? 'Asking the nodes…'
        : gaps.length === 0
          ? 'No task failed in this period.'
          : 'No failed task is known, but not every node answered.',
    notice: gaps.length === 0 ? null : gaps.join(' '),
    sortedBy: 'time',
    groupings: [
      { key: 'task', label: 'task' },
      { key: 'node', label: 'node' },
      ...(place === everyCluster ? [{ key: 'cluster', label: 'cluster' }] : []),
    ],
  };
}

function taskRow(model: FleetModel, entry: ClusterEntry, task: FailedTask, nowMs: number): TableRow {
  const offsetMs = model.clockOffsetMs(entry.connection.id);
  const startMs = (task.startS ?? 0) * 1000 + offsetMs;
  const state = taskState(task, offsetMs);
  const guestId = task.vmid === null ? null : model.guestId(entry.id, task.vmid);
  const guest = guestId === null ? undefined : model.guest(guestId);
  const subject = guest === undefined ? (task.vmid === null ? '' : ` ${task.vmid}`) : ` ${guestLabel(guest)}`;
  const what = `${taskWord(task.type)}${subject}`;
  const cluster = clusterDisplayName(model, entry);
  const node = nameText(task.node ?? 'not reported');
  const user = plainText(task.user ?? '', 80);
  return {
    id: `task:${entry.connection.id}.${task.upid}`,
    about: guest === undefined ? null : guestId,
    tone: state.tone,
    groups: { task: taskWord(task.type), node, cluster },
    cells: {
      time: { text: momentText(startMs, nowMs), sort: startMs },
      task: { text: what },
      result: stateCell(state),
      node: { text: node },
      cluster: { text: cluster },
      took: task.endS === null ? { text: '' } : { text: formatAge((task.endS - (task.startS ?? 0)) * 1000) },
      user: { text: user },
    },
    open: { kind: 'taskLog', id: entry.id, upid: task.upid },
    problem: state.tone === 'fail' || state.tone === 'warn',
    haystack: [what, state.label, node, cluster, user].join(' ').toLowerCase(),
  };
}

/** Why tasks may be missing, a sentence each. */
function gapsOf(model: FleetModel, place: string, { connection, answer }: ServerTasks): string[] {
  const nameOf = (key: string): string => {
    const entry = model.clusterEntry(toConsoleId(connection.id, `cluster:${key}`));
    return entry === undefined ? nameText(key) : clusterDisplayName(model, entry);
  };
  const why = (error: FleetError): string =>
    explainFleetError(error, { connectionName: connection.name, clusterName: '' }).what;
  if (!('tasks' in answer)) return [`Tasks of ${nameText(connection.name)} are missing: ${why(answer)}`];
  const hidden = model
    .clustersOf(connection.id)
    .filter(({ id }) => place === everyCluster || id === model.clusterIdOf(place))
    .flatMap(({ record }) => whyHidden(record, 'load') ?? []);
  return [
    ...answer.unread.map(
      ({ cluster, node, error }) =>
        `Tasks of ${node === null ? '' : `${nameText(node)} in `}${nameOf(cluster)} are missing: ${plainText(error.message, 200).replace(/\.$/, '')}.`,
    ),
    ...answer.cut.map(
      ({ cluster, node }) => `Only the newest tasks of ${nameText(node)} in ${nameOf(cluster)} are listed.`,
    ),
    ...new Set(hidden),
  ];
}
