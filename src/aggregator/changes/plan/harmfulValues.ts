import { BlockList, isIP } from 'node:net';
import { groupBy } from '../../../base/groupBy.ts';
import { parsePropertyString } from '../../../base/propertyString.ts';
import { guestLabel } from '../../../contract/guestName.ts';
import type { PlanChange, PlanFinding, PlanVerdict } from '../../../contract/intent/plan.ts';
import { normalizeAddress } from '../../collect/details/guestAddressIndex.ts';
import { note, warning } from '../preflight/findings.ts';
import type { ClusterFacts } from '../probe/clusterFacts.ts';
import { harmfulValueMessages as messages } from './harmfulValueMessages.ts';

/** Warns about values that Proxmox accepts, but that break the guest or another one. */

/** Returns the known addresses of a cluster's guests. A guest that could not be read is absent. */
export type ReadAddresses = (
  cluster: string,
) => Promise<readonly { readonly vmid: number; readonly addresses: readonly string[] }[]>;

type Change = Pick<PlanVerdict, 'kind' | 'vmid' | 'name' | 'changes'>;

/** Below this, the installers and kernels of current systems do not boot. */
const minMemoryMib = { qemu: 128, lxc: 32, unknown: 0 } as const;

/** A static address that a change sets. */
interface StaticAddress {
  /** With its prefix length. */
  readonly cidr: string;
  readonly host: string;
  readonly gateway: string | undefined;
  /** Whether the device had another address before. */
  readonly isNew: boolean;
  /** Only one device needs a gateway, and IPv6 routers advertise themselves. */
  readonly needsGateway: boolean;
}

/** Returns the static addresses of a change whose address or gateway differs from before. */
function staticAddresses(changes: readonly PlanChange[]): StaticAddress[] {
  const devices = changes.filter(({ key }) => /^(?:ipconfig|net)\d+$/.test(key));
  const hasRoute = devices.some(({ after }) => /(?:^|,)(?:gw=|ip=dhcp)/.test(after ?? ''));
  return devices.flatMap(({ key, before, after }) => {
    const [old, next] = [parsePropertyString(before ?? '').pairs, parsePropertyString(after ?? '').pairs];
    return (['', '6'] as const).flatMap((version) => {
      const [cidr = '', gateway] = [next.get(`ip${version}`), next.get(`gw${version}`)];
      const [host = '', prefix = ''] = cidr.split('/');
      const [oldCidr, oldGateway] = [old.get(`ip${version}`), old.get(`gw${version}`)];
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
        isNew: oldCidr?.split('/')[0] !== host,
      };
    });
  });
}

function fieldOf({ kind }: Change): string {
  return kind === 'lxc' ? 'nics' : 'cloud_init.network';
}

/** Returns the warnings that depend only on the change itself. */
export function harmfulValueFindings(change: Change): PlanFinding[] {
  const size = Number.parseInt(change.changes.find(({ key }) => key === 'memory')?.after ?? '', 10);
  return [
    ...(size < minMemoryMib[change.kind]
      ? [warning('memory_too_small', messages.memoryTooSmall({ size }), 'memory_mib')]
      : []),
    ...staticAddresses(change.changes).flatMap((address) => subnetFindings(address, fieldOf(change))),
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

/** Returns each change's warnings about addresses that another guest has, or gets earlier in the plan. */
export async function addressConflicts(
  changes: readonly Change[],
  readGuests: () => Promise<ClusterFacts['guests']>,
  readAddresses: () => ReturnType<ReadAddresses>,
): Promise<PlanFinding[][]> {
  const hosts = changes.map((change) =>
    staticAddresses(change.changes).flatMap(({ host, isNew }) => (isNew ? host : [])),
  );
  if (hosts.every((list) => list.length === 0)) return [];
  const [guests, known] = await Promise.all([readGuests(), readAddresses()]);
  const readVmids = new Set(known.map(({ vmid }) => vmid));
  const count = [...guests.values()].filter(({ vmid, template }) => !template && !readVmids.has(vmid)).length;
  const owners = groupBy(
    known.flatMap(({ vmid, addresses }) =>
      addresses.map((address) => ({ address, guest: guests.get(vmid) })),
    ),
    ({ address }) => address,
  );
  const planned = new Map<string, Change>();
  return changes.map((change, index) =>
    (hosts[index] ?? []).flatMap((address) => {
      const field = fieldOf(change);
      const owner = owners
        .get(address)
        ?.find(({ guest }) => guest?.template === false && guest.vmid !== change.vmid)?.guest;
      const earlier = planned.get(address);
      planned.set(address, earlier ?? change);
      if (owner !== undefined)
        return warning('address_in_use', messages.addressInUse({ guest: guestLabel(owner), address }), field);
      if (earlier !== undefined)
        return warning(
          'address_in_use',
          messages.addressRepeated({ guest: guestLabel({ ...earlier, vmid: earlier.vmid ?? 0 }), address }),
          field,
        );
      return count === 0
        ? []
        : note('addresses_unchecked', messages.addressesUnchecked({ address, count }), field);
    }),
  );
}

/** Warns if a clone keeps a static address of its template, as every other clone then does. */
export function inheritedAddressFindings(
  template: Readonly<Record<string, string | undefined>>,
  overrides: object,
): PlanFinding[] {
  const inherited = Object.entries(template).flatMap(([key, after = null]) =>
    key in overrides ? [] : { key, before: null, after },
  );
  return staticAddresses(inherited).map(({ cidr }) =>
    warning('address_inherited', messages.addressInherited({ address: cidr }), 'template_vmid'),
  );
}
