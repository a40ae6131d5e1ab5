import type { FleetEvent } from '../../../contract/model/fleetEvent.ts';
import { pveTaskRow } from '../../../pve/tasks.ts';
import { parsePveRows } from '../../../pve/values.ts';
import { type ClusterTask, eventId } from './historyStore.ts';

/** Converts Proxmox tasks to timeline events. */

/** Caches the parsed tasks, because several consumers read each response. */
const parsedTasks = new WeakMap<readonly unknown[], readonly ClusterTask[]>();

/** Parses rows of `/cluster/tasks`. Tasks without a start time are omitted. */
export function toClusterTasks(rows: readonly unknown[]): readonly ClusterTask[] {
  const tasks = parsedTasks.get(rows) ?? parseTasks(rows);
  parsedTasks.set(rows, tasks);
  return tasks;
}

function parseTasks(rows: readonly unknown[]): ClusterTask[] {
  return parsePveRows(pveTaskRow, rows).rows.flatMap((row): ClusterTask[] => {
    if (row.starttime === null) return [];
    const targetId = parseTargetId(row.upid);
    const isFinished = row.endtime !== null;
    return [
      {
        upid: row.upid,
        type: row.type,
        node: row.node,
        vmid: /^[1-9]\d{0,8}$/.test(targetId) ? Number(targetId) : null,
        user: row.user,
        startMs: row.starttime * 1000,
        endMs: isFinished ? (row.endtime ?? 0) * 1000 : null,
        status: isFinished ? row.status : null,
      },
    ];
  });
}

/** A UPID is `UPID:node:pid:pstart:starttime:type:id:user:`. For guest tasks, the ID is the VMID. */
function parseTargetId(upid: string): string {
  return upid.split(':')[6] ?? '';
}

/** Converts a task to a timeline event. */
export function taskEvent(cluster: string, task: ClusterTask): FleetEvent {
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
