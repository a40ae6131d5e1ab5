import type { Clock } from '../../base/clock.ts';
import type { Disposable } from '../../base/lifecycle.ts';
import { waitWithTimeout } from '../../base/waitWithTimeout.ts';
import type { FleetRecords } from '../../contract/model/fleet.ts';
import type { Guest } from '../../contract/model/guest.ts';
import { nodesAtRisk } from '../../contract/model/storageRisk.ts';
import { defaultThresholds } from '../../contract/model/thresholds.ts';
import { type ConfiguredLocalResources, parseLocalResources } from '../../pve/localResources.ts';
import type { GuestConfigCache } from '../guestConfigs/guestConfigCache.ts';
import type { GuestConfigView } from '../guestConfigs/guestConfigView.ts';
import type { GuestLocation } from '../guestConfigs/guestQueue.ts';
import type { KnownLocalResources } from '../model/localResourceRecords.ts';
import { ReplicationPoller } from './replicationPoller.ts';

const refreshAfterMs = 30 * 60_000;

/**
 * Tracks the local resources of guests, from their configurations and replication jobs. It covers HA guests, and other guests
 * while a storage alarm may affect them.
 */
export class LocalResourceTracker implements Disposable {
  readonly replication: ReplicationPoller;
  readonly #configs: GuestConfigView<ConfiguredLocalResources>;
  readonly #clock: Clock;
  #guests: readonly Guest[] = [];
  #onlineNodes: ReadonlySet<string> = new Set();

  /** @param changed called after new data has arrived. */
  constructor(cache: GuestConfigCache, changed: () => void) {
    this.#clock = cache.clock;
    this.#configs = cache.backgroundView({
      refreshAfterMs,
      changed,
      derive: (config, { kind }) => parseLocalResources(kind, config),
    });
    this.replication = new ReplicationPoller({
      get: cache.get,
      clock: cache.clock,
      changed: () => this.#configs.scheduleNotification(),
      nodesOf: (vmids) => this.#nodesOf(vmids),
    });
  }

  get known(): KnownLocalResources {
    return { entries: this.#configs.entries, ...this.replication.known };
  }

  /** Starts or stops polling replication jobs. Configurations are refreshed while the cache is enabled. */
  pollReplication(isEnabled: boolean): void {
    this.replication.setEnabled(isEnabled);
  }

  /** Selects the guests to track from the cluster's latest records. */
  update({ clusters, nodes, guests, storages }: FleetRecords): void {
    const online = new Set(nodes.filter((node) => node.online === true).map(({ name }) => name));
    const isReadable = clusters[0]?.freshness.error === null && online.size > 0;
    this.#guests = guests;
    this.#onlineNodes = online;
    this.replication.update(isReadable);
    const thresholds = clusters[0]?.thresholds ?? defaultThresholds;
    const atRisk = new Set(storages.flatMap((storage) => nodesAtRisk(storage, thresholds)));
    this.#configs.setGuests(
      guests.filter((guest) => isTracked(guest, atRisk)),
      { online, isReadable },
    );
  }

  /** Schedules these guests to be read again, because their configurations may have changed. */
  invalidate(vmids: Iterable<number>): void {
    this.#configs.invalidate(vmids);
  }

  /**
   * Reads those of the guests that are missing or stale. Resolves when all were attempted or the timeout expires. Responses that
   * arrive later are still cached.
   */
  async ensure(vmids: Iterable<number>, timeoutMs: number): Promise<void> {
    await waitWithTimeout(
      Promise.all([this.#configs.ensure(vmids, timeoutMs), this.replication.ensure()]),
      this.#clock,
      timeoutMs,
    );
  }

  dispose(): void {
    this.replication.dispose();
  }

  #nodesOf(vmids: ReadonlySet<number>): Map<number, string> {
    return new Map(
      this.#guests.flatMap(({ vmid, node }) =>
        vmids.has(vmid) && node !== null && this.#onlineNodes.has(node) ? [[vmid, node]] : [],
      ),
    );
  }
}

/** @param atRisk nodes with a storage that is nearly full or unavailable. */
function isTracked(guest: Guest, atRisk: ReadonlySet<string>): guest is Guest & GuestLocation {
  if (guest.kind === 'unknown' || guest.node === null) return false;
  return (
    guest.haManaged === 'managed' ||
    guest.status === 'io-error' ||
    (guest.status === 'running' && atRisk.has(guest.node))
  );
}
