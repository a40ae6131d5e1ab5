import { Emitter } from '../../../base/event.ts';
import { groupBy } from '../../../base/groupBy.ts';
import type { FleetError } from '../../../contract/model/fleetError.ts';
import { pveApi } from '../../../pve/api/pveApi.ts';
import type { ClusterTask } from '../../store/records/historyStore.ts';
import { describeTasks, toClusterTasks } from '../../store/records/taskEvents.ts';
import type { AccessSubject } from '../access/accessSubject.ts';
import type { CheckOptions } from '../checks/check.ts';
import type { ListResult } from '../collector.ts';
import type { KeyReadResult } from '../polling/keyedPoller.ts';
import { KeyedPoller } from '../polling/keyedPoller.ts';
import { TaskIndex } from './taskIndex.ts';

/** The cluster's task list holds this many of each node's newest tasks. */
export const listedTasksPerNode = 25;

/** Proxmox rotates a node's task index before it gets this long. */
const nodeListLimit = 5_000;
/** How far a read reaches back before the previous one, which allows for a node whose clock is wrong. */
const overlapMs = 24 * 3_600_000;
const intervalsMs = { withSchedules: 5 * 60_000, other: 10 * 60_000 };

/** The period in which all tasks that ended on a node are known, by the node's clock. */
interface Coverage {
  readonly sinceMs: number;
  readonly untilMs: number;
}

/** When a node's own list was read, and how far back it reaches. A time is `null` without any task. */
interface NodeList {
  readonly readAtMs: number;
  /** The start of the oldest task in the last read, which covers at least the day before the previous one. */
  readonly oldestTaskMs: number | null;
  /** The same for all reads. */
  readonly firstTaskMs: number | null;
}

/** The result of reading a node's own task list. */
export interface NodeTasksEvent {
  readonly tasks: readonly ClusterTask[];
  /** The tasks that were running, and that the node no longer lists. */
  readonly vanished: readonly ClusterTask[];
}

/**
 * The tasks of one cluster. `/cluster/tasks` reports new ones quickly but is short, so the nodes' own lists are read as
 * well. They fill its gaps, and restore the history after a restart.
 *
 * Backups, failed and missed starts, failed thaws and failing tasks are rules on it. A failure is first reported
 * only if no later task can be missing. Pages read their tasks live.
 */
export class TaskHistory {
  readonly index = new TaskIndex();
  /** Whether tasks are expected at certain times. Only a node's own list shows that one is missing, so it is read more often. */
  hasSchedules = false;
  readonly #read = new Emitter<readonly ClusterTask[]>();
  readonly #polled = new Emitter<readonly ClusterTask[]>();
  readonly #failed = new Emitter<FleetError>();
  readonly #nodeRead = new Emitter<NodeTasksEvent>();
  /** Fires whenever the cluster's task list was read. It may hold only the credential's own tasks. */
  readonly onDidRead = this.#read.event;
  /** Fires for each scheduled read of that list, if it holds the tasks of all users. */
  readonly onDidPoll = this.#polled.event;
  readonly onDidFail = this.#failed.event;
  readonly onDidReadNode = this.#nodeRead.event;
  readonly #options: CheckOptions;
  readonly #access: Pick<AccessSubject, 'areTasksHidden' | 'mayHave'>;
  readonly #nodeLists: KeyedPoller<NodeList>;
  readonly #coverage = new Map<string | null, Coverage>();
  #nodeReadCount = 0;
  #listReadAtMs = 0;
  #error: FleetError | null = null;

