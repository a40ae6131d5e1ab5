import type { GuestAddresses } from '../../contract/model/guests/guestAddresses.ts';

/** Converts the addresses that a server reports to one list per guest, for the guest table. */

/** The addresses of one guest. */
export interface AddressList {
  /** IPv4 before IPv6, and link-local addresses last. */
  readonly ips: readonly string[];
  /** All IP and MAC addresses, one per line. */
  readonly searchText: string;
  /** Orders the first IP address numerically. `null` if there is none. */
  readonly sortKey: string | null;
}

const macAddress = /^(?:[0-9a-f]{2}:){5}[0-9a-f]{2}$/;

/** Returns the address lists of a cluster's guests, by VMID. */
export function toAddressLists({ guests }: GuestAddresses): ReadonlyMap<number, AddressList> {
  return new Map(
    guests.map(({ vmid, addresses }) => {
      const ips = [...new Set(addresses)]
        .filter((address) => !macAddress.test(address))
        .sort(compareAddresses);
      const [first] = ips;
      const searchText = addresses.join('\n').toLowerCase();
      return [vmid, { ips, searchText, sortKey: first === undefined ? null : sortKeyOf(first) }];
    }),
  );
}

/** Sorts the most useful address first. */
export function compareAddresses(a: string, b: string): number {
  return rankOf(a) - rankOf(b);
}

function rankOf(ip: string): number {
  return (/^(?:fe80:|169\.254\.)/.test(ip) ? 2 : 0) + (ip.includes(':') ? 1 : 0);
}

/** Encodes the IP version and each 16 bits of the address as one character, because short keys sort faster. */
function sortKeyOf(ip: string): string {
  if (!ip.includes(':')) {
    const [a = 0, b = 0, c = 0, d = 0] = ip.split('.').map((octet) => Number.parseInt(octet, 10));
    return String.fromCharCode(4, a * 256 + b, c * 256 + d);
  }
  const [head = [], tail = []] = ip.split('::').map((part) => part.split(':'));
  const zeros = Array.from({ length: Math.max(0, 8 - head.length - tail.length) }, () => '0');
  const groups = [...head, ...zeros, ...tail].slice(0, 8);
  return String.fromCharCode(6, ...groups.map((group) => Number.parseInt(group, 16)));
}
