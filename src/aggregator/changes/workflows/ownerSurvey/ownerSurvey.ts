import type { Clock } from '../../../../base/clock.ts';
import { groupBy } from '../../../../base/groupBy.ts';
import { SingleFlight } from '../../../../base/singleFlight.ts';
import { hourMs, minuteMs } from '../../../../base/units.ts';
import { unlistedVmids } from '../../../../contract/model/unlistedObjects.ts';
import { prunedReportMs } from '../../../../domain/alarms/rules/exposedBackupAlarms.ts';
import { HttpFailure } from '../../../../http/httpFailure.ts';
import { orNull } from '../../../../http/orNull.ts';
import type { BackupProtection } from '../../../collect/backups/backupProtections.ts';
import type { BackupReader } from '../../../collect/backups/backupReader.ts';
import type { ClusterBackups } from '../../../collect/backups/backupRecords.ts';
import type { OwnerSurveyor } from '../../../collect/backups/backupTracker.ts';
import { jobDefinition } from '../../../collect/backups/jobDefinition.ts';
import type { Exposure, Ownership, RestoreRecord, StraySeries } from '../../../collect/backups/ownership.ts';
import { clusterProblem } from '../../../collect/details/knownBackups.ts';
import { isBeingCreated } from '../../../collect/tasks/lifecycleTasks.ts';
import { periodAt, restoreOf } from '../../../collect/vmids/vmidTimeline.ts';
import { isStoreFailure } from '../../../store/storeFailure.ts';
import { BackupOwners } from '../../facts/backupOwners/backupOwners.ts';
import { hasTwin } from '../../facts/backupOwners/hasTwin.ts';
import { ClusterProbe } from '../../facts/cluster/clusterProbe.ts';
import type { ClusterApi } from '../../facts/clusterAccess.ts';
import {
  findOpenQuestions,
  findUnexplainedBackups,
  type OpenQuestions,
  type StrayBackups,
} from './findOpenQuestions.ts';
import { findPrunedBackups } from './findPrunedBackups.ts';
import { type Exposures, readExposure } from './readExposure.ts';
import { readRestoreRecord } from './readRestoreRecord.ts';
import { readSeries } from './readSeries.ts';

/** How often the cached lists are searched for new questions. */
const checkIntervalMs = 30_000;
/** When unchanged questions are asked again. A protection that is set in Proxmox leaves no task. */
const repeatsMs = { open: 5 * minuteMs, settled: 6 * hourMs };
/** Proxmox starts a process for each backup that is read, so a large site is surveyed in parts. */
const maxNewPerPass = 20;
const maxRecords = 5_000;

/** Asks {@link BackupOwners} in the background, so that reports and alarms have the answer that the guards use. It only reads. */
export class OwnerSurvey implements OwnerSurveyor {
  readonly #openApi: () => Promise<ClusterApi | undefined>;
  readonly #clock: Clock;
  readonly #singleFlight = new SingleFlight<void>();
  /** The restores and the groups of backups that have been read. */
  readonly #visited = new Set<string>();
  #checked: { readonly backups: ClusterBackups; readonly atMs: number } | null = null;
  /** When the list of guests last changed. */
  #arrivals: { readonly signature: string; readonly atSeconds: number } | null = null;
  #searched: { readonly changes: string; readonly settled: OpenQuestions['settled'] } | null = null;
  #signature = '';
  #dueAtMs = 0;

  constructor(openApi: () => Promise<ClusterApi | undefined>, clock: Clock) {
    this.#openApi = openApi;
    this.#clock = clock;
  }

  invalidate(): void {
    this.#dueAtMs = 0;
    this.#checked = null;
  }

