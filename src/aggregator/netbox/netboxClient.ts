import { setTimeout as sleep } from 'node:timers/promises';
import type { Disposable } from '../../base/lifecycle.ts';
import { redactText } from '../../base/redact.ts';
import { plainText } from '../../base/text.ts';
import { htmlTitle, looksLikeHtml } from '../../http/html.ts';
import { HttpConnection, type RawReply, type RawRequest } from '../../http/httpConnection.ts';
import { HttpFailure } from '../../http/httpFailure.ts';
import type { TlsTrust } from '../../http/tlsConnect.ts';
import { netboxSyncMessages } from './netboxSyncMessages.ts';
import { formatRejection } from './write/formatRejection.ts';
import type { SyncLock } from './write/syncLocks.ts';

/** The client for NetBox's REST API. */

export interface NetBoxClientOptions {
  /** NetBox's URL, including its base path, if any. */
  readonly url: string;
  readonly token: string;
  readonly trust: TlsTrust;
  /** Timeout of one request. A batch of 100 objects can take NetBox many seconds. */
  readonly timeoutMs: number;
  /** Maximum number of concurrent requests. */
  readonly maxConcurrency: number;
}

/** NetBox received a request and rejected it. */
export class NetBoxRejectionError extends Error {
  readonly status: number;
  /** The parsed response, which identifies the rejected objects of a batch. */
  readonly body: unknown;

  constructor(status: number, body: unknown) {
    super(formatRejection(status, body));
    this.name = 'NetBoxRejectionError';
    this.status = status;
    this.body = body;
  }
}

/** Rows per page. NetBox returns fewer if its own limit is lower. */
const pageSize = 1_000;
const maxBodyBytes = 64 * 1_048_576;

/** NetBox's server (gunicorn) closes idle connections after 2 seconds, and a write must not race with that. */
const idleTimeoutMs = 1_000;

/** Delay between the starts of writes. Connections that arrive together would all go to one NetBox worker. */
const writeSpacingMs = 30;

type Query = readonly (readonly [name: string, value: string | number])[];

/**
 * Client for NetBox's REST API. Rejects with {@link NetBoxRejectionError}, or with {@link HttpFailure} if there is no usable
 * response.
 */
export class NetBoxClient implements Disposable {
  readonly #http: HttpConnection;
  readonly #options: NetBoxClientOptions;
  readonly #base: string;
  readonly #waiters: (() => void)[] = [];
  #inFlight = 0;
  /** Resolves when the next write may begin. */
  #nextWriteSlot: Promise<unknown> = Promise.resolve();
  #branch: string | null = null;
  #lock: SyncLock | null = null;
  #apiVersion: string | null = null;
  /** The number of read and write requests sent so far. */
  readonly requestCounts = { reads: 0, writes: 0 };

