import { isIP } from 'node:net';

/** Normalizes the endpoint addresses that the NetBox plugin sends. */

/** An endpoint's address as the plugin sends it. */
export interface EndpointAddress {
  readonly domain?: string | null | undefined;
  readonly ip_address?: string | null | undefined;
  readonly port: number;
}

/**
 * Returns an endpoint's host, or `null` if it is invalid. The domain takes precedence, because NetBox sends a
 * loopback IP address when it has none.
 */
export function hostOf({ domain, ip_address: address }: EndpointAddress): string | null {
  const rawHost = [domain, address].map((text) => text?.trim() ?? '').find((text) => text !== '') ?? '';
  const host = rawHost
    .replace(/\/\d+$/, '')
    .replace(/^\[(.*)\]$/, '$1')
    .toLowerCase();
  return isIP(host) !== 0 || /^[a-z0-9_]([a-z0-9_.-]{0,251}[a-z0-9_])?\.?$/.test(host) ? host : null;
}

/** Returns `scheme://host:port`, with an IPv6 address in brackets. */
export function originOf(scheme: 'http' | 'https', host: string, port: number): string {
  return `${scheme}://${isIP(host) === 6 ? `[${host}]` : host}:${port}`;
}
