import { deepEqual } from '../../../base/deepEqual.ts';
import { internJson } from '../../../base/interner.ts';
import { ownName } from '../../../contract/guestName.ts';
import type { FleetRecords } from '../../../contract/model/fleet.ts';
import type { Guest } from '../../../contract/model/guests/guest.ts';
import { isTestCopy } from '../../../contract/model/guests/testCopy.ts';
import { unlistedVmids } from '../../../contract/model/unlistedObjects.ts';
import type { SiteGuest } from '../../../domain/hardware/siteEvidence.ts';
import type { StorageMap } from '../../../domain/hardware/storageMap.ts';
import type { BackupServers } from '../backupServers/backupServers.ts';
import type { BackupInventory, SavedCluster, SavedGuest } from '../backups/backupInventory.ts';
import { backupMessages } from '../backups/backupMessages.ts';
import type { BackupReader } from '../backups/backupReader.ts';
import type { BackupRecord } from '../backups/backupRecord.ts';
import type { ClusterBackups } from '../backups/backupRecords.ts';
import type { BackupTracker } from '../backups/backupTracker.ts';
import { excludedDisksOf } from '../backups/guestProfiles.ts';
import { listGuestSetups, withSavedSetup } from '../backups/guestSetups.ts';
import { withSavedCopies } from '../backups/savedCopies.ts';
import { areDistinctRows, findVanished, matchesSavedRow } from '../backups/vanishedGuests.ts';
import type { StorageMaps } from '../hardware/storageMaps.ts';
import { isBeingCreated } from '../tasks/lifecycleTasks.ts';

/** Completes the guests' backup records with what was last known about them, and keeps the result saved. */

const storeTimeoutMs = 1_000;

export interface KnownBackupSources {
  readonly getTracker: (clusterKey: string) => BackupTracker | null;
  readonly servers: BackupServers;
  readonly inventory: BackupInventory;
  readonly maps: StorageMaps;
}

/** A guest that its cluster lists, or listed before it became unreachable. */
export interface KnownGuest {
  readonly guest: Guest;
  readonly record: BackupRecord;
  readonly row: SavedGuest;
}

/** Everything that is known about the backups of a cluster. */
export interface KnownBackups {
  readonly tracker: BackupTracker;
  readonly backups: ClusterBackups;
  readonly listed: readonly KnownGuest[];
  /** The guests that only the inventory knows, because the cluster is down or hides them. */
  readonly absent: readonly SavedGuest[];
  /** `null` until the hardware has been read. */
  readonly map: StorageMap | null;
  /** Why the cluster's data is not current. */
  readonly problem: string | null;
  readonly readAtMs: number | undefined;
  /** Whether the guests are all that the cluster has, or had when it was last read. */
  readonly hasAllGuests: boolean;
}

/** Returns what is known about a cluster without sending it a request, and saves the guests that have changed. */
export async function updateKnownBackups(
  sources: KnownBackupSources,
  key: string,
): Promise<KnownBackups | null> {
  const { getTracker, inventory, maps } = sources;
  const tracker = getTracker(key);
  if (tracker === null) return null;
  const saved = await (clusterProblem(tracker.reader.records) === null
    ? inventory.load(key, storeTimeoutMs)
    : inventory.loadLatest(key, storeTimeoutMs));
  const { records } = tracker.reader;
  const problem = clusterProblem(records);
  const readAtMs = records.clusters[0]?.sections.resources.readAtMs ?? null;
  const areTimelinesCurrent = tracker.reader.vmids.isCurrent;
  const guests = identifyGuests(tracker, saved, readAtMs ?? 0);
  const unlisted = unlistedVmids(records.clusters[0]);
  const vanished = saved && readAtMs !== null ? findVanished(tracker.reader, saved) : [];
  const isKept =
    !saved ||
    vanished.length === 0 ||
    (await inventory.keepVanished(
      key,
      saved,
      vanished,
      (a, b) => areDistinctRows(tracker.reader, a, b),
      storeTimeoutMs,
    ));
  // Any other saved guest that is not listed loses its row.
  const absent = [...(saved?.guests.values() ?? [])].filter(
    ({ vmid }) => readAtMs === null || unlisted.has(vmid),
  );
  const map = maps.build(key, [...guests.map(({ identity }) => identity), ...absent]);
  if (map !== null) tracker.reader.useStorageMap(map);
  const backups = await tracker.records.update();
  const listed = guests.flatMap((known): KnownGuest[] => {
    const record = tracker.records.get(known.guest.vmid);
    return record === undefined ? [] : [{ guest: known.guest, record, row: toRow(known, record, problem) }];
  });
  // A guest has no record if it has left the list meanwhile.
  const isWhole = listed.length === guests.length;
  const storages = sources.servers.storagesOf(key);
  const hardware = maps.evidenceOf(key);
  const isCurrent = problem === null && readAtMs !== null && isWhole && backups.inputs.jobs.isComplete;
  // After a reinstallation, a new guest can look like the saved one until the timelines show the break.
  if (isCurrent && areTimelinesCurrent && isKept && storages && hardware && saved !== undefined) {
    const unfinished = new Set(
      guests.flatMap(({ guest, before }) => (isBeingCreated(guest) && !before ? guest : [])),
    );
    const rows = [
      ...listed.filter(({ guest }) => !isTestCopy(guest) && !unfinished.has(guest)).map(({ row }) => row),
      ...absent.map((row) => (row.lastSeenMs === undefined ? { ...row, lastSeenMs: saved?.readAtMs } : row)),
    ];
    const byVmid = new Map(rows.map((row) => [row.vmid, row]));
    await inventory.save(
      key,
      { storages, hardware, guests: byVmid, hasAllGuests: true, readAtMs },
      storeTimeoutMs,
    );
  }
  const hasAllGuests =
    isWhole &&
    backups.inputs.index.sources.hasAllGuests &&
    (readAtMs !== null || saved?.hasAllGuests === true);
  return {
    tracker,
    backups,
    listed,
    absent,
    map,
    problem,
    readAtMs: readAtMs ?? saved?.readAtMs,
    hasAllGuests,
  };
}

