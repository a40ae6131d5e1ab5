import { randomUUID } from 'node:crypto';
import { deepEqual } from '../../../../base/deepEqual.ts';
import { groupBy } from '../../../../base/groupBy.ts';
import { plainText } from '../../../../base/text.ts';
import {
  type BackupProtection,
  isSameSeries,
  loadProtections,
  saveProtections,
} from '../../../collect/backups/backupProtections.ts';
import type { NewestBackup } from '../../../collect/backups/ownership.ts';
import { clusterProblem } from '../../../collect/details/knownBackups.ts';
import type { MutableFleetCollector } from '../../../collect/fleetCollector.ts';
import { RenewedLease } from '../../../store/renewedLease.ts';
import type { Store } from '../../../store/store.ts';
import { listBackupsOfVmid } from '../../checks/guards/backups/listEndangered.ts';
import { ClusterProbe } from '../../facts/cluster/clusterProbe.ts';
import type { IntentCluster } from '../../facts/clusterAccess.ts';
import { automaticActorName, internalActor } from '../../facts/intentActor.ts';
import { writeBlocker } from '../../facts/intentSettings.ts';
import type { IntentService } from '../intentService.ts';
import { protectionMessages as messages } from '../operations/backupJobs/protectionMessages.ts';
import { type ProtectionChange, planProtections, retryMs } from './planProtections.ts';

const maxStepsPerRun = 50;

export interface BackupProtectionServiceOptions {
  readonly intent: IntentService;
  readonly store: Pick<Store, 'backupInventories' | 'runs' | 'leases'>;
  readonly collector: Pick<MutableFleetCollector, 'records' | 'backups' | 'reloadOwners'>;
}

/** Keeps the newest usable backup of a guest protected while another guest's or another host's job can prune it. */
export class BackupProtectionService {
  readonly #options: BackupProtectionServiceOptions;
  /** The survey for which each cluster had nothing to do, and until when that holds. */
  readonly #settled = new Map<string, { newest: readonly NewestBackup[]; untilMs: number }>();

  constructor(options: BackupProtectionServiceOptions) {
    this.#options = options;
  }

  /** Starts the changes that are due in a cluster. Rejects if Proxmox or the store fails, or the run is refused. */
  async check(cluster: IntentCluster): Promise<void> {
    const { intent, store, collector } = this.#options;
    const newest = collector.backups(cluster.key)?.reader.stored.ownership?.newest ?? [];
    const settled = this.#settled.get(cluster.key);
    if (newest.length === 0 && settled === undefined) return;
    if (deepEqual(settled?.newest, newest) && intent.clock.now() < (settled?.untilMs ?? 0)) return;
    const records = collector.records(cluster.key);
    if (records === null || clusterProblem(records) !== null) return;
    if (writeBlocker(await intent.settings(), cluster) !== null) return;
    const lease = await RenewedLease.tryAcquire('backup-protections', store.leases, intent.clock);
    if (lease === null) return;
    // A failed read is repeated later, not with every poll.
    this.#settled.set(cluster.key, { newest, untilMs: intent.clock.now() + retryMs / 10 });
    try {
      const untilMs = await this.#advance(cluster, newest, lease);
      this.#settled.set(cluster.key, { newest, untilMs });
    } finally {
      await lease.release();
    }
  }

