/** Counts and logs the requests to a simulated cluster. */

/** One logged request. Its path contains no secrets. */
export interface RequestEntry {
  readonly atMs: number;
  readonly endpoint: number;
  readonly method: string;
  readonly path: string;
  /** 0 if no response was sent. */
  readonly status: number;
}

/** Counts of one cluster's requests. */
export interface RequestCounts {
  readonly total: number;
  readonly sinceReset: number;
  /** Since the last reset, by method and path template. */
  readonly byPath: Record<string, number>;
  /** Since the last reset, by endpoint index. */
  readonly byEndpoint: Record<string, number>;
  /** Newest last. */
  readonly recent: readonly RequestEntry[];
}

const maxRecent = 100;

/** Counts and logs the requests to one cluster. */
export class RequestLog {
  #total = 0;
  #sinceReset = 0;
  readonly #byPath = new Map<string, number>();
  readonly #byEndpoint = new Map<number, number>();
  readonly #recent: RequestEntry[] = [];

  /** Counts a request on arrival, whether or not it gets a response. */
  count(template: string, endpoint: number): void {
    this.#total += 1;
    this.#sinceReset += 1;
    this.#byPath.set(template, (this.#byPath.get(template) ?? 0) + 1);
    this.#byEndpoint.set(endpoint, (this.#byEndpoint.get(endpoint) ?? 0) + 1);
  }

  record(entry: RequestEntry): void {
    this.#recent.push(entry);
    if (this.#recent.length > maxRecent) this.#recent.shift();
  }

  reset(): void {
    this.#sinceReset = 0;
    this.#byPath.clear();
    this.#byEndpoint.clear();
    this.#recent.length = 0;
  }

  get counts(): RequestCounts {
    return {
      total: this.#total,
      sinceReset: this.#sinceReset,
      byPath: Object.fromEntries([...this.#byPath].sort(([a], [b]) => (a < b ? -1 : 1))),
      byEndpoint: Object.fromEntries(this.#byEndpoint),
      recent: [...this.#recent],
    };
  }
}