  update(backups: ClusterBackups, isAwaited: boolean): Promise<void> {
    return this.#singleFlight.run('', async () => {
      const nowMs = this.#clock.monotonicMs();
      const last = this.#checked;
      const isOpen =
        nowMs >= this.#dueAtMs || Boolean(backups.inputs.reader.stored.ownership?.exposed.length);
      if (last?.backups === backups && !isOpen && !isAwaited) return;
      if (last !== null && !isAwaited && nowMs - last.atMs < checkIntervalMs) return;
      this.#checked = { backups, atMs: nowMs };
      try {
        await this.#check(backups, nowMs);
      } catch (error) {
        // Both have their own alarms.
        if (!(error instanceof HttpFailure) && !isStoreFailure(error)) throw error;
        this.#dueAtMs = nowMs + repeatsMs.open;
      }
    });
  }

  async #check(backups: ClusterBackups, nowMs: number): Promise<void> {
    const { reader, index } = backups.inputs;
    const api = await this.#openApi();
    const known = reader.stored.ownership;
    if (api === undefined || known === null || clusterProblem(reader.records) !== null) return;
    const [lost = [], originals = []] = await Promise.all([
      api.storedEvidence?.lostGuests?.(),
      api.storedEvidence?.originals?.(),
    ]);
    const departures = new Map(
      [
        ...originals.map(({ vmid, recovery }) => [vmid, recovery.createdAtMs / 1000] as const),
        ...lost.map(({ vmid, lastSeenMs }) => [vmid, lastSeenMs / 1000] as const),
      ].sort(([, a], [, b]) => a - b),
    );
    const arrivals = backups.guests
      .map(({ guest }) => {
        const { fromSeconds, line, proofs } = periodAt(reader.vmids.timelineOf(guest.vmid));
        return `${guest.vmid} ${isBeingCreated(guest)} ${fromSeconds} ${line.key} ${proofs.length}`;
      })
      .join();
    if (arrivals !== this.#arrivals?.signature)
      this.#arrivals = { signature: arrivals, atSeconds: (this.#clock.now() + minuteMs) / 1000 };
    const changes = `${arrivals} ${[...departures]}`;
    const last = nowMs < this.#dueAtMs && this.#searched?.changes === changes ? this.#searched : null;
    const settled = last?.settled ?? new Map<number, number>();
    const questions = findOpenQuestions(
      backups,
      departures,
      this.#arrivals.atSeconds,
      settled,
      await findTwinBackups(api, backups, settled),
    );
    this.#searched = { changes, settled: questions.settled };
    const signature = JSON.stringify([
      changes,
      // The deletion of an original in another cluster makes its copy the guest.
      known.restores.length > 0 &&
        (await api.readMonitoredClusters?.())?.map(({ saved, isUnreachable }) => [
          saved?.guests.size,
          isUnreachable,
        ]),
      lost.map(({ loss }) => loss),
      questions.reused,
      questions.strays.map(describeGroup),
      index.enabledJobs.map(jobDefinition),
    ]);
    if (signature === this.#signature && nowMs < this.#dueAtMs) return;
    this.#signature = signature;
    this.#dueAtMs = nowMs + repeatsMs.settled;
    const probe = new ClusterProbe({ ...api, get: api.getWithoutFailover ?? api.get });
    const restores = await this.#readRestores(probe, questions, known);
    // The registry reads them from the store.
    await reader.stored.setOwnership({ ...known, restores });
    const owners = new BackupOwners(probe, reader.onlineNodes[0] ?? '');
    const series = await this.#readSeries(owners, questions, known, reader);
    const current = { ...known, restores, series };
    const found: Exposures[] = [];
    for (const reused of questions.reused)
      found.push(
        (await orNull(readExposure(probe, owners, current, reused))) ??
          this.#keepExposure(known, reused.vmid),
      );
    const unlisted = unlistedVmids(reader.records.clusters[0]);
    const isUnread = ({ vmid }: Pick<Exposure, 'vmid'>): boolean =>
      (!backups.inputs.jobs.isComplete || unlisted.has(vmid)) &&
      !questions.reused.some((reused) => reused.vmid === vmid);
    found.push({ exposed: known.exposed.filter(isUnread), newest: known.newest.filter(isUnread) });
    const { exposed, pruned } = await this.#withPruned(
      probe,
      owners,
      known,
      found.flatMap((each) => each.exposed),
    );
    const protections = (exposed.length > 0 && (await api.storedEvidence?.protections?.())) || [];
    // A new series can show that two guests with the same IDs existed side by side.
    if (series.length > known.series.length && series.some(({ owner }) => owner)) this.#repeatIn(0);
    if (exposed.length > 0) this.#repeatIn(repeatsMs.open);
    await reader.stored.setOwnership({
      ...current,
      pruned,
      exposed: exposed.map((row) => withProtectionError(row, protections)),
      newest: found.flatMap((each) => each.newest),
    });
  }

  /** Compares the storages with the earlier exposures. One that cannot be compared stays, because its backups may be gone. */
  async #withPruned(
    probe: ClusterProbe,
    owners: BackupOwners,
    known: Ownership,
    current: readonly Exposure[],
  ): Promise<Pick<Ownership, 'exposed' | 'pruned'>> {
    const atMs = this.#clock.now();
    const exposed = [...current];
    const pruned = known.pruned.filter((row) => atMs - row.atMs < prunedReportMs);
    const found = new Set<string>();
    for (const before of known.exposed.filter((row) => !current.includes(row))) {
      const rows = await orNull(findPrunedBackups(probe, owners, before));
      if (rows === null && !current.some((row) => keyOf(row) === keyOf(before))) exposed.push(before);
      for (const row of rows ?? []) {
        // Each exposure of a VMID finds the loss of its present guest.
        const key = JSON.stringify(row);
        if (!found.has(key)) pruned.push({ ...row, atMs });
        found.add(key);
      }
    }
    return { exposed, pruned };
  }

  async #readRestores(
    probe: ClusterProbe,
    questions: OpenQuestions,
    known: Ownership,
  ): Promise<RestoreRecord[]> {
    const restores = [...known.restores];
    const unread = questions.restores.filter(
      ({ upid, vmid, startMs }) =>
        !this.#visited.has(upid) &&
        !restores.some(({ to, atSeconds }) => to.vmid === vmid && atSeconds === startMs / 1000),
    );
    for (const task of this.#limit(unread)) {
      const record = await orNull(readRestoreRecord(probe, task));
      this.#visited.add(task.upid);
      if (record !== null) restores.push(record);
    }
    return restores.slice(-maxRecords);
  }

  /** A series stays until its storage is listed without it. */
  async #readSeries(
    owners: BackupOwners,
    { strays }: OpenQuestions,
    known: Ownership,
    { content, permissions }: BackupReader,
  ): Promise<StraySeries[]> {
    const groups = groupBy(known.series, keyOf);
    const isNew = (group: StrayBackups): boolean =>
      !groups.has(keyOf(group)) && !this.#visited.has(keyOf(group));
    for (const group of [...strays.filter((each) => !isNew(each)), ...this.#limit(strays.filter(isNew))]) {
      const key = keyOf(group);
      groups.set(key, await readSeries(owners, group, groups.get(key) ?? []));
      this.#visited.add(key);
    }
    const listed = new Set(strays.map(keyOf));
    return [...groups.values()]
      .flat()
      .filter(
        (row) =>
          listed.has(keyOf(row)) ||
          content.listState(row.storage, row.vmid, permissions).content !== 'listed',
      );
  }

  #keepExposure({ exposed, newest }: Ownership, vmid: number): Exposures {
    this.#repeatIn(hourMs);
    return {
      exposed: exposed.filter((row) => row.vmid === vmid),
      newest: newest.filter((row) => row.vmid === vmid),
    };
  }

  #limit<T>(items: readonly T[]): T[] {
    if (items.length > maxNewPerPass) this.#repeatIn(0);
    return items.slice(0, maxNewPerPass);
  }

  #repeatIn(delayMs: number): void {
    this.#dueAtMs = Math.min(this.#dueAtMs, this.#clock.monotonicMs() + delayMs);
  }
}

