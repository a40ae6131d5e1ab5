import type { Clock } from '../base/clock.ts';
import { busOf } from '../base/deviceKeys.ts';
import type { Disposable } from '../base/lifecycle.ts';
import { parseJson } from '../base/parseJson.ts';
import { redactPasswords, redactText } from '../base/redact.ts';
import { plainText } from '../base/text.ts';
import { htmlTitle, looksLikeHtml } from '../http/html.ts';
import { HttpConnection, type RawReply, type RawRequest } from '../http/httpConnection.ts';
import { HttpFailure, type HttpFailureCode } from '../http/httpFailure.ts';
import { httpMessages } from '../http/httpMessages.ts';
import type { TlsTrust } from '../http/tlsConnect.ts';
import {
  type ConsoleOptions,
  connectToConsole,
  type PveConsole,
  type PveConsoles,
  parseConsoleTicket,
} from './pveConsole.ts';
import { pveMessages } from './pveMessages.ts';
import { PveUpload, type PveUploads, type UploadConnection, type UploadTarget } from './pveUpload.ts';

/** The Proxmox VE API client, with token and ticket authentication. */

/** An API token, which is sent with every call, or a user's password, which is exchanged for a ticket. */
export type PveCredential =
  | { readonly kind: 'token'; readonly token: string }
  | { readonly kind: 'password'; readonly username: string; readonly password: string };

export interface PveClientOptions {
  readonly origin: string;
  readonly trust: TlsTrust;
  readonly credential: PveCredential;
  readonly clock: Clock;
  /** Timeout of one call, in milliseconds. */
  readonly timeoutMs: number;
}

/** Parses a raw response. Returns `null` if it cannot handle the format. */
export type ResponseScanner = (chunks: readonly Buffer[]) => object | null;

/** Read access to one Proxmox endpoint. */
export interface PveReader extends Disposable {
  /** `host:port`. */
  readonly endpoint: string;
  /**
   * Returns the `data` of a GET below `/api2/json`. Rejects with {@link HttpFailure}.
   *
   * @param timeoutMs overrides the default timeout.
   * @param scan a faster parser for a long response. Its result is used as the `data` unless it is `null`.
   */
  get(path: string, timeoutMs?: number, scan?: ResponseScanner): Promise<unknown>;
}

/** Parameters of a write, in the order they are sent. */
export type PveParams = Readonly<Record<string, string | number>>;

/** Write access to one Proxmox endpoint. */
export interface PveWriter extends PveReader {
  /**
   * Returns the `data` of a POST or PUT. Rejects with {@link HttpFailure}. Use `mayHaveTakenEffect` to find out whether
   * a failed write may have taken effect. The request is resent only once, after renewing a rejected ticket.
   */
  write(method: 'POST' | 'PUT', path: string, params: PveParams): Promise<unknown>;
}

/**
 * The key of the method that sends a DELETE. It is a symbol so that only modules that import it can call the method.
 * A string name could be computed or inherited anywhere, and a test could not find every use.
 */
export const sendDestroy: unique symbol = Symbol('sendDestroy');

/** Sends DELETE requests, which can destroy guests. Only the modules that are allowed to send them may use it. */
export interface PveDeleteClient {
  /** Returns the `data` of a DELETE. See {@link PveWriter.write}. */
  [sendDestroy](path: string): Promise<unknown>;
}

/** All operations on one Proxmox endpoint. */
export interface PveEndpoint extends PveWriter, PveDeleteClient, PveConsoles, PveUploads {}

const apiBase = '/api2/json';

/** Tickets are valid for two hours and are renewed well before that. */
const ticketLifetimeMs = 100 * 60_000;

/**
 * How long to wait before retrying a rejected password. Repeated failures can lock a directory account or get the
 * address banned. Tokens have no such lockout.
 */
const loginRetryDelayMs = 10 * 60_000;

const maxBodyBytes = 64 * 1_048_576;
/** Proxmox limits the number of a journal's entries, but not their size. */
const maxJournalBytes = 4 * 1_048_576;

interface CallOptions {
  readonly body?: string;
  readonly timeoutMs?: number | undefined;
  readonly scan?: ResponseScanner | undefined;
}

/** Proxmox allocates, formats and hot-plugs a device before it replies to a `PUT`. */
const deviceTimeoutFactor = 12;

/**
 * A busy pveproxy can close an idle connection before its usual 5s. A read is then repeated, but a write cannot be, so
 * writes reuse a connection only in quick succession.
 */
const writeIdleTimeoutMs = 250;

const uploadTimeoutMs = 48 * 3_600_000;

interface Ticket {
  readonly value: string;
  readonly csrfToken: string;
  readonly expiresAtMs: number;
}

