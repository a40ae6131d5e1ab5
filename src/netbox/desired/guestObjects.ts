import { plainText } from '../../base/text.ts';
import type { Guest } from '../../contract/model/guests/guest.ts';
import { defaultGuestName } from '../nameResolver.ts';
import { netboxFindingMessages } from '../netboxFindingMessages.ts';
import type { NetBoxSettings } from '../settings.ts';
import type { GuestDisk, GuestNic, GuestParts, ReadFailure } from '../source.ts';
import { addAddress, configuredVrf, dnsNameOf, hostOf } from './addressObjects.ts';
import type { DesiredCluster } from './clusterObjects.ts';
import {
  authoritativeField,
  createOnlyField,
  type DesiredField,
  type DesiredObjects,
  fillIfEmptyField,
  type Identity,
  overwritableField,
  ownedUntilEditedField,
  type Ref,
} from './desired.ts';
import { notesOf, placeholderDescription } from './notes.ts';
import { platformOf } from './platforms.ts';
import { type SharedObjects, syncTag, vmidField } from './sharedObjects.ts';
import { addVlan } from './vlanObjects.ts';

/** Builds the NetBox objects that should exist for a Proxmox guest. */

/** Adds the desired VM of a guest with its disks, interfaces and addresses. Returns a reference to the VM. */
export function addGuest(
  guest: Guest,
  parts: GuestParts | ReadFailure | undefined,
  desiredCluster: DesiredCluster,
  objects: DesiredObjects,
  shared: SharedObjects,
  settings: NetBoxSettings,
): Ref | null {
  const { kind } = guest;
  const loadedParts = parts === undefined || 'readError' in parts ? null : parts;
  const configuredName = loadedParts?.name ?? guest.name;
  const name = configuredName ?? defaultGuestName(guest.vmid);
  if (kind === 'unknown') {
    objects.addNote(guest.cluster, name, netboxFindingMessages.unknownGuestType.message());
    return null;
  }
  const { overwrite } = settings;
  const id = `${guest.cluster}/${guest.vmid}`;
  const key = `vm:${id}`;
  if (parts !== undefined && 'readError' in parts)
    objects.addProblem(
      guest.cluster,
      name,
      netboxFindingMessages.guestConfigUnreadable.message({ reason: parts.readError }),
    );
  const device = guest.node === null ? undefined : desiredCluster.devices.get(guest.node);
  const platform = platformOf(loadedParts?.osType ?? null);
  const proxmoxTags = overwrite.vm_proxmox_tags ? guest.tags : [];
  const tagKeys = proxmoxTags.map((tag) => {
    const { ref } = shared.tag(tag);
    const other = objects.get(ref)?.label ?? tag;
    if (other.toLowerCase() !== tag.toLowerCase())
      objects.addNote(guest.cluster, name, netboxFindingMessages.tagsShareSlug.message({ tag, other }));
    return ref;
  });
  const endpoint = settings.endpoints?.get(guest.cluster);
  const role = endpoint?.nodeRoles.get(guest.node ?? '')?.[kind] ?? endpoint?.roles[kind] ?? null;
  return objects.add({
    kind: 'vm',
    key,
    cluster: guest.cluster,
    parent: desiredCluster.ref.ref,
    label: name,
    tags: [syncTag, ...new Set(tagKeys)],
    tagUpdatePolicy: overwrite.vm_tags ? 'always' : 'once',
    omitsProxmoxTags: !overwrite.vm_proxmox_tags,
    sourceInfo: { id, name: configuredName ?? '' },
    identity:
      loadedParts === null
        ? null
        : { ...identityOf(loadedParts.nics), uuid: loadedParts.uuid ?? null, isContainer: kind === 'lxc' },
    customFields: { [vmidField]: guest.vmid },
    completeKinds:
      loadedParts === null ? [] : loadedParts.disks === null ? ['vmInterface'] : ['vmInterface', 'disk'],
    fields: {
      name: authoritativeField(name),
      cluster: authoritativeField(desiredCluster.ref),
      ...desiredCluster.tenantField,
      ...(device === undefined ? {} : { device: authoritativeField(device) }),
      status: statusOf(guest),
      ...typeAndRole(kind, role, shared, settings),
      ...positiveField('vcpus', guest.maxCpu),
      ...positiveField('memory', guest.maxMemoryBytes === null ? null : megabytes(guest.maxMemoryBytes)),
      ...(platform === null
        ? {}
        : { platform: overwritableField(overwrite.vm_platform, shared.platform(platform)) }),
      ...(loadedParts === null ? {} : configFields(guest, loadedParts, overwrite.vm_description)),
      ...(loadedParts === null
        ? {}
        : addParts({ guest, name, key, desiredCluster, parts: loadedParts }, objects, settings)),
    },
  });
}

