import type { Readable } from 'node:stream';
import { setImmediate as yieldToEventLoop } from 'node:timers/promises';
import type { Dispatcher } from 'undici';
import requestStream from 'undici/lib/api/api-request.js';
import Pool from 'undici/lib/dispatcher/pool.js';
import type { Disposable } from '../base/lifecycle.ts';
import { CallDeadlines } from './callDeadlines.ts';
import { ignoreForwardedClose } from './forwardedClose.ts';
import { HttpFailure } from './httpFailure.ts';
import { httpMessages } from './httpMessages.ts';
import { createLocalConnector } from './plainConnect.ts';
import type { ProxyVariables } from './proxySettings.ts';
import { bodyTooLargeFailure, decompress } from './responseBody.ts';
import { type ReceivedReply, ResponseCollector } from './responseCollector.ts';
import { SocketOpenTimes } from './socketOpenTimes.ts';
import { createConnector, type TlsTrust } from './tlsConnect.ts';
import { toHttpFailure } from './toHttpFailure.ts';

/** An HTTP client for one server, with connection pooling, timeouts and size limits. */

export interface HttpConnectionOptions {
  /** Scheme, host and port; a path is not allowed. */
  readonly origin: string;
  /** A local socket or named pipe to connect to instead of the origin's port. */
  readonly socketPath?: string | undefined;
  readonly trust: TlsTrust;
  /** Maximum number of sockets to this server. */
  readonly maxSockets: number;
  /** Maximum size of a response body, in bytes. */
  readonly maxBodyBytes: number;
  /** How long to keep an idle socket, in milliseconds. Set it for servers that close idle sockets early. */
  readonly idleTimeoutMs?: number;
  /**
   * Whether the server keeps a connection open despite a forwarded `Connection: close`. See {@link
   * ignoreForwardedClose}.
   */
  readonly forwardsConnectionClose?: boolean;
  /** Defaults to the environment of this process. */
  readonly proxy?: ProxyVariables | undefined;
}

export interface RawRequest {
  readonly method: 'GET' | 'POST' | 'PUT' | 'PATCH' | 'DELETE';
  /** Includes the query string. */
  readonly path: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly body?: string | Uint8Array | Readable | undefined;
  /** Time limit for connecting and receiving the whole response, in milliseconds. */
  readonly timeoutMs: number;
  /** Replaces the connection's size limit for the response. */
  readonly maxBodyBytes?: number;
}

export interface RawReply {
  readonly status: number;
  /** Reason phrase of the status line. */
  readonly statusText: string;
  readonly headers: Readonly<Record<string, string | undefined>>;
  readonly contentType: string;
  /** The raw body. */
  readonly chunks: readonly Buffer[];
  /** The body as text, decoded on each access. */
  readonly body: string;
}

/** The status and headers of a response. */
type ReplyHead = Omit<RawReply, 'chunks' | 'body'>;

export interface RawStreamHandlers {
  readonly onOpen: (reply: ReplyHead) => void;
  /** Reading pauses until the returned promise resolves. */
  readonly onText: (text: string) => void | Promise<void>;
  /** Called exactly once, with `null` if the server ended the stream normally. */
  readonly onEnd: (failure: HttpFailure | null) => void;
}

export interface RawSocketRequest {
  readonly path: string;
  readonly protocol: string;
  readonly headers: Readonly<Record<string, string>>;
  /** Time limit for opening the socket, in milliseconds. */
  readonly timeoutMs: number;
}

export interface RawSocketHandlers {
  readonly onBytes: (bytes: Uint8Array) => void;
  /** Called exactly once after the socket has opened. The code is 1006 if the connection broke. */
  readonly onEnd: (end: { readonly code: number; readonly reason: string }) => void;
}

/**
 * How long to keep an idle connection. pveproxy closes it silently after 5s, regardless of the announced keep-alive
 * time, and a request sent at that moment is lost.
 */
const defaultIdleTimeoutMs = 4_000;

/** Shared by all connections, because an event loop stall affects all of them. */
const deadlines = new CallDeadlines();

/**
 * An HTTP connection pool for one server. It uses undici directly, because VS Code patches global `fetch` and the
 * `https` module, which would discard the TLS settings.
 */
export class HttpConnection implements Disposable {
  readonly #pool: Pool;
  readonly #options: HttpConnectionOptions;
  readonly #sockets = new SocketOpenTimes();
  /** `host:port`. */
  readonly endpoint: string;

