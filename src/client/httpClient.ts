import type { Disposable } from '../base/lifecycle.ts';

/** The HTTP interface through which all clients reach an aggregator. */

/** A request to the aggregator. Paths are relative to the connection's base URL. */
export interface HttpRequest {
  readonly method: 'GET' | 'POST' | 'PUT' | 'PATCH' | 'DELETE';
  readonly path: string;
  readonly query?: Readonly<Record<string, string>>;
  /** The serialized JSON body. */
  readonly body?: string;
  /** A binary body, instead of `body`. */
  readonly bytes?: Uint8Array<ArrayBuffer>;
  /** The total time allowed for connecting and receiving the whole response. */
  readonly timeoutMs: number;
}

/** Returns the header that describes a request's body, if it has one. */
export function contentTypeHeader({ body, bytes }: HttpRequest): Record<string, string> {
  if (bytes !== undefined) return { 'content-type': 'application/octet-stream' };
  return body === undefined ? {} : { 'content-type': 'application/json' };
}

export interface HttpReply {
  readonly status: number;
  readonly headers: Readonly<Record<string, string | undefined>>;
  readonly contentType: string;
  readonly body: string;
}

/** Stream callbacks. `onEnd` is called exactly once, with the error that ended the stream or `null`. */
export interface StreamHandlers {
  readonly onOpen: () => void;
  /** Reading pauses until the returned promise resolves. */
  readonly onText: (text: string) => void | Promise<void>;
  readonly onEnd: (error: unknown) => void;
}

/** A WebSocket's close code and reason. The code is 1006 if the connection broke. */
export interface SocketCloseEvent {
  readonly code: number;
  readonly reason: string;
}

/** WebSocket callbacks. `onEnd` is called exactly once after the socket has opened. */
export interface SocketHandlers {
  readonly onBytes: (bytes: Uint8Array) => void;
  readonly onEnd: (end: SocketCloseEvent) => void;
}

/** An open WebSocket. Disposing closes it. */
export interface ByteSocket extends Disposable {
  send(bytes: Uint8Array): void;
}

/**
 * An HTTP client for one aggregator, with the base URL, API key and TLS settings already applied. Failures reject
 * with a `ClientError`. The network implementation is in `httpTransport.ts`.
 */
export interface HttpClient extends Disposable {
  request(request: HttpRequest): Promise<HttpReply>;
  /** Opens a server-sent event stream; a non-200 reply ends it with a `ClientError`. */
  stream(path: string, headers: Readonly<Record<string, string>>, handlers: StreamHandlers): Disposable;
  /** Opens a binary WebSocket. Rejects with a `ClientError`. */
  openSocket(path: string, protocol: string, handlers: SocketHandlers): Promise<ByteSocket>;
}
