import { BlockList, isIP } from 'node:net';
import { isNicKey, isVolumeKey } from '../../../../base/deviceKeys.ts';
import { parsePropertyString } from '../../../../base/propertyString.ts';
import type { PlanChange } from '../../../../contract/intent/plan.ts';
import { normalizeAddress } from '../../../collect/details/guestAddressIndex.ts';
import { addressField, type StaticAddress, staticAddresses } from '../consequences/staticAddresses.ts';
import { type CheckedEntry, type CheckResult, warning } from '../findings/checkResult.ts';
import { harmfulValueMessages as messages } from './harmfulValueMessages.ts';

/** Warns about values that Proxmox accepts, but that break the guest or another one. */

type Change = Pick<CheckedEntry, 'kind' | 'changes'>;

/** Below this, the installers and kernels of current systems do not boot. */
const minMemoryMib = { qemu: 128, lxc: 32, unknown: 0 } as const;

/** The lowest limits, in Proxmox's units, with which a system still responds. 0 means no limit. */
const guestLimits: Readonly<Record<string, { readonly field: string; readonly min: number }>> = {
  balloon: { field: 'balloon_mib', min: minMemoryMib.qemu },
  cpulimit: { field: 'cpu_limit', min: 0.1 },
  cpuunits: { field: 'cpu_units', min: 5 },
};
const minDeviceLimits: Readonly<Record<string, number>> = {
  iops: 20,
  mbps: 2,
  bps: 2 * 1024 ** 2,
  rate: 0.1,
};

/** Returns the warnings that depend only on the change itself. */
export function harmfulValueFindings(change: Change): CheckResult[] {
  const size = Number.parseInt(change.changes.find(({ key }) => key === 'memory')?.after ?? '', 10);
  return [
    ...(size < minMemoryMib[change.kind]
      ? [warning('memory_too_small', messages.memoryTooSmall.finding({ size }), 'memory_mib')]
      : []),
    ...change.changes.flatMap(limitFindings),
    ...staticAddresses(change.changes).flatMap((address) => subnetFindings(address, addressField(change))),
  ];
}

function limitFindings({ key, before, after }: PlanChange): CheckResult[] {
  const check = (name: string, value: number, min: number, field: string): CheckResult[] =>
    value > 0 && value < min
      ? [warning('limit_too_low', messages.limitTooLow.finding({ name, value: String(value) }), field)]
      : [];
  const limit = guestLimits[key];
  if (limit !== undefined) return check(limit.field, Number(after), limit.min, limit.field);
  if (!isNicKey(key) && !isVolumeKey(key)) return [];
  const old = parsePropertyString(before ?? '').pairs;
  return [...parsePropertyString(after ?? '').pairs].flatMap(([option, value]) => {
    const min = minDeviceLimits[option.replace(/_(?:rd|wr)$/, '')];
    if (min === undefined || old.get(option) === value) return [];
    return check(`${key}.${option}`, Number(value), min, isNicKey(key) ? 'nics' : 'disks');
  });
}

function subnetFindings(
  { cidr: address, host, gateway, needsGateway }: StaticAddress,
  field: string,
): CheckResult[] {
  const findings: CheckResult[] = [];
  const prefix = Number(address.split('/')[1]);
  const isV4 = isIP(host) === 4;
  const subnetSize = 2 ** (32 - prefix);
  const position = host.split('.').reduce((sum, octet) => sum * 256 + Number(octet), 0) % subnetSize;
  if (isV4 && prefix < 31 && (position === 0 || position === subnetSize - 1))
    findings.push(warning('address_not_usable', messages.addressNotUsable.finding({ address }), field));
  if (gateway === undefined)
    return needsGateway
      ? [...findings, warning('gateway_missing', messages.gatewayMissing.finding({ address }), field)]
      : findings;
  if (!gateway.includes('%') && normalizeAddress(gateway) === host)
    findings.push(warning('gateway_not_usable', messages.gatewayIsOwnAddress.finding({ gateway }), field));
  // Hosting providers route a /32 through a gateway outside it, and IPv6 gateways are usually link-local.
  if (isV4 && prefix < 32 && isIP(gateway) === 4) {
    const subnet = new BlockList();
    subnet.addSubnet(host, prefix);
    if (!subnet.check(gateway))
      findings.push(
        warning('gateway_not_usable', messages.gatewayOutsideSubnet.finding({ gateway, address }), field),
      );
  }
  return findings;
}
