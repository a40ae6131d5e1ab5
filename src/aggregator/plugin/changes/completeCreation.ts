import { isDiskKey, isNicKey } from '../../../base/deviceKeys.ts';
import type { GuestKind } from '../../../contract/intent/guestPayload.ts';
import { reasonCodes } from '../../../contract/intent/reasonCodes.ts';
import { hostOf } from '../../../netbox/desired/addressObjects.ts';
import { configuredCpus } from '../../changes/checks/settings/netBoxFields.ts';
import { mbToGib } from '../../changes/checks/settings/normalizeNetBoxDiff.ts';
import { ChangeRejectedError } from '../../changes/facts/changeRejectedError.ts';
import { branchChangeMessages } from './branchChangeMessages.ts';
import { type NetBoxVm, startsOnBoot } from './netboxVms.ts';
import type { Payload } from './pluginPayload.ts';
import type { NetBoxDisk, NetBoxInterface, VmParts } from './vmParts.ts';

/** Completes the NetBox plugin's request to create a guest with its node, disks and interfaces. */

/** A payload completed from NetBox, with warnings about values that will not be applied. */
interface CompletedPayload {
  readonly payload: Payload;
  readonly warnings: readonly string[];
}

/** The bridge that Proxmox's installer creates. */
const defaultBridge = 'vmbr0';

/**
 * Adds the node, start at boot, disks, network interfaces and addresses of a new guest from NetBox.
 *
 * @param nodes names of the cluster's nodes
 * @param template the configuration of the template, for a clone
 * @throws ChangeRejectedError when NetBox does not determine the node
 */
export function completeCreation(
  provided: Readonly<Payload>,
  { vm, kind, parts }: { readonly vm: NetBoxVm; readonly kind: GuestKind; readonly parts: VmParts },
  nodes: readonly string[],
  template: Readonly<Record<string, string>> = {},
): CompletedPayload {
  const warnings: string[] = [];
  const isClone = provided.template_vmid !== undefined;
  const payload: Payload = { ...provided, node: provided.node ?? resolveTargetNode(vm, nodes) };
  if (provided.disk_gb === undefined)
    Object.assign(payload, buildDiskFields(provided, vm, kind, parts.disks, warnings));
  if (
    isClone &&
    parts.interfaces.some((nic) => (nic.untagged_vlan ?? nic.primary_mac_address ?? nic.bridge) !== null)
  )
    warnings.push(branchChangeMessages.cloneInterfaces());
  if (!isClone && parts.interfaces.length > 0) payload.nics = buildNics(vm, kind, parts.interfaces);
  if (!isClone && parts.interfaces.length === 0) warnings.push(branchChangeMessages.noInterfaces());
  payload.onboot ??= startsOnBoot(vm);
  if (isClone && typeof provided.cores === 'number') {
    // NetBox has the total, but Proxmox multiplies the cores by the template's sockets.
    const desired = provided.cores;
    payload.cores = Math.ceil(Math.max(desired, Number(template.vcpus ?? 0)) / Number(template.sockets ?? 1));
    const actual = configuredCpus(kind, { ...template, cores: String(payload.cores) }) ?? desired;
    if (actual !== desired) warnings.push(branchChangeMessages.cloneCpus({ actual, desired }));
  }
  if (vm.status === 'active') warnings.push(branchChangeMessages.statusNotApplied());
  warnings.push(...addressWarnings(payload, kind, parts.interfaces));
  return { payload, warnings };
}

