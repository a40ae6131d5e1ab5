import { storageOfVolume } from '../../../../base/volumeId.ts';
import { orNull } from '../../../../http/orNull.ts';
import { pveApi } from '../../../../pve/api/pveApi.ts';
import { findRestoredArchive, type RestoredArchive } from '../../../../pve/restoreLog.ts';
import type { PveVolume } from '../../../../pve/storageRecords.ts';
import type { PveTask } from '../../../../pve/tasks.ts';
import { parseUpid, type Upid } from '../../../../pve/upid.ts';
import { attempts, hasCompleted, lifecycleOf } from '../../../collect/tasks/lifecycleTasks.ts';
import { logLimits, TaskLogs } from '../../../collect/tasks/taskLogs.ts';
import { hasTaskSucceeded, isConsoleTask } from '../../../collect/tasks/taskTypes.ts';
import { observeVmids } from '../../../collect/vmids/observeVmids.ts';
import { readLogReach } from '../../../collect/vmids/readLogReach.ts';
import { readTaskFacts } from '../../../collect/vmids/readTaskFacts.ts';
import { emptyLedger } from '../../../collect/vmids/vmidLedger.ts';
import { type Period, periodAt, VmidTimelines } from '../../../collect/vmids/vmidTimeline.ts';
import type { ClusterApi } from '../clusterAccess.ts';
import type { ClusterProbe } from './clusterProbe.ts';

export type Task = Upid & Pick<PveTask, 'upid' | 'status' | 'endtime'>;

/** More than a node keeps. */
const maxTasks = 5_000;
/** How many logs of clones and restores are read for one decision, beyond those that the ledger has. */
const maxNewLogs = 200;
const maxUtcOffsetSeconds = 14 * 3_600;

/** The tasks that can use volumes of a VMID other than their own, or files. */
const wideTaskPattern = /create|restore|clone|move|import|copy|download|pull|tunnel/;

/** What has been read about a cluster just now. */
export interface LiveTasks {
  readonly tasks: readonly Task[];
  /** Without `Sys.Audit`, Proxmox silently lists only the token's own tasks. They still show that a VMID has changed hands. */
  readonly ownTasks?: readonly Task[];
  /** The nodes whose tasks are missing for any reason. */
  readonly unreadNodes: readonly string[];
  /** Those of them whose request failed. */
  readonly failedNodes?: readonly string[];
  readonly listedVmids?: Iterable<number> | undefined;
}

const histories = new WeakMap<ClusterProbe, Promise<TaskHistory>>();

/** Reads the tasks of all online nodes, once for each probe. Rejects with `HttpFailure`, or if the store fails. */
export function readTaskHistory(probe: ClusterProbe): Promise<TaskHistory> {
  const history =
    histories.get(probe.origin) ?? readTasks(probe).then((live) => TaskHistory.create(probe.api, live));
  histories.set(probe.origin, history);
  return history;
}

async function readTasks(probe: ClusterProbe): Promise<LiveTasks> {
  const { api } = probe;
  const { nodes, guests } = await probe.facts();
  const lists = await Promise.all(
    nodes.map(async ({ name: node, online }) => {
      if (online !== true) return { node, rows: [], isVisible: false };
      const [rows, isVisible] = await Promise.all([
        orNull(pveApi.nodeTasks.readAll(api, { node, source: 'all', limit: maxTasks })),
        probe.holdsPrivilege(`/nodes/${node}`, 'Sys.Audit'),
      ]);
      return { node, isVisible, rows: rows?.map((task) => ({ ...task, ...parseUpid(task.upid) })) ?? null };
    }),
  );
  return {
    tasks: lists.flatMap(({ rows, isVisible }) => (isVisible && rows) || []),
    ownTasks: lists.flatMap(({ rows, isVisible }) => (!isVisible && rows) || []),
    unreadNodes: lists.flatMap(({ node, rows, isVisible }) =>
      isVisible && rows?.every(isComplete) ? [] : node,
    ),
    failedNodes: lists.flatMap(({ node, rows }) => (rows === null ? node : [])),
    listedVmids: guests.keys(),
  };
}

