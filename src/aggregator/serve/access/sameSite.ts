import type { IncomingHttpHeaders } from 'node:http';
import { isIPv6 } from 'node:net';
import { apiErrorMessages } from '../apiErrorMessages.ts';
import { ReplyError } from '../replyError.ts';

/** Host and Origin checks, which protect against DNS rebinding and cross-site requests. */

/** The host names that a loopback listener accepts. */
export const loopbackHosts: readonly string[] = ['localhost', '127.0.0.1', '[::1]'];

/** The names under which the aggregator accepts requests. */
export interface HostPolicy {
  /** Host names without ports. `null` accepts any name. */
  readonly hosts: readonly string[] | null;
  /** The origin of the reverse proxy, which may forward a different Host header. `null` without a proxy. */
  readonly publicOrigin: string | null;
}

/**
 * Returns the names that a listener accepts. A non-loopback listener without a public URL or extra hosts accepts any
 * name.
 *
 * @param host the address that it listens on.
 * @param publicUrl the URL of the reverse proxy.
 */
export function createHostPolicy(
  host: string,
  isLoopback: boolean,
  publicUrl: string | null,
  extraHosts: readonly string[],
): HostPolicy {
  const url = publicUrl === null ? null : new URL(publicUrl);
  const configuredHosts = [...(url === null ? [] : [url.hostname]), ...extraHosts];
  const hosts =
    isLoopback || configuredHosts.length > 0 ? [...loopbackHosts, host, ...configuredHosts] : null;
  return { hosts: hosts?.map(toHostHeader) ?? null, publicOrigin: url?.origin ?? null };
}

/** Formats a host as in the Host header, with IPv6 addresses in brackets. */
function toHostHeader(host: string): string {
  return isIPv6(host) ? new URL(`http://[${host.replace(/%.*$/, '')}]`).hostname : host.toLowerCase();
}

/**
 * Rejects requests that a foreign web page could have sent. DNS rebinding shows in the Host header, and a
 * cross-origin page in the Origin header. Requests without Host are allowed, because browsers always send it and load
 * balancer health checks may not.
 */
export function rejectCrossSiteRequests(headers: IncomingHttpHeaders, policy: HostPolicy): void {
  const { host, origin } = headers;
  if (host !== undefined && policy.hosts !== null && !policy.hosts.includes(withoutPort(host))) {
    throw ReplyError.detail(403, apiErrorMessages.hostNotAllowed());
  }
  const allowedOrigins = [`http://${host}`, `https://${host}`, policy.publicOrigin];
  if (origin !== undefined && !allowedOrigins.includes(origin)) {
    throw ReplyError.detail(403, apiErrorMessages.crossOrigin());
  }
}

function withoutPort(host: string): string {
  return host.replace(/:\d{1,5}$/, '').toLowerCase();
}