function addressWarnings(
  payload: Readonly<Payload>,
  kind: GuestKind,
  nics: readonly NetBoxInterface[],
): string[] {
  const settings = kind === 'lxc' ? payload.nics : payload.cloud_init;
  const configured = JSON.stringify(settings ?? '')
    .toLowerCase()
    .split(/["=,/]/);
  const addresses = nics.flatMap((nic) => nic.addresses.map(({ address }) => address));
  const missing = addresses.filter((address) => !configured.includes(hostOf(address)));
  return [
    ...(missing.length > 0
      ? [branchChangeMessages.addressesNotApplied({ addresses: missing.join(', ') })]
      : []),
    ...(kind === 'lxc' && missing.length < addresses.length ? [branchChangeMessages.noGateway()] : []),
  ];
}

/** A container's interface takes one address of each family. The primary address is preferred. */
function addressOptions(vm: NetBoxVm, addresses: NetBoxInterface['addresses']): Payload {
  const options: Payload = {};
  for (const { id, address } of addresses) {
    const option = address.includes(':') ? 'ip6' : 'ip';
    if (options[option] === undefined || id === vm.primary_ip4 || id === vm.primary_ip6)
      options[option] = address;
  }
  return options;
}

function resolveTargetNode({ name, device }: NetBoxVm, nodes: readonly string[]): string {
  const host = device?.name?.split('.', 1)[0]?.toLowerCase();
  const node = nodes.length === 1 ? nodes[0] : nodes.find((candidate) => candidate.toLowerCase() === host);
  if (node !== undefined) return node;
  throw new ChangeRejectedError(422, 'node_missing', branchChangeMessages.nodeRequired({ vm: name }));
}

/** Returns the payload's disk fields. Despite its name, the plugin's `disk_gb` is in MB. */
function buildDiskFields(
  provided: Readonly<Payload>,
  vm: NetBoxVm,
  kind: GuestKind,
  disks: readonly NetBoxDisk[],
  warnings: string[],
): Payload {
  const [first, second] = disks;
  if (kind === 'lxc') {
    const root = disks.find(({ name }) => name === 'rootfs') ?? first;
    if (second !== undefined) warnings.push(branchChangeMessages.rootDiskOnly());
    return provided.rootfs === undefined ? { disk_gb: root?.size ?? vm.disk } : {};
  }
  const isClone = provided.template_vmid !== undefined;
  if (first === undefined) {
    if (vm.disk === null && !isClone) warnings.push(branchChangeMessages.noDisks());
    return { disk_gb: vm.disk };
  }
  const invalidDiskNames = disks.filter(({ name }) => !isDiskKey(kind, name)).map(({ name }) => name);
  if (isClone && invalidDiskNames.length > 0 && second !== undefined)
    throw new ChangeRejectedError(
      422,
      reasonCodes.diskAmbiguous,
      branchChangeMessages.cloneDiskNames({ vm: vm.name }),
    );
  if (invalidDiskNames.length > 0)
    warnings.push(branchChangeMessages.renameDisks({ disks: invalidDiskNames.join(', ') }));
  if (isClone && invalidDiskNames.length > 0) return { disk_gb: first.size };
  const keys = diskKeys(disks);
  return { disks: disks.map(({ size }, index) => ({ key: keys[index], size_gib: mbToGib(size) })) };
}

function buildNics(vm: NetBoxVm, kind: GuestKind, nics: readonly NetBoxInterface[]): Payload[] {
  const keys = nicKeys(nics);
  return nics.map(
    ({ name, enabled, bridge, addresses, untagged_vlan: vlan, primary_mac_address: mac }, index) => ({
      key: keys[index],
      ...(kind === 'lxc' ? { name, ...addressOptions(vm, addresses) } : {}),
      bridge: bridge ?? defaultBridge,
      ...(vlan === null ? {} : { tag: vlan.vid }),
      ...(mac === null ? {} : { [kind === 'lxc' ? 'hwaddr' : 'macaddr']: mac.mac_address }),
      ...(enabled ? {} : { link_down: true }),
    }),
  );
}

/** Returns the configuration keys that the disks of a new VM get. */
export function diskKeys(disks: readonly NetBoxDisk[]): string[] {
  return assignConfigKeys(disks, 'scsi', (name) => isDiskKey('qemu', name));
}

/** Returns the configuration keys that the interfaces of a new guest get. */
export function nicKeys(nics: readonly NetBoxInterface[]): string[] {
  return assignConfigKeys(nics, 'net', isNicKey);
}

/** Keeps the names that are Proxmox keys, and gives the others the lowest free keys with this prefix. */
function assignConfigKeys(
  items: readonly { readonly name: string }[],
  prefix: string,
  isKey: (name: string) => boolean,
): string[] {
  const taken = new Set(items.map(({ name }) => name));
  let next = 0;
  return items.map(({ name }) => {
    if (isKey(name)) return name;
    while (taken.has(`${prefix}${next}`)) next += 1;
    taken.add(`${prefix}${next}`);
    return `${prefix}${next}`;
  });
}
