import * as z from 'zod';
import { forEachBounded } from '../../../base/forEachBounded.ts';
import { groupBy } from '../../../base/groupBy.ts';
import { redactText } from '../../../base/redact.ts';
import { compareNatural, plainText } from '../../../base/text.ts';
import type { ReplicationJob } from '../../../contract/model/storage/replicationJob.ts';
import { orNull } from '../../../http/orNull.ts';
import { holdsPrivilege } from '../../../pve/api/holdsPrivilege.ts';
import { pveApi } from '../../../pve/api/pveApi.ts';
import { isVacant, readVmidState } from '../../../pve/api/readVmidState.ts';
import {
  type PveReplicationJob,
  pveReplicationJob,
  type ReplicationState,
} from '../../../pve/clusterRecords.ts';
import { findReplicationCause } from '../../../pve/replicationLog.ts';
import type { CheckOptions } from '../checks/check.ts';
import { collectMessages } from '../collectMessages.ts';
import { toFleetError } from '../toFleetError.ts';
import type { ClusterLayout } from './clusterLayout.ts';
import { listNodeVolumes, type NodeVolumes } from './nodeVolumes.ts';
import { detectReplicationDelay, isFailing, toReplica, toSyncMs } from './replicationState.ts';

/**
 * Reads a cluster's replication jobs, their states, the causes of their failures and the volumes on their targets.
 *
 * The list is part of the cluster's record, and `model/replicationRecords.ts` derives the older lists from it.
 * Checks before a write still read the job's state live.
 */

const maxConcurrency = 4;

export const savedJobsSchema = z.object({
  lastSyncs: z.array(z.object({ vmid: z.number(), target: z.string(), lastSyncMs: z.number() })).catch([]),
  replicationJobs: z.array(pveReplicationJob).catch([]),
});
type SavedJobs = z.infer<typeof savedJobsSchema>;

/** A job's state in the last report of its source node. `state` is `null` if the report omitted the job. */
interface Report {
  readonly state: ReplicationState | null;
  readonly readAtMs: number;
  readonly delay: ReplicationJob['delay'];
  /** `null` if the log names none, and `undefined` if it has not been read. */
  readonly cause: string | null | undefined;
}

/** The disks on a job's target, and the job's `last_sync` at that time. */
interface Listing {
  readonly volumes: NodeVolumes;
  readonly lastSync: number | null;
}

/** The job ID is unsuitable as a key, because a job's target changes when the guest moves there. */
function replicaKey(vmid: number, target: string): string {
  return `${vmid} ${target}`;
}

/** Reads the log of a job's last run on a node. Resolves to `null` on failure. */
export function readJobLog(
  get: CheckOptions['get'],
  node: string,
  id: string,
): Promise<readonly string[] | null> {
  return orNull(pveApi.replicationLog.read(get, { node, id, limit: 0 }).then(({ rows }) => rows));
}

/** The one list of a cluster's replication jobs. A state is kept while its source node is unreachable. */
export class JobList {
  /** Why the jobs, or the states on an online node, could not be read. */
  error: string | null = null;
  readonly #options: CheckOptions;
  readonly #layout: () => ClusterLayout;
  #rows: readonly PveReplicationJob[] | null = null;
  readonly #reports = new Map<string, Report>();
  /** Why the last read failed, by VMID. */
  readonly #readErrors = new Map<number, string>();
  #listings = new Map<string, Listing>();
  #restored: SavedJobs = { lastSyncs: [], replicationJobs: [] };

  constructor(options: CheckOptions, layout: () => ClusterLayout) {
    this.#options = options;
    this.#layout = layout;
  }