/** Client for the API of one Proxmox node. */
export class PveClient implements PveEndpoint {
  readonly #reads: HttpConnection;
  readonly #writes: HttpConnection;
  readonly #options: PveClientOptions;
  #ticket: Ticket | null = null;
  #login: Promise<Ticket> | null = null;
  #loginFailure: { readonly failure: HttpFailure; readonly expiresAtMs: number } | null = null;

  constructor(options: PveClientOptions) {
    this.#options = options;
    const connection = {
      origin: options.origin,
      trust: options.trust,
      // A poll requests up to ten lists at once, and interactive requests must not queue behind them.
      maxSockets: 32,
      forwardsConnectionClose: true,
      maxBodyBytes,
    };
    this.#reads = new HttpConnection(connection);
    this.#writes = new HttpConnection({ ...connection, idleTimeoutMs: writeIdleTimeoutMs });
  }

  get endpoint(): string {
    return this.#reads.endpoint;
  }

  async get(path: string, timeoutMs = this.#options.timeoutMs, scan?: ResponseScanner): Promise<unknown> {
    const { clock } = this.#options;
    const deadlineMs = clock.monotonicMs() + timeoutMs;
    try {
      return await this.#call('GET', path, { timeoutMs, scan });
    } catch (error) {
      const remainingMs = Math.ceil(deadlineMs - clock.monotonicMs());
      if (!wasDroppedBehindProxy(error) || remainingMs <= 0) throw error;
      return this.#call('GET', path, { timeoutMs: remainingMs, scan });
    }
  }