/** Returns the unexplained backups of the guests that were restored, or have a twin in another cluster. */
async function findTwinBackups(
  api: ClusterApi,
  backups: ClusterBackups,
  settled: OpenQuestions['settled'],
): Promise<Map<number, number>> {
  const unexplained = findUnexplainedBackups(backups, settled);
  const clusters = (unexplained.length === 0 ? null : await api.readMonitoredClusters?.()) ?? [];
  const wasRestored = (vmid: number) =>
    restoreOf(periodAt(backups.inputs.reader.vmids.timelineOf(vmid))) !== undefined;
  return new Map(unexplained.filter(([vmid]) => wasRestored(vmid) || hasTwin(clusters, vmid)));
}

function withProtectionError(
  { protectionError: _, ...row }: Exposure,
  protections: readonly BackupProtection[],
): Exposure {
  const error = protections.find(
    (other) =>
      ['failed', 'protecting'].includes(other.state) &&
      keyOf(other) === keyOf(row) &&
      other.name === row.name,
  )?.error;
  return error === undefined || row.hasProtected ? row : { ...row, protectionError: error };
}

function keyOf({ storage, vmid }: Pick<StraySeries, 'storage' | 'vmid'>): string {
  return `${storage}/${vmid}`;
}

function describeGroup(group: StrayBackups): unknown {
  return [
    keyOf(group),
    group.listings.map(({ volumes }) => volumes.filter((volume) => !volume.protected).length),
  ];
}
