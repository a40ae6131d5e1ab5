import { forEachBounded } from '../../../base/forEachBounded.ts';
import { orNull } from '../../../http/orNull.ts';
import { pveApi } from '../../../pve/api/pveApi.ts';
import type { PveSource } from '../../../pve/api/reader.ts';
import { fromLocalTime, isTimeZone } from '../../../pve/calendarEvent.ts';
import { findCloneTarget, findRestoredArchive, type RestoredArchive } from '../../../pve/restoreLog.ts';
import { parseUpid } from '../../../pve/upid.ts';
import type { ClusterTask } from '../../store/records/historyStore.ts';
import { lifecycleOf } from '../tasks/lifecycleTasks.ts';
import { logLimits, TaskLogs } from '../tasks/taskLogs.ts';
import type { TaskFacts } from './observeVmids.ts';
import type { LedgerGap, RestoreSource, VmidEvent, VmidLedger } from './vmidLedger.ts';

/** Turns tasks into events. Only its log shows which VMID a clone took, and which backup a restore has read. */

export interface TaskSources {
  readonly api: PveSource;
  readonly tasks: readonly Pick<ClusterTask, 'upid' | 'type' | 'vmid' | 'startMs' | 'endMs' | 'status'>[];
  /** Returns the backup tasks of all nodes. */
  readonly backupTasks: () => readonly Pick<ClusterTask, 'upid' | 'vmid' | 'startMs' | 'endMs'>[];
  /** Whether the logs of all nodes begin before a time. */
  readonly reachesBackTo: (seconds: number) => boolean;
  /** How many logs may be read. The newest come first. */
  readonly maxLogs: number;
  readonly logs?: TaskLogs;
}

const maxConcurrentReads = 4;
const eventTypes = { create: 'created', clone: 'cloned', restore: 'restored', destroy: 'deleted' } as const;

/** Returns the key of a task among the examined ones. It is the part of a UPID that makes it unique. */
export function examinedKeyOf(upid: string): string {
  return upid.split(':').slice(1, 5).join(':');
}

/** Whether only the log of a task completes its event, and the ledger lacks that. */
export function needsLog(ledger: VmidLedger, task: TaskSources['tasks'][number]): boolean {
  const { action, isMigration } = lifecycleOf(task) ?? {};
  return (
    (action === 'clone' || action === 'restore') &&
    !isMigration &&
    !ledger.examined.has(examinedKeyOf(task.upid))
  );
}

/** Reads the logs that the ledger has not examined. One that cannot be read leaves a gap, or a restore without a source. */
export async function readTaskFacts(ledger: VmidLedger, sources: TaskSources): Promise<TaskFacts> {
  const { api, tasks, maxLogs, logs = new TaskLogs(api) } = sources;
  const unread = tasks.filter((task) => needsLog(ledger, task)).sort((a, b) => b.startMs - a.startMs);
  const due = new Set(unread.slice(0, maxLogs));
  const readSource = createSourceReader({ ...sources, logs });
  const events: [number, VmidEvent][] = [];
  const unnamedClones: LedgerGap[] = [];
  const examined: string[] = [];
  await forEachBounded(tasks, maxConcurrentReads, async (task) => {
    const { upid, vmid, startMs, endMs } = task;
    const { action, kind } = lifecycleOf(task) ?? {};
    if (action === undefined || vmid === null || (action === 'clone' && !needsLog(ledger, task))) return;
    const atSeconds = startMs / 1000;
    const event = { type: eventTypes[action], atSeconds, upid, kind };
    const log = due.has(task) ? await logs.read(upid, logLimits.start) : null;
    if (log !== null && endMs !== null) examined.push(examinedKeyOf(upid));
    if (action === 'clone') {
      const target = findCloneTarget(log ?? '');
      if (target === null) unnamedClones.push({ fromSeconds: atSeconds, untilSeconds: atSeconds, upid });
      else events.push([target, event]);
      return;
    }
    const archive = findRestoredArchive(log ?? '');
    events.push([vmid, archive === null ? event : { ...event, source: await readSource(archive, upid) }]);
  });
  return { events, unnamedClones, examined };
}

function createSourceReader({
  api,
  backupTasks,
  reachesBackTo,
  logs,
}: TaskSources & { readonly logs: TaskLogs }) {
  let timeZone: Promise<string | null | undefined> | undefined;
  return async ({ name, vmid, namedSeconds }: RestoredArchive, upid: string): Promise<RestoreSource> => {
    // The name of a file has the local time, and that of a snapshot UTC.
    if (name.startsWith('vzdump'))
      timeZone ??= orNull(pveApi.nodeTime.read(api, { node: parseUpid(upid).node })).then(
        (time) => time?.timezone,
      );
    const zone = name.startsWith('vzdump') ? await timeZone : 'UTC';
    const isDated = zone != null && isTimeZone(zone);
    const atSeconds = isDated ? fromLocalTime(zone, namedSeconds * 1000) / 1000 : namedSeconds;
    let isOwn = isDated && reachesBackTo(atSeconds) ? false : null;
    for (const task of backupTasks()) {
      const isDuring =
        task.startMs <= atSeconds * 1000 && atSeconds * 1000 <= (task.endMs ?? Number.POSITIVE_INFINITY);
      if (!isDuring || (task.vmid ?? vmid) !== vmid) continue;
      const log = await logs.read(task.upid, logLimits.whole);
      if (log?.includes(name)) return { vmid, name, atSeconds, isOwn: true };
      if (!log) isOwn = null;
    }
    return { vmid, name, atSeconds, isOwn };
  };
}
