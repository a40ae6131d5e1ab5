import { NetBoxApiError, type Row, type TableView } from './netboxRow.ts';

/**
 * Validates a row against the cross-object constraints that were observed in a real NetBox. Returns the field errors,
 * or `null` if the row is valid.
 */
export function checkRules(path: string, row: Row, before: Row | null, tables: TableView): Row | null {
  const others = tables.all(path).filter((other) => other.id !== row.id);
  const isDuplicate = (...fields: string[]): boolean =>
    others.some((other) => fields.every((field) => equalsIgnoreCase(other[field], row[field])));
  switch (path) {
    case '/virtualization/clusters/':
      // NetBox does not validate this before saving, so the database rejects it.
      if (row.scope_id !== null && isDuplicate('name', 'scope_id'))
        throw new NetBoxApiError(500, {
          error: 'duplicate key value violates unique constraint "virtualization_cluster_unique__site_name"',
          exception: 'IntegrityError',
          netbox_version: tables.release,
          python_version: '3.12.1',
        });
      return null;
    case '/dcim/devices/':
      return (
        validateDevice(row, tables) ??
        validatePrimaryIps(row, before, 'dcim.interface', 'device', tables) ??
        (isDuplicate('name', 'site') ? nonFieldError('Device name must be unique per site.') : null)
      );
    case '/virtualization/virtual-machines/':
      return (
        validateVm(row, tables) ??
        validatePrimaryIps(row, before, 'virtualization.vminterface', 'virtual_machine', tables) ??
        (isDuplicate('name', 'cluster', 'tenant')
          ? nonFieldError('Virtual machine name must be unique per cluster and tenant.')
          : null)
      );
    case '/virtualization/interfaces/':
      return isDuplicate('name', 'virtual_machine')
        ? nonFieldError('Interface with this Virtual machine and Name already exists.')
        : row.primary_mac_address != null &&
            !isAssigned(tables, '/dcim/mac-addresses/', row.primary_mac_address, row.id)
          ? { primary_mac_address: [`MAC address is not assigned to this interface`] }
          : validateVlan(row, tables.get('/virtualization/virtual-machines/', row.virtual_machine), tables);
    case '/dcim/interfaces/':
      if (row.parent != null && row.type !== 'virtual')
        return { parent: ['Only virtual interfaces may be assigned to a parent interface.'] };
      return isDuplicate('name', 'device')
        ? nonFieldError('Interface with this Device and Name already exists.')
        : validateVlan(row, tables.get('/dcim/devices/', row.device), tables);
    case '/virtualization/virtual-disks/':
      return isDuplicate('name', 'virtual_machine')
        ? nonFieldError('Virtual disk with this Virtual machine and Name already exists.')
        : null;
    case '/ipam/ip-addresses/':
      return validateAddress(row, before, others, tables);
    case '/ipam/vlans/':
    case '/ipam/vrfs/':
    case '/ipam/services/':
    case '/extras/journal-entries/':
    case '/dcim/mac-addresses/':
      return null;
    case '/extras/custom-fields/':
      return isDuplicate('name') ? { name: ['custom field with this name already exists.'] } : null;
    case '/plugins/proxbox/proxmox-clusters/':
      if (tables.protectsClusterLinks && ![null, before?.netbox_cluster].includes(row.netbox_cluster))
        return { netbox_cluster: ['Only the action of the endpoint can set it.'] };
      return isDuplicate('name', 'endpoint') ? nonFieldError('The endpoint has one of that name.') : null;
    case '/plugins/proxbox/sync-state/clusters/':
      if (tables.protectsClusterLinks && row.proxmox_cluster !== (before?.proxmox_cluster ?? null))
        return { proxmox_cluster: ['Only the action of the endpoint can set it.'] };
      return isDuplicate('cluster') ? { cluster: ['It has a record already.'] } : null;
    case '/plugins/proxbox/storage/':
      return isDuplicate('name', 'cluster')
        ? nonFieldError('The fields cluster, name must make a unique set.')
        : null;
    case '/plugins/proxbox/vm-cloudinit/':
      return isDuplicate('virtual_machine') ? { virtual_machine: ['It has a record already.'] } : null;
    case '/plugins/proxbox/sync-state/virtual-disks/':
    case '/plugins/proxbox/sync-state/vm-interfaces/':
      if (isDuplicate('virtual_disk', 'vm_interface'))
        throw new NetBoxApiError(409, { detail: 'It has a record already.' });
      return null;
    case '/plugins/proxbox/guest-vm-interfaces/':
      if (row.vm_interface !== null && isDuplicate('vm_interface'))
        return { vm_interface: ['Another one names it.'] };
      return isDuplicate('name', 'virtual_machine')
        ? nonFieldError('The machine has one of that name.')
        : null;
    case '/plugins/proxbox/guest-vm-interface-addresses/':
      return isDuplicate('guest_interface', 'ip_address')
        ? { ip_address: ['It is linked already.'] }
        : validateAddressLink(row, tables);
    default:
      if ('slug' in row && isDuplicate('slug')) return { slug: ['An object with this slug already exists.'] };
      return 'name' in row && isDuplicate('name')
        ? { name: ['An object with this name already exists.'] }
        : null;
  }
}

