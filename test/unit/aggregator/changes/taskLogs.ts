import { type Task, TaskHistory } from '../../../../src/aggregator/changes/facts/cluster/taskHistory.ts';
import { parseUpid } from '../../../../src/pve/upid.ts';
import { lostResponse } from './fakeCluster.ts';

/** A task whose log is unreadable unless it is given. */
export type LoggedTask = Task & { readonly log?: string | undefined };

export const failed = { status: 'no space left' };
export const running = { status: null, endtime: null };

/** Returns a task on pve1 that succeeded after five seconds. */
export function task(
  type: string,
  id: number | '',
  atSeconds: number,
  fields: Partial<LoggedTask> = {},
): LoggedTask {
  const upid = `UPID:pve1:00000001:00000001:${atSeconds.toString(16).padStart(8, '0')}:${type}:${id}:root@pam:`;
  return { ...parseUpid(upid), upid, status: 'OK', endtime: atSeconds + 5, ...fields };
}

/** Returns the name of a VM's backup on a backup server. */
export function archiveName(vmid: number, atSeconds: number): string {
  return `vm/${vmid}/${new Date(atSeconds * 1000).toISOString().replace('.000', '')}`;
}

/** Returns the task that backs up a VM to `pbs`. */
export function backupTask(vmid: number, atSeconds: number, fields: Partial<LoggedTask> = {}): LoggedTask {
  const log = `vzdump --storage pbs\ncreating '${archiveName(vmid, atSeconds)}'\nFinished Backup of VM ${vmid} (00:00:05)`;
  return task('vzdump', vmid, atSeconds, { log, ...fields });
}

/** Returns the task that restores a VM from an archive. */
export function restoreTask(vmid: number, atSeconds: number, archive: string): LoggedTask {
  return task('qmrestore', vmid, atSeconds, { log: `restoring ${archive}` });
}

export function historyOf(
  tasks: readonly LoggedTask[],
  unreadNodes: readonly string[] = [],
): Promise<TaskHistory> {
  async function get(path: string): Promise<unknown> {
    if (path.endsWith('/certificates/info')) return [];
    const log = tasks.find(({ upid }) => path.includes(encodeURIComponent(upid)))?.log;
    if (log === undefined) throw lostResponse();
    return log.split('\n').map((t, n) => ({ n, t }));
  }
  return TaskHistory.create({ get, write: () => Promise.reject(lostResponse()) }, { tasks, unreadNodes });
}