function identityOf(nics: readonly GuestNic[]): Identity {
  return {
    macs: nics.flatMap(({ mac }) => mac ?? []),
    hosts: nics.flatMap(({ addresses }) => addresses ?? []).map(hostOf),
  };
}

/**
 * Returns the VM's type and role. In NetBox versions with VM types, the role belongs to the user, and the plugin's
 * default applies only if the user chose none.
 *
 * @param role ID of the default role
 */
function typeAndRole(
  kind: 'qemu' | 'lxc',
  role: number | null,
  shared: SharedObjects,
  { overwrite, hasVmTypes }: NetBoxSettings,
): Record<string, DesiredField> {
  if (!hasVmTypes) return { role: overwritableField(overwrite.vm_role, role ?? shared.guestRole(kind)) };
  return {
    virtual_machine_type: overwritableField(overwrite.vm_type, shared.vmType(kind)),
    ...(role === null
      ? {}
      : { role: overwrite.vm_role === false ? createOnlyField(role) : ownedUntilEditedField(role) }),
  };
}

/** Maps a guest's status to `active` or `offline`. An unknown status leaves the value in NetBox unchanged. */
function statusOf({ status }: Guest): DesiredField {
  if (status === 'running') return authoritativeField('active');
  return status === null || status === 'unknown' ? createOnlyField('offline') : authoritativeField('offline');
}

function positiveField(name: string, value: number | null): Record<string, DesiredField> {
  return value === null || value <= 0 ? {} : { [name]: authoritativeField(value) };
}

function megabytes(bytes: number): number {
  return Math.ceil(bytes / 1_048_576);
}

function configFields(
  guest: Guest,
  parts: GuestParts,
  shouldOverwrite: boolean | undefined,
): Record<string, DesiredField> {
  const { title, fullText } = notesOf(parts.notes);
  return {
    start_on_boot: authoritativeField(parts.startsOnBoot ? 'on' : 'off'),
    description: overwritableField(
      shouldOverwrite,
      title === '' ? placeholderDescription(guest.node) : title,
    ),
    comments:
      shouldOverwrite !== false || fullText === null
        ? ownedUntilEditedField(fullText ?? '')
        : createOnlyField(fullText),
  };
}

interface GuestWithParts {
  readonly guest: Guest;
  readonly name: string;
  readonly key: string;
  readonly desiredCluster: DesiredCluster;
  readonly parts: GuestParts;
}