  constructor(options: CheckOptions, access: Pick<AccessSubject, 'areTasksHidden' | 'mayHave'>) {
    this.#options = options;
    this.#access = access;
    this.#nodeLists = new KeyedPoller({
      clock: options.clock,
      read: (node) => this.#readNode(node),
      intervalMs: () => (this.hasSchedules ? intervalsMs.withSchedules : intervalsMs.other),
      changed: () => {
        this.#nodeReadCount += 1;
        options.changed();
      },
    });
  }

  /** Why the cluster's task list cannot be read; `null` if it can. */
  get error(): FleetError | null {
    return this.#error;
  }

  /** Increases whenever the read of a node's list succeeds or fails. */
  get nodeReadCount(): number {
    return this.#nodeReadCount;
  }

  /** Returns when a node's own list was read, or why that failed. `undefined` until the first read has ended. */
  resultOf(node: string): KeyReadResult<NodeList> | undefined {
    return this.#nodeLists.resultOf(node);
  }

  /** Returns when a node's newest tasks were last read through either list, or 0. */
  readAtMs(node: string): number {
    return Math.max(this.#listReadAtMs, this.#nodeLists.value(node)?.readAtMs ?? 0);
  }

  /** Whether a node's tasks are visible. Without Sys.Audit, Proxmox silently lists only the caller's own tasks. */
  canSee(node: string): boolean {
    return this.#access.mayHave(`/nodes/${node}`, 'Sys.Audit');
  }

  /** Whether no task is missing between the end of a task and the last read, on its node and on its guest's current node. */
  isCompleteAfter({ node, startMs, endMs }: ClusterTask, guestNode = node): boolean {
    return [node, guestNode].every(
      (name) =>
        name !== null &&
        this.canSee(name) &&
        (this.#coverage.get(name)?.sinceMs ?? Number.POSITIVE_INFINITY) <= (endMs ?? startMs),
    );
  }

  /** Processes any read of the cluster's task list. */
  recordList(result: ListResult): void {
    this.#recordError(result.state === 'failed' ? result.error : null);
    if (result.state === 'failed') this.#failed.fire(result.error);
    if (result.state !== 'read') return;
    const tasks = toClusterTasks(result.rows);
    this.index.add(tasks);
    if (!this.#access.areTasksHidden && tasks.length === result.rows.length) {
      this.#listReadAtMs = this.#options.clock.now();
      for (const [node, listed] of groupBy(tasks, (task) => task.node)) this.#extendCoverage(node, listed);
    }
    this.#read.fire(tasks);
  }

  /** Announces a scheduled read of the cluster's task list. */
  recordPoll(result: ListResult): void {
    if (result.state === 'read' && !this.#access.areTasksHidden)
      this.#polled.fire(toClusterTasks(result.rows));
  }

  /** Reads the lists of these nodes if they are due, or older than `maxAgeMs`. A failing node keeps its backoff. Never rejects. */
  readDue(nodes: readonly string[], maxAgeMs = Number.POSITIVE_INFINITY): Promise<void> {
    for (const node of nodes) {
      const { value, error } = this.resultOf(node) ?? {};
      if (error === null && Math.abs(this.#options.clock.now() - (value?.readAtMs ?? 0)) > maxAgeMs)
        this.#nodeLists.invalidate(node);
    }
    return this.#nodeLists.readDue(nodes.filter((node) => this.canSee(node)));
  }

  /** Reads a node's list now, and returns its tasks that belong to no guest. Rejects with `HttpFailure`. */
  async readNow(node: string): Promise<readonly ClusterTask[]> {
    await this.#readNode(node);
    // The node responds again, so its next regular read need not wait.
    if (this.resultOf(node)?.error != null) this.#nodeLists.invalidate(node);
    return this.index.of(node);
  }

  /** Marks the nodes' lists for reloading. */
  invalidate(): void {
    this.#nodeLists.invalidate();
  }

  #extendCoverage(node: string | null, tasks: readonly ClusterTask[]): void {
    const listed = periodOf(tasks);
    const known = this.#coverage.get(node);
    if (node === null || listed.untilMs <= (known?.untilMs ?? 0)) return;
    const hasGap =
      known === undefined || (tasks.length >= listedTasksPerNode && listed.sinceMs > known.untilMs);
    this.#coverage.set(node, hasGap ? listed : { ...known, untilMs: listed.untilMs });
    // The dropped tasks of a burst may have failed, or may explain why a guest has stopped.
    if (hasGap && known !== undefined) this.#nodeLists.invalidate(node);
  }

  async #readNode(node: string): Promise<NodeList> {
    const { get, clock } = this.#options;
    const running = this.index.on(node).filter(({ endMs }) => endMs === null);
    const previousMs = this.#nodeLists.value(node)?.readAtMs ?? 0;
    const sinceMs = Math.min(previousMs - overlapMs, ...running.map(({ startMs }) => startMs));
    const since = sinceMs > 0 ? Math.floor(sinceMs / 1000) : undefined;
    const readAtMs = clock.now();
    const rows = await pveApi.nodeTasks.readAll(get, { node, source: 'all', limit: nodeListLimit, since });
    const tasks = describeTasks(rows).map((task) => ({ ...task, node }));
    const vanished = running.filter(({ upid }) => !tasks.some((task) => task.upid === upid));
    this.index.add(tasks);
    if (vanished.length > 0) this.index.remove((task) => vanished.includes(task));
    const listed = periodOf(tasks);
    this.#coverage.set(node, rows.length < nodeListLimit ? { ...listed, sinceMs: 0 } : listed);
    this.#nodeRead.fire({ tasks, vanished });
    const oldestTaskMs = tasks.length === 0 ? null : Math.min(...tasks.map(({ startMs }) => startMs));
    return { readAtMs, oldestTaskMs, firstTaskMs: this.#nodeLists.value(node)?.firstTaskMs ?? oldestTaskMs };
  }

  #recordError(error: FleetError | null): void {
    // A server that does not implement the list, such as a filtering proxy, is not failing.
    const isFailure = error !== null && error.httpStatus !== 501 && error.httpStatus !== 404;
    this.#error = isFailure ? { ...error, sinceMs: this.#error?.sinceMs ?? this.#options.clock.now() } : null;
  }
}

function periodOf(tasks: readonly ClusterTask[]): Coverage {
  const endsMs = tasks.flatMap(({ endMs }) => endMs ?? []);
  return { sinceMs: Math.min(...endsMs), untilMs: Math.max(0, ...endsMs) };
}
