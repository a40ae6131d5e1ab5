import { HttpFailure } from '../../../../http/httpFailure.ts';
import { pveApi } from '../../../../pve/api/pveApi.ts';
import type { ApprovalRequestRecord } from '../../../store/repositories/approvalRequestRepository.ts';
import { ClusterProbe } from '../../facts/cluster/clusterProbe.ts';
import { readSnapshots } from '../../facts/cluster/guestSnapshots.ts';
import type { ClusterApi } from '../../facts/clusterAccess.ts';
import { readPastNodeTime } from '../../facts/clusterTime.ts';
import { approvalRequestMessages as messages } from './approvalRequestMessages.ts';
import { approvalDeadlineMs } from './approvalWindow.ts';
import { approvedStateOf, type GuestActivity } from './approvedState.ts';
import type { LiveGuest } from './guestSnapshot.ts';

/** Detects that a guest was used after its approval, and so may hold data that the approver did not see. */

/** HA and the start at boot also run `qmstart` or `vzstart`. `qmresume` starts a hibernated VM. */
const startTypes = ['qmstart', 'vzstart', 'qmreboot', 'vzreboot', 'qmresume'];
const migrationTypes = ['qmigrate', 'vzmigrate'];
const maxTasks = 1_000;

/** What has happened to a guest since its approval. */
export interface NewActivity {
  readonly snapshots: readonly string[];
  /** The nodes on which it was started. */
  readonly startNodes: readonly string[];
}

/**
 * Reads the snapshots and tasks of a request's guest. They are compared by identity, so that clocks do not matter.
 * Where the approval recorded none, their times are compared with the approval's time on the node's clock.
 */
export class ActivityReader {
  readonly #api: ClusterApi;
  readonly #probe: ClusterProbe;
  readonly #record: ApprovalRequestRecord;
  readonly #live: LiveGuest;
  readonly #now: () => number;
  readonly #approved: GuestActivity | null;

  constructor(api: ClusterApi, record: ApprovalRequestRecord, live: LiveGuest, now: () => number) {
    this.#api = api;
    this.#probe = new ClusterProbe(api);
    this.#record = record;
    this.#live = live;
    this.#now = now;
    this.#approved = approvedStateOf(record).activity;
  }

