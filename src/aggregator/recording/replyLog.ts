import type { Clock } from '../../base/clock.ts';
import { HttpFailure } from '../../http/httpFailure.ts';
import type { PveReader } from '../../pve/pveClient.ts';
import { isJsonObject } from '../../pve/values.ts';
import type { RecordedReply } from './recording.ts';

type Outcome = Pick<RecordedReply, 'data' | 'error'>;

/** Equal replies are stored once unless their latencies differ by this much. */
const latencyToleranceMs = 500;

/** Collects the unredacted replies of a cluster's endpoints in memory. */
export class ReplyLog {
  readonly #entries: (Omit<RecordedReply, keyof Outcome> & { readonly json: string })[] = [];
  /** The index of the latest entry for each endpoint and path. */
  readonly #latest = new Map<string, number>();
  readonly #clock: Clock;
  readonly #startMs: number;
  readonly #onFull: () => void;
  #freeBytes: number;

  constructor(clock: Clock, maxBytes: number, onFull: () => void) {
    this.#clock = clock;
    this.#startMs = clock.monotonicMs();
    this.#freeBytes = maxBytes;
    this.#onFull = onFull;
  }

  get elapsedMs(): number {
    return Math.round(this.#clock.monotonicMs() - this.#startMs);
  }

  /** Returns the replies to the requests that were sent up to a time. */
  repliesUntil(endMs: number): RecordedReply[] {
    return this.#entries
      .map(({ json, ...entry }) => ({
        ...entry,
        sentAtMs: entry.sentAtMs.filter((atMs) => atMs <= endMs),
        ...(JSON.parse(json) as Outcome),
      }))
      .filter(({ sentAtMs }) => sentAtMs.length > 0);
  }

  /** Returns a reader that logs the replies and failures of another one. */
  attach(endpoint: number, reader: PveReader): PveReader {
    return {
      endpoint: reader.endpoint,
      get: async (path, timeoutMs) => {
        const atMs = this.elapsedMs;
        try {
          const data = await reader.get(path, timeoutMs);
          this.#add(endpoint, path, atMs, { data: data ?? null });
          return data;
        } catch (error) {
          const { code, httpStatus, message } =
            error instanceof HttpFailure
              ? error
              : new HttpFailure('internal', reader.endpoint, String(error));
          this.#add(endpoint, path, atMs, { error: { code, httpStatus, message } });
          throw error;
        }
      },
      dispose: () => reader.dispose(),
    };
  }

  #add(endpoint: number, path: string, atMs: number, outcome: Outcome): void {
    const key = `${endpoint} ${path}`;
    const json = JSON.stringify(outcome, withSortedKeys);
    const latencyMs = this.elapsedMs - atMs;
    const latest = this.#entries[this.#latest.get(key) ?? -1];
    if (latest?.json === json && Math.abs(latest.latencyMs - latencyMs) < latencyToleranceMs) {
      latest.sentAtMs.push(atMs);
      return;
    }
    this.#freeBytes -= key.length + json.length;
    if (this.#freeBytes < 0) this.#onFull();
    else this.#latest.set(key, this.#entries.push({ endpoint, path, sentAtMs: [atMs], latencyMs, json }) - 1);
  }
}

/** Proxmox sends the fields of an object in random order. */
function withSortedKeys(_key: string, value: unknown): unknown {
  return isJsonObject(value)
    ? Object.fromEntries(Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1)))
    : value;
}
