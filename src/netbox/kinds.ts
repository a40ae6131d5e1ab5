/** Defines the kinds of NetBox object that the sync reads and writes. */

/** Describes one kind of NetBox object. */
export interface KindDefinition {
  /** Route below `/api`. */
  readonly path: string;
  /** Display name, such as `virtual machine`. */
  readonly displayName: string;
  /** The fields that are compared or used for matching. List requests ask only for these. */
  readonly readFields: readonly string[];
  /** The relations that NetBox requires for a new object. */
  readonly requiredFields?: readonly string[];
  /** True for a read-only kind that the token does not need permission to view. */
  readonly isOptional?: boolean;
  /** For a plugin record: the fields that identify it. */
  readonly keyFields?: readonly string[];
}

/**
 * The fields of a VM's sync state that an overwrite flag can protect. The plugin's buttons need the other fields to
 * find the guest.
 */
export const optionalGuestFields: readonly string[] = [
  'proxmox_vm_name',
  'proxmox_start_at_boot',
  'proxmox_qemu_agent',
  'proxmox_unprivileged_container',
  'proxmox_status',
  'proxmox_search_domain',
];

/** The fields of a node's interface that can contain user data, apart from its type. */
export const deviceInterfaceDetails: readonly string[] = [
  'description',
  'label',
  'owner',
  'mtu',
  'lag',
  'bridge',
  'parent',
  'vrf',
  'mode',
  'untagged_vlan',
  'tagged_vlans',
  'mac_addresses',
  'cable',
  'mark_connected',
  'mgmt_only',
  'module',
  'speed',
  'duplex',
  'wwn',
  'poe_mode',
  'vdcs',
  'vlan_translation_policy',
];

