import { isIPv6 } from 'node:net';
import type { CloudInitPayload } from '../../../contract/intent/guestPayload.ts';

/** Builds `ipconfig0` from the separate network fields; `null` when they specify no address. */
export function ipConfigOf(network: NonNullable<CloudInitPayload['network']>): string | null {
  if (network.ipconfig0 !== undefined) return network.ipconfig0;
  const { ip, cidr } = network;
  const gateway = network.gw ?? network.gateway;
  const parts: string[] = [];
  if (ip !== undefined) {
    const prefix = String(cidr ?? '').replace(/^\//, '');
    const address = prefix === '' || ip.includes('/') ? ip : `${ip}/${prefix}`;
    parts.push(`${isV6(ip) ? 'ip6' : 'ip'}=${address}`);
  }
  if (gateway !== undefined) parts.push(`${isV6(gateway) ? 'gw6' : 'gw'}=${gateway}`);
  return parts.length === 0 ? null : parts.join(',');
}

function isV6(address: string): boolean {
  return isIPv6(address.split('/', 1)[0] ?? '');
}
