import type { FleetEvent } from '../../contract/model/fleetEvent.ts';
import { pveTaskRow } from '../../pve/tasks.ts';
import { parsePveRows } from '../../pve/values.ts';
import { eventId, type SeenTask } from './historyStore.ts';

/** Parses rows of `/cluster/tasks`. Tasks without a start time are omitted. */
export function toSeenTasks(rows: readonly unknown[]): SeenTask[] {
  return parsePveRows(pveTaskRow, rows).rows.flatMap((row): SeenTask[] => {
    if (row.starttime === null) return [];
    const about = aboutOf(row.upid);
    const isOver = row.endtime !== null;
    return [
      {
        upid: row.upid,
        type: row.type,
        node: row.node,
        vmid: /^[1-9]\d{0,8}$/.test(about) ? Number(about) : null,
        user: row.user,
        startMs: row.starttime * 1000,
        endMs: isOver ? (row.endtime ?? 0) * 1000 : null,
        status: isOver ? row.status : null,
      },
    ];
  });
}

/** A UPID is `UPID:node:pid:pstart:starttime:type:id:user:`. For guest tasks, the ID is the VMID. */
function aboutOf(upid: string): string {
  return upid.split(':')[6] ?? '';
}

/** Converts a task to a timeline event. */
export function taskEvent(cluster: string, task: SeenTask): FleetEvent {
  const subject = `task:${task.upid}`;
  return {
    id: eventId(cluster, subject, 1),
    cluster,
    kind: 'task',
    subject,
    vmid: task.vmid,
    name: null,
    atMs: task.startMs,
    afterMs: null,
    endMs: task.endMs,
    from: null,
    fromNode: null,
    to: task.status,
    node: task.node,
    detail: task.type,
    user: task.user,
  };
}