  constructor(options: NetBoxClientOptions) {
    const url = new URL(options.url);
    this.#options = options;
    this.#base = `${url.pathname.replace(/\/$/, '')}/api`;
    this.#http = new HttpConnection({
      origin: url.origin,
      trust: options.trust,
      maxSockets: options.maxConcurrency,
      maxBodyBytes,
      idleTimeoutMs,
    });
  }

  /** `host:port`. */
  get endpoint(): string {
    return this.#http.endpoint;
  }

  /** Maximum number of concurrent requests. */
  get maxConcurrency(): number {
    return this.#options.maxConcurrency;
  }

  /** The version in NetBox's response headers, such as `4.7`, or `null` if there was none so far. */
  get apiVersion(): string | null {
    return this.#apiVersion;
  }

  /** Sends all further requests to the branch with this schema ID. */
  useBranch(schemaId: string): void {
    this.#branch = schemaId;
  }

  /** Sends the requests of some work to the main schema. No other request may start until it has ended. */
  async inMainSchema<T>(work: () => Promise<T>): Promise<T> {
    const branch = this.#branch;
    this.#branch = null;
    try {
      return await work();
    } finally {
      this.#branch = branch;
    }
  }

  /** Makes all further writes fail once this lock is lost. */
  useLock(lock: SyncLock): void {
    this.#lock = lock;
  }

  get(path: string): Promise<unknown> {
    return this.#call('GET', path);
  }

  /**
   * Returns all rows of a list. Pages are requested by ID, so that concurrent changes cannot cause rows to be
   * skipped.
   */
  async list(path: string, query: Query): Promise<unknown[]> {
    const rows: unknown[] = [];
    for (let last = 0; ; ) {
      const page = await this.get(
        `${path}?${queryText([...query, ['ordering', 'id'], ['limit', pageSize], ...(last === 0 ? [] : [['id__gt', last] as const])])}`,
      );
      const { results, next } = this.#parsePage(page);
      const lastId = getRowId(results.at(-1));
      rows.push(...results);
      if (next === null || results.length === 0) return rows;
      if (lastId === null || lastId <= last)
        throw new HttpFailure('unexpectedShape', this.endpoint, netboxSyncMessages.paginationStuck({ path }));
      last = lastId;
    }
  }

  /** Writes a batch of objects in one transaction. Resolves with the response, or `null` if it is empty. */
  send(method: 'POST' | 'PATCH' | 'DELETE', path: string, objects: readonly object[]): Promise<unknown> {
    // Only the IDs are needed, and serializing whole objects is slow. However, NetBox ignores submitted fields that
    // are not listed here, and applies custom field defaults only if `custom_fields` is listed.
    const fields = new Set(['id', 'custom_fields', ...objects.flatMap((object) => Object.keys(object))]);
    const call = () => this.#call(method, `${path}?fields=${[...fields].join()}`, JSON.stringify(objects));
    const slot = this.#nextWriteSlot;
    const response = slot.then(call);
    this.#nextWriteSlot = slot.then(() =>
      Promise.race([response.catch(() => undefined), sleep(writeSpacingMs)]),
    );
    return response;
  }

  /** Creates one object, for routes that do not accept batches. */
  post(path: string, object: Readonly<Record<string, unknown>>): Promise<unknown> {
    return this.#call('POST', path, JSON.stringify(object));
  }

  dispose(): void {
    this.#http.dispose();
  }

  async #call(method: RawRequest['method'], path: string, body?: string): Promise<unknown> {
    while (this.#inFlight >= this.#options.maxConcurrency)
      await new Promise<void>((resolve) => this.#waiters.push(resolve));
    this.#inFlight += 1;
    if (method === 'GET') this.requestCounts.reads += 1;
    else this.requestCounts.writes += 1;
    try {
      if (method !== 'GET') await this.#lock?.confirm();
      const reply = await this.#http.request({
        method,
        path: `${this.#base}${path}`,
        headers: {
          authorization: authorizationHeader(this.#options.token),
          ...(this.#branch === null ? {} : { 'x-netbox-branch': this.#branch }),
          // A reused connection stays with one NetBox worker, while a new one usually goes to an idle worker.
          ...(body === undefined ? {} : { 'content-type': 'application/json', connection: 'close' }),
        },
        ...(body === undefined ? {} : { body }),
        timeoutMs: this.#options.timeoutMs,
      });
      this.#apiVersion = reply.headers['api-version'] ?? this.#apiVersion;
      return this.#parseReply(reply);
    } finally {
      this.#inFlight -= 1;
      this.#waiters.shift()?.();
    }
  }

  #parseReply(reply: RawReply): unknown {
    const { endpoint } = this;
    const details = { httpStatus: reply.status };
    if (reply.status >= 300 && reply.status < 400)
      throw new HttpFailure('redirected', endpoint, redirectText(reply.headers.location), details);
    if (reply.status === 400 && /plain HTTP request was sent to HTTPS port/i.test(reply.body))
      throw new HttpFailure('plainToTlsPort', endpoint, netboxSyncMessages.httpsRequired(), details);
    if (reply.body === '' && reply.status >= 400)
      throw new HttpFailure(
        'httpError',
        endpoint,
        netboxSyncMessages.emptyError({ status: reply.status }),
        details,
      );
    if (reply.status === 204 || reply.body === '') return null;
    let body: unknown;
    try {
      body = JSON.parse(reply.body);
    } catch {
      const isHtml = looksLikeHtml(reply.contentType, reply.body);
      // A traceback page means that this request hit a bug in NetBox. Other requests may still succeed.
      if (isHtml && reply.status === 500)
        throw new NetBoxRejectionError(500, {
          detail: netboxSyncMessages.serverError({ title: titleSuffix(htmlTitle(reply.body)) }),
        });
      throw isHtml
        ? new HttpFailure(
            'htmlInsteadOfJson',
            endpoint,
            netboxSyncMessages.htmlResponse({
              status: reply.status,
              title: titleSuffix(htmlTitle(reply.body)),
            }),
            details,
          )
        : new HttpFailure(
            'invalidJson',
            endpoint,
            netboxSyncMessages.invalidJson({ status: reply.status }),
            details,
          );
    }
    if (reply.status >= 400) throw new NetBoxRejectionError(reply.status, body);
    return body;
  }

  #parsePage(page: unknown): { readonly results: readonly unknown[]; readonly next: unknown } {
    const fields = typeof page === 'object' && page !== null ? (page as Record<string, unknown>) : {};
    if (!Array.isArray(fields.results))
      throw new HttpFailure('unexpectedShape', this.endpoint, netboxSyncMessages.unexpectedList());
    return { results: fields.results, next: fields.next ?? null };
  }
}

function queryText(query: Query): string {
  return query.map(([name, value]) => `${name}=${encodeURIComponent(value)}`).join('&');
}

/** Version 2 tokens have the prefix `nbt_` and use another authorization scheme. */
function authorizationHeader(token: string): string {
  return token.startsWith('nbt_') ? `Bearer ${token}` : `Token ${token}`;
}

function getRowId(row: unknown): number | null {
  return typeof row === 'object' && row !== null && 'id' in row && typeof row.id === 'number' ? row.id : null;
}

/** Describes a redirect. The query string is omitted because it may contain secrets. */
function redirectText(location: string | undefined): string {
  if (location === undefined) return netboxSyncMessages.redirected();
  const [target = ''] = location.split('?', 1);
  return netboxSyncMessages.redirectedWithTarget({ target: plainText(redactText(target), 120) });
}

function titleSuffix(title: string | null): string {
  return title === null ? '' : ` ("${title}")`;
}
