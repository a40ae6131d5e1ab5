import { BlockList, isIP } from 'node:net';
import type { PlanFinding, PlanVerdict } from '../../../contract/intent/plan.ts';
import { normalizeAddress } from '../../collect/details/guestAddressIndex.ts';
import { addressField, type StaticAddress, staticAddresses } from '../consequences/staticAddresses.ts';
import { warning } from '../preflight/findings.ts';
import { harmfulValueMessages as messages } from './harmfulValueMessages.ts';

/** Warns about values that Proxmox accepts, but that break the guest or another one. */

type Change = Pick<PlanVerdict, 'kind' | 'changes'>;

/** Below this, the installers and kernels of current systems do not boot. */
const minMemoryMib = { qemu: 128, lxc: 32, unknown: 0 } as const;

/** Returns the warnings that depend only on the change itself. */
export function harmfulValueFindings(change: Change): PlanFinding[] {
  const size = Number.parseInt(change.changes.find(({ key }) => key === 'memory')?.after ?? '', 10);
  return [
    ...(size < minMemoryMib[change.kind]
      ? [warning('memory_too_small', messages.memoryTooSmall({ size }), 'memory_mib')]
      : []),
    ...staticAddresses(change.changes).flatMap((address) => subnetFindings(address, addressField(change))),
  ];
}

function subnetFindings(
  { cidr: address, host, gateway, needsGateway }: StaticAddress,
  field: string,
): PlanFinding[] {
  const findings: PlanFinding[] = [];
  const prefix = Number(address.split('/')[1]);
  const isV4 = isIP(host) === 4;
  const subnetSize = 2 ** (32 - prefix);
  const position = host.split('.').reduce((sum, octet) => sum * 256 + Number(octet), 0) % subnetSize;
  if (isV4 && prefix < 31 && (position === 0 || position === subnetSize - 1))
    findings.push(warning('address_not_usable', messages.addressNotUsable({ address }), field));
  if (gateway === undefined)
    return needsGateway
      ? [...findings, warning('gateway_missing', messages.gatewayMissing({ address }), field)]
      : findings;
  if (!gateway.includes('%') && normalizeAddress(gateway) === host)
    findings.push(warning('gateway_not_usable', messages.gatewayIsOwnAddress({ gateway }), field));
  // Hosting providers route a /32 through a gateway outside it, and IPv6 gateways are usually link-local.
  if (isV4 && prefix < 32 && isIP(gateway) === 4) {
    const subnet = new BlockList();
    subnet.addSubnet(host, prefix);
    if (!subnet.check(gateway))
      findings.push(
        warning('gateway_not_usable', messages.gatewayOutsideSubnet({ gateway, address }), field),
      );
  }
  return findings;
}