  constructor(options: HttpConnectionOptions) {
    const url = new URL(options.origin);
    this.#options = options;
    this.endpoint = `${url.hostname}:${url.port || (url.protocol === 'https:' ? '443' : '80')}`;
    const connect = this.#sockets.track(
      options.socketPath === undefined
        ? createConnector(options.trust, 30_000, options.proxy)
        : createLocalConnector(options.socketPath, 30_000),
    );
    this.#pool = new Pool(url.origin, {
      connect: options.forwardsConnectionClose === true ? ignoreForwardedClose(connect) : connect,
      connections: options.maxSockets,
      pipelining: 1,
      keepAliveTimeout: options.idleTimeoutMs ?? defaultIdleTimeoutMs,
      keepAliveMaxTimeout: options.idleTimeoutMs ?? defaultIdleTimeoutMs,
      // Timeouts are set per request. Streams have no timeout and rely on heartbeats.
      headersTimeout: 0,
      bodyTimeout: 0,
    });
  }

  /** Resolves for any HTTP status. Rejects with an {@link HttpFailure} only if there is no response. */
  async request(request: RawRequest): Promise<RawReply> {
    const deadline = deadlines.start(request.timeoutMs);
    const { signal } = deadline;
    try {
      return await this.#execute(request, signal);
    } catch (error) {
      throw signal.aborted
        ? new HttpFailure('timeout', this.endpoint, timeoutText(request.timeoutMs))
        : toHttpFailure(error, this.endpoint, this.#options.trust);
    } finally {
      deadline.dispose();
    }
  }

  async #execute(request: RawRequest, signal: AbortSignal): Promise<RawReply> {
    const { maxBodyBytes = this.#options.maxBodyBytes } = request;
    const { chunks, ...reply } = await this.#send(
      {
        method: request.method,
        path: request.path,
        headers: { accept: 'application/json', ...request.headers },
        body: request.body ?? null,
      },
      signal,
      maxBodyBytes,
    );
    // The pool reclaims a connection after one event loop turn, or two if the server closed it. Wait for that, or the
    // caller's next request would open another connection.
    await yieldToEventLoop();
    await yieldToEventLoop();
    const head = toReplyHead(reply);
    if (head.headers['content-encoding'] !== 'gzip' || chunks.length === 0)
      return new BufferedReply(head, chunks);
    return new BufferedReply(head, [await decompress(chunks, maxBodyBytes, this.endpoint)]);
  }

  /** Streams a response until either side ends it. Disposing ends the stream without calling `onEnd`. */
  stream(
    path: string,
    headers: Readonly<Record<string, string>>,
    openTimeoutMs: number,
    handlers: RawStreamHandlers,
  ): Disposable {
    const abort = new AbortController();
    let ended = false;
    const openDeadline = deadlines.start(openTimeoutMs);
    const end = (failure: HttpFailure | null): void => {
      openDeadline.dispose();
      if (ended) return;
      ended = true;
      handlers.onEnd(failure);
    };
    const run = async (): Promise<void> => {
      const reply = await requestStream.call(this.#pool, {
        method: 'GET',
        path,
        headers: { ...headers },
        signal: AbortSignal.any([abort.signal, openDeadline.signal]),
      });
      openDeadline.dispose();
      if (!ended) handlers.onOpen(toReplyHead(reply));
      const decoder = new TextDecoder();
      for await (const chunk of reply.body) {
        if (ended) return;
        await handlers.onText(decoder.decode(chunk as Uint8Array, { stream: true }));
        // Buffered chunks arrive without a pause, which would starve other sockets.
        await yieldToEventLoop();
      }
    };
    run().then(
      () => end(null),
      (error: unknown) =>
        end(
          openDeadline.signal.aborted
            ? new HttpFailure('timeout', this.endpoint, timeoutText(openTimeoutMs))
            : toHttpFailure(error, this.endpoint, this.#options.trust),
        ),
    );
    return {
      dispose() {
        ended = true;
        openDeadline.dispose();
        abort.abort();
      },
    };
  }

  /** Opens a binary WebSocket on its own connection. Rejects with an {@link HttpFailure}. */
  async openSocket(
    { path, protocol, headers, timeoutMs }: RawSocketRequest,
    { onBytes, onEnd }: RawSocketHandlers,
  ): Promise<Disposable & { send(bytes: Uint8Array): void }> {
    // Loaded on demand, because it needs most of undici. In a bundle, a CommonJS package has only a default export.
    const { WebSocket } = (await import('undici/index.js')).default;
    const socket = new WebSocket(`${this.#options.origin.replace(/^http/, 'ws')}${path}`, {
      dispatcher: this.#pool as Dispatcher,
      protocols: [protocol],
      headers: { ...headers },
    });
    socket.binaryType = 'arraybuffer';
    return new Promise((resolve, reject) => {
      let isOpen = false;
      const deadline = deadlines.start(timeoutMs);
      const fail = (failure: HttpFailure): void => {
        deadline.dispose();
        reject(failure);
      };
      deadline.signal.addEventListener('abort', () => {
        fail(new HttpFailure('timeout', this.endpoint, timeoutText(timeoutMs)));
        socket.close();
      });
      socket.addEventListener('open', () => {
        isOpen = true;
        deadline.dispose();
        resolve({ send: (bytes) => socket.send(bytes), dispose: () => socket.close() });
      });
      socket.addEventListener('message', ({ data }) => onBytes(new Uint8Array(data as ArrayBuffer)));
      socket.addEventListener('error', ({ error }) => {
        if (!isOpen) fail(toHttpFailure(error, this.endpoint, this.#options.trust));
      });
      socket.addEventListener('close', ({ code, reason }) => {
        if (isOpen) onEnd({ code, reason });
      });
    });
  }

  dispose(): void {
    void this.#pool.destroy().catch(() => undefined);
  }

  /**
   * Sends a request and retries a GET once if the server closed the idle connection just as the request was sent.
   * Some servers send a 408 in that case. Other methods are not retried, because the server may have processed them.
   */
  async #send(
    options: Dispatcher.DispatchOptions,
    signal: AbortSignal,
    maxBodyBytes: number,
  ): Promise<ReceivedReply> {
    const sentMs = performance.now();
    const first = this.#dispatch(options, signal, maxBodyBytes);
    if (options.method !== 'GET') return first.received;
    try {
      const reply = await first.received;
      if (reply.statusCode !== 408) return reply;
    } catch (error) {
      if (signal.aborted || first.hasStarted) throw error;
      // If this process was too busy to send in time, the server may have closed even a new connection as idle.
      const wasDelayed = performance.now() - sentMs > (this.#options.idleTimeoutMs ?? defaultIdleTimeoutMs);
      const wasClosed =
        wasDelayed && toHttpFailure(error, this.endpoint, this.#options.trust).code === 'connectionReset';
      if (!wasClosed && !this.#sockets.wasOpenAt(sentMs, error)) throw error;
    }
    return this.#dispatch(options, signal, maxBodyBytes).received;
  }

  #dispatch(
    options: Dispatcher.DispatchOptions,
    signal: AbortSignal,
    maxBodyBytes: number,
  ): ResponseCollector {
    const reply = new ResponseCollector({
      signal,
      maxBodyBytes,
      createTooLargeError: () => bodyTooLargeFailure(maxBodyBytes, this.endpoint),
    });
    this.#pool.dispatch(options, reply);
    return reply;
  }
}

/**
 * A buffered response. It is a class because V8 retains object literals with getters until the next full garbage
 * collection.
 */
class BufferedReply implements RawReply {
  readonly status: number;
  readonly statusText: string;
  readonly headers: RawReply['headers'];
  readonly contentType: string;
  readonly chunks: readonly Buffer[];

  constructor({ status, statusText, headers, contentType }: ReplyHead, chunks: readonly Buffer[]) {
    this.status = status;
    this.statusText = statusText;
    this.headers = headers;
    this.contentType = contentType;
    this.chunks = chunks;
  }

  get body(): string {
    return Buffer.concat(this.chunks).toString('utf8');
  }
}

interface UndiciHead {
  readonly statusCode: number;
  readonly headers: Readonly<Record<string, string | string[] | undefined>>;
  readonly statusText?: string;
}

function toReplyHead(reply: UndiciHead): ReplyHead {
  const headers = Object.fromEntries(
    Object.entries(reply.headers).map(([name, value]) => [
      name,
      Array.isArray(value) ? value.join(', ') : value,
    ]),
  );
  return {
    status: reply.statusCode,
    statusText: reply.statusText ?? '',
    headers,
    contentType: headers['content-type'] ?? '',
  };
}

/** Returns the message for a call that has exceeded its time limit. */
export function timeoutText(timeoutMs: number): string {
  return httpMessages.timedOut({
    duration: timeoutMs % 1000 === 0 ? `${timeoutMs / 1000}s` : `${timeoutMs}ms`,
  });
}
