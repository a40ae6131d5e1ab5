import type { Clock } from '../../../base/clock.ts';
import { forEachBounded } from '../../../base/forEachBounded.ts';
import { waitWithTimeout } from '../../../base/waitWithTimeout.ts';
import type { StorageForecasts } from '../../../contract/alarms/attentionRoutes.ts';
import type { FleetRecords } from '../../../contract/model/fleet.ts';
import type { ClusterStorage } from '../../../contract/model/storage/storage.ts';
import type { StorageForecast } from '../../../contract/model/storage/storageForecast.ts';
import { advisoryMessages } from '../../../domain/alarms/advisories/advisoryMessages.ts';
import { forecastStorage, unknownForecast } from '../../../domain/alarms/advisories/forecastStorage.ts';
import type { ClusterApiClient } from '../clusterApiClient.ts';
import type { FleetCollector } from '../collector.ts';
import { detailReadMessages } from '../detailReadMessages.ts';
import { toFleetError } from '../toFleetError.ts';
import { nodeForStorage, readStorageHistory } from './storageDetail.ts';

/** How long a request waits for Proxmox. Data that arrives later is included in the next response. */
const timeoutMs = 4_000;
const maxAgeMs = 3_600_000;
const retryMs = 60_000;
/** A drop in usage of this share of the size updates the forecast at once. */
const minCleanupRatio = 0.02;
const concurrentReads = 2;

interface CachedForecast {
  readonly forecast: StorageForecast;
  readonly readAtMs: number;
  /** The storage's size and usage at that time. A resize or a cleanup makes the forecast outdated. */
  readonly storage: ClusterStorage;
}

interface ClusterCache {
  readonly forecasts: Map<string, CachedForecast>;
  loading: Promise<void> | null;
}

type Collector = Pick<FleetCollector, 'records' | 'apiClient'>;

/** Forecasts storages on request, and caches the results. It sends nothing in the background. */
export class StorageForecastReader {
  readonly #collector: Collector;
  readonly #clock: Clock;
  readonly #clusters = new Map<string, ClusterCache>();

  constructor(collector: Collector, clock: Clock) {
    this.#collector = collector;
    this.#clock = clock;
  }

  /** Returns a forecast for every storage of these clusters that reports a size. Never rejects. */
  async read(keys: readonly string[]): Promise<StorageForecasts> {
    for (const key of this.#clusters.keys())
      if (this.#collector.apiClient(key) === null) this.#clusters.delete(key);
    await waitWithTimeout(Promise.all(keys.map((key) => this.#load(key))), this.#clock, timeoutMs);
    return {
      storages: keys.flatMap((cluster) =>
        sizedStorages(this.#collector.records(cluster)).map(({ id, name, node }) => ({
          cluster,
          name,
          node,
          ...(this.#clusters.get(cluster)?.forecasts.get(id)?.forecast ??
            unknownForecast(advisoryMessages.historyNotLoaded())),
        })),
      ),
      isLoading: keys.some((key) => this.#clusters.get(key)?.loading != null),
    };
  }

  /** Returns the forecast of one storage. Never rejects. */
  async readOne(key: string, storage: ClusterStorage): Promise<StorageForecast> {
    const { forecasts } = this.#cacheOf(key);
    await this.#refresh(key, forecasts, storage);
    return forecasts.get(storage.id)?.forecast ?? unknownForecast(advisoryMessages.historyNotLoaded());
  }

  #cacheOf(key: string): ClusterCache {
    const cache = this.#clusters.get(key) ?? { forecasts: new Map(), loading: null };
    this.#clusters.set(key, cache);
    return cache;
  }

  #load(key: string): Promise<void> {
    const cache = this.#cacheOf(key);
    const storages = sizedStorages(this.#collector.records(key));
    const ids = new Set(storages.map(({ id }) => id));
    for (const id of cache.forecasts.keys()) if (!ids.has(id)) cache.forecasts.delete(id);
    cache.loading ??= forEachBounded(storages, concurrentReads, (storage) =>
      this.#refresh(key, cache.forecasts, storage),
    ).finally(() => {
      cache.loading = null;
    });
    return cache.loading;
  }

  async #refresh(key: string, forecasts: ClusterCache['forecasts'], storage: ClusterStorage): Promise<void> {
    const client = this.#collector.apiClient(key);
    const records = this.#collector.records(key);
    if (client === null || records === null || records.clusters[0]?.freshness.error != null) return;
    if (!isDue(forecasts.get(storage.id), storage, this.#clock.now())) return;
    const forecast = await readForecast(client, records, storage, this.#clock);
    forecasts.set(storage.id, { forecast, storage, readAtMs: this.#clock.now() });
  }
}

function sizedStorages(records: FleetRecords | null): ClusterStorage[] {
  return records?.storages.filter(({ maxBytes }) => Boolean(maxBytes)) ?? [];
}

function isDue(cached: CachedForecast | undefined, storage: ClusterStorage, nowMs: number): boolean {
  if (cached === undefined) return true;
  if ((cached.storage.usedRatio ?? 0) - (storage.usedRatio ?? 1) >= minCleanupRatio) return true;
  const hasChanged =
    cached.storage.maxBytes !== storage.maxBytes || cached.storage.usedRatio !== storage.usedRatio;
  const ageMs = Math.abs(nowMs - cached.readAtMs);
  return ageMs >= (hasChanged || cached.forecast.trend === 'unknown' ? retryMs : maxAgeMs);
}

async function readForecast(
  { get }: ClusterApiClient,
  records: FleetRecords,
  storage: ClusterStorage,
  clock: Clock,
): Promise<StorageForecast> {
  const node = nodeForStorage(records, storage);
  if (node === undefined) return unknownForecast(detailReadMessages.storageNodesOffline());
  try {
    return forecastStorage(await readStorageHistory(get, node, storage.name, 'month', 'MAX'), {
      reservedBytes: storage.reservedBytes ?? 0,
      // The ratio is rounded, so it counts only after a clear drop.
      minFreeBytes: (storage.maxBytes ?? 0) * (1 - minCleanupRatio - (storage.usedRatio ?? 1)),
      hasBackups: storage.content.includes('backup'),
      nowMs: clock.now(),
    });
  } catch (error) {
    return unknownForecast(toFleetError(error, clock.now(), null).message);
  }
}
