import type { Clock } from '../../../base/clock.ts';
import {
  type AttentionEvidence,
  checkStorages,
  type FillingDatastore,
  fillingItemId,
} from '../../../domain/attention/findAttention.ts';
import type { BackupServers } from '../backupServers/backupServers.ts';
import type { FleetCollector } from '../collector.ts';
import type { StorageForecastReader } from './storageForecasts.ts';

const intervalMs = 15 * 60_000;
const retryMs = 60_000;
/** Background reads leave the first rounds to the data that alarms need. */
const startDelayMs = 30_000;

export interface FillingStorageSources {
  readonly collector: Pick<FleetCollector, 'readers' | 'records' | 'setFillingStorages'>;
  readonly forecasts: Pick<StorageForecastReader, 'read'>;
  readonly backupServers?: Pick<BackupServers, 'limitedTo' | 'usesOf'> | undefined;
  readonly clock: Clock;
}

type StorageEvidence = Pick<AttentionEvidence, 'forecasts' | 'datastores'> & { readonly isLoading: boolean };

/** Finds the storages that will be full soon, and stores them in the cluster's record, where its summary reads them. */
export class FillingStorages {
  readonly #sources: FillingStorageSources;
  readonly #reads = new Map<string, { dueAtMs: number; readonly result: Promise<StorageEvidence> }>();
  readonly #backgroundFromMs: number;

  constructor(sources: FillingStorageSources) {
    this.#sources = sources;
    this.#backgroundFromMs = sources.clock.monotonicMs() + startDelayMs;
  }

  /** Updates a cluster's record, and returns the evidence. Never rejects, and returns within a few seconds. */
  async read(key: string): Promise<StorageEvidence> {
    const { collector, forecasts, clock } = this.#sources;
    const { storages, isLoading } = await forecasts.read([key]);
    const datastores = this.#fillingDatastores(key);
    const found = checkStorages(storages, datastores, clock.now()).items.map(({ id }) => id);
    const previous = collector.records(key)?.clusters[0]?.fillingStorages ?? [];
    // A failed read does not show that a storage has stopped growing.
    const kept = storages
      .filter(({ trend }) => trend === 'unknown')
      .map(fillingItemId)
      .filter((id) => previous.includes(id));
    collector.setFillingStorages(key, [...found, ...kept].sort());
    return { forecasts: storages, datastores, isLoading };
  }

  /** Updates a cluster's record, unless that was done recently. Concurrent callers share one read. */
  async ensureCurrent(key: string): Promise<void> {
    const nowMs = this.#sources.clock.monotonicMs();
    const last = this.#reads.get(key);
    if (last !== undefined && nowMs < last.dueAtMs) {
      await last.result;
      return;
    }
    if (!this.#sources.collector.records(key)?.storages.length) return;
    const read = { dueAtMs: nowMs + retryMs, result: this.read(key) };
    this.#reads.set(key, read);
    const { isLoading, forecasts } = await read.result;
    if (!isLoading && forecasts.some(({ trend }) => trend !== 'unknown')) read.dueAtMs = nowMs + intervalMs;
  }

  /** Starts the updates that are due. */
  updateInBackground(): void {
    const { collector, clock } = this.#sources;
    if (clock.monotonicMs() < this.#backgroundFromMs) return;
    for (const { key } of collector.readers) void this.ensureCurrent(key);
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
}