/** The synced kinds in write order, with referenced kinds first. Field names are those of NetBox's REST API. */
export const kindDefinitions = {
  tag: {
    path: '/extras/tags/',
    displayName: 'tag',
    readFields: ['name', 'slug', 'color', 'description', 'object_types'],
  },
  customField: {
    path: '/extras/custom-fields/',
    displayName: 'custom field',
    readFields: ['name', 'type', 'object_types', 'default'],
  },
  tenantGroup: { path: '/tenancy/tenant-groups/', displayName: 'tenant group', readFields: ['name', 'slug'] },
  tenant: {
    path: '/tenancy/tenants/',
    displayName: 'tenant',
    readFields: ['name', 'slug'],
    requiredFields: ['group'],
  },
  manufacturer: { path: '/dcim/manufacturers/', displayName: 'manufacturer', readFields: ['name', 'slug'] },
  deviceType: {
    path: '/dcim/device-types/',
    displayName: 'device type',
    readFields: ['model', 'slug'],
    requiredFields: ['manufacturer'],
  },
  role: { path: '/dcim/device-roles/', displayName: 'role', readFields: ['name', 'slug'] },
  site: { path: '/dcim/sites/', displayName: 'site', readFields: ['name', 'slug', 'region', 'group'] },
  platform: { path: '/dcim/platforms/', displayName: 'platform', readFields: ['name', 'slug', 'tags'] },
  clusterType: {
    path: '/virtualization/cluster-types/',
    displayName: 'cluster type',
    readFields: ['name', 'slug'],
  },
  vmType: {
    path: '/virtualization/virtual-machine-types/',
    displayName: 'VM type',
    readFields: ['name', 'slug'],
  },
  cluster: {
    path: '/virtualization/clusters/',
    displayName: 'cluster',
    readFields: [
      'name',
      'type',
      'status',
      'scope_type',
      'scope_id',
      'group',
      'tenant',
      'description',
      'tags',
      'custom_fields',
    ],
    requiredFields: ['type', 'scope_id'],
  },
  device: {
    path: '/dcim/devices/',
    displayName: 'device',
    readFields: [
      'name',
      'device_type',
      'role',
      'site',
      'tenant',
      'cluster',
      'status',
      'primary_ip4',
      'primary_ip6',
      'description',
      'tags',
      'custom_fields',
      'interface_count',
    ],
    requiredFields: ['device_type', 'role', 'site'],
  },
  // Never written. VLAN groups are read to determine the scope of their VLANs.
  vlanGroup: {
    path: '/ipam/vlan-groups/',
    displayName: 'VLAN group',
    readFields: ['name', 'scope_type', 'scope_id'],
  },
  vlan: {
    path: '/ipam/vlans/',
    displayName: 'VLAN',
    readFields: ['vid', 'name', 'site', 'group', 'tenant'],
    requiredFields: ['site'],
  },
  deviceInterface: {
    path: '/dcim/interfaces/',
    displayName: 'interface',
    readFields: [
      'device',
      'name',
      'type',
      'enabled',
      'count_ipaddresses',
      ...deviceInterfaceDetails,
      'tags',
      'custom_fields',
    ],
  },
  vm: {
    path: '/virtualization/virtual-machines/',
    displayName: 'virtual machine',
    readFields: [
      'name',
      'status',
      'site',
      'cluster',
      'device',
      'tenant',
      'virtual_machine_type',
      'role',
      'platform',
      'vcpus',
      'memory',
      'start_on_boot',
      'primary_ip4',
      'primary_ip6',
      'description',
      'comments',
      'tags',
      'custom_fields',
      'interface_count',
      'virtual_disk_count',
    ],
  },
  vmInterface: {
    path: '/virtualization/interfaces/',
    displayName: 'interface',
    readFields: [
      'virtual_machine',
      'name',
      'enabled',
      'primary_mac_address',
      'mac_addresses',
      'count_ipaddresses',
      'mode',
      'untagged_vlan',
      'tagged_vlans',
      'vlan_translation_policy',
      'vrf',
      'mtu',
      'parent',
      'bridge',
      'description',
      'owner',
      'tags',
      'custom_fields',
    ],
  },
  macAddress: {
    path: '/dcim/mac-addresses/',
    displayName: 'MAC address',
    readFields: ['mac_address', 'assigned_object_type', 'assigned_object_id', 'assigned_object'],
  },
  disk: {
    path: '/virtualization/virtual-disks/',
    displayName: 'disk',
    readFields: ['virtual_machine', 'name', 'size', 'description', 'owner', 'tags', 'custom_fields'],
  },
  vrf: { path: '/ipam/vrfs/', displayName: 'VRF', readFields: ['name', 'rd'], isOptional: true },
  prefix: {
    path: '/ipam/prefixes/',
    displayName: 'prefix',
    readFields: ['prefix', 'vrf', 'status'],
    isOptional: true,
  },
  ipRange: {
    path: '/ipam/ip-ranges/',
    displayName: 'IP range',
    readFields: ['start_address', 'end_address', 'vrf', 'mark_populated'],
    isOptional: true,
  },
  ipAddress: {
    path: '/ipam/ip-addresses/',
    displayName: 'IP address',
    readFields: [
      'address',
      'vrf',
      'status',
      'dns_name',
      'assigned_object_type',
      'assigned_object_id',
      'assigned_object',
      'description',
      'comments',
      'role',
      'tenant',
      'owner',
      'nat_inside',
      'nat_outside',
      'tags',
      'custom_fields',
    ],
  },
  pluginCluster: record('/proxmox-clusters/', 'cluster record', ['endpoint', 'name'], {
    readFields: ['netbox_cluster', 'mode', 'nodes_count', 'quorate'],
  }),
  clusterState: record('/sync-state/clusters/', 'cluster link', ['cluster'], {
    readFields: ['proxmox_cluster', 'proxmox_cluster_name'],
  }),
  pluginNode: record('/proxmox-nodes/', 'node record', ['endpoint', 'name'], {
    readFields: [
      'proxmox_cluster',
      'netbox_device',
      'ip_address',
      'online',
      'max_cpu',
      'max_memory',
      'default_role_qemu',
      'default_role_lxc',
    ],
  }),
  deviceState: record('/sync-state/devices/', 'device link', ['device'], {
    readFields: ['proxmox_node', 'proxmox_node_name', 'proxmox_cluster_name'],
  }),
  pluginStorage: record('/storage/', 'storage', ['cluster', 'name'], {
    readFields: [
      'storage_type',
      'content',
      'nodes',
      'path',
      'server',
      'export',
      'share',
      'pool',
      'datastore',
      'namespace',
      'port',
      'username',
      'monhost',
      'subdir',
      'mountpoint',
      'is_mountpoint',
      'preallocation',
      'format',
      'prune_backups',
      'max_protected_backups',
      'tags',
      'shared',
      'enabled',
    ],
  }),
  vmState: record('/sync-state/virtual-machines/', 'guest link', ['virtual_machine'], {
    readFields: [
      'proxmox_node',
      'proxmox_node_name',
      'proxmox_cluster_name',
      'proxmox_vm_id',
      'proxmox_vm_type',
      ...optionalGuestFields,
    ],
  }),
  cloudInit: record('/vm-cloudinit/', 'cloud-init record', ['virtual_machine'], {
    readFields: ['ciuser', 'sshkeys', 'sshkeys_truncated', 'ipconfig0'],
  }),
  diskState: record('/sync-state/virtual-disks/', 'disk link', ['virtual_disk'], {
    readFields: ['proxbox_storage'],
    requiredFields: ['virtual_disk'],
  }),
  vmInterfaceState: record('/sync-state/vm-interfaces/', 'interface link', ['vm_interface'], {
    readFields: ['proxbox_bridge', 'proxbox_bridge_raw_value'],
    requiredFields: ['vm_interface'],
  }),
  guestInterface: record('/guest-vm-interfaces/', 'guest interface', ['virtual_machine', 'name'], {
    readFields: ['vm_interface', 'mac_address'],
  }),
  guestAddress: record('/guest-vm-interface-addresses/', 'guest address', ['guest_interface', 'ip_address'], {
    readFields: [],
    requiredFields: ['guest_interface', 'ip_address'],
  }),
  snapshot: record('/snapshots/', 'snapshot', ['virtual_machine', 'name'], {
    readFields: ['proxmox_storage', 'vmid', 'node', 'description', 'snaptime', 'parent', 'subtype', 'status'],
  }),
  backup: record('/backups/', 'backup', ['virtual_machine', 'volume_id'], {
    readFields: [
      'proxmox_storage',
      'storage',
      'vmid',
      'creation_time',
      'size',
      'format',
      'subtype',
      'notes',
      'verification_state',
    ],
  }),
  task: record('/task-history/', 'task', ['upid'], {
    readFields: [
      'virtual_machine',
      'vm_type',
      'node',
      'task_id',
      'task_type',
      'username',
      'start_time',
      'end_time',
      'description',
      'status',
      'task_state',
      'exitstatus',
    ],
  }),
  replication: record('/replications/', 'replication', ['endpoint', 'replication_id'], {
    readFields: [
      'virtual_machine',
      'proxmox_node',
      'guest',
      'target',
      'jobnum',
      'source',
      'schedule',
      'comment',
      'disable',
      'status',
    ],
  }),
  backupJob: record('/backup-routines/', 'backup job', ['endpoint', 'job_id'], {
    readFields: ['enabled', 'schedule', 'node', 'storage', 'selection', 'comment', 'status'],
  }),
} as const satisfies Readonly<Record<string, KindDefinition>>;

