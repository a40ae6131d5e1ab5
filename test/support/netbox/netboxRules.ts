import { Refusal, type Row, type TableView } from './netboxRow.ts';

/**
 * Validates a row against the cross-object constraints that were observed in a real NetBox. Returns the field errors,
 * or `null` if the row is valid.
 */
export function checkRules(path: string, row: Row, before: Row | null, tables: TableView): Row | null {
  const others = tables.all(path).filter((other) => other.id !== row.id);
  const isTwice = (...fields: string[]): boolean =>
    others.some((other) => fields.every((field) => same(other[field], row[field])));
  switch (path) {
    case '/virtualization/clusters/':
      // NetBox does not validate this before saving, so the database rejects it.
      if (row.scope_id !== null && isTwice('name', 'scope_id'))
        throw new Refusal(500, {
          error: 'duplicate key value violates unique constraint "virtualization_cluster_unique__site_name"',
          exception: 'IntegrityError',
          netbox_version: tables.release,
          python_version: '3.12.1',
        });
      return null;
    case '/dcim/devices/':
      return (
        deviceRules(row, tables) ??
        primaryRules(row, before, 'dcim.interface', 'device', tables) ??
        (isTwice('name', 'site') ? all('Device name must be unique per site.') : null)
      );
    case '/virtualization/virtual-machines/':
      return (
        machineRules(row, tables) ??
        primaryRules(row, before, 'virtualization.vminterface', 'virtual_machine', tables) ??
        (isTwice('name', 'cluster', 'tenant')
          ? all('Virtual machine name must be unique per cluster and tenant.')
          : null)
      );
    case '/virtualization/interfaces/':
      return isTwice('name', 'virtual_machine')
        ? all('Interface with this Virtual machine and Name already exists.')
        : row.primary_mac_address != null &&
            !isAssigned(tables, '/dcim/mac-addresses/', row.primary_mac_address, row.id)
          ? { primary_mac_address: [`MAC address is not assigned to this interface`] }
          : vlanRules(row, tables.get('/virtualization/virtual-machines/', row.virtual_machine), tables);
    case '/dcim/interfaces/':
      return isTwice('name', 'device')
        ? all('Interface with this Device and Name already exists.')
        : vlanRules(row, tables.get('/dcim/devices/', row.device), tables);
    case '/virtualization/virtual-disks/':
      return isTwice('name', 'virtual_machine')
        ? all('Virtual disk with this Virtual machine and Name already exists.')
        : null;
    case '/ipam/ip-addresses/':
      return addressRules(row, before, others, tables);
    case '/ipam/vlans/':
    case '/ipam/vrfs/':
    case '/ipam/services/':
    case '/dcim/mac-addresses/':
      return null;
    case '/extras/custom-fields/':
      return isTwice('name') ? { name: ['custom field with this name already exists.'] } : null;
    case '/plugins/proxbox/storage/':
      return isTwice('name', 'cluster') ? all('The fields cluster, name must make a unique set.') : null;
    case '/plugins/proxbox/vm-cloudinit/':
      return isTwice('virtual_machine') ? { virtual_machine: ['It has a record already.'] } : null;
    case '/plugins/proxbox/sync-state/virtual-disks/':
    case '/plugins/proxbox/sync-state/vm-interfaces/':
      if (isTwice('virtual_disk', 'vm_interface'))
        throw new Refusal(409, { detail: 'It has a record already.' });
      return null;
    case '/plugins/proxbox/guest-vm-interfaces/':
      if (row.vm_interface !== null && isTwice('vm_interface'))
        return { vm_interface: ['Another one names it.'] };
      return isTwice('name', 'virtual_machine') ? all('The machine has one of that name.') : null;
    case '/plugins/proxbox/guest-vm-interface-addresses/':
      return isTwice('guest_interface', 'ip_address')
        ? { ip_address: ['It is linked already.'] }
        : linkRules(row, tables);
    default:
      if ('slug' in row && isTwice('slug')) return { slug: ['An object with this slug already exists.'] };
      return 'name' in row && isTwice('name') ? { name: ['An object with this name already exists.'] } : null;
  }
}

