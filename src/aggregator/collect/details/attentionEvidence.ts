import type { Clock } from '../../../base/clock.ts';
import { waitWithTimeout } from '../../../base/waitWithTimeout.ts';
import type { AttentionEvidence } from '../../../domain/attention/findAttention.ts';
import { ReadBudget } from '../polling/readBudget.ts';
import type { UpdateStatusReader } from '../updates/updateStatusReader.ts';
import type { FillingStorages } from './fillingStorages.ts';
import type { FleetBackupReader } from './fleetBackups.ts';

/** Listing a node's packages is expensive, and kernels change rarely. */
const minUpdatesAgeMs = 600_000;

/** How long a request for known evidence waits for the few guests that it reads. */
const knownTimeoutMs = 1_000;

export interface EvidenceSources {
  readonly backups: Pick<FleetBackupReader, 'loadDetails' | 'loadSomeDetails' | 'knownDetails'>;
  readonly updates: Pick<UpdateStatusReader, 'read'>;
  readonly fillingStorages: Pick<FillingStorages, 'read'>;
  readonly clock: Clock;
}

type Evidence = AttentionEvidence & { readonly cluster: string; readonly isLoading: boolean };

/** The last read of all guests of a cluster. */
interface FullRead {
  readonly readAtMs: number;
  readonly missingCount: number;
  /** Whether the last read found more guests than the one before, and some are still missing. */
  readonly isLoading: boolean;
}

/** Reads what the list of items that need attention requires. Its methods never reject, and return within a few seconds. */
export class AttentionEvidenceReader {
  readonly #sources: EvidenceSources;
  readonly #fullReads = new Map<string, FullRead>();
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
  read(keys: readonly string[], maxAgeMs: number): Promise<Evidence[]> {
    const updatesAgeMs = Math.max(maxAgeMs, minUpdatesAgeMs);
    return Promise.all(
      keys.map((key) => this.#collect(key, this.#readAllGuests(key, maxAgeMs), updatesAgeMs)),
    );
  }

  /** Returns what is known about each cluster. Guests and nodes are read at a fixed rate, whatever their number. */
  async readKnown(keys: readonly string[]): Promise<Evidence[]> {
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

  async #collect(
    key: string,
    guestReads: Promise<Pick<Evidence, 'isLoading'>>,
    updatesAgeMs: number,
    nodeBudget?: ReadBudget,
  ): Promise<Evidence> {
    const [storages, updates, guests] = await Promise.all([
      this.#sources.fillingStorages.read(key),
      this.#sources.updates.read([key], updatesAgeMs, nodeBudget),
      guestReads,
    ]);
    const [status] = updates.clusters;
    return {
      ...storages,
      cluster: key,
      coverage: this.#sources.backups.knownDetails(key),
      updates: status,
      isLoading: storages.isLoading || guests.isLoading || status?.isLoading === true,
    };
  }

  async #readSomeGuests(keys: readonly string[]): Promise<Pick<Evidence, 'isLoading'>> {
    const { backups, clock } = this.#sources;
    const progress = { isLoading: true };
    const reads = backups.loadSomeDetails(keys, this.#budgets.guests).then(() => {
      progress.isLoading = false;
    });
    await waitWithTimeout(reads, clock, knownTimeoutMs);
    return progress;
  }

  async #readAllGuests(key: string, maxAgeMs: number): Promise<Pick<Evidence, 'isLoading'>> {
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
