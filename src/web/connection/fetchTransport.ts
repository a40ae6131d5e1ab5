import { formatDuration } from '../../base/format.ts';
import { toDisposable } from '../../base/lifecycle.ts';
import { createUtf8Decoder } from '../../base/utf8.ts';
import { ClientError, errorFromResponse, fleetError } from '../../client/clientError.ts';
import { clientMessages } from '../../client/clientMessages.ts';
import {
  type ByteSocket,
  contentTypeHeader,
  type HttpClient,
  type HttpReply,
  type SocketHandlers,
  type StreamHandlers,
} from '../../client/httpClient.ts';
import { sessionRequestHeader } from '../../contract/access/signInRoutes.ts';
import { httpMessages } from '../../http/httpMessages.ts';

/** The browser's implementation of `HttpClient`. The session cookie is its credential. */

export interface TransportListeners {
  onUnauthorized?(): void;
  /** Called before each chunk of a stream is delivered. The chunk is dropped if this disposes of the stream. */
  beforeChunk?(): void;
}

const openTimeoutMs = 10_000;
const endpoint = location.host;

/** Returns the URL of an API path. The console is one folder below the API, which may have a path prefix. */
export function apiUrl(path: string, query?: Readonly<Record<string, string>>): URL {
  const url = new URL(`..${path}`, location.href);
  if (query !== undefined) url.search = new URLSearchParams(query).toString();
  return url;
}

/** Creates a client of the aggregator that served this page. */
export function createFetchTransport(listeners: TransportListeners = {}): HttpClient {
  async function send(
    url: URL,
    init: Omit<RequestInit, 'headers'> & { headers: Record<string, string> },
  ): Promise<Response> {
    const response = await fetch(url, {
      ...init,
      headers: { ...init.headers, [sessionRequestHeader]: '1' },
      redirect: 'error',
      cache: 'no-store',
    });
    if (response.status === 401) listeners.onUnauthorized?.();
    return response;
  }

  async function readStream(
    response: Response,
    { onOpen, onText }: StreamHandlers,
    signal: AbortSignal,
  ): Promise<void> {
    const failure = response.ok ? null : errorFromResponse(await toReply(response), endpoint);
    if (failure !== null) throw new ClientError(failure);
    if (response.body === null || !response.headers.get('content-type')?.startsWith('text/event-stream'))
      throw new ClientError(fleetError('unexpectedShape', clientMessages.notAnEventStream(), { endpoint }));
    onOpen();
    const reader = response.body.getReader();
    const decode = createUtf8Decoder();
    for (let chunk = await reader.read(); !chunk.done; chunk = await reader.read()) {
      listeners.beforeChunk?.();
      signal.throwIfAborted();
      await onText(decode(chunk.value));
    }
  }

  return {
    async request(request) {
      const { method, path, query, timeoutMs } = request;
      const headers = contentTypeHeader(request);
      const body = request.bytes ?? request.body;
      try {
        return await toReply(
          await send(apiUrl(path, query), { method, headers, body, signal: AbortSignal.timeout(timeoutMs) }),
        );
      } catch (error) {
        throw toClientError(error, timeoutMs);
      }
    },
    stream(path, headers, handlers) {
      const controller = new AbortController();
      const { signal } = controller;
      const deadline = setTimeout(() => end(timeoutError(openTimeoutMs)), openTimeoutMs);
      const stream = toDisposable(() => {
        clearTimeout(deadline);
        controller.abort();
      });
      const end = (error: ClientError | null): void => {
        if (signal.aborted) return;
        stream.dispose();
        handlers.onEnd(error);
      };
      const onOpen = (): void => {
        clearTimeout(deadline);
        handlers.onOpen();
      };
      send(apiUrl(path), { headers: { accept: 'text/event-stream', ...headers }, signal })
        .then((response) => readStream(response, { ...handlers, onOpen }, signal))
        .then(
          () => end(null),
          (error: unknown) => end(toClientError(error, openTimeoutMs)),
        );
      return stream;
    },
    openSocket,
    dispose: () => undefined,
  };
}

function openSocket(path: string, protocol: string, { onBytes, onEnd }: SocketHandlers): Promise<ByteSocket> {
  const socket = new WebSocket(apiUrl(path).href.replace(/^http/, 'ws'), protocol);
  socket.binaryType = 'arraybuffer';
  const deadline = setTimeout(() => socket.close(), openTimeoutMs);
  return new Promise((resolve, reject) => {
    socket.onclose = () => reject(toClientError(null, openTimeoutMs));
    socket.onmessage = ({ data }: MessageEvent<ArrayBuffer>) => onBytes(new Uint8Array(data));
    socket.onopen = () => {
      clearTimeout(deadline);
      socket.onclose = ({ code, reason }) => onEnd({ code, reason });
      resolve({ send: (bytes) => socket.send(bytes.slice()), dispose: () => socket.close() });
    };
  });
}

async function toReply(response: Response): Promise<HttpReply> {
  const headers = Object.fromEntries(response.headers);
  return {
    status: response.status,
    headers,
    contentType: headers['content-type'] ?? '',
    body: await response.text(),
  };
}

function timeoutError(timeoutMs: number): ClientError {
  return new ClientError(
    fleetError('timeout', httpMessages.timedOut({ duration: formatDuration(timeoutMs) }), { endpoint }),
  );
}

/** A browser does not say why a request failed, so the request may have reached the server. */
function toClientError(error: unknown, timeoutMs: number): ClientError {
  if (error instanceof ClientError) return error;
  return error instanceof DOMException && error.name === 'TimeoutError'
    ? timeoutError(timeoutMs)
    : new ClientError(fleetError('connectionReset', httpMessages.connectionFailed(), { endpoint }));
}
