import { forEachBounded } from '../../base/boundedWork.ts';
import type { Clock } from '../../base/clock.ts';
import { type NetBoxClient, NetBoxRefusal } from './netboxClient.ts';
import { refusalText } from './refusalText.ts';

/** Why an object of a list was not written. */
export interface ListFailure {
  readonly why: string;
  /** True when the token may not do that to any object of the kind. */
  readonly isForbidden?: boolean;
}

/** Objects of one request at the most, as NetBox was measured to take them. */
const listSizes = { POST: 100, PATCH: 100, DELETE: 50 } as const;

/**
 * A list is split among the requests that may be under way at once, as far as about so many objects are left for each. Beside other
 * kinds NetBox has enough to do.
 */
const aimedShares = { alone: 20, beside: 50 } as const;

/** A list is one transaction, and servers in front of NetBox end requests after half a minute, milliseconds. */
const aimedDurationMs = 10_000;

type Method = keyof typeof listSizes;

/** An object as it is sent. */
export type Body = Readonly<Record<string, unknown>>;

/**
 * Writes objects in lists. NetBox takes a list whole or not at all; what it refuses is found out and left out, and the rest
 * is sent again.
 */
export class ListWriter {
  readonly #client: NetBoxClient;
  readonly #clock: Clock;
  /** The longest that an object took so far, by path, milliseconds. */
  readonly #pace = new Map<string, number>();

  constructor(client: NetBoxClient, clock: Clock) {
    this.#client = client;
    this.#clock = clock;
  }

  /**
   * For each object its number in NetBox, or why it was not written. Rejects when NetBox cannot be talked to.
   *
   * @param isAlone whether nothing else is written meanwhile
   */
  async send(
    method: Method,
    path: string,
    objects: readonly Body[],
    isAlone = true,
  ): Promise<(number | ListFailure)[]> {
    const outcome: (number | ListFailure)[] = [];
    await forEachBounded(
      this.#lists(method, path, objects, isAlone ? aimedShares.alone : aimedShares.beside),
      this.#client.maxAtOnce,
      async ({ start, list }) => {
        const startedMs = this.#clock.monotonicMs();
        const answers = await this.#writeList(method, path, list);
        const paceMs = (this.#clock.monotonicMs() - startedMs) / list.length;
        this.#pace.set(path, Math.max(paceMs, this.#pace.get(path) ?? 0));
        for (const [index, answer] of answers.entries()) outcome[start + index] = answer;
      },
    );
    return outcome;
  }

  /** The objects in lists that are cut when somebody is free to send them, by what is known of NetBox's pace then. */
  *#lists(method: Method, path: string, objects: readonly Body[], share: number) {
    for (let start = 0; start < objects.length; ) {
      const list = objects.slice(start, start + this.#sizeOf(method, path, objects.length, share));
      yield { start, list };
      start += list.length;
    }
  }

  #sizeOf(method: Method, path: string, count: number, share: number): number {
    const lists = Math.min(this.#client.maxAtOnce, Math.max(1, Math.round(count / share)));
    const inTime = Math.max(1, Math.floor(aimedDurationMs / (this.#pace.get(path) ?? 1)));
    return Math.min(listSizes[method], Math.ceil(count / lists), inTime);
  }

  async #writeList(
    method: Method,
    path: string,
    objects: readonly Body[],
  ): Promise<(number | ListFailure)[]> {
    if (objects.length === 0) return [];
    try {
      return answersFor(method, objects, await this.#client.send(method, path, objects));
    } catch (error) {
      if (!(error instanceof NetBoxRefusal)) throw error;
      // Rights are about the kind, not about one of its objects.
      const isForbidden = error.status === 403;
      if (objects.length === 1 || isForbidden)
        return objects.map(() => ({ why: error.message, isForbidden }));
      const named = refusedObjects(error, objects);
      return named.size === 0
        ? this.#halve(method, path, objects)
        : this.#without(named, method, path, objects);
    }
  }

  /** Sends the list again without those that NetBox named. */
  async #without(
    named: ReadonlyMap<number, string>,
    method: Method,
    path: string,
    objects: readonly Body[],
  ): Promise<(number | ListFailure)[]> {
    const rest = await this.#writeList(
      method,
      path,
      objects.filter((_object, index) => !named.has(index)),
    );
    return objects.map((_object, index) => {
      const why = named.get(index);
      return why === undefined ? (rest.shift() ?? { why: 'NetBox did not answer for this object' }) : { why };
    });
  }

  /** NetBox did not say which one it was. */
  async #halve(method: Method, path: string, objects: readonly Body[]): Promise<(number | ListFailure)[]> {
    const middle = Math.ceil(objects.length / 2);
    return [
      ...(await this.#writeList(method, path, objects.slice(0, middle))),
      ...(await this.#writeList(method, path, objects.slice(middle))),
    ];
  }
}

/** Numbers from the answer. NetBox 4.6 skips what it does not find in a list of changes, without a word. */
function answersFor(method: Method, objects: readonly Body[], answer: unknown): (number | ListFailure)[] {
  if (method === 'DELETE') return objects.map(({ id }) => Number(id));
  const ids = (Array.isArray(answer) ? answer : []).flatMap((row) =>
    typeof row === 'object' && row !== null && typeof row.id === 'number' ? [row.id as number] : [],
  );
  if (method === 'POST')
    return objects.map((_object, index) => ids[index] ?? { why: 'NetBox answered without it' });
  const known = new Set(ids);
  return objects.map(({ id }) =>
    known.has(Number(id))
      ? Number(id)
      : { why: 'was deleted in NetBox meanwhile; the next update makes it anew' },
  );
}

/**
 * Which objects a refusal is about, by their place in the list. Since 4.7: `errors` with `index`, or `id` for what is there;
 * before: one entry for each object, empty for good ones.
 */
function refusedObjects({ status, body }: NetBoxRefusal, objects: readonly Body[]): Map<number, string> {
  const refused = new Map<number, string>();
  if (Array.isArray(body) && body.length === objects.length) {
    for (const [index, entry] of body.entries())
      if (typeof entry === 'object' && entry !== null && Object.keys(entry).length > 0)
        refused.set(index, refusalText(status, entry));
    return refused;
  }
  const errors = typeof body === 'object' && body !== null && 'errors' in body ? body.errors : null;
  for (const entry of Array.isArray(errors) ? errors : []) {
    if (typeof entry !== 'object' || entry === null) continue;
    const { index, id, errors: reasons } = entry as Record<string, unknown>;
    const place = typeof index === 'number' ? index : objects.findIndex((object) => object.id === id);
    if (place >= 0 && place < objects.length) refused.set(place, refusalText(status, reasons));
  }
  return refused;
}