function validateDevice(row: Row, tables: TableView): Row | null {
  const cluster = tables.get('/virtualization/clusters/', row.cluster);
  return cluster !== undefined && cluster.scope_id !== null && cluster.scope_id !== row.site
    ? { cluster: [`The assigned cluster belongs to a different site`] }
    : null;
}

function validateVm(row: Row, tables: TableView): Row | null {
  const cluster = tables.get('/virtualization/clusters/', row.cluster);
  const device = tables.get('/dcim/devices/', row.device);
  const sites = [cluster?.scope_id, device?.site].filter((site) => site != null);
  if (row.site !== null && sites.some((site) => site !== row.site))
    return { site: ['The selected cluster or device is not assigned to this site.'] };
  row.site ??= sites[0] ?? null;
  if (device !== undefined && device.cluster !== row.cluster)
    return {
      device: [`The selected device (${device.name}) is not assigned to this cluster (${cluster?.name}).`],
    };
  const disks = tables
    .all('/virtualization/virtual-disks/')
    .filter((disk) => disk.virtual_machine === row.id);
  const sum = disks.reduce((total, disk) => total + Number(disk.size), 0);
  return disks.length > 0 && row.disk !== null && row.disk !== sum
    ? {
        disk: [
          `The specified disk size (${row.disk}) must match the aggregate size of assigned virtual disks (${sum}).`,
        ],
      }
    : null;
}

/**
 * A guest interface's address must be assigned to the linked VM interface or, if there is none, to any interface of the
 * VM.
 */
function validateAddressLink(link: Row, tables: TableView): Row | null {
  const guestInterface = tables.get('/plugins/proxbox/guest-vm-interfaces/', link.guest_interface);
  const address = tables.get('/ipam/ip-addresses/', link.ip_address);
  const iface = tables.get('/virtualization/interfaces/', address?.assigned_object_id);
  const isOnInterface =
    iface?.virtual_machine === guestInterface?.virtual_machine &&
    [null, iface?.id].includes(guestInterface?.vm_interface);
  return isOnInterface ? null : { ip_address: ['It is on another interface.'] };
}

function validateVlan(iface: Row, owner: Row | undefined, tables: TableView): Row | null {
  const vlan = tables.get('/ipam/vlans/', iface.untagged_vlan);
  if (vlan === undefined) return null;
  if (iface.mode === null) return { untagged_vlan: ['An interface without a mode has no VLAN.'] };
  return vlan.site === null || vlan.site === owner?.site
    ? null
    : { untagged_vlan: ['The VLAN is of another site.'] };
}

/** A primary address has to be on an interface of its owner. */
function validatePrimaryIps(
  row: Row,
  _before: Row | null,
  type: string,
  ownerField: string,
  tables: TableView,
): Row | null {
  const interfacesPath = type === 'dcim.interface' ? '/dcim/interfaces/' : '/virtualization/interfaces/';
  for (const field of ['primary_ip4', 'primary_ip6']) {
    const address = tables.get('/ipam/ip-addresses/', row[field]);
    if (address === undefined) continue;
    const iface = tables.get(interfacesPath, address.assigned_object_id);
    if (address.assigned_object_type !== type || iface?.[ownerField] !== row.id)
      return {
        [field]: [`The specified IP address (${address.address}) is not assigned to this ${ownerField}.`],
      };
  }
  return null;
}

function validateAddress(
  row: Row,
  before: Row | null,
  others: readonly Row[],
  tables: TableView,
): Row | null {
  const host = (address: unknown): string => String(address).split('/')[0] ?? '';
  const duplicate = others.find(
    (other) => host(other.address) === host(row.address) && other.vrf === row.vrf,
  );
  const isUnique =
    row.vrf === null
      ? tables.enforcesGlobalUnique
      : tables.get('/ipam/vrfs/', row.vrf)?.enforce_unique !== false;
  if (duplicate !== undefined && isUnique)
    return { address: [`Duplicate IP address found in global table: ${duplicate.address}`] };
  if (!/^(?:[\w-]+(?:\.[\w-]+)*)?$/.test(String(row.dns_name)))
    return {
      dns_name: [
        'Only alphanumeric characters, asterisks, hyphens, periods, and underscores are allowed in DNS names',
      ],
    };
  const isMoved = before !== null && before.assigned_object_id !== row.assigned_object_id;
  const owners = [...tables.all('/virtualization/virtual-machines/'), ...tables.all('/dcim/devices/')];
  const ownerId =
    row.assigned_object_type === 'dcim.interface'
      ? tables.get('/dcim/interfaces/', row.assigned_object_id)?.device
      : tables.get('/virtualization/interfaces/', row.assigned_object_id)?.virtual_machine;
  const primaryOwner = owners.find((owner) => owner.primary_ip4 === row.id || owner.primary_ip6 === row.id);
  return isMoved && primaryOwner !== undefined && ownerId !== primaryOwner.id
    ? nonFieldError(
        'Cannot reassign IP address while it is designated as the primary IP for the parent object',
      )
    : null;
}

function isAssigned(tables: TableView, path: string, id: unknown, owner: unknown): boolean {
  return tables.get(path, id)?.assigned_object_id === owner;
}

function equalsIgnoreCase(a: unknown, b: unknown): boolean {
  return String(a).toLowerCase() === String(b).toLowerCase();
}

function nonFieldError(text: string): Row {
  return { __all__: [text] };
}
