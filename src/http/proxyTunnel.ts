import net from 'node:net';
import { unescape as percentDecoded } from 'node:querystring';
import { whenOpen } from './whenOpen.ts';

/** Neither the proxy nor the direct way led to a server. The message holds no credential. */
export class NoWayThroughProxy extends Error {}

/** For connecting to the proxy, and directly after it: both must fail within the shortest deadline of a call, milliseconds. */
const connectMs = 1_400;

/** Longest answer of a proxy that is read, bytes. */
const longestHead = 16 * 1024;

/**
 * A socket that leads to a server through an HTTP proxy (`CONNECT`, RFC 9110, 9.3.6). Many proxies pass port 443 only, so where one
 * fails or refuses, the server is tried directly. Rejects with {@link NoWayThroughProxy}.
 *
 * @param proxy `http://user:password@host:port`; scheme and credential may be left out.
 * @param timeoutMs for the answer of the proxy.
 */
export async function connectThrough(
  proxy: string,
  host: string,
  port: number,
  timeoutMs: number,
): Promise<net.Socket> {
  const url = URL.parse(proxy.includes('://') ? proxy : `http://${proxy}`);
  const target = `${net.isIPv6(host) ? `[${host}]` : host}:${port}`;
  const tunnel =
    url?.protocol === 'http:'
      ? await openTunnel(url, target, timeoutMs).catch(
          (error: unknown) => `the proxy ${url.host} ${wordsOf(error)}`,
        )
      : 'the proxy is not of the form http://host:port';
  if (typeof tunnel !== 'string') return tunnel;
  return connected(host, port).catch((error: unknown) => {
    throw new NoWayThroughProxy(`${tunnel}, and the direct way ${wordsOf(error)}`);
  });
}

async function openTunnel(proxy: URL, target: string, timeoutMs: number): Promise<net.Socket> {
  const socket = await connected(proxy.hostname.replace(/^\[|\]$/g, ''), Number(proxy.port) || 80);
  const lines = [`CONNECT ${target} HTTP/1.1`, `Host: ${target}`];
  if (proxy.username !== '') {
    const credential = Buffer.from(`${percentDecoded(proxy.username)}:${percentDecoded(proxy.password)}`);
    lines.push(`Proxy-Authorization: Basic ${credential.toString('base64')}`);
  }
  socket.write(`${lines.join('\r\n')}\r\n\r\n`);
  const refusal = refusalIn(await headOf(socket, timeoutMs));
  if (refusal === null) return socket;
  socket.destroy();
  throw new Error(refusal);
}

/** What a proxy says up to the first blank line, or until it ends or falls silent. Nothing follows it: a client speaks first in TLS. */
function headOf(socket: net.Socket, timeoutMs: number): Promise<string> {
  return new Promise((resolve) => {
    let head = '';
    const end = (): void => {
      clearTimeout(limit);
      socket.off('data', take).off('close', end).pause();
      resolve(head);
    };
    const take = (chunk: Buffer): void => {
      head += chunk.toString('latin1');
      if (head.includes('\r\n\r\n') || head.length > longestHead) end();
    };
    const limit = setTimeout(end, timeoutMs).unref();
    socket.on('data', take).once('close', end);
  });
}

function refusalIn(head: string): string | null {
  const status = /^HTTP\/1\.[01] (\d{3})/.exec(head)?.[1];
  if (status === undefined || !head.includes('\r\n\r\n')) return 'gave no answer in HTTP';
  if (status === '407') return 'wants a user and password that it knows (407)';
  return status.startsWith('2') ? null : `answered ${status}`;
}

function connected(host: string, port: number): Promise<net.Socket> {
  return new Promise((resolve, reject) => {
    const socket = net.connect({ host, port });
    whenOpen(socket, 'connect', connectMs, (error) => (error === null ? resolve(socket) : reject(error)));
  });
}

function wordsOf(error: unknown): string {
  if (!(error instanceof Error)) return 'failed';
  return 'code' in error ? `failed (${String(error.code)})` : error.message;
}
