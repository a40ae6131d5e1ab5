import type { Clock } from '../../../base/clock.ts';
import { deepEqual } from '../../../base/deepEqual.ts';
import { groupBy } from '../../../base/groupBy.ts';
import { waitWithTimeout } from '../../../base/waitWithTimeout.ts';
import type { Guest } from '../../../contract/model/guests/guest.ts';
import type { RestoreTest } from '../../../contract/model/storage/restoreTest.ts';
import { findRestoredArchive } from '../../../pve/restoreLog.ts';
import type { StoredRestoreTest, TestedBackup } from '../../store/repositories/restoreTestRepository.ts';
import type { IdChange } from '../vmids/relateGuests.ts';
import type { BackupListing } from './backupListing.ts';
import { changedRows } from './changedRows.ts';
import { type BackupEvidence, relateToGuest } from './judgeBackups.ts';
import { noOwnership, type Ownership } from './ownership.ts';
import type { SavedInspection } from './savedInspections.ts';
import { SeriesIndex } from './seriesIndex.ts';
import type { NewVolumes, StoredEvidence } from './storedEvidence.ts';
import { findClearingVerifications } from './testedBackups.ts';

/** The backups matter most in an outage, so a failing store must not delay them for longer. */
const storeTimeoutMs = 1_000;
const pollIntervalMs = 15_000;

export interface StoredEvidenceCacheOptions {
  readonly clock: Clock;
  readonly listingsOf: (vmid: number) => BackupListing[];
  readonly changed: () => void;
}

/** Keeps a cluster's test results and new volumes in memory. A failed read keeps the previous ones, and only writes reject. */
export class StoredEvidenceCache {
  /** `null` without a store. */
  source: StoredEvidence | null = null;
  readonly #options: StoredEvidenceCacheOptions;
  #ownership: Ownership | null = null;
  #series = new SeriesIndex(noOwnership);
  #lastTests = new Map<number, StoredRestoreTest>();
  #backups = new Map<number, TestedBackup[]>();
  #newVolumes = new Map<number, NewVolumes>();
  #storedInspections = new Map<number, SavedInspection>();
  #reading: Promise<void> | null = null;
  #nextPollMs = Number.NEGATIVE_INFINITY;

  constructor(options: StoredEvidenceCacheOptions) {
    this.#options = options;
  }

  /** What is known about the owners of backups; `null` until it has been loaded. */
  get ownership(): Ownership | null {
    return this.#ownership ?? (this.source?.ownership === undefined ? noOwnership : null);
  }

  get series(): SeriesIndex {
    return this.#series;
  }

