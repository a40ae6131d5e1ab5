import type { Clock } from '../../../base/clock.ts';
import type { StorageForecasts } from '../../../contract/alarms/attentionRoutes.ts';
import type { AdvisoryEvidence, FillingDatastore } from '../../../domain/alarms/advisories/checkEvidence.ts';
import type { BackupServers } from '../backupServers/backupServers.ts';
import type { FleetCollector } from '../collector.ts';
import type { StorageForecastReader } from './storageForecasts.ts';

const intervalMs = 15 * 60_000;
const retryMs = 60_000;

export interface StorageEvidenceSources {
  readonly collector: Pick<FleetCollector, 'records'>;
  readonly forecasts: Pick<StorageForecastReader, 'read'>;
  readonly backupServers?: Pick<BackupServers, 'limitedTo' | 'usesOf'> | undefined;
  readonly clock: Clock;
}

/** The growth of a cluster's storages and datastores. */
export interface StorageEvidence extends Pick<AdvisoryEvidence, 'forecasts' | 'datastores'> {
  readonly isLoading: boolean;
  /** Whether the read of every storage has succeeded or failed. */
  readonly hasForecasts: boolean;
}

/** Reads how fast storages grow. Its methods never reject, and return within a few seconds. */
export class StorageEvidenceReader {
  readonly #sources: StorageEvidenceSources;
  readonly #lastReads = new Map<string, { readonly dueAtMs: number; readonly result: StorageForecasts }>();

  constructor(sources: StorageEvidenceSources) {
    this.#sources = sources;
  }

  /** Returns the evidence, after updating the forecasts of the storages whose usage has changed. */
  async read(key: string): Promise<StorageEvidence> {
    const { forecasts, clock } = this.#sources;
    const wasReadable = this.#isReadable(key);
    const result = await forecasts.read([key]);
    const hasForecasts = !result.isLoading && wasReadable && this.#isReadable(key);
    const delayMs = result.storages.some(({ trend }) => trend !== 'unknown') ? intervalMs : retryMs;
    if (hasForecasts) this.#lastReads.set(key, { dueAtMs: clock.monotonicMs() + delayMs, result });
    return this.#toEvidence(key, result, hasForecasts);
  }

  /** Like {@link read}, but accepts forecasts that are up to 15 minutes old. */
  async readRecent(key: string): Promise<StorageEvidence> {
    const { collector, clock } = this.#sources;
    const last = this.#lastReads.get(key);
    // A cluster that was removed and added again is pending again.
    const isPending = collector.records(key)?.clusters[0]?.isForecastPending === true;
    return last === undefined || isPending || clock.monotonicMs() >= last.dueAtMs
      ? this.read(key)
      : this.#toEvidence(key, last.result, true);
  }

  #toEvidence(
    key: string,
    { storages, isLoading }: StorageForecasts,
    hasForecasts: boolean,
  ): StorageEvidence {
    return { forecasts: storages, datastores: this.#fillingDatastores(key), isLoading, hasForecasts };
  }

  #isReadable(key: string): boolean {
    const cluster = this.#sources.collector.records(key)?.clusters[0];
    return cluster?.freshness.error === null && cluster.sections.resources.readAtMs !== null;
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
