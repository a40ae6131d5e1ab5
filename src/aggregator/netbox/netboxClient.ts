import { setTimeout as pause } from 'node:timers/promises';
import type { Disposable } from '../../base/lifecycle.ts';
import { redactText } from '../../base/redact.ts';
import { plainText } from '../../base/text.ts';
import { htmlTitle, looksLikeHtml } from '../../http/html.ts';
import { HttpConnection, type RawReply, type RawRequest } from '../../http/httpConnection.ts';
import { HttpFailure } from '../../http/httpFailure.ts';
import type { TlsTrust } from '../../http/tlsConnect.ts';
import { refusalText } from './refusalText.ts';

export interface NetBoxClientOptions {
  /** Address of NetBox, with the path that it is served under, if any. */
  readonly url: string;
  readonly token: string;
  readonly trust: TlsTrust;
  /** Deadline of one request, milliseconds. A list of 100 objects takes NetBox many seconds. */
  readonly deadlineMs: number;
  /** Requests that may be under way at once. */
  readonly maxAtOnce: number;
}

/** NetBox understood a request and said no. */
export class NetBoxRefusal extends Error {
  readonly status: number;
  /** The answer as parsed; it tells which object of a list was refused. */
  readonly body: unknown;

  constructor(status: number, body: unknown) {
    super(refusalText(status, body));
    this.name = 'NetBoxRefusal';
    this.status = status;
    this.body = body;
  }
}

/** Rows of one page. NetBox gives fewer when its own limit is lower. */
const pageSize = 1_000;
const maxBodyBytes = 64 * 1_048_576;

/** NetBox's own server (gunicorn) closes idle connections after 2 s, and a write must not meet that moment. */
const idleMs = 1_000;

/** Writes begin so far apart, milliseconds: of connections that come at once, one of NetBox's processes takes all. */
const writesApartMs = 30;

type Query = readonly (readonly [name: string, value: string | number])[];

/** NetBox's REST API. Rejects with {@link NetBoxRefusal}, or {@link HttpFailure} when there was no usable answer. */
export class NetBoxClient implements Disposable {
  readonly #http: HttpConnection;
  readonly #options: NetBoxClientOptions;
  readonly #base: string;
  readonly #waiting: (() => void)[] = [];
  #underWay = 0;
  /** Resolves when the next write may begin. */
  #mayWrite: Promise<unknown> = Promise.resolve();
  #branch: string | null = null;
  #apiVersion: string | null = null;
  /** Requests that only read, and those that may have changed something. */
  readonly sent = { reads: 0, writes: 0 };

