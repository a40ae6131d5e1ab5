import { groupBy } from '../../../../base/groupBy.ts';
import type { Guest } from '../../../../contract/model/guests/guest.ts';
import { isTestCopy } from '../../../../contract/model/guests/testCopy.ts';
import { isEmptied } from '../../../../pve/guestIdentity.ts';
import type { PveVolume } from '../../../../pve/storageRecords.ts';
import type { BackupIndex } from '../../../collect/backups/backupIndex.ts';
import { lastIdentityOf } from '../../../collect/backups/backupInventory.ts';
import { type BackupListing, backupKindOf } from '../../../collect/backups/backupListing.ts';
import type { BackupReader } from '../../../collect/backups/backupReader.ts';
import type { ClusterBackups } from '../../../collect/backups/backupRecords.ts';
import { isUnfinished, relateToGuest } from '../../../collect/backups/judgeBackups.ts';
import { hasCompleted } from '../../../collect/tasks/lifecycleTasks.ts';
import { type Period, periodAt, restoreOf } from '../../../collect/vmids/vmidTimeline.ts';
import type { ClusterTask } from '../../../store/records/historyStore.ts';

/** Selects what a survey must look at, from data that has already been read. A site whose VMIDs never changed has nothing. */

const maxUninspectedSeconds = 3 * 3_600;
const taskMarginMs = 60_000;

/** Backups under one VMID that may not be those of the guest that has it. */
export interface StrayBackups {
  readonly storage: string;
  readonly vmid: number;
  readonly listings: readonly BackupListing[];
}

/** A guest whose VMID may have had another guest until a time, and whose backups a job may prune. */
export interface ReusedVmid {
  readonly vmid: number;
  readonly untilSeconds: number;
  /** Its enabled jobs. */
  readonly jobs: readonly string[];
  /** The storages that may have got another guest's backup since this one has had the VMID. */
  readonly sharedStorages: readonly string[];
  /** The time of the newest listed backup, which changes what is to be protected. */
  readonly newestSeconds: number;
}

export interface OpenQuestions {
  readonly strays: readonly StrayBackups[];
  readonly reused: readonly ReusedVmid[];
  /** The restores that have created listed guests. */
  readonly restores: readonly ClusterTask[];
  /** The versions of the guests that raise no question about their backups, by VMID. */
  readonly settled: ReadonlyMap<number, number>;
}

/**
 * @param departures when a guest was lost or replaced, by its VMID.
 * @param lastArrivalSeconds a later backup under another VMID cannot be that of a listed guest.
 * @param settled the result of the last search with the same arrivals and departures. Those backups are not examined again.
 * @param twinBackups the time of a backup that may be that of a guest's copy on another host, by VMID.
 */
export function findOpenQuestions(
  { inputs: { reader, index, guests: listed }, guests }: ClusterBackups,
  departures: ReadonlyMap<number, number>,
  lastArrivalSeconds: number,
  settled: OpenQuestions['settled'],
  twinBackups: ReadonlyMap<number, number>,
): OpenQuestions {
  const { content, stored } = reader;
  const findUnlogged = createUnloggedFinder(index);
  const limits = new Map(
    guests
      .filter(({ guest, version }) => settled.get(guest.vmid) !== version)
      .map(({ guest }) => [
        guest.vmid,
        Math.max(
          departures.get(guest.vmid) ?? 0,
          twinBackups.get(guest.vmid) ?? 0,
          findHandover(reader, guest),
          findUnlogged(guest.vmid, content.listingsOf(guest.vmid)),
        ),
      ]),
  );
  const strays = content.storages.flatMap((storage) =>
    [...content.vmidsOn(storage)].flatMap((vmid) => {
      if (listed.has(vmid) && !limits.has(vmid)) return [];
      const untilSeconds = limits.get(vmid) ?? lastArrivalSeconds;
      const isStray = (volume: PveVolume): boolean =>
        ((volume.ctime ?? 0) <= untilSeconds ||
          (backupKindOf(volume) !== listed.get(vmid)?.kind && (volume.ctime ?? 0) <= lastArrivalSeconds)) &&
        !isUnfinished(volume);
      const listings = content
        .listingsUnder(storage, vmid)
        .filter(({ volumes }) => volumes.some(isStray))
        .map((listing) => ({ ...listing, volumes: listing.volumes.filter(isStray) }));
      return listings.length === 0 ? [] : { storage, vmid, listings };
    }),
  );
  const suspects = new Set([...strays, ...(stored.ownership?.exposed ?? [])].map(({ vmid }) => vmid));
  const periodOf = (vmid: number): Period => periodAt(reader.vmids.timelineOf(vmid));
  const straysByVmid = groupBy(strays, ({ vmid }) => vmid);
  const reused = guests.flatMap(({ guest: { vmid }, record }) => {
    const mayHideBackups =
      record.storages.some((storage) => storage.content === 'notVisible') &&
      (departures.has(vmid) || periodOf(vmid).line.start !== null);
    if (!suspects.has(vmid) && !mayHideBackups) return [];
    const jobs = record.jobs.flatMap(({ id, state }) => (state === 'disabled' ? [] : id));
    const sharedStorages = (straysByVmid.get(vmid) ?? []).flatMap(({ storage, listings }) =>
      newestOf(listings) > periodOf(vmid).fromSeconds ? storage : [],
    );
    if (jobs.length + sharedStorages.length === 0) return [];
    const untilSeconds = limits.get(vmid) || lastArrivalSeconds;
    return { vmid, jobs, sharedStorages, untilSeconds, newestSeconds: newestOf(content.listingsOf(vmid)) };
  });
  const restores = guests.flatMap(({ guest }) => {
    const restore = restoreOf(periodOf(guest.vmid));
    const task = restore && reader.tasks.index.of(guest.vmid).find(({ upid }) => upid === restore.upid);
    return task !== undefined && hasCompleted(task, 'restore') && !isTestCopy(guest) ? task : [];
  });
  const versions = new Map(guests.map(({ guest, version }) => [guest.vmid, version]));
  for (const { vmid } of [...strays, ...reused]) versions.delete(vmid);
  return { strays, reused, restores, settled: versions };
}

