import { setImmediate as yieldToEventLoop } from 'node:timers/promises';
import type { Clock } from '../../../base/clock.ts';
import { utcOffsetMinutes } from '../../../base/formatTime.ts';
import { groupBy } from '../../../base/groupBy.ts';
import type { Disposable } from '../../../base/lifecycle.ts';
import { waitWithTimeout } from '../../../base/waitWithTimeout.ts';
import { isTestCopy } from '../../../contract/model/guests/testCopy.ts';
import { storageSiteSchema } from '../../../contract/model/storage/backupCopy.ts';
import type { FleetBackups, GuestCoverage } from '../../../contract/model/storage/backupCoverage.ts';
import type { GuestDetails } from '../../../domain/alarms/advisories/guestChecks.ts';
import type { StorageMap } from '../../../domain/hardware/storageMap.ts';
import { mapInSlices } from '../../../http/mapInSlices.ts';
import type { BackupListing } from '../backups/backupListing.ts';
import { backupMessages } from '../backups/backupMessages.ts';
import type { BackupTracker } from '../backups/backupTracker.ts';
import { excludedDisksOf } from '../backups/guestProfiles.ts';
import type { JudgedBackup } from '../backups/judgeBackups.ts';
import { judgeListings } from '../backups/judgeBackups.ts';
import type { StraySeries } from '../backups/ownership.ts';
import { summarizeCluster } from '../backups/summarizeCluster.ts';
import type { FleetCollector } from '../collector.ts';
import { GuestReadThrottle } from '../guestConfigs/guestReadThrottle.ts';
import type { ReadBudget } from '../polling/readBudget.ts';
import { describeGuest, describeSavedGuest, downgradeHealthyState } from './describeGuestBackups.ts';
import { GuestBackupDetails } from './guestBackupDetails.ts';
import { clusterProblem, type KnownBackupSources, savedRowOf, updateKnownBackups } from './knownBackups.ts';

/** Builds the report on the backup coverage of all guests. */

/** How long a request waits for Proxmox. Data that arrives later is included in the next response. */
const timeoutMs = 4_000;

/** How long it waits for the backup servers. */
const serverTimeoutMs = 1_500;

/** How long the inspections wait for the backups that guests have under former VMIDs. */
const surveyTimeoutMs = 2_000;
/** The interval between guest reads. A user is waiting, so up to 100 guests per second are read across all clusters. */
const guestIntervalMs = 10;

/** The snapshots of this many guests can be read in half a second. */
const maxPreviewGuests = 50;

/** How long the details of a cluster's guests are kept after the last request. */
const retentionMs = 24 * 3_600_000;

interface ClusterReaders {
  readonly tracker: BackupTracker;
  readonly details: GuestBackupDetails;
  expiry: Disposable | null;
}

export interface CoverageQuery {
  readonly vmid?: number | undefined;
  /** Whether to list the backups on the storages. Default: true. */
  readonly includeContent?: boolean;
  /** Whether to return without the snapshots if reading those of all guests would take long. */
  readonly isPreview?: boolean;
  /** The time zone of the days. Default: that of this process. */
  readonly utcOffsetMinutes?: number | undefined;
}

/** What the report uses beyond the clusters' own responses. */
export type BackupSources = KnownBackupSources;

/** The report on one cluster. */
export interface ClusterReport {
  readonly cluster: FleetBackups['clusters'][number];
  readonly guests: GuestCoverage[];
  /** `null` until the hardware has been read. */
  readonly map: StorageMap | null;
  /** Whether the guests are all that the cluster has, or had when it was last read. */
  readonly hasAllGuests: boolean;
}

type Collector = Pick<FleetCollector, 'records' | 'guestConfigCache'>;

/**
 * Presents the guests' backup records, and reads on demand what the background does not: other storages and snapshots.
 * What cannot be read now comes from the inventory.
 */
export class FleetBackupReader implements Disposable {
  readonly #collector: Collector;
  readonly #sources: BackupSources | null;
  readonly #clock: Clock;
  readonly #throttle = new GuestReadThrottle(() => 1, guestIntervalMs);
  readonly #readers = new Map<string, ClusterReaders>();

  /** @param sources without them, the report is empty. */
  constructor(collector: Collector, sources: BackupSources | null, clock: Clock) {
    this.#sources = sources;
    this.#collector = collector;
    this.#clock = clock;
  }

