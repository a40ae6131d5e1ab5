import type { Clock } from '../../../base/clock.ts';
import { waitWithTimeout } from '../../../base/waitWithTimeout.ts';
import type { AdvisoryEvidence } from '../../../domain/alarms/advisories/checkEvidence.ts';
import { ReadBudget } from '../polling/readBudget.ts';
import type { UpdateStatusReader } from '../updates/updateStatusReader.ts';
import type { FleetBackupReader } from './fleetBackups.ts';
import type { StorageEvidence, StorageEvidenceReader } from './storageEvidence.ts';

/** Listing a node's packages is expensive, and kernels change rarely. */
const minUpdatesAgeMs = 600_000;

/** How long a request for known evidence waits for the few guests that it reads. */
const knownTimeoutMs = 1_000;

interface Reader<Part extends keyof AdvisoryEvidence> {
  read(key: string): Promise<Required<AdvisoryEvidence>[Part]>;
}

export interface EvidenceSources {
  readonly backups: Pick<FleetBackupReader, 'loadDetails' | 'loadSomeDetails' | 'knownDetails'>;
  readonly updates: Pick<UpdateStatusReader, 'read'>;
  readonly storages: Pick<StorageEvidenceReader, 'read' | 'readRecent'>;
  readonly unlimitedJobs: Reader<'unlimitedJobs'>;
  readonly survivingDisks: Reader<'survivingDisks'>;
  readonly emptyHosts: Reader<'recoverableVmids'>;
  readonly clock: Clock;
}

/** The evidence of one cluster. */
export type ClusterEvidence = AdvisoryEvidence & StorageEvidence & { readonly cluster: string };

/** The parts that are read only for a caller that wants every advisory. */
type CostlyEvidence = Required<Pick<AdvisoryEvidence, 'updates' | 'recoverableVmids'>>;

type BasicEvidence = StorageEvidence & Pick<AdvisoryEvidence, 'unlimitedJobs' | 'survivingDisks'>;

/** The last read of all guests of a cluster. */
interface FullRead {
  readonly readAtMs: number;
  readonly missingCount: number;
  /** Whether the last read found more guests than the one before, and some are still missing. */
  readonly isLoading: boolean;
}

/** Reads the evidence for advisories that is not in the records. Its methods never reject, and return within a few seconds. */
export class AdvisoryEvidenceReader {
  readonly #sources: EvidenceSources;
  readonly #fullReads = new Map<string, FullRead>();
  readonly #lastCostly = new Map<string, CostlyEvidence>();
  /** The bursts cover a small fleet with its first request. */
  readonly #budgets: Readonly<Record<'guests' | 'nodes', ReadBudget>>;
  #turn = 0;

  constructor(sources: EvidenceSources) {
    this.#sources = sources;
    this.#budgets = {
      guests: new ReadBudget(sources.clock, 100, 500),
      nodes: new ReadBudget(sources.clock, 30, 2_000),
    };
  }

  /** Returns the evidence of each cluster, after reading all that is older than `maxAgeMs`. */
  read(keys: readonly string[], maxAgeMs: number): Promise<ClusterEvidence[]> {
    const updatesAgeMs = Math.max(maxAgeMs, minUpdatesAgeMs);
    return Promise.all(
      keys.map((key) => this.#collect(key, this.#readAllGuests(key, maxAgeMs), updatesAgeMs)),
    );
  }

  /** Returns what is known about each cluster. Guests and nodes are read at a fixed rate, whatever their number. */
  async readKnown(keys: readonly string[]): Promise<ClusterEvidence[]> {
    const guests = this.#readSomeGuests(keys);
    // The clusters take turns, so that the failing nodes of one cannot use up the budget.
    this.#turn += 1;
    const first = this.#turn % keys.length;
    const all = await Promise.all(
      [...keys.slice(first), ...keys.slice(0, first)].map((key) =>
        this.#collect(key, guests, minUpdatesAgeMs, this.#budgets.nodes),
      ),
    );
    return all.sort((a, b) => keys.indexOf(a.cluster) - keys.indexOf(b.cluster));
  }

  /** Returns the evidence of a cluster without reading snapshots, packages or the backups of an empty host again. */
  async readBasic(key: string): Promise<ClusterEvidence> {
    return this.#complete(key, await this.#readWith(key, this.#sources.storages.readRecent(key)));
  }

  async #collect(
    key: string,
    guestReads: Promise<Pick<ClusterEvidence, 'isLoading'>>,
    updatesAgeMs: number,
    nodeBudget?: ReadBudget,
  ): Promise<ClusterEvidence> {
    const { storages, updates, emptyHosts } = this.#sources;
    const [
      basic,
      {
        clusters: [status],
      },
      recoverableVmids,
      guests,
    ] = await Promise.all([
      this.#readWith(key, storages.read(key)),
      updates.read([key], updatesAgeMs, nodeBudget),
      emptyHosts.read(key),
      guestReads,
    ]);
    this.#lastCostly.set(key, { updates: status, recoverableVmids });
    return this.#complete(key, {
      ...basic,
      isLoading: basic.isLoading || guests.isLoading || status?.isLoading === true,
    });
  }

  async #readWith(key: string, storageRead: Promise<StorageEvidence>): Promise<BasicEvidence> {
    const [storages, unlimitedJobs, survivingDisks] = await Promise.all([
      storageRead,
      this.#sources.unlimitedJobs.read(key),
      this.#sources.survivingDisks.read(key),
    ]);
    return { ...storages, unlimitedJobs, survivingDisks };
  }

  #complete(key: string, basic: BasicEvidence): ClusterEvidence {
    const costly = this.#lastCostly.get(key) ?? { updates: undefined, recoverableVmids: null };
    return { ...basic, ...costly, cluster: key, coverage: this.#sources.backups.knownDetails(key) };
  }

  async #readSomeGuests(keys: readonly string[]): Promise<Pick<ClusterEvidence, 'isLoading'>> {
    const { backups, clock } = this.#sources;
    const progress = { isLoading: true };
    const reads = backups.loadSomeDetails(keys, this.#budgets.guests).then(() => {
      progress.isLoading = false;
    });
    await waitWithTimeout(reads, clock, knownTimeoutMs);
    return progress;
  }

  async #readAllGuests(key: string, maxAgeMs: number): Promise<Pick<ClusterEvidence, 'isLoading'>> {
    const { backups, clock } = this.#sources;
    const last = this.#fullReads.get(key);
    const limitMs = last?.missingCount === 0 ? maxAgeMs : Math.min(maxAgeMs, minUpdatesAgeMs);
    if (last !== undefined && !last.isLoading && Math.abs(clock.now() - last.readAtMs) < limitMs)
      return this.#readSomeGuests([key]);
    await backups.loadDetails(key, last === undefined);
    const guests = backups.knownDetails(key);
    const missingCount = guests.filter(({ snapshots }) => snapshots === null).length;
    const isLoading = missingCount > 0 && missingCount < (last?.missingCount ?? Number.POSITIVE_INFINITY);
    // An empty list is also the result before the cluster has been read.
    if (guests.length === 0) this.#fullReads.delete(key);
    else this.#fullReads.set(key, { readAtMs: clock.now(), missingCount, isLoading });
    return { isLoading };
  }
}
