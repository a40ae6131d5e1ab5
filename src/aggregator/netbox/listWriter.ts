import { forEachBounded } from '../../base/boundedWork.ts';
import type { Clock } from '../../base/clock.ts';
import { type NetBoxClient, NetBoxRejectionError } from './netboxClient.ts';
import { netboxSyncMessages } from './netboxSyncMessages.ts';
import { formatRejection } from './refusalText.ts';

/** The reason why an object in a batch was not written. */
export interface ListFailure {
  readonly why: string;
  /** True if the token lacks this permission for the whole kind. */
  readonly isForbidden?: boolean;
}

/** Maximum number of objects per request, based on measurements. */
const listSizes = { POST: 100, PATCH: 100, DELETE: 50 } as const;

/**
 * Objects are split across concurrent requests while about this many remain per request. Batches are larger when
 * other kinds are written at the same time, because NetBox is already busy.
 */
const aimedShares = { alone: 20, beside: 50 } as const;

/** A batch is one transaction, and proxies in front of NetBox end requests after 30 seconds. */
const aimedDurationMs = 10_000;

type Method = keyof typeof listSizes;

/** The request body for one object. */
export type Body = Readonly<Record<string, unknown>>;

/**
 * Writes objects in batches. NetBox accepts a batch completely or not at all, so rejected objects are identified and
 * the rest is sent again.
 */
export class ListWriter {
  readonly #client: NetBoxClient;
  readonly #clock: Clock;
  /** The highest observed time per object, by path. */
  readonly #msPerObject = new Map<string, number>();

  constructor(client: NetBoxClient, clock: Clock) {
    this.#client = client;
    this.#clock = clock;
  }

  /**
   * Returns each object's NetBox ID, or the reason why it was not written. Rejects if NetBox is unreachable.
   *
   * @param isAlone whether no other kind is written at the same time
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
        const msPerObject = (this.#clock.monotonicMs() - startedMs) / list.length;
        this.#msPerObject.set(path, Math.max(msPerObject, this.#msPerObject.get(path) ?? 0));
        for (const [index, answer] of answers.entries()) outcome[start + index] = answer;
      },
    );
    return outcome;
  }

  /** Yields batches lazily, so that each size reflects the latest measured speed. */
  *#lists(method: Method, path: string, objects: readonly Body[], share: number) {
    for (let start = 0; start < objects.length; ) {
      const list = objects.slice(start, start + this.#sizeOf(method, path, objects.length, share));
      yield { start, list };
      start += list.length;
    }
  }

  #sizeOf(method: Method, path: string, count: number, share: number): number {
    const lists = Math.min(this.#client.maxAtOnce, Math.max(1, Math.round(count / share)));
    const inTime = Math.max(1, Math.floor(aimedDurationMs / (this.#msPerObject.get(path) ?? 1)));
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
      if (!(error instanceof NetBoxRejectionError)) throw error;
      // Permissions apply to the whole kind, so retrying part of the batch is pointless.
      const isForbidden = error.status === 403;
      if (objects.length === 1 || isForbidden)
        return objects.map(() => ({ why: error.message, isForbidden }));
      const named = rejectedObjects(error, objects);
      return named.size === 0
        ? this.#halve(method, path, objects)
        : this.#without(named, method, path, objects);
    }
  }

  /** Sends the batch again without the rejected objects. */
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
      return why === undefined ? (rest.shift() ?? { why: netboxSyncMessages.noResult() }) : { why };
    });
  }

  /** Splits a batch in half to find an object that NetBox rejected without identifying it. */
  async #halve(method: Method, path: string, objects: readonly Body[]): Promise<(number | ListFailure)[]> {
    const middle = Math.ceil(objects.length / 2);
    return [
      ...(await this.#writeList(method, path, objects.slice(0, middle))),
      ...(await this.#writeList(method, path, objects.slice(middle))),
    ];
  }
}

/** Extracts the IDs from a response. NetBox 4.6 silently skips objects that it cannot find in a bulk update. */
function answersFor(method: Method, objects: readonly Body[], answer: unknown): (number | ListFailure)[] {
  if (method === 'DELETE') return objects.map(({ id }) => Number(id));
  const ids = (Array.isArray(answer) ? answer : []).flatMap((row) =>
    typeof row === 'object' && row !== null && typeof row.id === 'number' ? [row.id as number] : [],
  );
  if (method === 'POST')
    return objects.map((_object, index) => ids[index] ?? { why: netboxSyncMessages.noResult() });
  const known = new Set(ids);
  return objects.map(({ id }) =>
    known.has(Number(id)) ? Number(id) : { why: netboxSyncMessages.deletedMeanwhile() },
  );
}

/**
 * Returns the errors of the rejected objects by batch index. NetBox 4.7 and later sends `errors` with an `index` or
 * `id`. Earlier versions send one entry per object, which is empty for a valid one.
 */
function rejectedObjects({ status, body }: NetBoxRejectionError, objects: readonly Body[]): Map<number, string> {
  const rejected = new Map<number, string>();
  if (Array.isArray(body) && body.length === objects.length) {
    for (const [index, entry] of body.entries())
      if (typeof entry === 'object' && entry !== null && Object.keys(entry).length > 0)
        rejected.set(index, formatRejection(status, entry));
    return rejected;
  }
  const errors = typeof body === 'object' && body !== null && 'errors' in body ? body.errors : null;
  for (const entry of Array.isArray(errors) ? errors : []) {
    if (typeof entry !== 'object' || entry === null) continue;
    const { index, id, errors: reasons } = entry as Record<string, unknown>;
    const place = typeof index === 'number' ? index : objects.findIndex((object) => object.id === id);
    if (place >= 0 && place < objects.length) rejected.set(place, formatRejection(status, reasons));
  }
  return rejected;
}