  constructor(options: NetBoxClientOptions) {
    const url = new URL(options.url);
    this.#options = options;
    this.#base = `${url.pathname.replace(/\/$/, '')}/api`;
    this.#http = new HttpConnection({
      origin: url.origin,
      trust: options.trust,
      maxSockets: options.maxAtOnce,
      maxBodyBytes,
      idleMs,
    });
  }

  /** `host:port`. */
  get endpoint(): string {
    return this.#http.endpoint;
  }

  /** Requests that may be under way at once. */
  get maxAtOnce(): number {
    return this.#options.maxAtOnce;
  }

  /** Release that NetBox named beside its answers so far (`4.7`); `null` when it did not. */
  get apiVersion(): string | null {
    return this.#apiVersion;
  }

  /** Sends everything from now on to a branch, named by its schema. */
  useBranch(schemaId: string): void {
    this.#branch = schemaId;
  }

  get(path: string): Promise<unknown> {
    return this.#call('GET', path);
  }

  /** All rows of a list, by number, so that what changes meanwhile moves none of them past us. */
  async list(path: string, query: Query): Promise<unknown[]> {
    const rows: unknown[] = [];
    for (let last = 0; ; ) {
      const page = await this.get(
        `${path}?${queryText([...query, ['ordering', 'id'], ['limit', pageSize], ...(last === 0 ? [] : [['id__gt', last] as const])])}`,
      );
      const { results, next } = this.#page(page);
      const lastId = idOf(results.at(-1));
      rows.push(...results);
      if (next === null || results.length === 0) return rows;
      if (lastId === null || lastId <= last)
        throw new HttpFailure('unexpectedShape', this.endpoint, `the pages of ${path} do not go on`);
      last = lastId;
    }
  }

  /** Writes a list of objects, all or none. Resolves with the answer; `null` where there is none. */
  send(method: 'POST' | 'PATCH' | 'DELETE', path: string, objects: readonly object[]): Promise<unknown> {
    // Only the numbers are used, and describing objects takes NetBox long. But it ignores what is sent and not named here, and gives
    // custom fields their defaults only when they are.
    const fields = new Set(['id', 'custom_fields', ...objects.flatMap((object) => Object.keys(object))]);
    const call = () => this.#call(method, `${path}?fields=${[...fields].join()}`, JSON.stringify(objects));
    const turn = this.#mayWrite;
    const answer = turn.then(call);
    this.#mayWrite = turn.then(() => Promise.race([answer.catch(() => undefined), pause(writesApartMs)]));
    return answer;
  }

  /** Makes one object, for routes that take no lists. */
  post(path: string, object: Readonly<Record<string, unknown>>): Promise<unknown> {
    return this.#call('POST', path, JSON.stringify(object));
  }

  dispose(): void {
    this.#http.dispose();
  }

  async #call(method: RawRequest['method'], path: string, body?: string): Promise<unknown> {
    while (this.#underWay >= this.#options.maxAtOnce)
      await new Promise<void>((resolve) => this.#waiting.push(resolve));
    this.#underWay += 1;
    if (method === 'GET') this.sent.reads += 1;
    else this.sent.writes += 1;
    try {
      const reply = await this.#http.request({
        method,
        path: `${this.#base}${path}`,
        headers: {
          authorization: authorizationOf(this.#options.token),
          ...(this.#branch === null ? {} : { 'x-netbox-branch': this.#branch }),
          // A kept connection stays with one of NetBox's processes, and a new one mostly goes to one that is free.
          ...(body === undefined ? {} : { 'content-type': 'application/json', connection: 'close' }),
        },
        ...(body === undefined ? {} : { body }),
        deadlineMs: this.#options.deadlineMs,
      });
      this.#apiVersion = reply.headers['api-version'] ?? this.#apiVersion;
      return this.#data(reply);
    } finally {
      this.#underWay -= 1;
      this.#waiting.shift()?.();
    }
  }

  #data(reply: RawReply): unknown {
    const { endpoint } = this;
    const details = { httpStatus: reply.status };
    if (reply.status >= 300 && reply.status < 400)
      throw new HttpFailure(
        'redirected',
        endpoint,
        `sends elsewhere${targetOf(reply.headers.location)}; give the address that NetBox itself answers at`,
        details,
      );
    if (reply.status === 400 && /plain HTTP request was sent to HTTPS port/i.test(reply.body))
      throw new HttpFailure(
        'plainToTlsPort',
        endpoint,
        'the port expects HTTPS: write https in the url',
        details,
      );
    if (reply.body === '' && reply.status >= 400)
      throw new HttpFailure(
        'httpError',
        endpoint,
        `answered ${reply.status} without a reason: is there a proxy in front of it?`,
        details,
      );
    if (reply.status === 204 || reply.body === '') return null;
    let body: unknown;
    try {
      body = JSON.parse(reply.body);
    } catch {
      const isPage = looksLikeHtml(reply.contentType, reply.body);
      // A defect that this request met, with its traceback; others may pass.
      if (isPage && reply.status === 500)
        throw new NetBoxRefusal(500, { detail: `NetBox failed${quoted(htmlTitle(reply.body))}` });
      throw isPage
        ? new HttpFailure(
            'htmlInsteadOfJson',
            endpoint,
            `answered ${reply.status} with a web page${quoted(htmlTitle(reply.body))} instead of data: is this NetBox, and is there a login page in front of it?`,
            details,
          )
        : new HttpFailure(
            'invalidJson',
            endpoint,
            `answered ${reply.status} with something that is no JSON`,
            details,
          );
    }
    if (reply.status >= 400) throw new NetBoxRefusal(reply.status, body);
    return body;
  }

  #page(page: unknown): { readonly results: readonly unknown[]; readonly next: unknown } {
    const fields = typeof page === 'object' && page !== null ? (page as Record<string, unknown>) : {};
    if (!Array.isArray(fields.results))
      throw new HttpFailure('unexpectedShape', this.endpoint, 'a list came in another form than expected');
    return { results: fields.results, next: fields.next ?? null };
  }
}

function queryText(query: Query): string {
  return query.map(([name, value]) => `${name}=${encodeURIComponent(value)}`).join('&');
}

/** Tokens of the second version name themselves; NetBox takes both. */
function authorizationOf(token: string): string {
  return token.startsWith('nbt_') ? `Bearer ${token}` : `Token ${token}`;
}

function idOf(row: unknown): number | null {
  return typeof row === 'object' && row !== null && 'id' in row && typeof row.id === 'number' ? row.id : null;
}

/** Where a redirect leads, without what its query may hold. */
function targetOf(location: string | undefined): string {
  if (location === undefined) return '';
  const [place = ''] = location.split('?', 1);
  return ` (to ${plainText(redactText(place), 120)})`;
}

function quoted(title: string | null): string {
  return title === null ? '' : ` ("${title}")`;
}
