import { isIP } from 'node:net';
import { parsePropertyString } from '../../../../base/propertyString.ts';
import type { PlanChange } from '../../../../contract/intent/plan.ts';
import { normalizeAddress } from '../../../collect/details/guestAddressIndex.ts';

/** Finds the static IP addresses in network settings. */

/** A static address that a change sets. */
export interface StaticAddress {
  /** With its prefix length. */
  readonly cidr: string;
  readonly host: string;
  readonly gateway: string | undefined;
  /** Only one device needs a gateway, and IPv6 routers advertise themselves. */
  readonly needsGateway: boolean;
}

/** Returns the static addresses of a change whose address or gateway differs from before. */
export function staticAddresses(changes: readonly PlanChange[]): StaticAddress[] {
  const devices = changes.filter(({ key }) => /^(?:ipconfig|net)\d+$/.test(key));
  const hasRoute = devices.some(({ after }) => /(?:^|,)(?:gw=|ip=dhcp)/.test(after ?? ''));
  return devices.flatMap(({ key, before, after }) => {
    const old = parsePropertyString(before ?? '').pairs;
    const next = parsePropertyString(after ?? '').pairs;
    return (['', '6'] as const).flatMap((version) => {
      const cidr = next.get(`ip${version}`) ?? '';
      const gateway = next.get(`gw${version}`);
      const [host = '', prefix = ''] = cidr.split('/');
      const oldCidr = old.get(`ip${version}`);
      const oldGateway = old.get(`gw${version}`);
      const isValid =
        isIP(host) !== 0 &&
        !host.includes('%') &&
        /^\d+$/.test(prefix) &&
        Number(prefix) <= (isIP(host) === 4 ? 32 : 128);
      if (!isValid || (cidr === oldCidr && gateway === oldGateway)) return [];
      const needsGateway =
        version === '' &&
        !hasRoute &&
        (oldGateway !== undefined || (/\D0$/.test(key) && !oldCidr?.includes('/')));
      return {
        cidr,
        host: normalizeAddress(host),
        gateway,
        needsGateway,
      };
    });
  });
}

/** Returns the field of a document that holds a guest's IP addresses. */
export function addressField({ kind }: { readonly kind: string }): string {
  return kind === 'lxc' ? 'nics' : 'cloud_init.network';
}