  /** Returns the coverage of these clusters' guests. Never rejects. Yields to the event loop between clusters. */
  async read(keys: readonly string[], query: CoverageQuery): Promise<FleetBackups> {
    await this.load(keys, query);
    const result: FleetBackups = { serverTimeMs: this.#clock.now(), clusters: [], guests: [] };
    for (const key of keys) {
      const report = await this.report(key, query);
      if (report === null) continue;
      result.clusters.push(report.cluster);
      for (const guest of report.guests) result.guests.push(guest);
      if (keys.length > 1) await yieldToEventLoop();
    }
    return result;
  }

  /** Reads what is due for these clusters, and waits for a few seconds at most. */
  async load(keys: readonly string[], query: CoverageQuery): Promise<void> {
    const servers = this.#sources?.servers.ensureCurrent(serverTimeoutMs);
    await waitWithTimeout(
      Promise.all(keys.map((key) => this.#load(key, query, servers))),
      this.#clock,
      timeoutMs,
    );
  }

  /** Reports on a cluster without sending it a request. */
  async report(key: string, query: CoverageQuery): Promise<ClusterReport | null> {
    const known = this.#sources && (await updateKnownBackups(this.#sources, key));
    if (known === null) return null;
    const { tracker, backups, map, problem, hasAllGuests } = known;
    const { stored, inspector } = tracker.reader;
    const nowMs = this.#clock.now();
    const context = { problem, nowMs, utcOffsetMinutes: query.utcOffsetMinutes ?? utcOffsetMinutes(nowMs) };
    const readers = this.#readers.get(key);
    const details = readers?.tracker === tracker ? readers.details : undefined;
    const listed = known.listed.filter(({ guest }) =>
      query.vmid === undefined ? !isTestCopy(guest) : guest.vmid === query.vmid,
    );
    const absent = known.absent.filter(({ vmid }) => vmid === (query.vmid ?? vmid));
    const { jobs, unknown } = summarizeCluster(backups, tracker.membership);
    const servers = this.#sources?.servers.backupsOf(key) ?? null;
    const guests = [
      ...(await mapInSlices(listed, (guest) => describeGuest(guest, context, details?.get(guest.row.vmid)))),
      ...(await mapInSlices(absent, (row) =>
        describeSavedGuest(row, context, servers, stored.testsOf(row.vmid)),
      )),
    ].sort((a, b) => a.vmid - b.vmid);
    for (const guest of guests) {
      const evidence = inspector.evidenceOf({ ...guest, kind: guest.kind ?? 'unknown' });
      const lastTest = stored.lastTestOf(guest, evidence);
      if (lastTest !== undefined) guest.lastTest = lastTest;
    }
    const storages = this.#sources?.servers.storagesOf(key);
    const lastKnownAtMs = problem === null ? undefined : known.readAtMs;
    return {
      cluster: {
        cluster: key,
        jobs: problem === null ? jobs : (jobs?.map((job) => downgradeHealthyState(job, problem)) ?? null),
        unknown: [
          ...(problem === null ? [] : [problem]),
          ...(backups.inputs.index.sources.hasAllGuests ? [] : [backupMessages.guestsHidden()]),
          ...unknown,
        ],
        uninspectedCount: listed.filter(({ record }) => record.awaitsInspection).length,
        ...(lastKnownAtMs !== undefined && { lastKnownAtMs }),
        ...(storages !== undefined && {
          storages: storages.map((storage) => storageSiteSchema.parse(storage)),
        }),
      },
      guests,
      map,
      hasAllGuests,
    };
  }

  /** Reads what is due for a cluster except the storages' content, and applies it to the guests' records. */
  async loadDetails(key: string, isPreview: boolean): Promise<void> {
    await this.load([key], { includeContent: false, isPreview });
    if (this.#sources !== null) await updateKnownBackups(this.#sources, key);
  }

  /** Reads the details of the guests that an operation has changed, and of the most urgent others that the budget allows. */
  async loadSomeDetails(keys: readonly string[], budget: ReadBudget): Promise<void> {
    const clusters = keys.flatMap((key) => {
      const records = this.#collector.records(key);
      const details = this.#open(key)?.details;
      return records === null || details === undefined || clusterProblem(records) !== null
        ? []
        : { records, details };
    });
    const due = clusters.flatMap(({ records, details }) =>
      details.findDue(records).map((guest) => ({ ...guest, details })),
    );
    const selected = groupBy(budget.take(due.sort((a, b) => a.rank - b.rank)), ({ details }) => details);
    await Promise.all(
      clusters.map(({ details }) => details.readSome(selected.get(details)?.map(({ vmid }) => vmid) ?? [])),
    );
  }

  /** Returns the known snapshots and excluded disks of a cluster's guests, without any I/O. */
  knownDetails(key: string): GuestDetails[] {
    const readers = this.#open(key);
    const saved = this.#sources?.inventory.get(key);
    return (this.#collector.records(key)?.guests ?? []).map((guest) => {
      const { vmid } = guest;
      const snapshots = readers?.details.get(vmid)?.snapshots;
      const current = readers?.tracker.profiles.get(vmid);
      const row =
        current === undefined && readers ? savedRowOf(readers.tracker.reader, guest, saved) : undefined;
      const profile = current ?? row?.profile;
      return {
        vmid,
        profile,
        snapshots: typeof snapshots === 'object' ? snapshots : null,
        excludedDisks: excludedDisksOf(current) ?? row?.excludedDisks ?? null,
      };
    });
  }

  /** Returns the backups that a guest has under its former VMIDs. */
  formerSeriesOf(key: string, vmid: number): readonly StraySeries[] {
    return this.#sources?.getTracker(key)?.reader.stored.series.formerOf(vmid) ?? [];
  }

  /** Judges a guest's backups that were just listed. Those of a deleted guest are judged by the list alone. */
  async judge(key: string, vmid: number, listings: readonly BackupListing[]): Promise<JudgedBackup[]> {
    const guest = this.#collector.records(key)?.guests.find((candidate) => candidate.vmid === vmid);
    const tracker = this.#sources?.getTracker(key);
    await tracker?.reader.stored.refresh();
    return (
      (guest && tracker?.judge(guest, listings)) ??
      judgeListings(listings, { isPresumedOwn: true, tests: tracker?.reader.stored.testsOf(vmid) })
    );
  }

  dispose(): void {
    for (const key of [...this.#readers.keys()]) this.#close(key);
  }

  async #load(
    key: string,
    { vmid, includeContent = true, isPreview = false }: CoverageQuery,
    servers: Promise<void> | undefined,
  ): Promise<void> {
    await this.#sources?.getTracker(key)?.reader.stored.refresh();
    // A monitored backup server replaces the list of its storage, so it is read first.
    const storages = Promise.all([this.#sources?.servers.readStorages(key), servers]);
    const hardware = storages.then(() => this.#sources?.maps.read(key, 'request'));
    const readers = this.#open(key);
    const records = this.#collector.records(key);
    if (readers === null || records === null || clusterProblem(records) !== null)
      return void (await hardware);
    if (vmid !== undefined && !records.guests.some((guest) => guest.vmid === vmid)) return;
    await Promise.all([
      hardware,
      readers.tracker.readAll(),
      includeContent
        ? waitWithTimeout(storages, this.#clock, serverTimeoutMs)
            .then(() => readers.tracker.reader.content.read(records))
            .then(() => waitWithTimeout(readers.tracker.surveyOwners(), this.#clock, surveyTimeoutMs))
            .then(() => readers.tracker.reader.inspector.read(vmid))
        : null,
      readers.details.read(
        records,
        vmid,
        isPreview && records.guests.length > maxPreviewGuests ? 0 : timeoutMs,
      ),
    ]);
  }

  #open(key: string): ClusterReaders | null {
    const tracker = this.#sources?.getTracker(key) ?? null;
    const cache = this.#collector.guestConfigCache(key);
    // A cluster that was removed and added again may be a different cluster.
    if (this.#readers.get(key)?.tracker !== tracker) this.#close(key);
    if (tracker === null || cache === null) return null;
    const readers = this.#readers.get(key) ?? {
      tracker,
      details: new GuestBackupDetails(cache, tracker.reader.tasks.index, this.#throttle),
      expiry: null,
    };
    this.#readers.set(key, readers);
    readers.expiry?.dispose();
    readers.expiry = this.#clock.setTimeout(() => this.#close(key), retentionMs);
    return readers;
  }

  #close(key: string): void {
    const readers = this.#readers.get(key);
    readers?.expiry?.dispose();
    readers?.details.dispose();
    this.#readers.delete(key);
  }
}