/** Adds a guest's disks, interfaces and addresses. Returns the VM's primary address fields. */
function addParts(
  guestWithParts: GuestWithParts,
  objects: DesiredObjects,
  settings: NetBoxSettings,
): Record<string, DesiredField> {
  const { overwrite } = settings;
  const { guest, name, key, parts } = guestWithParts;
  const common = { cluster: guest.cluster, parent: key, tags: [syncTag] };
  if (parts.disks === null)
    objects.addProblem(guest.cluster, name, netboxFindingMessages.disksUnparsable.message());
  for (const disk of parts.disks ?? [])
    objects.add({
      ...common,
      kind: 'disk',
      key: `disk:${guest.cluster}/${guest.vmid}/${disk.key}`,
      label: `${name} ${disk.key}`,
      fields: {
        virtual_machine: authoritativeField({ ref: key }),
        name: createOnlyField(disk.key),
        size: authoritativeField(megabytes(disk.sizeBytes)),
        description: ownedUntilEditedField(descriptionOf(disk)),
      },
    });
  const hostName = parts.hostName === null ? null : dnsNameOf(parts.hostName);
  if (parts.hostName !== null && hostName === null)
    objects.addNote(
      guest.cluster,
      name,
      netboxFindingMessages.invalidHostName.message({ hostName: plainText(parts.hostName, 80) }),
    );
  reportOtherAddresses(guestWithParts, objects);
  const addresses = parts.nics.flatMap((nic) => {
    const owner = addNic(nic, guestWithParts, objects, overwrite.vm_interface_tags);
    return (nic.addresses ?? [])
      .filter((address) => !objects.isExcluded(address))
      .map((address) =>
        addAddress(objects, {
          address,
          owner,
          ownerType: 'virtualization.vminterface',
          cluster: guest.cluster,
          label: `${address} on ${name}`,
          dnsName: hostName,
          overwrite,
          vrfName: configuredVrf(settings, guest.cluster, nic.vlan),
        }),
      );
  });
  const primary = (field: string, isV6: boolean): Record<string, DesiredField> => {
    const [first, ...fallbacks] = addresses.filter((address) => address.isV6 === isV6).map(({ ref }) => ref);
    return first === undefined ? {} : { [field]: { ...fillIfEmptyField(first), fallbacks } };
  };
  return { ...primary('primary_ip4', false), ...primary('primary_ip6', true) };
}

/** Reports the addresses that have no interface in NetBox, such as those of VRRP interfaces and tunnels. */
function reportOtherAddresses({ guest, name, parts }: GuestWithParts, objects: DesiredObjects): void {
  const synced = new Set(identityOf(parts.nics).hosts);
  const owners = (parts.otherInterfaces ?? []).flatMap((nic) =>
    nic.addresses
      .filter((address) => !objects.isExcluded(address) && !synced.has(hostOf(address)))
      .map(() => nic.name),
  );
  if (owners.length === 0) return;
  const interfaces = plainText([...new Set(owners)].join(', '), 80);
  objects.addNote(
    guest.cluster,
    name,
    netboxFindingMessages.addressesWithoutNic.message({ count: owners.length, interfaces }),
  );
}

function descriptionOf({ storage, format }: GuestDisk): string {
  return [
    ...(storage === null ? [] : [`Storage: ${storage}`]),
    ...(format === null ? [] : [`Format: ${format}`]),
  ].join(' | ');
}

/** Adds an interface and its MAC address, which is a separate object in NetBox. */
function addNic(
  nic: GuestNic,
  { guest, name, key, desiredCluster }: GuestWithParts,
  objects: DesiredObjects,
  overwritesTags: boolean,
): Ref {
  const id = `${guest.cluster}/${guest.vmid}/${nic.name}`;
  const ref = { ref: `vmInterface:${id}` };
  const mac =
    nic.mac === null
      ? null
      : objects.add({
          kind: 'macAddress',
          key: `macAddress:${id}`,
          cluster: guest.cluster,
          parent: ref.ref,
          label: `${nic.mac} on ${name} ${nic.name}`,
          tags: [syncTag],
          tagUpdatePolicy: 'once',
          fields: {
            mac_address: authoritativeField(nic.mac),
            assigned_object_type: authoritativeField('virtualization.vminterface'),
            assigned_object_id: authoritativeField(ref),
          },
        });
  return objects.add({
    kind: 'vmInterface',
    key: ref.ref,
    cluster: guest.cluster,
    parent: key,
    label: `${name} ${nic.name}`,
    identity: identityOf([nic]),
    tags: [syncTag],
    tagUpdatePolicy: overwritesTags ? 'always' : 'once',
    fields: {
      virtual_machine: authoritativeField({ ref: key }),
      name: createOnlyField(nic.name.slice(0, 64)),
      enabled: authoritativeField(nic.enabled),
      ...addVlan(nic.vlan, desiredCluster, objects),
      ...(mac === null ? {} : { primary_mac_address: authoritativeField(mac) }),
    },
  });
}
