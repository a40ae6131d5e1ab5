import { readFileSync } from 'node:fs';
import type { Clock } from '../../base/clock.ts';
import type { Disposable } from '../../base/lifecycle.ts';
import type { Logger } from '../../base/logger.ts';
import { HttpFailure } from '../../http/httpFailure.ts';
import type { IntentService } from '../changes/intentService.ts';
import type { ClusterSet } from '../clusterSet.ts';
import type { PveClusterReader } from '../collect/clusterReader.ts';
import type { FleetCollector } from '../collector.ts';
import { explained, NetBoxRunFailure } from '../netbox/netboxRun.ts';
import { openNetBox, readRelease } from '../netbox/openNetBox.ts';
import type { ResolvedNetBox } from '../netbox/resolveNetBox.ts';
import type { Store } from '../store/store.ts';
import { AddedClusters } from './addedClusters.ts';
import { GuestResolver } from './changes/guestResolver.ts';
import { PluginChanges } from './changes/pluginChanges.ts';
import { CredentialVault } from './credentialVault.ts';
import { formerNumber } from './formerNumber.ts';
import { NetBoxDeletions } from './netboxDeletions.ts';
import { PluginEndpoints } from './pluginEndpoints.ts';
import { PluginNetBoxPlace } from './pluginNetBox.ts';
import { RegistrationRefusal } from './registrationRefusal.ts';
import { stageFleet } from './stages/stageFleet.ts';
import { StageRunner } from './stages/stageRunner.ts';

export interface PluginOptions {
  readonly store: Pick<Store, 'plugin' | 'settings'>;
  readonly intent: IntentService;
  /** `null`: no credentials of NetBox are kept. */
  readonly encryptionKey: string | null;
  readonly clusters: ClusterSet;
  readonly collector: FleetCollector;
  /** The NetBox of the configuration. */
  readonly netbox: ResolvedNetBox | null;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly onSecret: (secret: string) => void;
}

/** How old the list of a cluster's nodes may be, and how long it is waited for, milliseconds. */
const nodesFreshMs = 60_000;
const nodesWaitMs = 3_000;

/** How soon a cluster that NetBox registered with another server shows, milliseconds. */
const followEveryMs = 15_000;

/** Deadline of one NetBox request that a request of the plugin waits for. The plugin gives up after 30 s. */
const lookupDeadlineMs = 20_000;

/** What an aggregator has for NetBox's plugin, whose backend it is. */
export class Plugin implements Disposable {
  readonly endpoints: PluginEndpoints;
  readonly netbox: PluginNetBoxPlace;
  readonly clusters: ClusterSet;
  readonly settings: Store['settings'];
  readonly stages: StageRunner;
  readonly deletions: NetBoxDeletions;
  readonly changes: PluginChanges;
  readonly #collector: FleetCollector;
  readonly #clock: Clock;
  #following: Disposable | null = null;
  #isDisposed = false;

  constructor(options: PluginOptions) {
    const { store, encryptionKey, clusters, collector, netbox, clock, onSecret } = options;
    const vault = encryptionKey === null ? null : new CredentialVault(encryptionKey);
    this.clusters = clusters;
    this.#collector = collector;
    this.#clock = clock;
    this.settings = store.settings;
    this.netbox = new PluginNetBoxPlace({ store: store.plugin, vault, configured: netbox, onSecret });
    this.endpoints = new PluginEndpoints({
      store: store.plugin,
      vault,
      clusters,
      added: new AddedClusters({ clusters, vault, onSecret }),
      collector,
      clock,
      formerId: (name) => this.#formerId(name),
    });
    const openResolver = async (): Promise<GuestResolver> =>
      new GuestResolver({
        registrations: await this.endpoints.registrations(),
        clusterOf: (key) => options.intent.clusterOf(key),
        openNetBox: async () => {
          const place = await this.netbox.resolve();
          const callDeadlineMs = Math.min(place.callDeadlineMs, lookupDeadlineMs);
          return openNetBox({ ...place, callDeadlineMs }, readFileSync);
        },
      });
    this.changes = new PluginChanges({ intent: options.intent, openResolver, clock, logger: options.logger });
    this.deletions = new NetBoxDeletions({
      intent: options.intent,
      clusterOf: (target, netboxId) => this.changes.clusterOfDeletion(target, netboxId),
    });
    this.stages = new StageRunner({
      clock,
      openClient: (place) => openNetBox(place, readFileSync),
      openFleet: (keys, onProgress) =>
        stageFleet(keys, { collector, readers: clusters.readers, clock, onProgress }),
    });
  }

  /** Those of the clusters that have a node of that name. */
  async withNode(readers: readonly PveClusterReader[], node: string): Promise<readonly PveClusterReader[]> {
    await Promise.all(readers.map(({ key }) => this.#collector.ensureFresh(nodesFreshMs, nodesWaitMs, key)));
    return readers.filter(
      ({ key }) => this.#collector.records(key)?.nodes.some(({ name }) => name === node) === true,
    );
  }

  /** Why the registered NetBox cannot be kept, for people; `null` when it can. */
  async whyNetBoxFails(): Promise<string | null> {
    try {
      const client = openNetBox(await this.netbox.resolve(), readFileSync);
      await explained(client, '', () => readRelease(client)).finally(() => client.dispose());
      return null;
    } catch (error) {
      if (
        error instanceof RegistrationRefusal ||
        error instanceof NetBoxRunFailure ||
        error instanceof HttpFailure
      )
        return error.message;
      throw error;
    }
  }

  /** Without an answer NetBox's own number of the endpoint is taken. */
  async #formerId(clusterName: string): Promise<number | null> {
    try {
      const client = openNetBox(await this.netbox.resolve(), readFileSync);
      return await formerNumber(client, clusterName).finally(() => client.dispose());
    } catch {
      return null;
    }
  }

  /** Reads the clusters that were registered before, and from now on those that other servers over the same store take. */
  async start(): Promise<void> {
    await this.endpoints.list();
    this.#follow();
  }

  dispose(): void {
    this.#isDisposed = true;
    this.#following?.dispose();
    this.stages.dispose();
    this.changes.dispose();
  }

  #follow(): void {
    if (this.#isDisposed) return;
    this.#following = this.#clock.setTimeout(() => {
      // Whoever asks for them is told of a store that does not answer.
      void this.endpoints
        .list()
        .catch(() => undefined)
        .finally(() => this.#follow());
    }, followEveryMs);
  }
}