  /** Returns when to look again, unless the survey changes. */
  async #advance(
    cluster: IntentCluster,
    newest: readonly NewestBackup[],
    lease: RenewedLease,
  ): Promise<number> {
    const { intent, store, collector } = this.#options;
    const all = await loadProtections(store.backupInventories);
    const stored = all.filter((row) => row.cluster === cluster.key);
    const finished = await this.#finishChanges(stored);
    if (finished === null) return 0;
    const nowMs = intent.clock.now();
    const flags = await readProtectionFlags(cluster, newest);
    const takenOver = await this.#findTakenOver(cluster, finished);
    const plan = planProtections({
      newest: newest.toSorted((a, b) => Number(b.isOwn) - Number(a.isOwn)),
      protections: finished,
      isProtected: (volume) => flags.get(volume),
      isTakenOver: (row) => takenOver.has(row),
      nowMs,
    });
    const changes = plan.changes.slice(0, maxStepsPerRun);
    const runUuid = randomUUID();
    const next = withChanges(plan.protections, changes, { cluster: cluster.key, runUuid, atMs: nowMs });
    if (!deepEqual(next, stored)) {
      if (!(await lease.confirm())) return 0;
      const others = all.filter((row) => row.cluster !== cluster.key);
      await saveProtections(store.backupInventories, [...others, ...next], nowMs);
      if (changes.length === 0) collector.reloadOwners(cluster.key);
    }
    if (changes.length === 0)
      return Math.min(
        ...next.flatMap(({ error, atMs }) =>
          error === undefined || atMs + retryMs <= nowMs ? [] : atMs + retryMs,
        ),
      );
    const steps = changes.map(({ backup: { vmid, storage, volume }, successor }) => ({
      operation: 'protect_backups' as const,
      vmid,
      options: { storage, backup: volume, ...(successor !== undefined && { successor }) },
    }));
    const actor = internalActor(automaticActorName, 'backup-protection', cluster.key);
    await intent.operate.start(cluster, actor, { runUuid, steps, concurrency: 1 });
    return 0;
  }

  /** Applies the results of the last run. Returns `null` while that is in progress. */
  async #finishChanges(rows: readonly BackupProtection[]): Promise<BackupProtection[] | null> {
    const finished: BackupProtection[] = [];
    for (const row of rows) {
      if (row.state !== 'protecting' && row.state !== 'releasing') {
        finished.push(row);
        continue;
      }
      const found = await this.#options.store.runs.find(row.runUuid);
      if (found?.run.ended_at_ms === null) return null;
      const { status, message } = found?.items[row.stepIndex] ?? {};
      const { error: _, ...cleared } = row;
      // A skipped step has found a person's protection, or none to remove.
      if (status === 'skipped' || (status === 'succeeded' && row.state === 'releasing')) continue;
      const error = plainText(message ?? messages.notProtected(), 400);
      if (status === 'succeeded') finished.push({ ...cleared, state: 'held' });
      else finished.push({ ...row, state: row.state === 'releasing' ? 'held' : 'failed', error });
    }
    return finished;
  }

  async #findTakenOver(
    { key: cluster }: IntentCluster,
    rows: readonly BackupProtection[],
  ): Promise<Set<BackupProtection>> {
    const held = rows.filter(({ state }) => state === 'held');
    const vmids = held.map(({ vmid }) => vmid);
    const steps =
      held.length === 0 ? [] : await this.#options.store.runs.listSteps(cluster, vmids, ['protect_backups']);
    const manual = steps.filter(({ actor }) => actor !== automaticActorName);
    return new Set(
      held.filter((row) =>
        manual.some(({ vmid, ended_at_ms: ms }) => vmid === row.vmid && (ms ?? row.atMs) >= row.atMs),
      ),
    );
  }
}

/** Returns whether each backup with the VMID and the storage of one of these is protected. */
async function readProtectionFlags(
  { api }: IntentCluster,
  backups: readonly NewestBackup[],
): Promise<Map<string, boolean>> {
  const probe = new ClusterProbe(api);
  const flags = new Map<string, boolean>();
  for (const [first] of groupBy(backups, ({ vmid, storage }) => `${storage}/${vmid}`).values()) {
    if (first === undefined) continue;
    const { node, storage, vmid } = first;
    for (const { volid, isProtected } of await listBackupsOfVmid(probe, { node, storage, vmid }))
      flags.set(volid, isProtected);
  }
  return flags;
}

/** Records changes before their run starts. An attempt keeps the error of the last one, so that its alarm stays. */
function withChanges(
  protections: readonly BackupProtection[],
  changes: readonly ProtectionChange[],
  run: Pick<BackupProtection, 'cluster' | 'runUuid' | 'atMs'>,
): BackupProtection[] {
  const isReplaced = (row: BackupProtection, { backup }: ProtectionChange): boolean =>
    row.volume === backup.volume || (row.state === 'failed' && isSameSeries(row, backup));
  const started = changes.map((change, stepIndex): BackupProtection => {
    const { backup, isFirst, successor } = change;
    const error = protections.find((row) => isReplaced(row, change))?.error;
    const state = successor === undefined ? 'protecting' : 'releasing';
    return { ...backup, ...run, state, stepIndex, isFirst, ...(error !== undefined && { error }) };
  });
  return [...protections.filter((row) => !changes.some((change) => isReplaced(row, change))), ...started];
}