function deviceRules(row: Row, tables: TableView): Row | null {
  const cluster = tables.get('/virtualization/clusters/', row.cluster);
  return cluster !== undefined && cluster.scope_id !== null && cluster.scope_id !== row.site
    ? { cluster: [`The assigned cluster belongs to a different site`] }
    : null;
}

function machineRules(row: Row, tables: TableView): Row | null {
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
function linkRules(link: Row, tables: TableView): Row | null {
  const inside = tables.get('/plugins/proxbox/guest-vm-interfaces/', link.guest_interface);
  const address = tables.get('/ipam/ip-addresses/', link.ip_address);
  const card = tables.get('/virtualization/interfaces/', address?.assigned_object_id);
  const isThere =
    card?.virtual_machine === inside?.virtual_machine && [null, card?.id].includes(inside?.vm_interface);
  return isThere ? null : { ip_address: ['It is on another interface.'] };
}

function vlanRules(card: Row, owner: Row | undefined, tables: TableView): Row | null {
  const vlan = tables.get('/ipam/vlans/', card.untagged_vlan);
  if (vlan === undefined) return null;
  if (card.mode === null) return { untagged_vlan: ['An interface without a mode has no VLAN.'] };
  return vlan.site === null || vlan.site === owner?.site
    ? null
    : { untagged_vlan: ['The VLAN is of another site.'] };
}

/** A primary address has to be on an interface of its owner. */
function primaryRules(
  row: Row,
  _before: Row | null,
  type: string,
  ownerField: string,
  tables: TableView,
): Row | null {
  const cards = type === 'dcim.interface' ? '/dcim/interfaces/' : '/virtualization/interfaces/';
  for (const field of ['primary_ip4', 'primary_ip6']) {
    const address = tables.get('/ipam/ip-addresses/', row[field]);
    if (address === undefined) continue;
    const card = tables.get(cards, address.assigned_object_id);
    if (address.assigned_object_type !== type || card?.[ownerField] !== row.id)
      return {
        [field]: [`The specified IP address (${address.address}) is not assigned to this ${ownerField}.`],
      };
  }
  return null;
}

function addressRules(row: Row, before: Row | null, others: readonly Row[], tables: TableView): Row | null {
  const host = (address: unknown): string => String(address).split('/')[0] ?? '';
  const twin = others.find((other) => host(other.address) === host(row.address) && other.vrf === row.vrf);
  const isUnique =
    row.vrf === null
      ? tables.enforcesGlobalUnique
      : tables.get('/ipam/vrfs/', row.vrf)?.enforce_unique !== false;
  if (twin !== undefined && isUnique)
    return { address: [`Duplicate IP address found in global table: ${twin.address}`] };
  if (!/^(?:[\w-]+(?:\.[\w-]+)*)?$/.test(String(row.dns_name)))
    return {
      dns_name: [
        'Only alphanumeric characters, asterisks, hyphens, periods, and underscores are allowed in DNS names',
      ],
    };
  const isMoved = before !== null && before.assigned_object_id !== row.assigned_object_id;
  const owners = [...tables.all('/virtualization/virtual-machines/'), ...tables.all('/dcim/devices/')];
  const card = tables.get('/virtualization/interfaces/', row.assigned_object_id);
  const holder = owners.find((owner) => owner.primary_ip4 === row.id || owner.primary_ip6 === row.id);
  return isMoved && holder !== undefined && card?.virtual_machine !== holder.id
    ? all('Cannot reassign IP address while it is designated as the primary IP for the parent object')
    : null;
}

function isAssigned(tables: TableView, path: string, id: unknown, owner: unknown): boolean {
  return tables.get(path, id)?.assigned_object_id === owner;
}

function same(a: unknown, b: unknown): boolean {
  return String(a).toLowerCase() === String(b).toLowerCase();
}

function all(text: string): Row {
  return { __all__: [text] };
}