function newestOf(listings: readonly BackupListing[]): number {
  return listings.flatMap(({ volumes }) => volumes).reduce((max, { ctime }) => Math.max(max, ctime ?? 0), 0);
}

/** Returns the time of each unsettled guest's newest backup on a storage, if none of its latest tasks explains it. */
export function findUnexplainedBackups(
  { inputs: { reader, index }, guests }: ClusterBackups,
  settled: OpenQuestions['settled'],
): [vmid: number, seconds: number][] {
  return guests.flatMap(({ guest: { vmid }, version }): [number, number][] => {
    if (settled.get(vmid) === version) return [];
    const isExplained = (ms: number): boolean =>
      index
        .ownBackups(vmid)
        .some(({ run }) => run.startMs - taskMarginMs <= ms && ms <= (run.endMs ?? ms) + taskMarginMs);
    const times = reader.content
      .listingsOf(vmid)
      .map((listing) => newestOf([listing]))
      .filter((seconds) => !isExplained(seconds * 1000));
    return times.length === 0 ? [] : [[vmid, Math.max(...times)]];
  });
}

/**
 * Returns a function that gives the time of a VMID's newest backup that no backup task can have made, or 0. Only the
 * newest backups are inspected, so another host's would otherwise count once an own one has followed it.
 */
function createUnloggedFinder({
  runs,
}: BackupIndex): (vmid: number, listings: readonly BackupListing[]) => number {
  const byVmid = groupBy(runs, ({ vmid }) => vmid);
  const firstsMs = [...groupBy(runs, ({ node }) => node).values()].map((own) => own.at(-1)?.startMs ?? 0);
  const sinceMs = firstsMs.length === 0 ? Number.POSITIVE_INFINITY : Math.max(...firstsMs);
  const wasRunning = (vmid: number | null, ms: number): boolean =>
    byVmid.get(vmid)?.some(({ startMs, endMs }) => startMs - 1_000 <= ms && ms <= (endMs ?? ms) + 1_000) ===
    true;
  return (vmid, listings) => {
    let newest = 0;
    for (const { ctime } of listings.flatMap(({ volumes }) => volumes))
      if (
        ctime !== null &&
        ctime > newest &&
        ctime * 1000 >= sinceMs &&
        !wasRunning(null, ctime * 1000) &&
        !wasRunning(vmid, ctime * 1000)
      )
        newest = ctime;
    return newest;
  };
}

/** Returns the latest time at which another guest may have had a guest's VMID; 0 if nothing suggests one. */
function findHandover(reader: BackupReader, guest: Guest): number {
  const { vmid } = guest;
  const profile = reader.profiles.currentOf(guest);
  if (profile && isEmptied(lastIdentityOf({ ...guest, profile }))) return Number.POSITIVE_INFINITY;
  const evidence = reader.inspector.evidenceOf(guest);
  const { saved, series = [] } = evidence;
  const listings = reader.content.listingsOf(vmid);
  const foreignSeconds = listings.flatMap(({ volumes }) =>
    volumes.flatMap(({ volid, ctime }) => {
      const content = saved?.get(volid);
      if (typeof content !== 'object') return [];
      const relation = relateToGuest(
        { identity: content.identity, atSeconds: ctime, origin: 'presumed' },
        evidence,
      );
      return relation === 'other' || relation === 'unproven' ? (ctime ?? 0) : [];
    }),
  );
  return Math.max(
    periodAt(reader.vmids.timelineOf(vmid)).fromSeconds,
    (reader.profiles.get(vmid)?.createdAtMs ?? 0) / 1000,
    ...listings.map(findCloseSuccession),
    ...series.map(({ untilSeconds }) => untilSeconds),
    ...foreignSeconds,
  );
}

/**
 * Returns the time of the newest backup if it followed the one before unusually soon; otherwise 0. Another host's backup
 * is then never the newest for long enough to be inspected.
 */
function findCloseSuccession({ volumes }: BackupListing): number {
  const [newest = 0, second = 0, third = 0] = volumes.map(({ ctime }) => ctime ?? 0).sort((a, b) => b - a);
  return newest - second < Math.min(maxUninspectedSeconds, (second - third) / 2) ? newest : 0;
}
