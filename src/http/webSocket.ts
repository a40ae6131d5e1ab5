import type { Duplex } from 'node:stream';
import { WebSocket } from 'ws';
import { timeoutText } from './httpConnection.ts';
import { HttpFailure } from './httpFailure.ts';
import { createConnector, type TlsTrust } from './tlsConnect.ts';
import { toHttpFailure } from './toHttpFailure.ts';

/** Opens WebSocket connections from the aggregator. */

export interface WebSocketRequest {
  /** The server's scheme, host and port. */
  readonly origin: string;
  readonly trust: TlsTrust;
  /** Includes the query string. */
  readonly path: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly protocol: string;
  /** Time limit for opening the socket, in milliseconds. */
  readonly timeoutMs: number;
  /** Maximum message size, in bytes. */
  readonly maxMessageBytes: number;
}

/**
 * Opens a WebSocket with the same certificate checks as HTTP requests. Rejects with an {@link HttpFailure}, which has
 * the HTTP status if the server refused. Do not use it in the extension host, where VS Code patches the underlying
 * module.
 */
export function openWebSocket(options: WebSocketRequest): Promise<WebSocket> {
  const url = new URL(options.origin);
  const port = url.port || (url.protocol === 'https:' ? '443' : '80');
  const endpoint = `${url.hostname}:${port}`;
  const connect = createConnector(options.trust, options.timeoutMs);
  const socket = new WebSocket(`${options.origin.replace(/^http/, 'ws')}${options.path}`, options.protocol, {
    headers: { ...options.headers },
    maxPayload: options.maxMessageBytes,
    perMessageDeflate: false,
    createConnection: ((_options: unknown, onConnect: (error: Error | null, stream?: Duplex) => void) => {
      connect({ hostname: url.hostname, protocol: url.protocol, port }, (error, stream) =>
        error === null ? onConnect(null, stream) : onConnect(error),
      );
    }) as unknown as typeof import('node:net').createConnection,
  });
  let deadline: NodeJS.Timeout;
  return new Promise<WebSocket>((resolve, reject) => {
    // The library's `handshakeTimeout` has no effect on a socket from `createConnection`.
    deadline = setTimeout(() => {
      reject(new HttpFailure('timeout', endpoint, timeoutText(options.timeoutMs)));
      socket.terminate();
    }, options.timeoutMs);
    socket.once('open', () => resolve(socket));
    socket.once('unexpected-response', (request, response) => {
      request.destroy();
      const { statusCode = 0, statusMessage = '' } = response;
      const code = statusCode === 401 ? 'unauthorized' : statusCode === 403 ? 'forbidden' : 'httpError';
      const reason = statusMessage === '' ? `HTTP ${statusCode}` : statusMessage;
      reject(new HttpFailure(code, endpoint, reason, { httpStatus: statusCode }));
    });
    socket.on('error', (error) => reject(toHttpFailure(error, endpoint, options.trust)));
  }).finally(() => clearTimeout(deadline));
}
