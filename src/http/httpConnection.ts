import { setImmediate as nextTurn } from 'node:timers/promises';
import { type Dispatcher, Pool, WebSocket } from 'undici';
import type { Disposable } from '../base/lifecycle.ts';
import { CallDeadlines } from './callDeadlines.ts';
import { HttpFailure } from './httpFailure.ts';
import { ignoringPassedOnClose } from './passedOnClose.ts';
import type { ProxyVariables } from './proxyChoice.ts';
import { SocketAges } from './socketAges.ts';
import { createConnector, type TlsTrust } from './tlsConnect.ts';
import { toHttpFailure } from './toHttpFailure.ts';
import { type ReceivedReply, WholeReply } from './wholeReply.ts';

export interface HttpConnectionOptions {
  /** Scheme, host and port; a path is not allowed. */
  readonly origin: string;
  readonly trust: TlsTrust;
  /** Sockets kept to this server at the most. */
  readonly maxSockets: number;
  /** Longest body that is read, bytes. */
  readonly maxBodyBytes: number;
  /** How long an idle socket is kept, where the server closes its own sooner than usual, milliseconds. */
  readonly idleMs?: number;
  /** Whether the server keeps connections also where it passes on a `Connection: close`, see {@link ignoringPassedOnClose}. */
  readonly passesCloseOn?: boolean;
  /** Left out: those of this process. */
  readonly proxy?: ProxyVariables | undefined;
}

export interface RawRequest {
  readonly method: 'GET' | 'POST' | 'PUT' | 'PATCH' | 'DELETE';
  /** With query. */
  readonly path: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly body?: string;
  /** Over connecting, headers and body, milliseconds. */
  readonly deadlineMs: number;
}

export interface RawReply {
  readonly status: number;
  /** Reason phrase of the status line. */
  readonly statusText: string;
  readonly headers: Readonly<Record<string, string | undefined>>;
  readonly contentType: string;
  /** The body as it came. */
  readonly chunks: readonly Buffer[];
  /** The body as text, made each time it is asked for. */
  readonly body: string;
}

/** What comes before the body. */
type ReplyHead = Omit<RawReply, 'chunks' | 'body'>;

export interface RawStreamHandlers {
  readonly onOpen: (reply: ReplyHead) => void;
  /** Nothing more is read until what it returns has resolved. */
  readonly onText: (text: string) => void | Promise<void>;
  /** Exactly once; `null` when the server ended the stream properly. */
  readonly onEnd: (failure: HttpFailure | null) => void;
}

export interface RawSocketWish {
  readonly path: string;
  readonly protocol: string;
  readonly headers: Readonly<Record<string, string>>;
  /** Until it is open, milliseconds. */
  readonly deadlineMs: number;
}

export interface RawSocketHandlers {
  readonly onBytes: (bytes: Uint8Array) => void;
  /** Exactly once after it was open; 1006 when the connection broke. */
  readonly onEnd: (end: { readonly code: number; readonly reason: string }) => void;
}

/**
 * How long an idle connection is kept: pveproxy closes it after 5 s without notice, whatever others announce, and a request
 * that meets that moment is lost.
 */
const usualIdleMs = 4_000;

/** Shared, because the process stands still for all of its calls at once. */
const deadlines = new CallDeadlines();

/**
 * HTTP towards one server, on undici's own pool: the editor patches global fetch and the https module, which would lose
 * the TLS choices made here.
 */
export class HttpConnection implements Disposable {
  readonly #pool: Pool;
  readonly #options: HttpConnectionOptions;
  readonly #sockets = new SocketAges();
  /** `host:port`. */
  readonly endpoint: string;