  write(method: 'POST' | 'PUT', path: string, params: PveParams): Promise<unknown> {
    const fields = Object.entries(params).map(([name, value]): [string, string] => [name, String(value)]);
    const changesDevices = method === 'PUT' && fields.some(([name]) => busOf(name) !== null);
    return this.#call(method, path, {
      body: new URLSearchParams(fields).toString(),
      timeoutMs: this.#options.timeoutMs * (changesDevices ? deviceTimeoutFactor : 1),
    });
  }

  [sendDestroy](path: string): Promise<unknown> {
    return this.#call('DELETE', path);
  }

  async openConsole(request: ConsoleOptions): Promise<PveConsole> {
    const { path, proxy, serial } = request;
    const params = {
      ...(proxy === 'vncproxy' ? { websocket: 1 } : {}),
      ...(serial === undefined ? {} : { serial }),
    };
    const consoleTicket = parseConsoleTicket(
      await this.write('POST', `${path}/${proxy}`, params),
      this.endpoint,
    );
    const { origin, trust } = this.#options;
    const headers = await this.#authHeaders('GET');
    return connectToConsole(request, consoleTicket, { origin, trust, headers, endpoint: this.endpoint });
  }

  async openUpload(target: UploadTarget): Promise<PveUpload> {
    const { origin, trust, clock } = this.#options;
    // Proxmox checks a ticket again at the end of the transfer, so it needs its whole lifetime.
    this.#ticket = null;
    const authHeaders = await this.#authHeaders('POST');
    const http = new HttpConnection({ origin, trust, maxSockets: 1, maxBodyBytes });
    const post: UploadConnection['post'] = async (path, headers, body) =>
      this.#parseData(
        await http.request({
          method: 'POST',
          path: `${apiBase}${path}`,
          headers: { ...authHeaders, ...headers },
          body,
          timeoutMs: uploadTimeoutMs,
        }),
      );
    return new PveUpload(target, { endpoint: this.endpoint, post, dispose: () => http.dispose() }, clock);
  }

  dispose(): void {
    this.#reads.dispose();
    this.#writes.dispose();
  }

  async #call(method: RawRequest['method'], path: string, options: CallOptions = {}): Promise<unknown> {
    const ticket = this.#ticket;
    try {
      return await this.#callOnce(method, path, options);
    } catch (error) {
      if (!(error instanceof HttpFailure) || error.code !== 'unauthorized' || ticket === null) throw error;
      // A ticket can expire early (restart, clock change). Only one new login is tried, to avoid locking the account.
      // Calls that failed together share that login. A write rejected with 401 was not executed.
      if (this.#ticket === ticket) this.#ticket = null;
      return this.#callOnce(method, path, options);
    }
  }

  async #callOnce(
    method: RawRequest['method'],
    path: string,
    { body, timeoutMs = this.#options.timeoutMs, scan }: CallOptions,
  ): Promise<unknown> {
    // Ceph's status has over 100 kB of constant text. Compressing every response would load the node instead.
    const headers = {
      ...(await this.#authHeaders(method)),
      ...(path.endsWith('/ceph/status') && { 'accept-encoding': 'gzip' }),
    };
    const reply = await (method === 'GET' ? this.#reads : this.#writes).request({
      method,
      path: `${apiBase}${path}`,
      headers:
        body === undefined ? headers : { ...headers, 'content-type': 'application/x-www-form-urlencoded' },
      ...(body === undefined ? {} : { body }),
      ...(path.includes('/journal?') && { maxBodyBytes: maxJournalBytes }),
      timeoutMs,
    });
    const scanned = reply.status === 200 ? scan?.(reply.chunks) : null;
    return scanned ?? this.#parseData(reply, body);
  }

  async #authHeaders(method: RawRequest['method']): Promise<Record<string, string>> {
    const { credential } = this.#options;
    if (credential.kind === 'token') return { authorization: `PVEAPIToken=${credential.token}` };
    const ticket = await this.#currentTicket(credential);
    const cookie = { cookie: `PVEAuthCookie=${encodeURIComponent(ticket.value)}` };
    // Writes that authenticate with a ticket also need the CSRF token.
    return method === 'GET' ? cookie : { ...cookie, csrfpreventiontoken: ticket.csrfToken };
  }

  #currentTicket(credential: Extract<PveCredential, { kind: 'password' }>): Promise<Ticket> {
    if (this.#ticket !== null && this.#ticket.expiresAtMs > this.#options.clock.monotonicMs())
      return Promise.resolve(this.#ticket);
    const loginFailure = this.#cachedLoginFailure();
    if (loginFailure !== null) return Promise.reject(loginFailure);
    this.#login ??= this.#logIn(credential).finally(() => {
      this.#login = null;
    });
    return this.#login;
  }

  async #logIn(credential: Extract<PveCredential, { kind: 'password' }>): Promise<Ticket> {
    const body = new URLSearchParams({
      username: credential.username,
      password: credential.password,
    }).toString();
    const reply = await this.#writes.request({
      method: 'POST',
      path: `${apiBase}/access/ticket`,
      headers: { 'content-type': 'application/x-www-form-urlencoded' },
      body,
      timeoutMs: this.#options.timeoutMs,
    });
    try {
      const ticket = {
        ...this.#parseTicket(this.#parseData(reply, body)),
        expiresAtMs: this.#options.clock.monotonicMs() + ticketLifetimeMs,
      };
      this.#loginFailure = null;
      this.#ticket = ticket;
      return ticket;
    } catch (error) {
      if (error instanceof HttpFailure && error.code === 'unauthorized')
        this.#loginFailure = {
          failure: error,
          expiresAtMs: this.#options.clock.monotonicMs() + loginRetryDelayMs,
        };
      throw error;
    }
  }

  #parseTicket(data: unknown): Omit<Ticket, 'expiresAtMs'> {
    const fields: Readonly<Record<string, unknown>> =
      typeof data === 'object' && data !== null ? { ...data } : {};
    // With two-factor authentication, Proxmox returns a partial ticket that every call rejects.
    if (fields.NeedTFA === 1 || fields.NeedTFA === true || fields.NeedTFA === '1')
      throw new HttpFailure('unauthorized', this.endpoint, pveMessages.secondFactorRequired());
    if (typeof fields.ticket !== 'string' || fields.ticket === '')
      throw new HttpFailure('unexpectedShape', this.endpoint, pveMessages.ticketMissing());
    const csrfToken = typeof fields.CSRFPreventionToken === 'string' ? fields.CSRFPreventionToken : '';
    return { value: fields.ticket, csrfToken };
  }

  /** Returns the cached login failure with its remaining wait time, or `null` once that has passed. */
  #cachedLoginFailure(): HttpFailure | null {
    if (this.#loginFailure === null) return null;
    const remainingMs = this.#loginFailure.expiresAtMs - this.#options.clock.monotonicMs();
    if (remainingMs <= 0) return null;
    const { failure } = this.#loginFailure;
    return new HttpFailure('unauthorized', this.endpoint, failure.message, {
      ...(failure.httpStatus === null ? {} : { httpStatus: failure.httpStatus }),
      retryAfterSeconds: Math.ceil(remainingMs / 1000),
    });
  }

  #parseData(reply: RawReply, requestBody = ''): unknown {
    // pveproxy redirects plain HTTP to HTTPS on the same port.
    if (isRedirectToTls(reply, this.#options.origin))
      throw new HttpFailure('plainToTlsPort', this.endpoint, httpMessages.httpsExpected(), {
        httpStatus: reply.status,
      });
    if (reply.status >= 300 && reply.status < 400)
      throw new HttpFailure('redirected', this.endpoint, httpMessages.redirected({ status: reply.status }));
    const body = parseJson(reply.body);
    if (reply.status !== 200)
      throw new HttpFailure(failureCode(reply), this.endpoint, errorText(reply, body, requestBody), {
        httpStatus: reply.status,
      });
    if (body === undefined) {
      if (looksLikeHtml(reply.contentType, reply.body))
        throw new HttpFailure('htmlInsteadOfJson', this.endpoint, htmlResponseText(htmlTitle(reply.body)));
      throw new HttpFailure('invalidJson', this.endpoint, httpMessages.invalidJson());
    }
    if (typeof body !== 'object' || body === null || !('data' in body))
      throw new HttpFailure('unexpectedShape', this.endpoint, pveMessages.dataMissing());
    return body.data;
  }
}

