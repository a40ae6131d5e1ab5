import type { Clock } from '../base/clock.ts';
import type { Disposable } from '../base/lifecycle.ts';
import type { Logger } from '../base/logger.ts';
import { apiKeyHeader } from '../contract/http/routeDefinition.ts';
import { InvalidCaError, parseCaCertificates } from '../http/caCertificates.ts';
import { HttpConnection } from '../http/httpConnection.ts';
import { HttpFailure } from '../http/httpFailure.ts';
import { httpMessages } from '../http/httpMessages.ts';
import type { ProxyVariables } from '../http/proxySettings.ts';
import { normalizeFingerprint, type TlsTrust } from '../http/tlsConnect.ts';
import { ClientError, errorFromResponse, fleetError, toFleetError } from './clientError.ts';
import { clientMessages } from './clientMessages.ts';
import {
  contentTypeHeader,
  type HttpClient,
  type HttpReply,
  type HttpRequest,
  type StreamHandlers,
} from './httpClient.ts';
import { withDateHeader } from './retryAfter.ts';

/** The network implementation of `HttpClient`. */

export { mayNeedProxy } from '../http/proxySettings.ts';

export interface HttpTransportOptions {
  /** `http://host:port` or `https://host:port`. */
  readonly baseUrl: string;
  /** A local socket or named pipe to connect to instead of the URL's port. */
  readonly socketPath?: string | undefined;
  /** Called for every request, so that a changed key takes effect immediately. */
  readonly apiKey: () => Promise<string>;
  readonly tls: {
    readonly verify: boolean;
    readonly fingerprint: string | null;
    /** A PEM or DER file with the CAs to trust. */
    readonly caFile: { readonly name: string; readonly bytes: Uint8Array } | null;
  };
  /** Defaults to the environment of this process. */
  readonly proxy?: ProxyVariables;
  /** The maximum response size. Default: 64 MiB. */
  readonly maxBodyBytes?: number;
  readonly clock: Clock;
  readonly logger: Logger;
}

const maxBodyBytes = 64 * 1_048_576;
const streamOpenTimeoutMs = 10_000;

/**
 * Creates the HTTP client for one aggregator. This module is loaded with the first connection, because undici is
 * large.
 */
export function createHttpTransport(options: HttpTransportOptions): HttpClient {
  const http = new HttpConnection({
    origin: options.baseUrl,
    socketPath: options.socketPath,
    trust: toTlsTrust(options.tls),
    proxy: options.proxy,
    maxSockets: 6,
    maxBodyBytes: options.maxBodyBytes ?? maxBodyBytes,
  });
  const secure = options.baseUrl.startsWith('https:');
  let requestNumber = 0;

  /** A reset on plain HTTP can mean that the port expects TLS. This probes it once, without sending the key. */
  const diagnose = async (error: unknown): Promise<ClientError> => {
    const failure = toFleetError(error);
    if (secure || options.socketPath !== undefined || failure.code !== 'connectionReset')
      return new ClientError(failure);
    return new ClientError(
      (await supportsTls(options.baseUrl))
        ? { ...failure, code: 'plainToTlsPort', message: httpMessages.httpsExpected() }
        : failure,
    );
  };

  return {
    async request(request) {
      const id = (++requestNumber).toString(36);
      const startedMs = options.clock.now();
      const log = (outcome: string): void =>
        options.logger.debug(
          `#${id} ${request.method} ${http.endpoint}${request.path} ${outcome} ${options.clock.now() - startedMs} ms`,
        );
      try {
        const apiKey = await options.apiKey();
        const { status, headers, contentType, body } = await http.request({
          method: request.method,
          path: withQuery(request),
          headers: {
            [apiKeyHeader]: apiKey,
            ...contentTypeHeader(request),
          },
          body: request.bytes ?? request.body,
          timeoutMs: request.timeoutMs,
        });
        log(`${status} ${body.length} B`);
        return { status, headers: withDateHeader(headers, options.clock.now()), contentType, body };
      } catch (error) {
        const diagnosed = await diagnose(error);
        log(diagnosed.fleetError.code);
        throw diagnosed;
      }
    },
    async openSocket(path, protocol, handlers) {
      try {
        const headers = { [apiKeyHeader]: await options.apiKey() };
        return await http.openSocket({ path, protocol, headers, timeoutMs: streamOpenTimeoutMs }, handlers);
      } catch (error) {
        throw await diagnose(error);
      }
    },
    stream: (path, headers, handlers) => openStream(http, options, path, headers, handlers, diagnose),
    dispose: () => http.dispose(),
  };
}

