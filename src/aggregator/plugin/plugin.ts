import { readFileSync } from 'node:fs';
import type { Clock } from '../../base/clock.ts';
import type { Disposable } from '../../base/lifecycle.ts';
import type { Logger } from '../../base/logger.ts';
import { isRecord } from '../../base/parseJson.ts';
import { HttpFailure } from '../../http/httpFailure.ts';
import type { AddressPolicy } from '../../netbox/addressPolicy.ts';
import type { IntentService } from '../changes/workflows/intentService.ts';
import type { FleetCollector } from '../collect/collector.ts';
import type { PveClusterReader } from '../collect/endpoints/clusterReader.ts';
import type { ClusterSet } from '../config/clusterSet.ts';
import { CredentialVault } from '../identity/credentialVault.ts';
import type { NetBoxClient } from '../netbox/netboxClient.ts';
import { NetBoxRunError, withNetBoxError } from '../netbox/netboxRun.ts';
import { openNetBox, readRelease } from '../netbox/openNetBox.ts';
import type { ResolvedNetBox } from '../netbox/resolveNetBox.ts';
import type { SyncLocks } from '../netbox/write/syncLocks.ts';
import { StoreReader, untilChanged } from '../store/changes/storeReader.ts';
import type { Store } from '../store/store.ts';
import { AddedClusters } from './addedClusters.ts';
import type { BackendLog } from './backendLog.ts';
import { readAddressPolicy } from './blockedAddresses.ts';
import { GuestResolver } from './changes/guestResolver.ts';
import { PluginChanges } from './changes/pluginChanges.ts';
import { NetBoxDeletions } from './netboxDeletions.ts';
import { PluginEndpoints } from './pluginEndpoints.ts';
import { PluginNetBoxRegistration } from './pluginNetBox.ts';
import { RegistrationError } from './registrationError.ts';
import { createStageFleet } from './stages/stageFleet.ts';
import { StageRunner } from './stages/stageRunner.ts';

/** Wires together the services with which the aggregator acts as the NetBox plugin's backend. */

export interface PluginOptions {
  readonly store: Pick<Store, 'plugin' | 'settings' | 'changes'>;
  readonly intent: IntentService;
  /** If `null`, credentials from NetBox are not stored. */
  readonly encryptionKey: string | null;
  readonly clusters: ClusterSet;
  readonly collector: FleetCollector;
  /** The configured NetBox, if any. */
  readonly netbox: ResolvedNetBox | null;
  readonly syncLocks: SyncLocks;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly log: BackendLog;
  readonly onSecret: (secret: string) => void;
}

/** Maximum age of a cluster's node list, and the maximum wait for a new one. */
const nodesMaxAgeMs = 60_000;
const nodesWaitMs = 3_000;

/** How often at most the store is checked for clusters that NetBox registered with another aggregator. */
const refreshIntervalMs = 15_000;

/** Timeout of a NetBox lookup during a plugin request. The plugin gives up after 30 seconds. */
const lookupTimeoutMs = 20_000;
/** The same during a registration, which the plugin's pages send while they may occupy all of NetBox's workers. */
const registrationLookupTimeoutMs = 5_000;

/** The services with which the aggregator acts as the NetBox plugin's backend. */
export class Plugin implements Disposable {
  readonly endpoints: PluginEndpoints;
  readonly netbox: PluginNetBoxRegistration;
  readonly clusters: ClusterSet;
  readonly settings: Store['settings'];
  readonly stages: StageRunner;
  readonly deletions: NetBoxDeletions;
  readonly changes: PluginChanges;
  readonly log: BackendLog;
  readonly #collector: FleetCollector;
  readonly #reader: StoreReader;