/** Returns why a cluster's list of guests is not current, or `null` if it is. */
export function clusterProblem({ clusters: [cluster] }: FleetRecords): string | null {
  const error = cluster?.freshness.error ?? cluster?.sections.resources.error ?? null;
  if (error !== null) return backupMessages.clusterUnreadable({ reason: error.message });
  return cluster?.sections.resources.readAtMs == null ? backupMessages.jobsNotLoaded() : null;
}

/** Returns a guest's saved row, unless it is that of another guest with the same VMID. */
export function savedRowOf(
  reader: BackupReader,
  guest: Guest,
  saved: SavedCluster | null | undefined,
): SavedGuest | undefined {
  const row = saved?.guests.get(guest.vmid);
  return saved && row && matchesSavedRow(reader, guest, row, saved.readAtMs) ? row : undefined;
}

interface IdentifiedGuest {
  readonly guest: Guest;
  readonly identity: SiteGuest;
  readonly formerVmids: number[];
  readonly before: SavedGuest | undefined;
}

/** What a guest's node does not report now comes from its saved row. */
function identifyGuests(
  { reader, profiles }: BackupTracker,
  saved: SavedCluster | null | undefined,
  readAtMs: number,
): IdentifiedGuest[] {
  const setups = listGuestSetups(reader);
  return reader.records.guests.map((guest) => {
    const { vmid, kind, node } = guest;
    const before = savedRowOf(reader, guest, saved);
    const setup = withSavedSetup(setups.get(vmid), before?.setup, readAtMs);
    const identity = {
      vmid,
      kind,
      node,
      name: ownName(guest) ?? before?.name ?? guest.name,
      isTemplate: guest.template,
      profile: profiles.get(vmid) ?? before?.profile,
      // The storage map keeps these, and many guests have the same setup.
      setup: deepEqual(setup, before?.setup) ? before?.setup : setup && internJson(setup),
    };
    return { guest, identity, before, formerVmids: reader.stored.series.formerVmidsOf(vmid) };
  });
}

function toRow(
  { guest, identity, before, formerVmids }: IdentifiedGuest,
  record: BackupRecord,
  problem: string | null,
): SavedGuest {
  const { profile } = identity;
  const diskStorages = profile?.disks.flatMap(({ storage }) => storage ?? []) ?? before?.diskStorages;
  const copies = record.copies.map((copy) =>
    problem !== null && copy.server === null ? { ...copy, staleReason: problem } : copy,
  );
  const row = {
    cluster: guest.cluster,
    ...identity,
    ...(formerVmids.length > 0 && { formerVmids }),
    state: record.state,
    storages: record.storages,
    copies: withSavedCopies(copies, record.storages, before?.copies ?? []),
    diskStorages: diskStorages == null ? null : [...new Set(diskStorages)],
    excludedDisks: excludedDisksOf(profile) ?? before?.excludedDisks ?? null,
  };
  if (before !== undefined && deepEqual(before, row)) return before;
  return {
    ...row,
    diskStorages: row.diskStorages && internJson(row.diskStorages),
  };
}