function openStream(
  http: HttpConnection,
  options: HttpTransportOptions,
  path: string,
  headers: Readonly<Record<string, string>>,
  handlers: StreamHandlers,
  diagnose: (error: unknown) => Promise<ClientError>,
): Disposable {
  let inner: Disposable | null = null;
  let disposed = false;
  let errorReply: Omit<HttpReply, 'body'> | null = null;
  let errorBody = '';
  const end = (error: ClientError | null): void => {
    if (disposed) return;
    disposed = true;
    options.logger.debug(
      `${http.endpoint}${path} stream ended${error === null ? '' : `: ${error.fleetError.code}`}`,
    );
    handlers.onEnd(error);
  };
  const open = (apiKey: string): void => {
    if (disposed) return;
    inner = http.stream(
      path,
      { accept: 'text/event-stream', [apiKeyHeader]: apiKey, ...headers },
      streamOpenTimeoutMs,
      {
        onOpen(reply) {
          if (reply.status !== 200)
            errorReply = { ...reply, headers: withDateHeader(reply.headers, options.clock.now()) };
          else if (!reply.contentType.startsWith('text/event-stream'))
            end(
              new ClientError(
                fleetError('unexpectedShape', clientMessages.notAnEventStream(), { endpoint: http.endpoint }),
              ),
            );
          else handlers.onOpen();
        },
        onText(text) {
          if (errorReply === null) return handlers.onText(text);
          if (errorBody.length < 10_000) errorBody += text;
        },
        onEnd(failure) {
          if (errorReply !== null) {
            const error = errorFromResponse({ ...errorReply, body: errorBody }, http.endpoint);
            end(error === null ? null : new ClientError(error));
          } else if (failure === null) end(null);
          else void diagnose(failure).then(end);
        },
      },
    );
  };
  options.apiKey().then(open, (error: unknown) => end(new ClientError(toFleetError(error))));
  return {
    dispose() {
      disposed = true;
      inner?.dispose();
    },
  };
}

/** A pinned fingerprint takes precedence, because it is the strictest setting. */
function toTlsTrust(tls: HttpTransportOptions['tls']): TlsTrust {
  if (tls.fingerprint !== null) return { mode: 'pinned', fingerprint: normalizeFingerprint(tls.fingerprint) };
  if (!tls.verify) return { mode: 'notVerified' };
  if (tls.caFile === null) return { mode: 'verified' };
  try {
    return { mode: 'customCa', caPem: parseCaCertificates(tls.caFile.bytes) };
  } catch (error) {
    if (!(error instanceof InvalidCaError)) throw error;
    throw new ClientError(
      fleetError(
        'tlsUntrusted',
        httpMessages.invalidCaFile({ file: tls.caFile.name, reason: error.message }),
      ),
    );
  }
}

function withQuery(request: HttpRequest): string {
  const query = new URLSearchParams(request.query).toString();
  return query === '' ? request.path : `${request.path}?${query}`;
}

/** Returns whether the port completes a TLS handshake. No request is sent. */
async function supportsTls(baseUrl: string): Promise<boolean> {
  const probe = new HttpConnection({
    origin: baseUrl.replace(/^http:/, 'https:'),
    // No certificate matches, so the connection closes right after the handshake.
    trust: { mode: 'pinned', fingerprint: '' },
    // The plain HTTP request did not use a proxy either.
    proxy: {},
    maxSockets: 1,
    maxBodyBytes: 0,
  });
  try {
    await probe.request({ method: 'GET', path: '/', headers: {}, timeoutMs: 3_000 });
    return false;
  } catch (error) {
    return error instanceof HttpFailure && error.code === 'tlsFingerprintMismatch';
  } finally {
    probe.dispose();
  }
}
