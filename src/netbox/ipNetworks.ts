/** Parses and compares IPv4 and IPv6 addresses and networks. */

/** An IPv4 or IPv6 address with a prefix length. */
export interface IpNetwork {
  /** 32 or 128. */
  readonly bits: number;
  readonly address: bigint;
  readonly length: number;
}

/** Parses `10.0.0.1`, `10.0.0.0/8` or `2001:db8::/32`; `null` for anything else. */
export function parseNetwork(text: string): IpNetwork | null {
  const [host = '', prefix] = text.split('/');
  const bits = host.includes(':') ? 128 : 32;
  const address = bits === 32 ? parseIpv4(host) : parseIpv6(host);
  const length = prefix === undefined ? bits : Number(prefix);
  return address !== null && Number.isInteger(length) && length >= 0 && length <= bits
    ? { bits, address, length }
    : null;
}

/** Whether an address is in a network; the address's own prefix length is ignored. */
export function contains(network: IpNetwork | null, host: IpNetwork | null): boolean {
  if (network === null || host === null || network.bits !== host.bits) return false;
  const shift = BigInt(network.bits - network.length);
  return network.address >> shift === host.address >> shift;
}

/** Whether an address is in a range, both ends included. */
export function isBetween(first: IpNetwork | null, last: IpNetwork | null, host: IpNetwork | null): boolean {
  if (first === null || last === null || host === null || first.bits !== host.bits) return false;
  return first.address <= host.address && host.address <= last.address;
}

function parseIpv4(text: string): bigint | null {
  const octets = text.split('.');
  if (octets.length !== 4 || !octets.every((octet) => /^\d{1,3}$/.test(octet) && Number(octet) < 256))
    return null;
  return octets.reduce((sum, octet) => (sum << 8n) + BigInt(octet), 0n);
}

function parseIpv6(text: string): bigint | null {
  const [, start = text, ipv4Suffix] = /^(.*:)(\d+\.[\d.]+)$/.exec(text) ?? [];
  const embedded = ipv4Suffix === undefined ? 0n : parseIpv4(ipv4Suffix);
  const halves = (ipv4Suffix === undefined ? text : `${start}0:0`).split('::');
  const [head = [], tail = []] = halves.map((half) => (half === '' ? [] : half.split(':')));
  const omitted = 8 - head.length - tail.length;
  if (embedded === null || halves.length > 2 || (halves.length === 1 ? omitted !== 0 : omitted < 1))
    return null;
  const groups = [...head, ...Array<string>(omitted).fill('0'), ...tail];
  if (!groups.every((group) => /^[0-9a-f]{1,4}$/i.test(group))) return null;
  return groups.reduce((sum, group) => (sum << 16n) + BigInt(`0x${group}`), 0n) + embedded;
}
