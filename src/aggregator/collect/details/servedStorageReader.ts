import type { Clock } from '../../../base/clock.ts';
import { forEachBounded } from '../../../base/forEachBounded.ts';
import { SingleFlight } from '../../../base/singleFlight.ts';
import { waitWithTimeout } from '../../../base/waitWithTimeout.ts';
import type { ServedStorage } from '../../../contract/model/storage/storageNeeds.ts';
import { distributedTypes } from '../../../domain/hardware/storageMap.ts';
import { orNull } from '../../../http/orNull.ts';
import { pveApi } from '../../../pve/api/pveApi.ts';
import type { MutableFleetCollector } from '../fleetCollector.ts';
import { clusterProblem, type KnownBackupSources, updateKnownBackups } from './knownBackups.ts';

const maxAgeMs = 30_000;
const timeoutMs = 3_000;
/** Until a read has finished, there are no last known storages, and a change would pass unchecked. */
const firstTimeoutMs = 15_000;
/** The background reads provide the configurations of further guests. */
const maxReadGuests = 64;
const maxConcurrentReads = 4;

/** Updates a cluster's storage map for a prediction or a preview, because the aggregator may not have been polling. */
export class ServedStorageReader {
  readonly #collector: MutableFleetCollector;
  readonly #sources: KnownBackupSources;
  readonly #clock: Clock;
  readonly #updates = new SingleFlight<void>();
  readonly #updatedAtMs = new Map<string, number>();

  constructor(collector: MutableFleetCollector, sources: KnownBackupSources, clock: Clock) {
    this.#collector = collector;
    this.#sources = sources;
    this.#clock = clock;
  }

  /** Returns the storages that guests serve. After a failed or slow read, they are the last known ones. */
  async read(key: string): Promise<readonly ServedStorage[]> {
    if (this.#clock.monotonicMs() - (this.#updatedAtMs.get(key) ?? Number.NEGATIVE_INFINITY) > maxAgeMs) {
      const update = this.#updates.run(key, () => this.#update(key));
      await waitWithTimeout(update, this.#clock, this.#timeoutMsOf(key));
      this.#updatedAtMs.set(key, this.#clock.monotonicMs());
    }
    return this.#sources.getTracker(key)?.reader.servedStorages ?? [];
  }

  #timeoutMsOf(key: string): number {
    return this.#updatedAtMs.has(key) ? timeoutMs : firstTimeoutMs;
  }

  async #update(key: string): Promise<void> {
    const { servers, maps } = this.#sources;
    await servers.readStorages(key);
    const mayBeServed = servers
      .storagesOf(key)
      ?.some(
        ({ name, type, hardware, holdsDisks }) =>
          (hardware === 'remote' && holdsDisks && !distributedTypes.includes(type ?? '')) ||
          maps.declarations.some(({ storage, on }) => storage === name && on.startsWith('guest:')),
      );
    if (mayBeServed !== true) return;
    await this.#collector.ensureFresh(maxAgeMs, this.#timeoutMsOf(key), key);
    const records = this.#collector.records(key);
    if (records === null || clusterProblem(records) !== null) return;
    await this.#readMissingProfiles(key);
    await maps.read(key, 'background');
    await updateKnownBackups(this.#sources, key);
  }

  async #readMissingProfiles(key: string): Promise<void> {
    const profiles = this.#sources.getTracker(key)?.profiles;
    const client = this.#collector.apiClient(key);
    if (profiles === undefined || client === null) return;
    const missing = (this.#collector.records(key)?.guests ?? []).flatMap(({ vmid, kind, node, status }) =>
      status !== 'running' || kind === 'unknown' || node === null || profiles.get(vmid)
        ? []
        : { vmid, kind, node },
    );
    await forEachBounded(missing.slice(0, maxReadGuests), maxConcurrentReads, async (guest) => {
      const config = await orNull(pveApi.guestConfig.read(client.get, guest));
      if (config !== null) profiles.record(guest, config);
    });
  }
}
