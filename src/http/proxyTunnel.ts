import net from 'node:net';
import { unescape as percentDecode } from 'node:querystring';
import { httpMessages } from './httpMessages.ts';
import { socketErrorOf } from './socketErrors.ts';
import { whenOpen } from './whenOpen.ts';

/** Opens connections through an HTTP proxy. */

/** The server could be reached neither through the proxy nor directly. The message contains no credentials. */
export class ProxyConnectionError extends Error {}

/**
 * Timeout for connecting to the proxy, and again for the direct attempt. Both must fit in the shortest request
 * deadline.
 */
const connectTimeoutMs = 1_400;

/** Maximum size of the proxy's response, in bytes. */
const maxHeaderBytes = 16 * 1024;

/**
 * Connects to a server through an HTTP proxy (`CONNECT`, RFC 9110, 9.3.6). Many proxies allow only port 443, so a
 * direct connection is tried if the proxy fails. Rejects with {@link ProxyConnectionError}.
 *
 * @param proxy `http://user:password@host:port`. The scheme and the credentials are optional.
 * @param timeoutMs the time limit for the proxy's response.
 */
export async function connectViaProxy(
  proxy: string,
  host: string,
  port: number,
  timeoutMs: number,
): Promise<net.Socket> {
  const url = URL.parse(proxy.includes('://') ? proxy : `http://${proxy}`);
  const target = `${net.isIPv6(host) ? `[${host}]` : host}:${port}`;
  const tunnel =
    url?.protocol === 'http:'
      ? await openTunnel(url, target, timeoutMs).catch((error: unknown) =>
          httpMessages.proxyUnreachable({ proxy: url.host, reason: reasonOf(error, url.host) }),
        )
      : httpMessages.proxyInvalidUrl();
  if (typeof tunnel !== 'string') return tunnel;
  return connectTcp(host, port).catch((error: unknown) => {
    throw new ProxyConnectionError(
      httpMessages.proxyAndDirectFailed({ proxyError: tunnel, reason: reasonOf(error, target) }),
    );
  });
}

/** Returns the tunnel, or the reason why the proxy did not open it. Rejects if the proxy is unreachable. */
async function openTunnel(proxy: URL, target: string, timeoutMs: number): Promise<net.Socket | string> {
  const socket = await connectTcp(proxy.hostname.replace(/^\[|\]$/g, ''), Number(proxy.port) || 80);
  const lines = [`CONNECT ${target} HTTP/1.1`, `Host: ${target}`];
  if (proxy.username !== '') {
    const credential = Buffer.from(`${percentDecode(proxy.username)}:${percentDecode(proxy.password)}`);
    lines.push(`Proxy-Authorization: Basic ${credential.toString('base64')}`);
  }
  socket.write(`${lines.join('\r\n')}\r\n\r\n`);
  const rejection = proxyErrorText(await readResponseHead(socket, timeoutMs), proxy.host);
  if (rejection === null) return socket;
  socket.destroy();
  return rejection;
}

/**
 * Reads the proxy's response up to the first blank line, the end of the stream or a timeout. No data follows it,
 * because the client sends first in TLS.
 */
function readResponseHead(socket: net.Socket, timeoutMs: number): Promise<string> {
  return new Promise((resolve) => {
    let head = '';
    const end = (): void => {
      clearTimeout(timer);
      socket.off('data', onData).off('close', end).pause();
      resolve(head);
    };
    const onData = (chunk: Buffer): void => {
      head += chunk.toString('latin1');
      if (head.includes('\r\n\r\n') || head.length > maxHeaderBytes) end();
    };
    const timer = setTimeout(end, timeoutMs).unref();
    socket.on('data', onData).once('close', end);
  });
}

function proxyErrorText(head: string, proxy: string): string | null {
  const status = /^HTTP\/1\.[01] (\d{3})/.exec(head)?.[1];
  if (status === undefined || !head.includes('\r\n\r\n')) return httpMessages.proxyInvalidResponse({ proxy });
  if (status === '407') return httpMessages.proxyRequiresLogin({ proxy });
  return status.startsWith('2') ? null : httpMessages.proxyRejected({ proxy, status });
}

function connectTcp(host: string, port: number): Promise<net.Socket> {
  return new Promise((resolve, reject) => {
    const socket = net.connect({ host, port });
    whenOpen(socket, 'connect', connectTimeoutMs, (error) =>
      error === null ? resolve(socket) : reject(error),
    );
  });
}

function reasonOf(error: unknown, endpoint: string): string {
  if (!(error instanceof Error)) return String(error);
  if (!('code' in error)) return error.message;
  const code = String(error.code);
  return socketErrorOf(code)?.describe({ endpoint }) ?? code;
}
