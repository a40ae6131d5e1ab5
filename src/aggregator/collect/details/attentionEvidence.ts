import type { Clock } from '../../../base/clock.ts';
import type { GuestCoverage } from '../../../contract/model/storage/backupCoverage.ts';
import type { AttentionEvidence, FillingDatastore } from '../../../domain/attention/findAttention.ts';
import type { BackupServers } from '../backupServers/backupServers.ts';
import type { UpdateStatusReader } from '../updates/updateStatusReader.ts';
import type { FleetBackupReader } from './fleetBackups.ts';
import type { StorageForecastReader } from './storageForecasts.ts';

/** Listing a node's packages is expensive, and kernels change rarely. */
const minUpdatesAgeMs = 600_000;

export interface EvidenceSources {
  readonly backups: Pick<FleetBackupReader, 'read'>;
  readonly updates: Pick<UpdateStatusReader, 'read'>;
  readonly forecasts: Pick<StorageForecastReader, 'read'>;
  readonly backupServers?: Pick<BackupServers, 'limitedTo' | 'usesOf'> | undefined;
  readonly clock: Clock;
}

interface CachedCoverage {
  readonly guests: readonly GuestCoverage[];
  readonly readAtMs: number;
  readonly missingCount: number;
  /** Whether the last read found more guests than the one before, and some are still missing. */
  readonly isLoading: boolean;
}

/**
 * Reads what the list of items that need attention requires. An Overview stays open all day, so the details of guests
 * are read again only when the caller asks for newer ones.
 */
export class AttentionEvidenceReader {
  readonly #sources: EvidenceSources;
  readonly #coverage = new Map<string, CachedCoverage>();

  constructor(sources: EvidenceSources) {
    this.#sources = sources;
  }

  /** Never rejects, and returns within a few seconds. */
  async read(key: string, maxAgeMs: number): Promise<AttentionEvidence & { readonly isLoading: boolean }> {
    const [forecasts, updates, coverage] = await Promise.all([
      this.#sources.forecasts.read([key]),
      this.#sources.updates.read([key], Math.max(maxAgeMs, minUpdatesAgeMs)),
      this.#readCoverage(key, maxAgeMs),
    ]);
    const [status] = updates.clusters;
    return {
      forecasts: forecasts.storages,
      datastores: this.#fillingDatastores(key),
      coverage: coverage.guests,
      updates: status,
      isLoading: forecasts.isLoading || coverage.isLoading || status?.isLoading === true,
    };
  }

  #fillingDatastores(key: string): FillingDatastore[] {
    const { backupServers } = this.#sources;
    if (backupServers === undefined) return [];
    return backupServers.limitedTo([key]).flatMap(({ name: server, datastores }) =>
      datastores.flatMap(({ name, state, fullAtMs }) => {
        if (fullAtMs === null || state === 'unplugged') return [];
        const uses = backupServers
          .usesOf(server)
          .filter(({ cluster, place }) => cluster === key && place.store === name);
        return { server, name, fullAtMs, storages: uses.map(({ config }) => config.name) };
      }),
    );
  }

  async #readCoverage(key: string, maxAgeMs: number): Promise<CachedCoverage> {
    const { backups, clock } = this.#sources;
    const cached = this.#coverage.get(key);
    const limitMs = cached?.missingCount === 0 ? maxAgeMs : Math.min(maxAgeMs, minUpdatesAgeMs);
    if (cached !== undefined && !cached.isLoading && Math.abs(clock.now() - cached.readAtMs) < limitMs)
      return cached;
    const { guests } = await backups.read([key], { includeContent: false });
    const missingCount = guests.filter(({ snapshots }) => snapshots === null).length;
    const isLoading = missingCount > 0 && missingCount < (cached?.missingCount ?? Number.POSITIVE_INFINITY);
    const coverage = { guests, readAtMs: clock.now(), missingCount, isLoading };
    // An empty list is not kept, because it is also the result before the cluster has been read.
    if (guests.length === 0) this.#coverage.delete(key);
    else this.#coverage.set(key, coverage);
    return coverage;
  }
}
