import type { Clock } from '../../base/clock.ts';
import type { Disposable } from '../../base/lifecycle.ts';
import type { GuestSearch } from '../../contract/model/guestSearch.ts';
import { routes } from '../../contract/routes.ts';
import type { FleetModel, ModelConnection } from '../../domain/fleet/fleetModel.ts';
import { serverOf } from '../serverOf.ts';
import { parseQuery } from './search.ts';

/** Pause after the last key, and from one question to the next while servers still read addresses, milliseconds. */
const typingMs = 250;
const againMs = 1_500;
/** In a large fleet reading takes minutes, and every question costs the server more. */
const manyGuests = 5_000;
const seldomMs = 5_000;

/** The beginning of an IPv4 address, or something with a colon between hexadecimal digits. */
const addressLike = /^(?:\d{1,3}\.(?:\d{1,3}(?:\.\d{0,3}){0,2})?|[0-9a-f]{0,4}:[0-9a-f:.]*)$/;

interface Wanted {
  readonly address: string;
  /** Beginning of the name of the cluster that is looked through. */
  readonly cluster: string | null;
}

/** The address in a query; `null` without any. */
export function addressIn(query: string): Wanted | null {
  const terms = parseQuery(query).filter(({ negated }) => !negated);
  const address = terms.find(({ key, value }) => key === null && value.length > 2 && addressLike.test(value));
  if (address === undefined) return null;
  return { address: address.value, cluster: terms.find(({ key }) => key === 'cluster')?.value ?? null };
}

/**
 * Asks the servers which guests have an address that somebody looks for. They know addresses only of guests that they have read,
 * so they are asked again until all are.
 */
export class AddressSearch implements Disposable {
  readonly #model: FleetModel;
  readonly #clock: Clock;
  readonly #changed: () => void;
  #wanted: Wanted | null = null;
  #isAsked = false;
  #answers = new Map<string, GuestSearch>();
  #next: Disposable | null = null;

  constructor(model: FleetModel, clock: Clock, changed: () => void) {
    this.#model = model;
    this.#clock = clock;
    this.#changed = changed;
  }

  /** Addresses that were found, by console id of the guest. */
  get found(): ReadonlyMap<string, string> {
    return new Map(
      [...this.#answers].flatMap(([connectionId, { hits }]) =>
        hits.map(({ cluster, vmid, address }) => [`guest:${connectionId}.${cluster}/${vmid}`, address]),
      ),
    );
  }

  /** "Addresses of 312 of 1,000 guests are known so far."; `null` when all are, and without any question. */
  get hint(): string | null {
    const answers = [...this.#answers.values()];
    const sum = (part: 'guestsRead' | 'guestsAsked'): number =>
      answers.reduce((all, each) => all + each[part], 0);
    const [read, asked] = [sum('guestsRead'), sum('guestsAsked')];
    if (this.#wanted === null) return null;
    if (!this.#isAsked) return 'Looking for this address…';
    if (read >= asked) return null;
    return `Addresses of ${read.toLocaleString('en')} of ${asked.toLocaleString('en')} guests are known so far.`;
  }

  /** Takes what is looked for now. */
  look(query: string): void {
    const wanted = addressIn(query);
    if (wanted?.address === this.#wanted?.address && wanted?.cluster === this.#wanted?.cluster) return;
    this.#wanted = wanted;
    this.#isAsked = false;
    this.#answers = new Map();
    this.#next?.dispose();
    if (wanted !== null) this.#askIn(typingMs);
  }

  dispose(): void {
    this.#wanted = null;
    this.#next?.dispose();
  }

  #askIn(pauseMs: number): void {
    this.#next = this.#clock.setTimeout(() => void this.#ask(), pauseMs);
  }

  async #ask(): Promise<void> {
    const wanted = this.#wanted;
    if (wanted === null) return;
    await Promise.all(
      this.#model.connections.map(async (connection) => {
        const query = this.#queryFor(connection, wanted);
        if (query === null) return;
        // An older server has no such question, and one that is away says so by itself.
        const answer = await serverOf(connection)
          .read(routes.guestSearch, {}, query)
          .catch(() => null);
        if (answer !== null && this.#wanted === wanted) this.#answers.set(connection.id, answer);
      }),
    );
    if (this.#wanted !== wanted) return;
    this.#isAsked = true;
    this.#changed();
    if (this.hint === null) return;
    const isLarge = [...this.#answers.values()].some(({ guestsAsked }) => guestsAsked > manyGuests);
    this.#askIn(isLarge ? seldomMs : againMs);
  }

  /** `null` where no cluster of the connection is meant. */
  #queryFor(connection: ModelConnection, { address, cluster }: Wanted): Record<string, string> | null {
    if (cluster === null) return { address };
    const meant = this.#model
      .clustersOf(connection.id)
      .filter(({ record }) => record.name.toLowerCase().startsWith(cluster));
    const [first] = meant;
    if (first === undefined) return null;
    return meant.length === 1 ? { address, cluster: first.record.key } : { address };
  }
}
