import { setImmediate as yieldToEventLoop } from 'node:timers/promises';
import type { Disposable } from '../../../base/lifecycle.ts';
import type { GuestAddresses } from '../../../contract/model/guests/guestAddresses.ts';
import type { GuestSearch } from '../../../contract/model/guests/guestSearch.ts';
import type { FleetCollector } from '../collector.ts';
import type { GuestConfigCache } from '../guestConfigs/guestConfigCache.ts';
import { GuestReadThrottle } from '../guestConfigs/guestReadThrottle.ts';
import { GuestAddressIndex, normalizeAddress } from './guestAddressIndex.ts';

/** Searches guests by IP or MAC address across all clusters. */

/** The interval between guest reads. A user is waiting, so up to 100 guests per second are read across all clusters. */
const guestIntervalMs = 10;

const maxHits = 200;

/**
 * How long a request for a cluster's addresses waits for Proxmox. Data that arrives later is included in the next
 * response.
 */
const listTimeoutMs = 1_000;

/** The address and disk indexes of all clusters. */
export class FleetAddressIndex implements Disposable {
  readonly #collector: Pick<FleetCollector, 'records' | 'guestConfigCache'>;
  readonly #throttle = new GuestReadThrottle(() => 1, guestIntervalMs);
  readonly #indexes = new Map<
    string,
    { readonly cache: GuestConfigCache; readonly index: GuestAddressIndex }
  >();

  constructor(collector: Pick<FleetCollector, 'records' | 'guestConfigCache'>) {
    this.#collector = collector;
  }

  /** Returns the index of a cluster and keeps it updating. Returns `null` for an unknown key. */
  open(cluster: string): GuestAddressIndex | null {
    const records = this.#collector.records(cluster);
    const cache = this.#collector.guestConfigCache(cluster);
    const known = this.#indexes.get(cluster);
    // A cluster that was removed and added again has new connections, and may be a different cluster.
    if (known !== undefined && known.cache !== cache) this.#remove(cluster);
    if (records === null || cache === null) return null;
    const index =
      this.#indexes.get(cluster)?.index ??
      new GuestAddressIndex(cache, this.#throttle, () => this.#remove(cluster));
    this.#indexes.set(cluster, { cache, index });
    index.touch(records);
    return index;
  }

  /** Returns the addresses of the guests that have been indexed so far. */
  async list(cluster: string, timeoutMs = listTimeoutMs): Promise<GuestAddresses> {
    const index = this.open(cluster);
    await index?.waitUntilIdle(timeoutMs);
    return {
      guests: [...(index?.entries ?? [])].map(([vmid, { value }]) => ({
        vmid,
        addresses: [...value.addresses],
      })),
    };
  }

  /** Finds guests with an address that starts with this text. Yields to the event loop between clusters. */
  async search(address: string, clusters: readonly string[]): Promise<GuestSearch> {
    const query = normalizeAddress(address);
    const hits: GuestSearch['hits'] = [];
    let guestCount = 0;
    let loadedGuests = 0;
    for (const cluster of clusters) {
      const index = this.open(cluster);
      guestCount += this.#collector.records(cluster)?.guests.length ?? 0;
      loadedGuests += index?.entries.size ?? 0;
      for (const [vmid, { value }] of index?.entries ?? []) {
        const best = value.addresses.includes(query)
          ? query
          : value.addresses.find((candidate) => candidate.startsWith(query));
        if (best !== undefined) hits.push({ cluster, vmid, address: best });
      }
      if (clusters.length > 1) await yieldToEventLoop();
    }
    const rank = (hit: { readonly address: string }): number => (hit.address === query ? 0 : 1);
    hits.sort((a, b) => rank(a) - rank(b));
    return {
      hits: hits.slice(0, maxHits),
      total: hits.length,
      totalGuests: guestCount,
      loadedGuests,
    };
  }

  dispose(): void {
    for (const { index } of this.#indexes.values()) index.dispose();
    this.#indexes.clear();
  }

  #remove(cluster: string): void {
    this.#indexes.get(cluster)?.index.dispose();
    this.#indexes.delete(cluster);
  }
}