/**
 * Returns whether the daemon or node to which pveproxy forwarded a call closed that connection. This happens now and then
 * on a healthy cluster. pveproxy reports a timeout with the same codes, and a second call would only add to that load.
 */
function wasDroppedBehindProxy(error: unknown): boolean {
  return (
    error instanceof HttpFailure &&
    (error.httpStatus === 596 || error.httpStatus === 597) &&
    /broken pipe|connection reset|unexpected end-of-file/i.test(error.message)
  );
}

function failureCode(reply: RawReply): HttpFailureCode {
  if (reply.status === 401) return 'unauthorized';
  if (reply.status === 403) return 'forbidden';
  // pveproxy uses these codes when it cannot reach the target node.
  if (reply.status >= 595 && reply.status <= 599) return 'nodeUnreachable';
  if (reply.status === 400 && /plain HTTP request was sent to HTTPS port/i.test(reply.body))
    return 'plainToTlsPort';
  return 'httpError';
}

/**
 * Returns Proxmox's error message: the body's `message` (API server 5.2 and later) and its `errors` by field, or the
 * reason phrase of the status line, which is all that older servers send.
 */
function errorText(reply: RawReply, body: unknown, requestBody: string): string {
  const fields: Readonly<Record<string, unknown>> =
    typeof body === 'object' && body !== null ? { ...body } : {};
  const message = typeof fields.message === 'string' ? fields.message.trim() : '';
  const text = message !== '' ? message : reply.statusText.trim();
  const parts = [text === '' ? `HTTP ${reply.status}` : text, ...fieldErrors(fields.errors)];
  const params = Object.fromEntries(new URLSearchParams(requestBody));
  // Proxmox's messages can span several lines.
  return plainText(redactText(redactPasswords(parts.join(' '), params)).replace(/\s+/g, ' '));
}

/** Returns `field: reason` for every field that Proxmox rejected. */
function fieldErrors(errors: unknown): string[] {
  if (typeof errors !== 'object' || errors === null || Array.isArray(errors)) return [];
  return Object.entries(errors).flatMap(([field, reason]) =>
    typeof reason === 'string' ? [`${field}: ${reason.trim()}`] : [],
  );
}

/** Returns whether the response redirects from HTTP to HTTPS on the same port. */
function isRedirectToTls(reply: RawReply, origin: string): boolean {
  const { location } = reply.headers;
  if (reply.status < 300 || reply.status >= 400 || location === undefined || !URL.canParse(location))
    return false;
  const from = new URL(origin);
  const to = new URL(location);
  return from.protocol === 'http:' && to.protocol === 'https:' && to.port === from.port;
}

function htmlResponseText(title: string | null): string {
  return title === null ? httpMessages.htmlResponse() : httpMessages.titledHtmlResponse({ title });
}

/**
 * Returns whether HA groups have been migrated to rules. Proxmox VE 9 then returns HTTP 500 with this text for every
 * groups call, even if there never was a group.
 */
export function isMigratedToRules(failure: HttpFailure): boolean {
  return failure.httpStatus === 500 && /migrated to rules/i.test(failure.message);
}

/** Returns whether the API path does not exist, such as HA rules on Proxmox VE 8 and earlier. */
export function isNotImplemented(failure: HttpFailure): boolean {
  return failure.httpStatus === 501;
}

/** Returns an endpoint that rejects everything but a GET, and returns each reply unscanned. */
export function toReadOnlyEndpoint(reader: PveReader): PveEndpoint {
  const refuse = (): Promise<never> => Promise.reject(new Error('the endpoint is read-only'));
  return {
    endpoint: reader.endpoint,
    get: (path, timeoutMs) => reader.get(path, timeoutMs),
    write: refuse,
    [sendDestroy]: refuse,
    openConsole: refuse,
    openUpload: refuse,
    dispose: () => reader.dispose(),
  };
}
