import type { Disposable } from '../../base/lifecycle.ts';
import type { Logger } from '../../base/logger.ts';
import type { FleetAlarm } from '../../contract/model/alarms/fleetAlarm.ts';
import type { AlarmFeed } from '../alarms/engine/alarmFeed.ts';
import { isOrphaned } from '../changes/workflows/rolling/orphanedRuns.ts';
import { isUsable } from '../store/accounts/keyRepository.ts';
import { StoreReader, untilChanged } from '../store/changes/storeReader.ts';
import type { Store } from '../store/store.ts';
import type { ClusterSet } from './clusterSet.ts';
import { apiKeyAlarms } from './expiryAlarms.ts';
import { findLostProtection } from './findLostProtection.ts';
import { storedStateMessages as messages } from './storedStateMessages.ts';

export interface StoredStateWatchOptions {
  readonly store: Store;
  readonly clusters: Pick<ClusterSet, 'readers' | 'has'>;
  readonly alarms: Pick<AlarmFeed, 'setServerAlarms'>;
  readonly logger: Logger;
}

type Warning = Pick<FleetAlarm, 'id' | 'kind' | 'subject' | 'summary' | 'explanation' | 'nextStep'> & {
  readonly sinceMs?: number;
};

const tables = [
  'cluster_addresses',
  'keys',
  'live_marker',
  'plugin_endpoints',
  'rolling_updates',
  'settings',
] as const;

const intervalMs = 30_000;
const restoreWarningMs = 24 * 3_600_000;

/** Warns that the store was restored, about expiring keys, and about the guards that stayed with the old name of a cluster. */
export class StoredStateWatch implements Disposable {
  readonly #options: StoredStateWatchOptions;
  readonly #reader: StoreReader;
  #alarms: readonly FleetAlarm[] = [];
  /** Whether the time alone can raise a warning, because a key or the lease of a run can expire. */
  #canExpire = false;
  /** The clusters that were last recorded, serialized. */
  #recorded: string | null = null;

  constructor(options: StoredStateWatchOptions) {
    this.#options = options;
    const { changes, clock } = options.store;
    const read = (): Promise<number> =>
      this.#update().then(
        () => (this.#canExpire || this.#alarms.length > 0 ? 0 : untilChanged),
        (error: unknown) => {
          options.logger.debug('could not compare the store with the configuration', { error });
          return 0;
        },
      );
    // The plugin needs a moment to add the cluster of a new endpoint.
    this.#reader = new StoreReader({ changes, tables, clock, intervalMs, delayMs: intervalMs / 2, read });
  }

  /** Evaluates the alarms now, and then after each change. If the store fails, they stay as they are. Never rejects. */
  refresh(): Promise<void> {
    return this.#reader.refresh();
  }

  dispose(): void {
    this.#reader.dispose();
  }

  async #update(): Promise<void> {
    const { store, alarms, logger } = this.#options;
    const keys = await store.keys.list();
    this.#canExpire = keys.some((key) => key.expiresAtMs !== null && isUsable(key, store.clock.now()));
    const warnings = [
      ...(await this.#restoreWarnings()),
      ...(await this.#protectionWarnings()),
      ...(await this.#runWarnings()),
      ...keys.flatMap((key) => apiKeyAlarms(key, store.clock.now())),
    ];
    if (this.#reader.isDisposed || warnings.length + this.#alarms.length === 0) return;
    this.#alarms = warnings.map((warning) => {
      const known = this.#alarms.find(({ id }) => id === warning.id);
      if (known === undefined) logger.warn(warning.summary, { nextStep: warning.nextStep });
      const sinceMs = known?.sinceMs ?? store.clock.now();
      return { severity: 'warning', cluster: null, guests: [], acknowledgement: null, sinceMs, ...warning };
    });
    alarms.setServerAlarms('storedState', this.#alarms);
  }

  async #restoreWarnings(): Promise<Warning[]> {
    const { store } = this.#options;
    const sinceMs = await store.readRestoreTime();
    if (sinceMs === null || store.clock.now() - sinceMs >= restoreWarningMs) return [];
    return [
      {
        id: 'storeRestored store',
        kind: 'storeRestored',
        subject: 'store',
        summary: messages.restored(),
        explanation: messages.restoredExplanation(),
        nextStep: messages.restoredNextStep(),
        sinceMs,
      },
    ];
  }

  async #protectionWarnings(): Promise<Warning[]> {
    const { store, clusters } = this.#options;
    const current = clusters.readers.map(({ key, addresses }) => ({
      key,
      addresses: addresses.map(({ host, port }) => `${host.toLowerCase()}:${port}`),
    }));
    const serialized = JSON.stringify(current);
    if (serialized !== this.#recorded) await store.clusterNames.record(current, store.clock.now());
    this.#recorded = serialized;
    return findLostProtection(current, await store.clusterNames.read()).map(
      ({ oldName: cluster, level, newNames }) => {
        const names = newNames.join(', ');
        return {
          id: `clusterRenamed protection:${encodeURIComponent(cluster)}`,
          kind: 'clusterRenamed',
          subject: cluster,
          summary: messages.protectionLost({ cluster }),
          explanation: messages.protectionLostExplanation({ cluster, level, names }),
          nextStep: messages.protectionLostNextStep({ names }),
        };
      },
    );
  }

  async #runWarnings(): Promise<Warning[]> {
    const { store, clusters } = this.#options;
    const active = await store.rolling.listActive();
    this.#canExpire ||= active.length > 0;
    const ownership = {
      hasCluster: (key: string) => clusters.has(key),
      owner: store.processId,
      nowMs: store.clock.now(),
    };
    return active
      .filter((run) => isOrphaned(run, ownership))
      .map(({ cluster, run_uuid: uuid }) => ({
        id: `clusterRenamed run:${uuid}`,
        kind: 'clusterRenamed',
        subject: cluster,
        summary: messages.runOrphaned({ cluster }),
        explanation: messages.runOrphanedExplanation({ cluster }),
        nextStep: messages.runOrphanedNextStep({ uuid }),
      }));
  }
}
