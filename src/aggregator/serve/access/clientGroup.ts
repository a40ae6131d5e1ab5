import { isIPv6 } from 'node:net';

/**
 * Returns the group that an address counts toward for rate limiting. An IPv6 client usually owns a whole /64 and can
 * change addresses within it, so the /64 is one group. An IPv4 address is its own group, even in IPv6-mapped form.
 *
 * @returns `10.0.0.1`, `2001:db8:0:7::/64`, or the input if it is not an IP address.
 */
export function clientGroup(address: string): string {
  const [ipAddress = '', zone] = address.split('%');
  if (!isIPv6(ipAddress)) return address;
  const groups = expandIpv6(ipAddress);
  const last = groups[7] ?? 0;
  const secondLast = groups[6] ?? 0;
  const isMapped = groups.slice(0, 5).every((group) => group === 0) && groups[5] === 0xffff;
  if (isMapped) return [secondLast >> 8, secondLast & 0xff, last >> 8, last & 0xff].join('.');
  const prefix = groups
    .slice(0, 4)
    .map((group) => group.toString(16))
    .join(':');
  // Every interface has the same link-local prefix, so the zone distinguishes them.
  return `${prefix}::/64${zone === undefined ? '' : `%${zone}`}`;
}

/** Returns the eight groups of a valid IPv6 address. */
function expandIpv6(address: string): number[] {
  const [head = '', tail] = address.split('::');
  const start = parseGroups(head);
  if (tail === undefined) return start;
  const end = parseGroups(tail);
  return [...start, ...Array.from({ length: 8 - start.length - end.length }, () => 0), ...end];
}

/** Parses hexadecimal groups. The last two may be written as a dotted IPv4 address. */
function parseGroups(part: string): number[] {
  if (part === '') return [];
  return part.split(':').flatMap((group) => {
    if (!group.includes('.')) return [Number.parseInt(group, 16)];
    const [a = 0, b = 0, c = 0, d = 0] = group.split('.').map(Number);
    return [a * 256 + b, c * 256 + d];
  });
}
