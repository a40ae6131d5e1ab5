import { formatDuration } from '../../base/format.ts';
import { plainText } from '../../base/text.ts';
import type { GuestTask } from '../../contract/model/guests/guestDetail.ts';
import type { Line, ListBlock, ListColumn } from '../../contract/pages/page.ts';
import type { ClusterEntry, FleetModel } from '../../domain/fleet/fleetModel.ts';
import { nameText } from '../../domain/text/labels.ts';
import { nodeJournalMessages } from '../../domain/text/nodeJournalMessages.ts';
import { taskName } from '../../domain/text/taskNames.ts';
import { taskState } from '../changes/guestTasks.ts';
import { linkTo, problemRowTone } from '../pages/blocks.ts';
import { guestNameLine } from '../table/guestNameCells.ts';
import { commonMessages } from '../text/commonMessages.ts';
import { withHealthyTone } from '../text/healthyState.ts';
import { taskListMessages as messages } from './taskListMessages.ts';
import { formatTimestamp } from './timeText.ts';

type ListedTask = GuestTask & { readonly vmid?: number | null };

export interface TaskListOptions {
  readonly nowMs: number;
  readonly showsNode?: boolean;
  readonly showsGuest?: boolean;
}

/** Builds the list of a cluster's tasks, newest first. Each task links to its log. */
export function taskList(
  model: FleetModel,
  entry: ClusterEntry,
  tasks: readonly ListedTask[],
  { nowMs, showsNode = false, showsGuest = false }: TaskListOptions,
): ListBlock {
  const offsetMs = model.clockOffsetMs(entry.connection.id);
  const startTimeText = ({ startSeconds }: ListedTask): string =>
    startSeconds === null ? commonMessages.unknown() : formatTimestamp(startSeconds * 1000 + offsetMs, nowMs);
  const logLink = (task: ListedTask): Line => [
    {
      link: taskName(task.type),
      accessibleLabel: messages.openLog({ task: taskName(task.type), time: startTimeText(task) }),
      action: { kind: 'taskLog', id: entry.id, upid: task.upid },
    },
  ];
  const startLink = (task: ListedTask): Line => {
    const { node, startSeconds } = task;
    const time = startTimeText(task);
    const id = model.nodeId(entry.id, node ?? '');
    if (startSeconds === null || model.node(id) === undefined) return time;
    const accessibleLabel = nodeJournalMessages.openAt({ node: nameText(node ?? ''), time });
    return [{ link: time, accessibleLabel, action: { kind: 'nodeLog', id, atMs: startSeconds * 1000 } }];
  };
  const guestLink = ({ vmid }: ListedTask): Line => {
    if (vmid == null) return '';
    const id = model.guestId(entry.id, vmid);
    const guest = model.guest(id);
    return guest === undefined ? String(vmid) : guestNameLine(guest, id);
  };
  const nodeLink = ({ node }: ListedTask): Line =>
    node === null ? '' : [linkTo(model.nodeId(entry.id, node), nameText(node))];
  const allColumns: readonly (ListColumn & { isShown?: boolean; cell: (task: ListedTask) => Line })[] = [
    { title: messages.started(), cell: startLink },
    { title: messages.task(), cell: logLink },
    { title: commonMessages.guest(), isShown: showsGuest, cell: guestLink },
    { title: commonMessages.node(), isShown: showsNode, priority: 2, cell: nodeLink },
    { title: messages.user(), cell: userCell },
    { title: messages.duration(), priority: 3, align: 'end', cell: duration },
    {
      title: messages.result(),
      isWide: true,
      cell: (task) => [{ state: withHealthyTone(taskState(task, offsetMs)) }],
    },
  ];
  const columns = allColumns.filter(({ isShown }) => isShown !== false);
  return {
    kind: 'list',
    caption: messages.tasks(),
    isDense: true,
    columns: columns.map(({ isShown: _isShown, cell: _cell, ...column }) => column),
    rows: [...new Map(tasks.map((task) => [task.upid, task])).values()]
      .sort((a, b) => (b.startSeconds ?? 0) - (a.startSeconds ?? 0))
      .map((task) => ({
        id: task.upid,
        ...problemRowTone(taskState(task, offsetMs)),
        cells: columns.map(({ cell }) => cell(task)),
      })),
  };
}

/** Returns the Proxmox user of a task, along with the aggregator user if the task was started through an aggregator. */
export function taskUserText({ actor, user }: Pick<GuestTask, 'actor' | 'user'>): string {
  const account = user === null ? commonMessages.unknown() : nameText(user);
  return actor == null ? account : commonMessages.actorVia({ actor: nameText(actor), user: account });
}

function userCell({ actor, user }: ListedTask): Line {
  if (actor == null) return taskUserText({ user });
  const actorSpan = { strong: plainText(actor, 60) };
  return user === null ? [actorSpan] : [actorSpan, ' ', { muted: messages.via({ user: nameText(user) }) }];
}

function duration({ startSeconds, endSeconds }: ListedTask): string {
  return startSeconds === null || endSeconds === null
    ? ''
    : formatDuration((endSeconds - startSeconds) * 1000);
}
