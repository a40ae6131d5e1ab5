import type { Clock } from '../../../base/clock.ts';
import { forEachBounded } from '../../../base/forEachBounded.ts';
import { type NetBoxClient, NetBoxRejectionError } from '../netboxClient.ts';
import { netboxSyncMessages } from '../netboxSyncMessages.ts';
import { formatRejection } from './formatRejection.ts';

/** Writes objects to NetBox in batches. */

/** The reason why an object in a batch was not written. */
export interface WriteFailure {
  readonly message: string;
  /** True if the token lacks this permission for all objects of this kind. */
  readonly isForbidden?: boolean;
}

/** Maximum number of objects per request, based on measurements. */
const maxBatchSizes = { POST: 100, PATCH: 100, DELETE: 50 } as const;

/**
 * The target batch size when objects are split across concurrent requests. Batches are larger
 * when other kinds are written at the same time, because NetBox is already busy.
 */
const targetBatchSizes = { exclusive: 20, shared: 50 } as const;

/**
 * The target duration of a batch. A batch is one transaction, and proxies in front of NetBox end requests after 30
 * seconds.
 */
const targetDurationMs = 10_000;

type BatchClient = Pick<NetBoxClient, 'send' | 'maxConcurrency'>;
type Method = keyof typeof maxBatchSizes;

/** The request body for one object. */
export type Body = Readonly<Record<string, unknown>>;

/**
 * Writes objects in batches. NetBox accepts a batch completely or not at all, so rejected objects are identified and
 * the rest is sent again.
 */
export class BatchWriter {
  readonly #client: BatchClient;
  readonly #clock: Clock;
  /** The estimated time per object, by path. */
  readonly #msPerObject = new Map<string, number>();

  constructor(client: BatchClient, clock: Clock) {
    this.#client = client;
    this.#clock = clock;
  }

  /**
   * Returns each object's NetBox ID, or the reason why it was not written. Rejects if NetBox is unreachable.
   *
   * @param isExclusive whether no other kind is written at the same time
   */
  async send(
    method: Method,
    path: string,
    objects: readonly Body[],
    isExclusive = true,
  ): Promise<(number | WriteFailure)[]> {
    const results: (number | WriteFailure)[] = [];
    // NetBox locks the counter of each VM's type, so concurrent batches deadlock unless they have the same order.
    const sorted = [...objects.entries()].sort(([, a], [, b]) => vmTypeOf(a) - vmTypeOf(b));
    await forEachBounded(
      this.#batches(
        method,
        path,
        sorted.map(([, object]) => object),
        isExclusive ? targetBatchSizes.exclusive : targetBatchSizes.shared,
      ),
      this.#client.maxConcurrency,
      async ({ start, list }) => {
        const responses = await this.#writeBatch(method, path, list, true);
        for (const [index, [position]] of sorted.slice(start, start + list.length).entries())
          results[position] = responses[index] ?? { message: netboxSyncMessages.noResult() };
      },
    );
    return results;
  }

  /** A slow batch shrinks the next one at once, and each fast batch at most doubles it. */
  #recordSpeed(path: string, msPerObject: number): void {
    this.#msPerObject.set(path, Math.max(msPerObject, (this.#msPerObject.get(path) ?? 0) / 2));
  }

  /** Yields batches lazily, so that each size reflects the latest measured speed. */
  *#batches(method: Method, path: string, objects: readonly Body[], targetSize: number) {
    for (let start = 0; start < objects.length; ) {
      const list = objects.slice(start, start + this.#batchSize(method, path, objects.length, targetSize));
      yield { start, list };
      start += list.length;
    }
  }

  #batchSize(method: Method, path: string, count: number, targetSize: number): number {
    const batchCount = Math.min(this.#client.maxConcurrency, Math.max(1, Math.round(count / targetSize)));
    const maxForDuration = Math.max(1, Math.floor(targetDurationMs / (this.#msPerObject.get(path) ?? 1)));
    return Math.min(maxBatchSizes[method], Math.ceil(count / batchCount), maxForDuration);
  }

  /** @param isMeasured false for a retry, whose few objects would be charged with the whole cost of a request. */
  async #writeBatch(
    method: Method,
    path: string,
    objects: readonly Body[],
    isMeasured = false,
  ): Promise<(number | WriteFailure)[]> {
    if (objects.length === 0) return [];
    try {
      const startedMs = this.#clock.monotonicMs();
      const reply = await this.#client.send(method, path, objects);
      if (isMeasured) this.#recordSpeed(path, (this.#clock.monotonicMs() - startedMs) / objects.length);
      return resultsFor(method, objects, reply);
    } catch (error) {
      if (!(error instanceof NetBoxRejectionError)) throw error;
      // Permissions apply to all objects of a kind, so retrying part of the batch is pointless.
      const isForbidden = error.status === 403;
      if (objects.length === 1 || isForbidden)
        return objects.map(() => ({ message: error.message, isForbidden }));
      const rejected = rejectedObjects(error, objects);
      return rejected.size === 0
        ? this.#bisect(method, path, objects)
        : this.#retryWithout(rejected, method, path, objects);
    }
  }

  /** Sends the batch again without the rejected objects. */
  async #retryWithout(
    rejected: ReadonlyMap<number, string>,
    method: Method,
    path: string,
    objects: readonly Body[],
  ): Promise<(number | WriteFailure)[]> {
    const rest = await this.#writeBatch(
      method,
      path,
      objects.filter((_object, index) => !rejected.has(index)),
    );
    return objects.map((_object, index) => {
      const message = rejected.get(index);
      return message === undefined
        ? (rest.shift() ?? { message: netboxSyncMessages.noResult() })
        : { message };
    });
  }

  /** Splits a batch in half to find an object that NetBox rejected without identifying it. */
  async #bisect(method: Method, path: string, objects: readonly Body[]): Promise<(number | WriteFailure)[]> {
    const middle = Math.ceil(objects.length / 2);
    return [
      ...(await this.#writeBatch(method, path, objects.slice(0, middle))),
      ...(await this.#writeBatch(method, path, objects.slice(middle))),
    ];
  }
}

function vmTypeOf({ virtual_machine_type: id }: Body): number {
  return typeof id === 'number' ? id : 0;
}

/** Extracts the IDs from a response. NetBox 4.6 silently skips objects that it cannot find in a bulk update. */
function resultsFor(method: Method, objects: readonly Body[], response: unknown): (number | WriteFailure)[] {
  if (method === 'DELETE') return objects.map(({ id }) => Number(id));
  const ids = (Array.isArray(response) ? response : []).flatMap((row) =>
    typeof row === 'object' && row !== null && typeof row.id === 'number' ? [row.id as number] : [],
  );
  if (method === 'POST')
    return objects.map((_object, index) => ids[index] ?? { message: netboxSyncMessages.noResult() });
  const known = new Set(ids);
  return objects.map(({ id }) =>
    known.has(Number(id)) ? Number(id) : { message: netboxSyncMessages.deletedDuringSync() },
  );
}

/**
 * Returns the errors of the rejected objects by batch index. NetBox 4.7 and later sends `errors` with an `index` or
 * `id`. Earlier versions send one entry per object, which is empty for a valid one.
 */
function rejectedObjects(
  { status, body }: NetBoxRejectionError,
  objects: readonly Body[],
): Map<number, string> {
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
    const position = typeof index === 'number' ? index : objects.findIndex((object) => object.id === id);
    if (position >= 0 && position < objects.length) rejected.set(position, formatRejection(status, reasons));
  }
  return rejected;
}