  constructor(options: HttpConnectionOptions) {
    const url = new URL(options.origin);
    this.#options = options;
    this.endpoint = `${url.hostname}:${url.port || (url.protocol === 'https:' ? '443' : '80')}`;
    const connect = this.#sockets.watching(createConnector(options.trust, 30_000, options.proxy));
    this.#pool = new Pool(url.origin, {
      connect: options.passesCloseOn === true ? ignoringPassedOnClose(connect) : connect,
      connections: options.maxSockets,
      pipelining: 1,
      keepAliveTimeout: options.idleMs ?? usualIdleMs,
      keepAliveMaxTimeout: options.idleMs ?? usualIdleMs,
      // Deadlines are set per request; a stream has none but its heartbeats.
      headersTimeout: 0,
      bodyTimeout: 0,
    });
  }

  /** Any HTTP status is a reply here; only a request without one rejects, with an {@link HttpFailure}. */
  async request(request: RawRequest): Promise<RawReply> {
    const deadline = deadlines.start(request.deadlineMs);
    const { signal } = deadline;
    try {
      return await this.#ask(request, signal);
    } catch (error) {
      throw signal.aborted
        ? new HttpFailure('timeout', this.endpoint, `no answer within ${seconds(request.deadlineMs)}`)
        : toHttpFailure(error, this.endpoint, this.#options.trust);
    } finally {
      deadline.dispose();
    }
  }

  async #ask(request: RawRequest, signal: AbortSignal): Promise<RawReply> {
    const { chunks, ...reply } = await this.#send(
      {
        method: request.method,
        path: request.path,
        headers: { accept: 'application/json', ...request.headers },
        body: request.body ?? null,
      },
      signal,
    );
    // The pool takes a connection back a turn later, one that the server has closed after two. Whoever asks again before that
    // would open another one.
    await nextTurn();
    await nextTurn();
    return new ReadReply(head(reply), chunks);
  }

  /** Opens a reply that is read piece by piece until either side ends it. Disposing ends it without `onEnd`. */
  stream(
    path: string,
    headers: Readonly<Record<string, string>>,
    openDeadlineMs: number,
    handlers: RawStreamHandlers,
  ): Disposable {
    const abort = new AbortController();
    let ended = false;
    const openDeadline = deadlines.start(openDeadlineMs);
    const end = (failure: HttpFailure | null): void => {
      openDeadline.dispose();
      if (ended) return;
      ended = true;
      handlers.onEnd(failure);
    };
    const run = async (): Promise<void> => {
      const reply = await this.#pool.request({
        method: 'GET',
        path,
        headers: { ...headers },
        signal: AbortSignal.any([abort.signal, openDeadline.signal]),
      });
      openDeadline.dispose();
      if (!ended) handlers.onOpen(head(reply));
      const decoder = new TextDecoder();
      for await (const chunk of reply.body) {
        if (ended) return;
        await handlers.onText(decoder.decode(chunk as Uint8Array, { stream: true }));
        // What is buffered comes at once, and sockets would get no turn in between.
        await nextTurn();
      }
    };
    run().then(
      () => end(null),
      (error: unknown) =>
        end(
          openDeadline.signal.aborted
            ? new HttpFailure('timeout', this.endpoint, `no answer within ${seconds(openDeadlineMs)}`)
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

  /** Opens a websocket for bytes, on a connection of its own. Rejects with an {@link HttpFailure}. */
  openSocket(
    { path, protocol, headers, deadlineMs }: RawSocketWish,
    { onBytes, onEnd }: RawSocketHandlers,
  ): Promise<Disposable & { send(bytes: Uint8Array): void }> {
    const socket = new WebSocket(`${this.#options.origin.replace(/^http/, 'ws')}${path}`, {
      dispatcher: this.#pool,
      protocols: [protocol],
      headers: { ...headers },
    });
    socket.binaryType = 'arraybuffer';
    return new Promise((resolve, reject) => {
      let isOpen = false;
      const deadline = deadlines.start(deadlineMs);
      const fail = (failure: HttpFailure): void => {
        deadline.dispose();
        reject(failure);
      };
      deadline.signal.addEventListener('abort', () => {
        fail(new HttpFailure('timeout', this.endpoint, `no answer within ${seconds(deadlineMs)}`));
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
   * A server may close an idle connection in the moment in which a request goes out on it, some with a 408 that looks like
   * the answer. A GET is then sent once more; of anything else nobody knows whether it was taken.
   */
  async #send(options: Dispatcher.DispatchOptions, signal: AbortSignal): Promise<ReceivedReply> {
    const sentMs = performance.now();
    const first = this.#dispatch(options, signal);
    if (options.method !== 'GET') return first.received;
    try {
      const reply = await first.received;
      if (reply.statusCode !== 408) return reply;
    } catch (error) {
      if (signal.aborted || first.hasBegun) throw error;
      // A new connection is idle too while this process is too busy to ask on it.
      const cameLate = performance.now() - sentMs > (this.#options.idleMs ?? usualIdleMs);
      const wasClosed =
        cameLate && toHttpFailure(error, this.endpoint, this.#options.trust).code === 'connectionReset';
      if (!wasClosed && !this.#sockets.wasOpenAt(sentMs, error)) throw error;
    }
    return this.#dispatch(options, signal).received;
  }

  #dispatch(options: Dispatcher.DispatchOptions, signal: AbortSignal): WholeReply {
    const { maxBodyBytes } = this.#options;
    const limit = `${Math.round(maxBodyBytes / 1_048_576)} MiB`;
    const reply = new WholeReply({
      signal,
      maxBodyBytes,
      tooLarge: () => new HttpFailure('bodyTooLarge', this.endpoint, `the answer is larger than ${limit}`),
    });
    this.#pool.dispatch(options, reply);
    return reply;
  }
}

/** A class, because every object literal with a getter of its own stays in memory until all of it is looked through. */
class ReadReply implements RawReply {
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

interface Head {
  readonly statusCode: number;
  readonly headers: Readonly<Record<string, string | string[] | undefined>>;
  readonly statusText?: string;
}

function head(reply: Head): ReplyHead {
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

function seconds(milliseconds: number): string {
  return milliseconds % 1000 === 0 ? `${milliseconds / 1000} s` : `${milliseconds} ms`;
}