/** Defines a kind of record that the netbox-proxbox plugin adds to NetBox. */
function record(
  path: string,
  displayName: string,
  keyFields: readonly string[],
  { readFields, requiredFields = [] }: Pick<KindDefinition, 'readFields' | 'requiredFields'>,
): KindDefinition & { readonly keyFields: readonly string[] } {
  return {
    path: `/plugins/proxbox${path}`,
    displayName,
    keyFields,
    requiredFields,
    readFields: [...keyFields, ...readFields],
  };
}

export type NetBoxKind = keyof typeof kindDefinitions;

/** NetBox's names of the object types that carry an ownership record. */
export const objectTypes = {
  cluster: 'virtualization.cluster',
  device: 'dcim.device',
  vm: 'virtualization.virtualmachine',
  vmInterface: 'virtualization.vminterface',
  deviceInterface: 'dcim.interface',
  disk: 'virtualization.virtualdisk',
  ipAddress: 'ipam.ipaddress',
} as const satisfies Partial<Record<NetBoxKind, string>>;

/** Whether objects of this kind store an ownership record. */
export function hasOwnershipRecord(kind: NetBoxKind): kind is keyof typeof objectTypes {
  return kind in objectTypes;
}

/** All kinds, parents first. */
export const netBoxKinds = Object.keys(kindDefinitions) as NetBoxKind[];

/** The kinds that exist only if the plugin is installed. */
export const pluginKinds = netBoxKinds.filter((kind) => 'keyFields' in kindDefinitions[kind]);

/** The kinds whose removals run first, in this order, because they can block their replacements or other removals. */
export const kindsRemovedFirst: readonly NetBoxKind[] = ['guestAddress', 'guestInterface'];

/** Returns a kind's position in the write order. */
export function writeOrderOf(kind: NetBoxKind): number {
  return netBoxKinds.indexOf(kind);
}
