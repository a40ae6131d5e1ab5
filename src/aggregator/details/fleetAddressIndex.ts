import { setImmediate as nextTurn } from 'node:timers/promises';
import type { Clock } from '../../base/clock.ts';
import type { Disposable } from '../../base/lifecycle.ts';
import type { GuestSearch } from '../../contract/model/guestSearch.ts';
import type { ClusterPaths } from '../clusterPaths.ts';
import { GuestPace } from '../collect/guestPace.ts';
import type { FleetCollector } from '../collector.ts';
import { GuestAddressIndex, usualForm } from './guestAddressIndex.ts';

/** Somebody waits, so guests are read up to a hundred a second, over all clusters together. */
const clusterPaceMs = 10;

const hitLimit = 200;

/** The address and disk indexes of all clusters. */
export class FleetAddressIndex implements Disposable {
  readonly #collector: Pick<FleetCollector, 'records' | 'paths' | 'snapshot'>;
  readonly #clock: Clock;
  readonly #random: () => number;
  readonly #pace = new GuestPace(() => 0, clusterPaceMs);
  readonly #books = new Map<string, { readonly paths: ClusterPaths; readonly book: GuestAddressIndex }>();

  constructor(
    collector: Pick<FleetCollector, 'records' | 'paths' | 'snapshot'>,
    clock: Clock,
    random: () => number = Math.random,
  ) {
    this.#collector = collector;
    this.#clock = clock;
    this.#random = random;
  }

  /** The book of a cluster, which is read on because somebody asks; `null` when no cluster has that key. */
  open(cluster: string): GuestAddressIndex | null {
    const records = this.#collector.records(cluster);
    const paths = this.#collector.paths(cluster);
    const known = this.#books.get(cluster);
    // A cluster that was added again has other connections, and may be another one.
    if (known !== undefined && known.paths !== paths) this.#forget(cluster);
    if (records === null || paths === null) return null;
    const book =
      this.#books.get(cluster)?.book ??
      new GuestAddressIndex(paths, this.#clock, this.#random, this.#pace, () => this.#forget(cluster));
    this.#books.set(cluster, { paths, book });
    book.ask(records);
    return book;
  }

  /** Guests with an address that begins so, in these clusters. Others have a turn between two of them. */
  async search(address: string, clusters: readonly string[]): Promise<GuestSearch> {
    const wanted = usualForm(address);
    const hits: GuestSearch['hits'] = [];
    let guestsAsked = 0;
    let guestsRead = 0;
    for (const cluster of clusters) {
      const book = this.open(cluster);
      guestsAsked += this.#collector.records(cluster)?.guests.length ?? 0;
      guestsRead += book?.entries.size ?? 0;
      for (const [vmid, { value }] of book?.entries ?? []) {
        const best = value.addresses.includes(wanted)
          ? wanted
          : value.addresses.find((each) => each.startsWith(wanted));
        if (best !== undefined) hits.push({ cluster, vmid, address: best });
      }
      if (clusters.length > 1) await nextTurn();
    }
    const rank = (hit: { readonly address: string }): number => (hit.address === wanted ? 0 : 1);
    hits.sort((a, b) => rank(a) - rank(b));
    return { hits: hits.slice(0, hitLimit), total: hits.length, guestsAsked, guestsRead };
  }

  dispose(): void {
    for (const { book } of this.#books.values()) book.dispose();
    this.#books.clear();
  }

  #forget(cluster: string): void {
    this.#books.get(cluster)?.book.dispose();
    this.#books.delete(cluster);
  }
}