  /** Returns the activity to store with an approval. Rejects with `HttpFailure` if the snapshots cannot be read. */
  async readCurrent(): Promise<GuestActivity> {
    const tasks: GuestActivity['tasks'] = {};
    const readNode = async (node: string): Promise<void> => {
      try {
        tasks[node] = (await this.#readTasks(node)).tasks.map(({ upid }) => upid);
      } catch (error) {
        if (!(error instanceof HttpFailure)) throw error;
      }
    };
    const [snapshots] = await Promise.all([this.#readSnapshots(), ...this.#onlineNodes().map(readNode)]);
    return { node: this.#live.node, status: this.#live.status, snapshots, tasks };
  }

  /** Returns the activity since the approval. Rejects with `HttpFailure` if any of the evidence cannot be read. */
  async readNew(): Promise<NewActivity> {
    const [snapshots, startNodes] = await Promise.all([this.#newSnapshots(), this.#newStartNodes()]);
    return { snapshots, startNodes };
  }

  async #newSnapshots(): Promise<string[]> {
    const current = await this.#readSnapshots();
    if (current.length === 0) return [];
    let seen = this.#approved?.snapshots;
    if (seen === undefined) {
      const approvedAt = await this.#approvalTimeOn(this.#live.node);
      seen = current.filter(({ snaptime }) => snaptime !== null && snaptime < approvedAt);
    }
    return current
      .filter(
        ({ name, snaptime }) => !seen.some((other) => other.name === name && other.snaptime === snaptime),
      )
      .map(({ name }) => name);
  }

  async #newStartNodes(): Promise<string[]> {
    const { node, status, lock, facts } = this.#live;
    // An earlier release's approval for a running guest covered its continued use.
    if (this.#approved === null && this.#record.snapshot.status === 'running' && status === 'running')
      return [];
    // A stopped VM has a QEMU process during its backup.
    if (this.#approved?.status === 'stopped' && status === 'running' && lock !== 'backup') return [node];
    const tasks = (await Promise.all(this.#onlineNodes().map((name) => this.#newTasks(name)))).flat();
    const starts = tasks.filter(({ type }) => startTypes.includes(type));
    if (starts.length > 0) return [...new Set(starts.map((task) => task.node))];
    const offline = facts.nodes.find(({ online }) => online === false);
    const wasMigrated = tasks.length > 0;
    if (offline !== undefined && (wasMigrated || this.#mayHaveMovedWithoutTask()))
      throw unreadable(offline.name, messages.startsOnOfflineNode({ node: offline.name }));
    return [];
  }

  /** HA recovers a guest without a migration task, but only after its node has been reset. */
  #mayHaveMovedWithoutTask(): boolean {
    const { node, facts, snapshot } = this.#live;
    if (node !== (this.#approved ?? this.#record.snapshot).node) return true;
    // Such a token sees no uptime, but its approvals lapse before HA can move a guest away and back.
    if (this.#api.onlyMyGuests) return false;
    const uptimeSeconds = facts.nodes.find(({ name }) => name === node)?.uptimeSeconds ?? 0;
    return snapshot.ha.length > 0 && uptimeSeconds < this.#approvalAgeSeconds();
  }

  async #newTasks(node: string) {
    const { tasks, truncatedAt } = await this.#readTasks(node);
    if (truncatedAt !== null && truncatedAt >= (await this.#approvalTimeOn(node)))
      throw unreadable(node, messages.tooManyTasks({ node }));
    if (tasks.length === 0) return [];
    const seen = this.#approved?.tasks[node];
    if (seen !== undefined) return tasks.filter(({ upid }) => !seen.includes(upid));
    const approvedAt = await this.#approvalTimeOn(node);
    return tasks.filter(({ starttime }) => starttime === null || starttime >= approvedAt);
  }

  /** Returns the starts and migrations on a node, and the time of the oldest task if the list is truncated. */
  async #readTasks(node: string) {
    const [rows, canAudit] = await Promise.all([
      pveApi.nodeTasks.readAll(this.#api, { node, vmid: this.#record.vmid, source: 'all', limit: maxTasks }),
      this.#canAudit(node),
    ]);
    // The precaution of an overwrite can take longer than an approval lasts.
    const { state, executed_at_ms: executedAtMs, target } = this.#record;
    const startedAtMs = state === 'executing' && target?.backup !== undefined ? executedAtMs : null;
    if ((startedAtMs ?? this.#now()) >= approvalDeadlineMs(this.#record, this.#api))
      throw unreadable(node, messages.approvalTooOld());
    if (!canAudit && !this.#api.onlyMyGuests) throw unreadable(node, messages.tasksHidden({ node }));

    return {
      // Other failed starts count, because a guest can come up after its task has timed out.
      tasks: rows
        .filter(
          ({ type, status }) =>
            [...startTypes, ...migrationTypes].includes(type) && !/already running/.test(status ?? ''),
        )
        .map((row) => ({ ...row, node })),
      truncatedAt: rows.length < maxTasks ? null : (rows.at(-1)?.starttime ?? Number.POSITIVE_INFINITY),
    };
  }

  /** Without `Sys.Audit` on a node, Proxmox silently omits the tasks of other users, and refuses to report its time. */
  async #canAudit(node: string): Promise<boolean> {
    const privileges = await this.#probe.privileges();
    if (privileges !== null) return this.#probe.holdsPrivilege(`/nodes/${node}`, 'Sys.Audit');
    return (await readPastNodeTime(this.#api, node, 0)) !== null;
  }

  async #readSnapshots(): Promise<GuestActivity['snapshots']> {
    const { node, lock } = this.#live;
    return (
      (await readSnapshots(this.#api, { ...this.#record, node }))
        // A container has a temporary snapshot during its backup.
        .filter(({ name }) => name !== 'vzdump' || lock === null)
        .map(({ name, snaptime }) => ({ name, snaptime }))
    );
  }

  #onlineNodes(): string[] {
    const { node, facts } = this.#live;
    return [
      ...new Set([node, ...facts.nodes.flatMap(({ name, online }) => (online === false ? [] : [name]))]),
    ];
  }

  #approvalAgeSeconds(): number {
    return (this.#now() - (this.#record.approved_at_ms ?? this.#record.created_at_ms)) / 1000;
  }

  async #approvalTimeOn(node: string): Promise<number> {
    const seconds = await readPastNodeTime(this.#api, node, this.#approvalAgeSeconds());
    if (seconds === null) throw unreadable(node, messages.clockUnreadable({ node }));
    return seconds;
  }
}

function unreadable(node: string, reason: string): HttpFailure {
  return new HttpFailure('unexpectedShape', node, reason);
}

/** Returns the activity as rows of a request's comparison, each with a sentence that describes it. */
export function activityChanges({ snapshots, startNodes }: NewActivity) {
  const row = (key: string, values: readonly string[], describe: (params: { names: string }) => string) => {
    const names = values.join(', ');
    return names === ''
      ? []
      : [{ change: { key, requestedValue: null, currentValue: names }, text: describe({ names }) }];
  };
  return [
    ...row('new snapshots', snapshots, messages.newSnapshots),
    ...row('started on', startNodes, messages.startedSinceApproval),
  ];
}
