import type { Clock } from '../../base/clock.ts';
import type { Disposable } from '../../base/lifecycle.ts';
import { routes } from '../../contract/fleet/routes.ts';
import type { GuestSearch } from '../../contract/model/guests/guestSearch.ts';
import type { FleetModel, ModelConnection } from '../../domain/fleet/fleetModel.ts';
import { isAddressTerm, parseQuery } from '../../domain/queries/searchTerms.ts';
import { asFleetConnection } from '../asFleetConnection.ts';
import { searchMessages } from './searchMessages.ts';

/** Finds guests by IP or MAC address. The fleet model has no addresses, so this queries the servers. */

/** The delay after the last keystroke, and the interval between queries while servers are still scanning guests. */
const debounceMs = 250;
const repeatMs = 1_500;
/** Scanning a large fleet takes minutes and each query is more expensive, so queries are repeated less often. */
const largeFleetGuests = 5_000;
const largeFleetRepeatMs = 5_000;

interface AddressQuery {
  readonly address: string;
  /** The name prefix of the cluster to search. */
  readonly cluster: string | null;
}

/** Extracts the address from a search query. Returns `null` if there is none. */
export function parseAddressQuery(query: string): AddressQuery | null {
  const terms = parseQuery(query).filter(({ negated }) => !negated);
  const address = terms.find(isAddressTerm);
  if (address === undefined) return null;
  return { address: address.value, cluster: terms.find(({ key }) => key === 'cluster')?.value ?? null };
}

/**
 * Queries the servers for guests with an address. A server only knows the addresses of guests that it has scanned, so
 * the query is repeated until the scan is complete.
 */
export class AddressSearch implements Disposable {
  readonly #model: FleetModel;
  readonly #clock: Clock;
  readonly #onChange: () => void;
  #target: AddressQuery | null = null;
  #hasResponded = false;
  #responses = new Map<string, GuestSearch>();
  #timer: Disposable | null = null;

  constructor(model: FleetModel, clock: Clock, onChange: () => void) {
    this.#model = model;
    this.#clock = clock;
    this.#onChange = onChange;
  }

  /** The matching addresses, by guest id. */
  get matches(): ReadonlyMap<string, string> {
    return new Map(
      [...this.#responses].flatMap(([connectionId, { hits }]) =>
        hits.map(({ cluster, vmid, address }) => [`guest:${connectionId}.${cluster}/${vmid}`, address]),
      ),
    );
  }

  /** A progress message, or `null` if the scan is complete or no address is being searched for. */
  get hint(): string | null {
    const responses = [...this.#responses.values()];
    const sum = (part: 'loadedGuests' | 'totalGuests'): number =>
      responses.reduce((subtotal, response) => subtotal + response[part], 0);
    const scannedCount = sum('loadedGuests');
    const total = sum('totalGuests');
    if (this.#target === null) return null;
    if (!this.#hasResponded) return searchMessages.searchingAddress();
    if (scannedCount >= total) return null;
    return searchMessages.addressProgress({
      scanned: scannedCount.toLocaleString('en'),
      total: total.toLocaleString('en'),
    });
  }

  /** Starts a new search if the address in the query has changed. */
  setQuery(query: string): void {
    const target = parseAddressQuery(query);
    if (target?.address === this.#target?.address && target?.cluster === this.#target?.cluster) return;
    this.#target = target;
    this.#hasResponded = false;
    this.#responses = new Map();
    this.#timer?.dispose();
    if (target !== null) this.#schedule(debounceMs);
  }

  dispose(): void {
    this.#target = null;
    this.#timer?.dispose();
  }

  #schedule(delayMs: number): void {
    this.#timer = this.#clock.setTimeout(() => void this.#search(), delayMs);
  }

  async #search(): Promise<void> {
    const target = this.#target;
    if (target === null) return;
    await Promise.all(
      this.#model.connections.map(async (connection) => {
        const query = this.#queryFor(connection, target);
        if (query === null) return;
        // Ignore errors: older servers lack this route, and unreachable ones are reported elsewhere.
        const response = await asFleetConnection(connection)
          .read(routes.guestSearch, { query })
          .catch(() => null);
        if (response !== null && this.#target === target) this.#responses.set(connection.id, response);
      }),
    );
    if (this.#target !== target) return;
    this.#hasResponded = true;
    this.#onChange();
    if (this.hint === null) return;
    const isLarge = [...this.#responses.values()].some(({ totalGuests }) => totalGuests > largeFleetGuests);
    this.#schedule(isLarge ? largeFleetRepeatMs : repeatMs);
  }

  /** Returns the query parameters for a connection, or `null` if none of its clusters match. */
  #queryFor(
    connection: ModelConnection,
    { address, cluster }: AddressQuery,
  ): { address: string; cluster?: string } | null {
    if (cluster === null) return { address };
    const matching = this.#model
      .clustersOf(connection.id)
      .filter(({ record }) => record.name.toLowerCase().startsWith(cluster));
    const [first] = matching;
    if (first === undefined) return null;
    return matching.length === 1 ? { address, cluster: first.record.key } : { address };
  }
}
