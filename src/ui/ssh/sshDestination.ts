import * as z from 'zod';

/** Parses and formats SSH destinations. No valid part can be taken for an option, or means anything to a shell. */

/** Where to log in. The user's SSH configuration supplies what is omitted. */
export interface SshDestination {
  /** An IP address, a DNS name, or a `Host` of the SSH configuration. */
  readonly host: string;
  readonly user?: string | undefined;
  readonly port?: number | undefined;
}

/** Returns whether a text is an IPv4 or IPv6 address without a prefix length or a zone. */
export function isIpAddress(text: string): boolean {
  return z.regexes.ipv4.test(text) || z.regexes.ipv6.test(text);
}

/** Returns whether a host is safe to pass on, even to a `ProxyCommand`, which `ssh` runs in a shell. */
export function isSshHost(text: string): boolean {
  return /^\w[\w.-]{0,252}$/.test(text) || isIpAddress(text);
}

/** Like {@link isSshHost}, for a user name. */
export function isSshUser(text: string): boolean {
  return /^\w[\w.@-]{0,63}$/.test(text);
}

/** Parses `[user@]host[:port]`. An IPv6 address with a port needs brackets. Returns `null` for any other text. */
export function parseDestination(text: string): SshDestination | null {
  const at = text.lastIndexOf('@');
  const user = at < 0 ? undefined : text.slice(0, at);
  const rest = text.slice(at + 1);
  const [, host = rest, digits] = /^\[(.+)\](?::(\d+))?$/.exec(rest) ?? /^([^:]+):(\d+)$/.exec(rest) ?? [];
  const port = digits === undefined ? undefined : Number(digits);
  if (port !== undefined && (port < 1 || port > 65_535)) return null;
  return isSshHost(host) && (user === undefined || isSshUser(user)) ? { host, user, port } : null;
}

/** Returns the text that {@link parseDestination} reads. */
export function formatDestination({ host, user, port }: SshDestination): string {
  const address = port === undefined ? host : `${host.includes(':') ? `[${host}]` : host}:${port}`;
  return user === undefined ? address : `${user}@${address}`;
}

/** Returns the arguments of `ssh`. They never change how it authenticates or checks host keys. */
export function sshArguments({ port, ...login }: SshDestination): string[] {
  return [...(port === undefined ? [] : ['-p', String(port)]), formatDestination(login)];
}

/**
 * Returns the unicast addresses among those that a guest reports, IPv4 first. A loopback or link-local address would
 * lead to the user's own machine or network instead of the guest.
 */
export function reachableAddresses(reported: readonly string[]): string[] {
  const addresses = [...new Set(reported.map((text) => text.replace(/\/\d{1,3}$/, '').toLowerCase()))];
  return [
    ...addresses.filter(
      (ip) => z.regexes.ipv4.test(ip) && !/^(?:0|127|169\.254)\./.test(ip) && Number.parseInt(ip, 10) < 224,
    ),
    ...addresses.filter((ip) => z.regexes.ipv6.test(ip) && /^(?:[23]\w|f[cd])\w\w:/.test(ip)),
  ];
}