  constructor(options: PluginOptions) {
    const { store, encryptionKey, clusters, collector, netbox, clock, onSecret } = options;
    const vault = encryptionKey === null ? null : new CredentialVault(encryptionKey);
    this.log = options.log;
    this.clusters = clusters;
    this.#collector = collector;
    this.settings = store.settings;
    this.netbox = new PluginNetBoxRegistration({ store: store.plugin, vault, configured: netbox, onSecret });
    this.endpoints = new PluginEndpoints({
      store: store.plugin,
      vault,
      clusters,
      addedClusters: new AddedClusters({ clusters, vault, onSecret }),
      collector,
      clock,
      logger: options.logger,
      readAddressPolicy: () => this.#readAddressPolicy(),
      previousId: (name) => this.#previousId(name),
    });
    this.#reader = new StoreReader({
      changes: store.changes,
      tables: ['plugin_endpoints'],
      clock,
      intervalMs: refreshIntervalMs,
      // Which endpoints add a cluster also depends on the configuration, which can be reloaded.
      read: async () => ((await this.endpoints.list()).length > 0 ? 0 : untilChanged),
    });
    const openResolver = async (): Promise<GuestResolver> => {
      // One request reads one NetBox, even if another is registered meanwhile.
      let registered: Promise<ResolvedNetBox> | undefined;
      const resolve = (): Promise<ResolvedNetBox> => {
        registered ??= this.netbox.resolve();
        return registered;
      };
      return new GuestResolver({
        registrations: await this.endpoints.registrations(),
        clusterOf: (key) => options.intent.clusterOf(key),
        isNetBoxConfigured: async () => this.netbox.isConfigured(await resolve()),
        openNetBox: async () => openForLookup(await resolve(), lookupTimeoutMs),
      });
    };
    this.changes = new PluginChanges({ intent: options.intent, openResolver, clock, logger: options.logger });
    this.deletions = new NetBoxDeletions({
      intent: options.intent,
      resolve: (target, netboxId) => this.changes.resolveDeletion(target, netboxId),
    });
    this.stages = new StageRunner({
      locks: options.syncLocks,
      store: store.plugin,
      clock,
      openClient: (config) => openNetBox(config, readFileSync),
      openFleet: (keys, onProgress) =>
        createStageFleet(keys, { collector, readers: clusters.readers, clock, onProgress }),
    });
  }

  /** Returns the clusters that have a node with this name. */
  async filterByNode(
    readers: readonly PveClusterReader[],
    node: string,
  ): Promise<readonly PveClusterReader[]> {
    await Promise.all(readers.map(({ key }) => this.#collector.ensureFresh(nodesMaxAgeMs, nodesWaitMs, key)));
    return readers.filter(
      ({ key }) => this.#collector.records(key)?.nodes.some(({ name }) => name === node) === true,
    );
  }

  /** Returns the reason why the registered NetBox cannot be synced, or `null` if it can. */
  async checkNetBox(): Promise<string | null> {
    try {
      const client = openNetBox(await this.netbox.resolve(), readFileSync);
      await withNetBoxError(client, '', () => readRelease(client)).finally(() => client.dispose());
      return null;
    } catch (error) {
      if (
        error instanceof RegistrationError ||
        error instanceof NetBoxRunError ||
        error instanceof HttpFailure
      )
        return error.message;
      throw error;
    }
  }

  async #readAddressPolicy(): Promise<AddressPolicy> {
    if ((await this.netbox.getRegistered()) === null) return [];
    const client = openForLookup(await this.netbox.resolve(), registrationLookupTimeoutMs);
    return readAddressPolicy(client).finally(() => client.dispose());
  }

  /**
   * Returns the endpoint ID that a previous backend used. Returns `null` on any error, in which case the endpoint's
   * NetBox ID is used.
   */
  async #previousId(clusterName: string): Promise<number | null> {
    try {
      const client = openNetBox(await this.netbox.resolve(), readFileSync);
      return await previousBackendId(client, clusterName).finally(() => client.dispose());
    } catch {
      return null;
    }
  }

  /** Opens the registered clusters, and starts watching the store for registrations with other aggregators. */
  async start(): Promise<void> {
    // Store errors are reported to the requests that need the endpoints.
    await this.#reader.refresh();
  }

  dispose(): void {
    this.#reader.dispose();
    this.stages.dispose();
    this.changes.dispose();
  }
}

function openForLookup(config: ResolvedNetBox, timeoutMs: number): NetBoxClient {
  return openNetBox({ ...config, callDeadlineMs: Math.min(config.callDeadlineMs, timeoutMs) }, readFileSync);
}

/**
 * Returns the endpoint ID that a previous backend used for a cluster, or `null` if there was none. NetBox stores that
 * ID with the cluster's devices and does not accept a different one.
 */
async function previousBackendId(client: NetBoxClient, clusterName: string): Promise<number | null> {
  const fields = 'id,proxmox_cluster_name,proxmox_endpoint_raw_id';
  const rows = await client.list('/plugins/proxbox/sync-state/devices/', [['fields', fields]]);
  const ids = rows.flatMap((row) =>
    isRecord(row) && row.proxmox_cluster_name === clusterName ? [Number(row.proxmox_endpoint_raw_id)] : [],
  );
  return ids.find((id) => Number.isInteger(id) && id > 0) ?? null;
}
