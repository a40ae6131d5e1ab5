import { formatAge, formatNameList } from '../../base/format.ts';
import { plainText } from '../../base/text.ts';
import { guestLabel } from '../../contract/guestName.ts';
import type { FailedTask, FailedTasks } from '../../contract/model/failedTasks.ts';
import type { FleetError } from '../../contract/model/fleetError.ts';
import type { TableModel, TableRow } from '../../contract/pageElements.ts';
import { allClusters, clusterDisplayName } from '../../domain/fleet/clusterNames.ts';
import type { ClusterEntry, FleetModel, ModelConnection } from '../../domain/fleet/fleetModel.ts';
import { toFleetId } from '../../domain/model/fleetIds.ts';
import { explainFleetError } from '../../domain/text/errorText.ts';
import { nameText } from '../../domain/text/labels.ts';
import { explainHiddenData } from '../../ha/checks/missingPrivileges.ts';
import { taskName, taskState } from '../changes/guestTasks.ts';
import { formatGuestLabel } from '../changes/planText.ts';
import { tableNotice } from '../pages/dataNotices.ts';
import { linkCell, stateCell } from '../table/tableCells.ts';
import { commonMessages } from '../text/commonMessages.ts';
import { formatTimestamp } from '../timeline/timeText.ts';
import { failedTaskMessages } from './failedTaskMessages.ts';
import { taskUserText } from './taskList.ts';

/** Builds the table of the Failed Tasks page. */

/** The failed tasks that one server returned, or its error. */
export interface ServerTasks {
  readonly connection: ModelConnection;
  readonly response: FailedTasks | FleetError;
}

/** Builds the table of failed tasks, newest first. Each row opens the task's log. */
export function failedTaskTable(
  model: FleetModel,
  scope: string,
  responses: readonly ServerTasks[] | null,
  nowMs: number,
): TableModel {
  const rows = (responses ?? []).flatMap(({ connection, response }) =>
    'tasks' in response
      ? response.tasks.flatMap((task) => {
          const entry = model.clusterEntry(toFleetId(connection.id, `cluster:${task.cluster}`));
          return entry === undefined ? [] : [taskRow(model, entry, task, nowMs)];
        })
      : [],
  );
  const warnings = (responses ?? []).flatMap((server) => incompleteWarnings(model, scope, server));
  return {
    id: 'tasks',
    title: failedTaskMessages.tasks(),
    columns: [
      { id: 'time', title: failedTaskMessages.started(), priority: 1 },
      { id: 'task', title: failedTaskMessages.task(), priority: 1 },
      { id: 'result', title: failedTaskMessages.result(), priority: 1 },
      { id: 'node', title: commonMessages.node(), priority: 2 },
      ...(scope === allClusters
        ? [{ id: 'cluster', title: commonMessages.cluster(), priority: 2 } as const]
        : []),
      { id: 'duration', title: failedTaskMessages.duration(), priority: 3, align: 'end' },
      { id: 'user', title: failedTaskMessages.user(), priority: 3 },
    ],
    rows,
    emptyText:
      responses === null
        ? failedTaskMessages.loadingTasks()
        : warnings.length === 0
          ? failedTaskMessages.empty()
          : failedTaskMessages.emptyIncomplete(),
    notice: tableNotice(warnings),
    sortedBy: 'time',
    groupings: [
      { key: 'task', label: failedTaskMessages.task() },
      { key: 'node', label: commonMessages.node() },
      ...(scope === allClusters ? [{ key: 'cluster', label: commonMessages.cluster() }] : []),
    ],
  };
}

function taskRow(model: FleetModel, entry: ClusterEntry, task: FailedTask, nowMs: number): TableRow {
  const offsetMs = model.clockOffsetMs(entry.connection.id);
  const startMs = (task.startSeconds ?? 0) * 1000 + offsetMs;
  const state = taskState(task, offsetMs);
  const guestId = task.vmid === null ? null : model.guestId(entry.id, task.vmid);
  const guest = guestId === null ? undefined : model.guest(guestId);
  const subject =
    guest === undefined
      ? task.vmid === null
        ? ''
        : ` ${guestLabel({ vmid: task.vmid })}`
      : ` ${formatGuestLabel(guest)}`;
  const taskLabel = `${taskName(task.type)}${subject}`;
  const cluster = clusterDisplayName(model, entry);
  const node = nameText(task.node ?? commonMessages.notReported());
  const user = taskUserText(task);
  return {
    id: `task:${entry.connection.id}.${task.upid}`,
    recordId: guest === undefined ? null : guestId,
    tone: state.tone,
    groups: { task: taskName(task.type), node, cluster },
    cells: {
      time: { text: formatTimestamp(startMs, nowMs), sort: startMs },
      task: { text: taskLabel },
      result: stateCell(state),
      node: task.node === null ? { text: node } : linkCell(model.nodeId(entry.id, task.node), node),
      cluster: linkCell(entry.id, cluster),
      duration:
        task.endSeconds === null
          ? { text: '' }
          : { text: formatAge((task.endSeconds - (task.startSeconds ?? 0)) * 1000) },
      user: { text: user },
    },
    open: { kind: 'taskLog', id: entry.id, upid: task.upid },
    hasProblem: state.tone === 'fail' || state.tone === 'warn',
    searchText: [taskLabel, state.label, node, cluster, user].join(' ').toLowerCase(),
  };
}

/** Returns the reasons why the list may be incomplete, one sentence each. */
function incompleteWarnings(
  model: FleetModel,
  scope: string,
  { connection, response }: ServerTasks,
): string[] {
  const nameOf = (key: string): string => {
    const entry = model.clusterEntry(toFleetId(connection.id, `cluster:${key}`));
    return entry === undefined ? nameText(key) : clusterDisplayName(model, entry);
  };
  const describeError = (error: FleetError): string =>
    explainFleetError(error, { connectionName: connection.name, clusterName: '' }).summary;
  if (!('tasks' in response))
    return [
      failedTaskMessages.loadFailed({ source: nameText(connection.name), error: describeError(response) }),
    ];
  const hiddenReasons = model
    .clustersOf(connection.id)
    .filter(({ id }) => scope === allClusters || id === model.clusterIdOf(scope))
    .flatMap(({ record }) => explainHiddenData(record, 'load') ?? []);
  const failures = response.unreadableNodes.map(({ cluster, node, error: { message } }) => {
    const error = `${plainText(message, 200).replace(/\.$/, '')}.`;
    return node === null
      ? failedTaskMessages.loadFailed({ source: nameOf(cluster), error })
      : failedTaskMessages.nodeLoadFailed({ node: nameText(node), cluster: nameOf(cluster), error });
  });
  const sources = [...new Set(response.unreadableNodes.map(({ cluster }) => nameOf(cluster)))];
  return [
    ...(scope === allClusters && failures.length > 1
      ? [failedTaskMessages.sourcesFailed({ sources: formatNameList(sources, 5) })]
      : failures),
    ...response.truncatedNodes.map(({ cluster, node }) =>
      failedTaskMessages.truncated({ node: nameText(node), cluster: nameOf(cluster) }),
    ),
    ...new Set(hiddenReasons),
  ];
}
