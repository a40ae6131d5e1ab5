import { orNull } from '../../../http/orNull.ts';
import { pveApi } from '../../../pve/api/pveApi.ts';
import type { PveVolume } from '../../../pve/storageRecords.ts';
import { readLogLines } from '../../../pve/taskLog.ts';
import type { PveTask } from '../../../pve/tasks.ts';
import { parseUpid, type Upid } from '../../../pve/upid.ts';
import { hasTaskSucceeded, isConsoleTask } from '../../collect/tasks/taskTypes.ts';
import type { ClusterApi } from '../clusterAccess.ts';
import type { ClusterProbe } from '../probe/clusterProbe.ts';

export type Task = Upid & Pick<PveTask, 'upid' | 'status' | 'endtime'>;

/** More than a node keeps. */
const maxTasks = 5_000;
const maxLogLines = 50_000;

/** The tasks that can use volumes of a VMID other than their own, or files. */
const wideTaskPattern = /create|restore|clone|move|import|copy|download|pull|tunnel/;

/** Reads the tasks of all online nodes. */
export async function readTaskHistory(probe: ClusterProbe): Promise<TaskHistory> {
  const { api } = probe;
  const { nodes } = await probe.facts();
  const lists = await Promise.all(
    nodes.map(async ({ name: node, online }) =>
      // Without the privilege, Proxmox silently lists only the token's own tasks.
      online === true && (await probe.holdsPrivilege(`/nodes/${node}`, 'Sys.Audit'))
        ? orNull(pveApi.nodeTasks.readAll(api, { node, source: 'all', limit: maxTasks }))
        : null,
    ),
  );
  const tasks = lists.flatMap((list) => list ?? []).map((task) => ({ ...task, ...parseUpid(task.upid) }));
  return new TaskHistory(
    api,
    tasks,
    nodes.flatMap(({ name }, index) => (lists[index] === null ? name : [])),
  );
}

/** What the nodes' task logs prove about guests and backups. A reinstalled node has no record of its lost guests. */
export class TaskHistory {
  readonly unreadNodes: readonly string[];
  readonly #api: ClusterApi;
  /** Newest first. */
  readonly #tasks: readonly Task[];
  readonly #logs = new Map<string, Promise<string[] | null>>();

  constructor(api: ClusterApi, tasks: readonly Task[], unreadNodes: readonly string[]) {
    this.#api = api;
    this.#tasks = tasks.toSorted((a, b) => b.startSeconds - a.startSeconds);
    this.unreadNodes = unreadNodes;
  }

  /** Returns a running task that may use the volumes of a VMID, or any file for `null`. */
  runningFor(vmid: number | null): Task | undefined {
    return this.#tasks.find(
      (task) =>
        task.endtime === null &&
        !isConsoleTask(task) &&
        (task.id === String(vmid) || wideTaskPattern.test(task.type)),
    );
  }

  /** Returns the tasks that acted on a VMID, newest first. */
  of(vmid: number): Task[] {
    return this.#tasks.filter(({ id, type }) => id === String(vmid) && /^(?:qm|vz)/.test(type));
  }

  /** Returns the task that deleted a guest, unless the VMID was used again, or a restore was attempted. */
  deletionOf(vmid: number): Task | undefined {
    const last = this.of(vmid).find((task) => hasTaskSucceeded(task) || task.type.endsWith('restore'));
    return last?.type.endsWith('destroy') ? last : undefined;
  }

  /** Returns the task that last created or restored a guest. A clone has none, because its task names the source. */
  creationOf(vmid: number): Task | undefined {
    return this.of(vmid).find((task) => /(?:create|restore)$/.test(task.type) && hasTaskSucceeded(task));
  }

  /** Returns whether a volume is newer than the creation of its guest, or else than the start of its node's log. */
  isFromLastGuest(vmid: number, node: string, createdAtSeconds: number): boolean {
    const oldest = this.#tasks.findLast((task) => task.node === node);
    const since = this.creationOf(vmid) ?? oldest;
    return since !== undefined && createdAtSeconds >= since.startSeconds;
  }

  /** Returns whether the log of a backup task names this archive and its storage. */
  async hasCreatedBackup(storage: string, { volid, vmid, ctime }: PveVolume): Promise<boolean> {
    const name = volid.slice(volid.indexOf('/') + 1);
    const candidates = this.#tasks.filter(
      ({ type, id, startSeconds, endtime }) =>
        type === 'vzdump' &&
        (id === '' || id === String(vmid)) &&
        ctime !== null &&
        startSeconds <= ctime &&
        ctime <= (endtime ?? 0),
    );
    for (const { upid } of candidates) {
      if (!this.#logs.has(upid)) this.#logs.set(upid, orNull(readLogLines(this.#api, upid, maxLogLines)));
      const log = (await this.#logs.get(upid))?.join('\n') ?? '';
      if (
        (/ --storage (\S+)/.exec(log)?.[1] ?? 'local') === storage &&
        log.includes(`${name}'`) &&
        log.includes(`Finished Backup of VM ${vmid} `)
      )
        return true;
    }
    return false;
  }
}