  /** Whether every enabled job has a report. */
  get isComplete(): boolean {
    return (
      this.#rows !== null &&
      this.#currentRows().every(({ guest, target, disable }) => {
        const state = this.#reports.get(replicaKey(guest, target))?.state;
        return disable === true || state === null || (state?.last_sync != null && state.fail_count !== null);
      })
    );
  }

  /** Returns the jobs that are not being removed, or `null` until they have been read. */
  list(): ReplicationJob[] | null {
    return this.#rows && this.#currentRows().map((row) => this.#toJob(row));
  }

  /** Reads which jobs exist, and resolves to whether that succeeded. Never rejects. */
  async readJobs(): Promise<boolean> {
    const rows = await this.#orReason(this.#readRows());
    this.error = typeof rows === 'string' ? rows : null;
    if (typeof rows === 'string') for (const { guest } of this.#rows ?? []) this.#readErrors.set(guest, rows);
    else {
      this.#rows = rows
        .filter(({ remove_job }) => remove_job === null)
        .sort((a, b) => compareNatural(a.id, b.id));
      const keys = new Set(this.#currentRows().map(({ guest, target }) => replicaKey(guest, target)));
      for (const key of this.#reports.keys()) if (!keys.has(key)) this.#reports.delete(key);
    }
    this.#options.changed();
    return this.error === null;
  }

  /** Reads the states of the jobs, and lists their targets. Never rejects. */
  async readDetails(): Promise<void> {
    const rows = this.#currentRows();
    const bySource = groupBy(rows, ({ guest }) => this.#layout().sourceOf(guest));
    await forEachBounded([...bySource], maxConcurrency, async ([node, own]) => {
      if (node !== null) await this.#readStates(node, own);
      this.#options.changed();
    });
    await this.#listTargets(rows);
  }

  save(): SavedJobs {
    if (this.#rows === null) return this.#restored;
    return {
      lastSyncs: (this.list() ?? []).flatMap(({ vmid, target, lastSyncMs }) =>
        lastSyncMs === null ? [] : { vmid, target, lastSyncMs },
      ),
      replicationJobs: this.#rows.map((row) => ({ ...row, comment: null })),
    };
  }

  /** The saved sync times apply to jobs whose source node has not responded since. */
  restore({ lastSyncs, replicationJobs }: SavedJobs): void {
    this.#restored = { lastSyncs, replicationJobs };
  }

  /** After a failover, Proxmox reverses a job only when the new node next evaluates it. */
  #currentRows(): PveReplicationJob[] {
    return (this.#rows ?? []).map((row) =>
      row.source !== null && row.target === this.#layout().guest(row.guest)?.node
        ? { ...row, source: row.target, target: row.source }
        : row,
    );
  }

  /** A job keeps its last sync time after its volumes are gone. */
  async #listTargets(rows: readonly PveReplicationJob[]): Promise<void> {
    const listings = new Map<string, Listing>();
    await forEachBounded(
      [...groupBy(rows, ({ target }) => target)],
      maxConcurrency,
      async ([target, jobs]) => {
        const vmids = jobs.map(({ guest }) => guest);
        const storages = this.#layout().replicaStorages(target);
        for (const [vmid, own] of await listNodeVolumes(this.#options.get, target, storages, vmids))
          listings.set(replicaKey(vmid, target), this.#toListing(replicaKey(vmid, target), own));
      },
    );
    this.#listings = listings;
    this.#options.changed();
  }

  /** A replica that was missing stays so while its storage cannot be listed, until the job has synced again. */
  #toListing(key: string, listed: NodeVolumes): Listing {
    const lastSync = this.#reports.get(key)?.state?.last_sync ?? null;
    const before = this.#listings.get(key);
    const missing =
      before?.lastSync === lastSync ? [...before.volumes].filter(([, { size }]) => size === 0) : [];
    return { lastSync, volumes: new Map([...missing, ...listed]) };
  }

  /** A known job stays while it may be in a malformed row, or hidden along with its guest. */
  async #readRows(): Promise<readonly PveReplicationJob[]> {
    const { get } = this.#options;
    const { rows, dropped } = await pveApi.replicationJobs.read(get);
    const listed = new Set(rows.map(({ id }) => id));
    const vanished = (this.#rows ?? this.#restored.replicationJobs).filter(({ id }) => !listed.has(id));
    if (vanished.length === 0 || dropped > 0) return [...rows, ...vanished];

    const jobs = [...rows];
    for (const job of vanished) {
      const isVisible = await holdsPrivilege(get, `/vms/${job.guest}`, 'VM.Audit');
      if (!isVisible && !isVacant(await orNull(readVmidState(get, job.guest)))) jobs.push(job);
    }
    return jobs;
  }

  async #readStates(node: string, rows: readonly PveReplicationJob[]): Promise<void> {
    const states = await this.#orReason(pveApi.replicationStates.readAll(this.#options.get, { node }));
    if (typeof states === 'string') {
      this.error = collectMessages.nodeFailed({ node, reason: states });
      for (const { guest } of rows) this.#readErrors.set(guest, this.error);
      return;
    }
    const statesByReplica = new Map(states.map((state) => [replicaKey(state.guest, state.target), state]));
    const readAtMs = this.#options.clock.now();
    // A node that fails to return one log is not asked for more, so that timeouts do not add up.
    let canReadLogs = true;
    for (const { guest, target } of rows) {
      const key = replicaKey(guest, target);
      const state = statesByReplica.get(key) ?? null;
      const last = this.#reports.get(key);
      this.#readErrors.delete(guest);
      // A report that omits a failing job, or its result, does not show that the job has recovered.
      if (state?.fail_count == null && last?.state != null && isFailing(last.state)) continue;
      const isSameFailure =
        last?.state?.fail_count === state?.fail_count && last?.state?.error === state?.error;
      let cause = isSameFailure ? last?.cause : undefined;
      if (canReadLogs && cause === undefined && state !== null && hasCauseInLog(state)) {
        const lines = await readJobLog(this.#options.get, node, state.id);
        if (lines === null) canReadLogs = false;
        else cause = findReplicationCause(lines);
        cause &&= plainText(redactText(cause), 300);
      }
      const delay = (state && detectReplicationDelay(state, readAtMs))?.problem ?? null;
      this.#reports.set(key, { state, readAtMs, delay, cause });
    }
  }

  /** Resolves to the rows, or to the reason why they could not be read. */
  #orReason<T>(rows: Promise<readonly T[]>): Promise<readonly T[] | string> {
    return rows.catch((error: unknown) => toFleetError(error, this.#options.clock.now(), null).message);
  }

  #toJob({ id, guest: vmid, target, disable, schedule }: PveReplicationJob): ReplicationJob {
    const key = replicaKey(vmid, target);
    const report = this.#reports.get(key);
    const state = report?.state;
    const restored = report
      ? undefined
      : this.#restored.lastSyncs.find((sync) => sync.vmid === vmid && sync.target === target);
    const targetVolumes = new Map<string, string[] | null>(
      this.#layout()
        .replicaStorages(target)
        .map((name) => [name, null]),
    );
    for (const [name, ids] of this.#listings.get(key)?.volumes ?? [])
      targetVolumes.set(name, [...ids].sort());
    return {
      ...(report?.state && toReplica(report.state, report.readAtMs)),
      ...(report?.cause != null && { cause: report.cause }),
      ...(this.#readErrors.has(vmid) && { readError: this.#readErrors.get(vmid) }),
      jobId: id,
      vmid,
      target,
      schedule,
      isEnabled: disable !== true,
      isReported: state?.last_sync != null || restored !== undefined,
      lastSyncMs: toSyncMs(state?.last_sync ?? null) ?? restored?.lastSyncMs ?? null,
      lastAttemptMs: toSyncMs(state?.last_try ?? null),
      nextSyncMs: toSyncMs(state?.next_sync ?? null),
      runningSinceMs: state?.pid == null ? null : toSyncMs(state.last_try),
      failCount: state?.fail_count ?? null,
      delay: disable === true ? null : (report?.delay ?? null),
      targetVolumes: Object.fromEntries(targetVolumes),
    };
  }
}

/** The error of a failed command holds only its exit code. A running retry has already replaced the log. */
function hasCauseInLog(state: ReplicationState): boolean {
  return isFailing(state) && state.pid === null && state.error?.startsWith('command ') === true;
}