  /** Applies and stores the result of a survey. Rejects if the store fails. */
  async setOwnership(ownership: Ownership): Promise<void> {
    if (deepEqual(ownership, this.ownership)) return;
    await this.source?.saveOwnership?.(ownership, this.#options.clock.now());
    this.#useOwnership(ownership);
  }

  /** Returns the results for a guest's backups, also under its former VMIDs. */
  testsOf(vmid: number): readonly TestedBackup[] | undefined {
    const own = this.#backups.get(vmid);
    if (this.#series.formerOf(vmid).length === 0) return own;
    const former = this.#series.formerVmidsOf(vmid).flatMap((other) => this.#backups.get(other) ?? []);
    return [...former, ...(own ?? [])].sort((a, b) => a.atMs - b.atMs);
  }

  newVolumesOf(vmid: number): NewVolumes | undefined {
    return this.#newVolumes.get(vmid);
  }

  /** When the oldest known damage was found; infinite if there is none. */
  get firstDamageAtMs(): number {
    const damaged = [...this.#backups.values()].flat().filter(({ result }) => result === 'damaged');
    return Math.min(...damaged.map(({ atMs }) => atMs));
  }

  /** Adds a result, unless its backup has a later one. Without a store, it is kept in memory. */
  async add(backup: TestedBackup): Promise<void> {
    const isSame = ({ storage, node, name }: TestedBackup): boolean =>
      storage === backup.storage && node === backup.node && name === backup.name;
    const known = (await this.source?.testedBackups(backup.vmid)) ?? this.#backups.get(backup.vmid) ?? [];
    if (known.some((other) => isSame(other) && other.atMs >= backup.atMs)) return;
    this.#backups.set(backup.vmid, [...known.filter((other) => !isSame(other)), backup]);
    this.#options.changed();
    await this.source?.saveTestedBackup(backup);
  }

  /** Returns a guest's last test, unless it was of an earlier guest with its VMID. The name decides only if nothing else is known. */
  lastTestOf(
    { vmid, name }: Pick<Guest, 'vmid' | 'name'>,
    evidence: BackupEvidence,
  ): RestoreTest | undefined {
    const [stored] = [vmid, ...this.#series.formerVmidsOf(vmid)].flatMap(
      (each) => this.#lastTests.get(each) ?? [],
    );
    if (stored === undefined) return undefined;
    const { identity: storedIdentity, ...test } = stored;
    const content = evidence.saved?.get(test.backup);
    const identity = typeof content === 'object' ? content.identity : storedIdentity;
    const tested = this.#options
      .listingsOf(vmid)
      .flatMap(({ volumes }) => volumes)
      .find(({ volid }) => volid === test.backup);
    const isRenumbered = this.#lastTests.get(vmid) !== stored;
    const relation = relateToGuest(
      {
        identity: identity ?? null,
        // A lost guest's backup can be tested after another guest has taken its VMID.
        atSeconds: tested?.ctime ?? test.endedAtMs / 1000,
        origin: 'presumed',
        backupName: findRestoredArchive(test.backup)?.name,
        ...(isRenumbered && { timeline: null }),
      },
      evidence,
    );
    const isOwn =
      relation === 'unknown'
        ? name === null || test.name === null || name === test.name
        : relation === 'same';
    return isOwn ? test : undefined;
  }

  /** Returns `null` if the store fails or is too slow. */
  async readIdChanges(vmid: number): Promise<IdChange[] | null> {
    if (this.source === null) return [];
    let changes: IdChange[] | null = null;
    await this.#attempt(
      this.source.idChanges(vmid).then((read) => {
        changes = read;
      }),
    );
    return changes;
  }

  /** Returns none if the store fails or is too slow, so that the backups are inspected again. */
  async readInspections(): Promise<SavedInspection[]> {
    let inspections: SavedInspection[] = [];
    const read = async (): Promise<void> => {
      inspections = (await this.source?.inspections()) ?? [];
    };
    await this.#attempt(read());
    this.#storedInspections = new Map(inspections.map((saved) => [saved.vmid, saved]));
    return inspections;
  }

  /** Replaces the stored inspections with these, and writes only the differences. */
  async saveInspections(inspections: readonly SavedInspection[]): Promise<void> {
    const current = new Map(inspections.map((saved) => [saved.vmid, saved]));
    const changes = changedRows(this.#storedInspections, current);
    if (this.source === null || changes.size === 0) return;
    await this.#attempt(
      this.source.saveInspections(changes).then(() => {
        this.#storedInspections = current;
      }),
    );
  }

  /** Reads the results if that is due. Another aggregator may have stored one. */
  async poll(): Promise<void> {
    if (this.#reading !== null || this.#options.clock.monotonicMs() >= this.#nextPollMs)
      await this.refresh({ allowsCache: true });
  }

  async refresh({ allowsCache = false } = {}): Promise<void> {
    if (this.source === null) return;
    this.#nextPollMs = this.#options.clock.monotonicMs() + pollIntervalMs;
    this.#reading ??= this.#read(this.source, allowsCache).finally(() => {
      this.#reading = null;
    });
    await this.#attempt(this.#reading);
  }

  #useOwnership(ownership: Ownership): void {
    const hasChanged = !deepEqual(ownership, this.#ownership ?? noOwnership);
    this.#ownership = ownership;
    this.#series = new SeriesIndex(ownership);
    if (hasChanged) this.#options.changed();
  }

  async #read(source: StoredEvidence, allowsCache: boolean): Promise<void> {
    if (this.#ownership === null && source.ownership !== undefined)
      this.#useOwnership(await source.ownership());
    const results = (allowsCache && source.cached) || source;
    const lastTests = await results.lastTests();
    const backups = groupBy(await results.testedBackups(), ({ vmid }) => vmid);
    const newVolumes = await results.newVolumes();
    const hasChanged =
      !deepEqual([...newVolumes], [...this.#newVolumes]) ||
      !deepEqual([...backups], [...this.#backups]) ||
      !deepEqual(lastTests, [...this.#lastTests.values()]);
    this.#lastTests = new Map(lastTests.map((test) => [test.vmid, test]));
    this.#backups = backups;
    this.#newVolumes = newVolumes;
    if (hasChanged) this.#options.changed();
    for (const [vmid, tests] of backups) {
      if (!tests.some(({ result }) => result === 'damaged')) continue;
      const passes = this.#options
        .listingsOf(vmid)
        .flatMap((listing) => findClearingVerifications(listing, tests));
      for (const pass of passes) await source.saveTestedBackup(pass);
    }
  }

  /** A failed store has its own alarm. */
  #attempt(work: Promise<void>): Promise<void> {
    return waitWithTimeout(
      work.catch(() => undefined),
      this.#options.clock,
      storeTimeoutMs,
    );
  }
}