/** What the nodes' task logs prove about guests and backups, with the stored timelines brought up to date by them. */
export class TaskHistory {
  readonly unreadNodes: readonly string[];
  /** Newest first. */
  readonly #tasks: readonly Task[];
  readonly #logs: TaskLogs;
  /** The start of the oldest task of each node that has one. */
  readonly #startsSeconds: ReadonlyMap<string, number>;
  #failedNodes: readonly string[];
  #timelines = new VmidTimelines();

  /** Without {@link create}, it has no timelines. */
  constructor(api: ClusterApi, { tasks, unreadNodes, failedNodes = [] }: LiveTasks) {
    this.#logs = new TaskLogs(api);
    this.#tasks = tasks.toSorted((a, b) => b.startSeconds - a.startSeconds);
    this.#startsSeconds = new Map(this.#tasks.map(({ node, startSeconds }) => [node, startSeconds]));
    this.unreadNodes = unreadNodes;
    this.#failedNodes = failedNodes;
  }

  /** Adds the tasks to the stored ledger, without saving the result. Rejects if the store fails. */
  static async create(api: ClusterApi, live: LiveTasks): Promise<TaskHistory> {
    const history = new TaskHistory(api, live);
    const ledger = (await api.storedEvidence?.ledger?.load()) ?? emptyLedger;
    const rows = [...live.tasks, ...(live.ownTasks ?? [])].map(
      ({ upid, type, status, id, startSeconds, endtime }) => ({
        upid,
        type,
        status: endtime === null ? null : (status ?? ''),
        vmid: /^\d+$/.test(id) ? Number(id) : null,
        startMs: startSeconds * 1000,
        endMs: endtime === null ? null : endtime * 1000,
      }),
    );
    const tasks = await readTaskFacts(ledger, {
      api,
      logs: history.#logs,
      tasks: rows,
      backupTasks: () => rows.filter(({ type }) => type === 'vzdump'),
      reachesBackTo: (seconds) => history.reachesBackTo(seconds),
      maxLogs: maxNewLogs,
    });
    const atSeconds = Number.MAX_SAFE_INTEGER;
    const [node] = history.#startsSeconds.keys();
    const logs = { atSeconds, startsSeconds: [...history.#startsSeconds.values()] };
    const reach =
      node === undefined || live.unreadNodes.length > 0
        ? undefined
        : await orNull(readLogReach(api, node, ledger, tasks, logs));
    // A reinstallation could not be ruled out.
    if (reach === null) history.#failedNodes = [...history.#startsSeconds.keys()];
    const guests = new Map([...(live.listedVmids ?? [])].map((vmid) => [vmid, null]));
    const list = { atSeconds, guests, freeVmids: new Set<number>() };
    history.#timelines = new VmidTimelines(observeVmids(ledger, { tasks, list, reach: reach ?? undefined }));
    return history;
  }

  get timelines(): VmidTimelines {
    return this.#timelines;
  }

  /** Returns when single volumes of a VMID were deleted from a storage, newest first. A retention starts no such task. */
  volumeDeletionsSeconds(vmid: number, storage: string): number[] {
    return this.#tasks.flatMap(({ type, id, startSeconds }) =>
      type === 'imgdel' && id === `${vmid}@${storage}` ? startSeconds : [],
    );
  }

  /** Returns the period of the guest that has a VMID, or the time since it has been free. */
  currentPeriodOf(vmid: number): Period {
    return periodAt(this.#timelines.of(vmid));
  }

  /** Whether a request for a node's tasks has failed, so that any of its guests may have been replaced. */
  hasFailed(node: string | null): boolean {
    return this.#failedNodes.includes(node ?? '');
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
    const last = this.of(vmid).find((task) => hasTaskSucceeded(task) || attempts(task, 'restore'));
    return attempts(last, 'destroy') && this.currentPeriodOf(vmid).start?.type === 'deleted'
      ? last
      : undefined;
  }

  /** Like {@link deletionOf}, also if only the timeline still has that deletion. */
  isFreedByDeletion(vmid: number): boolean {
    return this.of(vmid).length > 0
      ? this.deletionOf(vmid) !== undefined
      : this.currentPeriodOf(vmid).start?.type === 'deleted';
  }

  /** Returns the task that last created or restored a guest. A clone has none, because its task names the source. */
  creationOf(vmid: number): Task | undefined {
    return this.of(vmid).find((task) => hasCompleted(task, 'create', 'restore'));
  }

  /** Returns whether a volume is newer than the arrival of its VMID's last guest, or else than the start of its node's log. */
  isFromLastGuest(vmid: number, node: string, createdAtSeconds: number): boolean {
    const { start } =
      this.#timelines.of(vmid).periods.findLast((period) => period.start?.type !== 'deleted') ?? {};
    const sinceSeconds = start?.atSeconds ?? this.#startsSeconds.get(node);
    return sinceSeconds !== undefined && createdAtSeconds >= sinceSeconds;
  }

  /** Whether the log of every node that has one is known to begin before a time. */
  reachesBackTo(seconds: number): boolean {
    const starts = [...this.#startsSeconds.values()];
    return this.unreadNodes.length === 0 && starts.length > 0 && Math.max(...starts) <= seconds;
  }

  /** Returns the restores of VMs or containers that have succeeded or are running, oldest first. */
  restoresOf(kind: 'qemu' | 'lxc'): Task[] {
    return this.#tasks
      .filter(
        (task) =>
          attempts(task, 'restore') &&
          lifecycleOf(task.endtime === null ? { ...task, status: null } : task)?.kind === kind,
      )
      .reverse();
  }

  /** Returns the archive that a restore has read; `null` if that is unknown. */
  async sourceOf(restore: Task): Promise<RestoredArchive | null> {
    return findRestoredArchive((await this.#logs.read(restore.upid, logLimits.start)) ?? '');
  }

  /** Whether this cluster may have written an archive in a period. Other clusters use the same VMIDs. */
  async mayHaveWritten(
    { name, vmid, namedSeconds }: RestoredArchive,
    life: Pick<Period, 'fromSeconds' | 'untilSeconds'>,
  ): Promise<boolean> {
    const toleranceSeconds = name.startsWith('vzdump') ? maxUtcOffsetSeconds : 0;
    const fromSeconds = Math.max(life.fromSeconds, namedSeconds - toleranceSeconds);
    const untilSeconds = Math.min(life.untilSeconds, namedSeconds + toleranceSeconds);
    if (fromSeconds > untilSeconds) return false;
    for (const task of this.#backupsBetween(vmid, fromSeconds, untilSeconds)) {
      const log = await this.#logs.read(task.upid, logLimits.whole);
      if (!log || log.includes(name) || log.split('\n').length >= logLimits.whole) return true;
    }
    return !this.reachesBackTo(fromSeconds);
  }

  /**
   * Returns whether the log of a backup task names this archive and its storage; `null` if a log is unreadable.
   *
   * @param isForeignVolume whether another cluster lists it, which may have another name for the storage.
   */
  async hasCreatedBackup(
    { volid, vmid, ctime }: Pick<PveVolume, 'volid' | 'vmid' | 'ctime'>,
    { isForeignVolume = false } = {},
  ): Promise<boolean | null> {
    let hasUnreadLog = false;
    const name = volid.slice(volid.indexOf('/') + 1);
    for (const task of ctime === null ? [] : this.#backupsBetween(vmid, ctime, ctime)) {
      const log = (await this.#logs.read(task.upid, logLimits.whole)) ?? '';
      hasUnreadLog ||= log === '';
      if (
        (isForeignVolume || (/ --storage (\S+)/.exec(log)?.[1] ?? 'local') === storageOfVolume(volid)) &&
        log.includes(`${name}'`) &&
        log.includes(`Finished Backup of VM ${vmid} `)
      )
        return true;
    }
    return hasUnreadLog ? null : false;
  }

  #backupsBetween(vmid: number | null, fromSeconds: number, untilSeconds: number): Task[] {
    return this.#tasks.filter(
      ({ type, id, startSeconds, endtime }) =>
        type === 'vzdump' &&
        (id === '' || id === String(vmid)) &&
        startSeconds <= untilSeconds &&
        fromSeconds <= (endtime ?? fromSeconds),
    );
  }
}

/** A creation that has ended without a status may have replaced a guest. */
function isComplete({ type, endtime, status }: PveTask): boolean {
  return endtime === null || status !== null || !wideTaskPattern.test(type);
}
