import { overwriteParameters, syncModes } from '../../../src/contract/plugin/stageRoutes.ts';

/**
 * The constraints of a field that the sync writes or compares, from NetBox's OpenAPI schema (4.7.3). A test checks them
 * against that schema if it is available.
 */
export interface FieldSchema {
  readonly type: 'text' | 'number' | 'boolean' | 'choice' | 'relation' | 'tags' | 'list' | 'json';
  readonly isRequired?: boolean;
  readonly maxLength?: number;
  readonly maximum?: number;
  readonly choices?: readonly string[];
  /** The API path of the related object type. */
  readonly to?: string;
  /** Whether the relation prevents the related object from being deleted. */
  readonly preventsDelete?: boolean;
}

const text = (maxLength?: number, isRequired = false): FieldSchema => ({
  type: 'text',
  isRequired,
  ...(maxLength === undefined ? {} : { maxLength }),
});
const choice = (...choices: string[]): FieldSchema => ({ type: 'choice', choices });
const relation = (to: string, isRequired = false): FieldSchema => ({ type: 'relation', to, isRequired });
const flag: FieldSchema = { type: 'boolean' };
const number: FieldSchema = { type: 'number' };
const megabytes: FieldSchema = { type: 'number', maximum: 2_147_483_647 };
const json: FieldSchema = { type: 'json' };
const tags: FieldSchema = { type: 'tags' };
const commonFields = { description: text(200), tags, custom_fields: json };
const tenant = relation('/tenancy/tenants/');
const vrf = relation('/ipam/vrfs/');
const vlanFields = {
  mode: choice('access', 'tagged', 'tagged-all'),
  untagged_vlan: relation('/ipam/vlans/'),
};
const nameAndSlugFields = { name: text(100, true), slug: text(100, true), ...commonFields };

/** The base path of the plugin's API. */
export const pluginPath = '/plugins/proxbox';

/** The versions of the plugin that the stand-in emulates. */
export const pluginVersions = ['0.0.29.post6', '0.0.34.post3'] as const;
export type PluginVersion = (typeof pluginVersions)[number];

/** The plugin's settings, a single row that cannot be created or deleted. */
export const settingsPath = `${pluginPath}/settings/`;
const forEach = <T>({ shape }: { readonly shape: object }, value: T): Record<string, T> =>
  Object.fromEntries(Object.keys(shape).map((name) => [name, value]));
export const defaultPluginSettings = {
  ...forEach(overwriteParameters, true),
  overwrite_vm_platform: false,
  ...forEach(syncModes, 'always'),
  allow_private_ips: true,
  explicitly_blocked_ip_ranges: '',
  node_device_name_template: '{node}',
  default_role_qemu: null,
  default_role_lxc: null,
  delete_orphans: false,
  enable_tenant_name_regex: false,
  tenant_name_regex_rules: [],
  enable_tenant_tag_assignment: false,
  enable_tenant_from_cluster: false,
  parse_description_metadata: false,
  hardware_discovery_enabled: false,
  hardware_discovery_sync_nic_macs: false,
  ignore_ipv6_link_local_addresses: true,
  bulk_batch_size: 50,
};

export const netboxFields: Readonly<Record<string, Readonly<Record<string, FieldSchema>>>> = {
  '/extras/tags/': {
    name: text(100, true),
    slug: text(100, true),
    color: text(6),
    description: text(200),
    object_types: { type: 'list' },
  },
  '/extras/custom-fields/': {
    name: text(50, true),
    object_types: { type: 'list', isRequired: true },
    type: choice('text', 'longtext', 'integer', 'decimal', 'boolean', 'json', 'select', 'object'),
    label: text(50),
    description: text(200),
    required: flag,
    default: json,
    ui_visible: choice('always', 'if-set', 'hidden'),
    ui_editable: choice('yes', 'no', 'hidden'),
    filter_logic: choice('disabled', 'loose', 'exact'),
  },
  '/tenancy/tenant-groups/': nameAndSlugFields,
  '/tenancy/tenants/': { ...nameAndSlugFields, group: relation('/tenancy/tenant-groups/') },
  '/dcim/manufacturers/': nameAndSlugFields,
  '/dcim/device-types/': {
    manufacturer: relation('/dcim/manufacturers/', true),
    model: text(100, true),
    slug: text(100, true),
    ...commonFields,
  },
  '/dcim/device-roles/': { ...nameAndSlugFields, color: text(6), vm_role: flag },
  '/dcim/regions/': { ...nameAndSlugFields, parent: relation('/dcim/regions/') },
  '/dcim/sites/': {
    ...nameAndSlugFields,
    region: relation('/dcim/regions/'),
    status: choice('planned', 'staging', 'active', 'decommissioning', 'retired'),
  },
  '/dcim/platforms/': nameAndSlugFields,
  '/virtualization/cluster-types/': nameAndSlugFields,
  '/virtualization/virtual-machine-types/': nameAndSlugFields,
  '/virtualization/clusters/': {
    name: text(100, true),
    type: relation('/virtualization/cluster-types/', true),
    status: choice('planned', 'staging', 'active', 'decommissioning', 'offline'),
    scope_type: text(),
    scope_id: number,
    tenant,
    ...commonFields,
  },
  '/dcim/devices/': {
    name: text(64),
    tenant,
    serial: text(50),
    device_type: relation('/dcim/device-types/', true),
    role: relation('/dcim/device-roles/', true),
    site: relation('/dcim/sites/', true),
    cluster: relation('/virtualization/clusters/'),
    status: choice('offline', 'active', 'planned', 'staged', 'failed', 'inventory', 'decommissioning'),
    primary_ip4: relation('/ipam/ip-addresses/'),
    primary_ip6: relation('/ipam/ip-addresses/'),
    oob_ip: relation('/ipam/ip-addresses/'),
    comments: text(),
    ...commonFields,
  },
  '/ipam/vlan-groups/': { ...nameAndSlugFields, scope_type: text(), scope_id: number },
  '/ipam/vlans/': {
    vid: { ...number, maximum: 4094, isRequired: true },
    name: text(64, true),
    site: relation('/dcim/sites/'),
    group: relation('/ipam/vlan-groups/'),
    tenant,
    status: choice('active', 'reserved', 'deprecated'),
    ...commonFields,
  },
  '/ipam/vrfs/': { name: text(100, true), rd: text(21), enforce_unique: flag, ...commonFields },
  '/ipam/prefixes/': {
    prefix: text(undefined, true),
    vrf,
    status: choice('container', 'active', 'reserved', 'deprecated'),
    ...commonFields,
  },
  '/ipam/ip-ranges/': {
    start_address: text(undefined, true),
    end_address: text(undefined, true),
    vrf,
    mark_populated: flag,
    ...commonFields,
  },
  '/dcim/interfaces/': {
    device: relation('/dcim/devices/', true),
    name: text(64, true),
    type: { ...choice('virtual', 'bridge', 'lag', 'other'), isRequired: true },
    lag: relation('/dcim/interfaces/'),
    bridge: relation('/dcim/interfaces/'),
    parent: relation('/dcim/interfaces/'),
    mtu: number,
    enabled: flag,
    primary_mac_address: relation('/dcim/mac-addresses/'),
    ...vlanFields,
    ...commonFields,
  },
  '/virtualization/virtual-machines/': {
    name: text(64, true),
    status: choice('offline', 'active', 'planned', 'staged', 'failed', 'decommissioning', 'paused'),
    start_on_boot: choice('on', 'off', 'laststate'),
    site: relation('/dcim/sites/'),
    cluster: relation('/virtualization/clusters/'),
    device: relation('/dcim/devices/'),
    virtual_machine_type: relation('/virtualization/virtual-machine-types/'),
    role: relation('/dcim/device-roles/'),
    platform: relation('/dcim/platforms/'),
    primary_ip4: relation('/ipam/ip-addresses/'),
    primary_ip6: relation('/ipam/ip-addresses/'),
    tenant,
    vcpus: number,
    memory: megabytes,
    disk: megabytes,
    comments: text(),
    ...commonFields,
  },
  '/virtualization/interfaces/': {
    virtual_machine: relation('/virtualization/virtual-machines/', true),
    name: text(64, true),
    enabled: flag,
    ...vlanFields,
    vrf,
    mtu: number,
    primary_mac_address: relation('/dcim/mac-addresses/'),
    ...commonFields,
  },
  '/dcim/mac-addresses/': {
    mac_address: text(undefined, true),
    assigned_object_type: text(),
    assigned_object_id: number,
    ...commonFields,
  },
  '/virtualization/virtual-disks/': {
    virtual_machine: relation('/virtualization/virtual-machines/', true),
    name: text(64, true),
    size: { ...megabytes, isRequired: true },
    ...commonFields,
  },
  '/ipam/ip-addresses/': {
    address: text(undefined, true),
    status: choice('active', 'reserved', 'deprecated', 'dhcp', 'slaac'),
    assigned_object_type: text(),
    assigned_object_id: number,
    dns_name: text(255),
    vrf,
    tenant,
    role: choice('loopback', 'secondary', 'anycast', 'vip', 'vrrp', 'hsrp', 'glbp', 'carp'),
    nat_inside: relation('/ipam/ip-addresses/'),
    comments: text(),
    ...commonFields,
  },
  '/ipam/services/': {
    parent_object_type: text(undefined, true),
    parent_object_id: { ...number, isRequired: true },
    name: text(100, true),
    protocol: choice('tcp', 'udp'),
    ports: { type: 'list' },
    ipaddresses: { type: 'list', to: '/ipam/ip-addresses/' },
  },
  '/extras/journal-entries/': {
    assigned_object_type: text(undefined, true),
    assigned_object_id: { ...number, isRequired: true },
    comments: text(undefined, true),
  },
  ...pluginFields(),
};

/** Routes that exist in NetBox and are always empty in the stand-in. */
export const emptyRoutes: readonly string[] = [
  '/tenancy/contact-assignments/',
  '/extras/image-attachments/',
  '/dcim/inventory-items/',
  '/ipam/fhrp-group-assignments/',
  '/vpn/tunnel-terminations/',
  '/vpn/l2vpn-terminations/',
  '/circuits/virtual-circuit-terminations/',
];

/** Returns the object types that the netbox-proxbox plugin adds to NetBox. */
function pluginFields(): Record<string, Readonly<Record<string, FieldSchema>>> {
  const vm = relation('/virtualization/virtual-machines/', true);
  const endpoint = relation('/plugins/proxbox/endpoints/proxmox/', true);
  const node = relation('/plugins/proxbox/proxmox-nodes/');
  const storage = relation('/plugins/proxbox/storage/');
  const state = choice('active', 'stale');
  const roles = {
    default_role_qemu: relation('/dcim/device-roles/'),
    default_role_lxc: relation('/dcim/device-roles/'),
  };
  const tenantRules = {
    enable_tenant_name_regex: flag,
    tenant_name_regex_rules: json,
    enable_tenant_tag_assignment: flag,
    enable_tenant_from_cluster: flag,
  };
  const syncOptions = { ...forEach(overwriteParameters, flag), ...forEach(syncModes, text()) };
  const fieldsByPath = {
    '/settings/': {
      ...syncOptions,
      allow_private_ips: flag,
      explicitly_blocked_ip_ranges: text(),
      node_device_name_template: text(128),
      ...roles,
      ...tenantRules,
      delete_orphans: flag,
      parse_description_metadata: flag,
      hardware_discovery_enabled: flag,
      hardware_discovery_sync_nic_macs: flag,
      ignore_ipv6_link_local_addresses: flag,
      bulk_batch_size: number,
    },
    '/endpoints/proxmox/': {
      name: text(255),
      domain: text(),
      ip_address: relation('/ipam/ip-addresses/'),
      port: number,
      site: relation('/dcim/sites/'),
      tenant,
      node_device_name_template: text(128),
      ...syncOptions,
      allow_writes: flag,
      ...tenantRules,
      ...roles,
      mode: choice('undefined', 'standalone', 'cluster'),
    },
    '/proxmox-clusters/': {
      endpoint,
      name: text(255, true),
      netbox_cluster: relation('/virtualization/clusters/'),
      mode: choice('undefined', 'standalone', 'cluster'),
      nodes_count: number,
      quorate: flag,
    },
    '/sync-state/clusters/': {
      cluster: relation('/virtualization/clusters/', true),
      proxmox_cluster: relation('/plugins/proxbox/proxmox-clusters/'),
      proxmox_cluster_name: text(255),
    },
    '/proxmox-nodes/': {
      endpoint,
      name: text(255, true),
      proxmox_cluster: relation('/plugins/proxbox/proxmox-clusters/'),
      netbox_device: relation('/dcim/devices/'),
      ip_address: text(undefined, true),
      online: flag,
      max_cpu: number,
      max_memory: number,
      ...roles,
    },
    '/sync-state/devices/': {
      device: relation('/dcim/devices/', true),
      proxmox_node: node,
      proxmox_node_name: text(255),
      proxmox_cluster_name: text(255),
      hardware_chassis_serial: text(255),
      hardware_chassis_manufacturer: text(255),
      hardware_chassis_product: text(255),
    },
    '/sync-state/interfaces/': {
      interface: relation('/dcim/interfaces/', true),
      nic_speed_gbps: number,
      nic_duplex: text(64),
      nic_link: flag,
    },
    '/storage/': {
      cluster: relation('/virtualization/clusters/', true),
      name: text(255, true),
      storage_type: text(100),
      content: text(255),
      path: text(255),
      nodes: text(),
      server: text(255),
      export: text(255),
      share: text(255),
      pool: text(255),
      datastore: text(255),
      namespace: text(255),
      port: number,
      username: text(255),
      monhost: text(512),
      subdir: text(255),
      mountpoint: text(255),
      is_mountpoint: text(255),
      preallocation: text(50),
      format: text(100),
      prune_backups: text(),
      max_protected_backups: number,
      tags,
      shared: flag,
      enabled: flag,
    },
    '/sync-state/virtual-machines/': {
      virtual_machine: vm,
      proxmox_node: node,
      proxmox_node_name: text(255),
      proxmox_cluster_name: text(255),
      proxmox_vm_id: number,
      proxmox_link: text(),
      proxmox_vm_type: text(64),
      proxmox_vm_name: text(255),
      proxmox_start_at_boot: flag,
      proxmox_qemu_agent: flag,
      proxmox_unprivileged_container: flag,
      proxmox_status: text(64),
      proxmox_search_domain: text(255),
    },
    '/vm-cloudinit/': {
      virtual_machine: vm,
      ciuser: text(64),
      sshkeys: text(),
      sshkeys_truncated: flag,
      ipconfig0: text(255),
    },
    '/sync-state/virtual-disks/': {
      virtual_disk: relation('/virtualization/virtual-disks/', true),
      proxbox_storage: storage,
    },
    '/sync-state/vm-interfaces/': {
      vm_interface: relation('/virtualization/interfaces/', true),
      proxbox_bridge: relation('/dcim/interfaces/'),
      proxbox_bridge_raw_value: text(),
    },
    '/guest-vm-interfaces/': {
      virtual_machine: vm,
      vm_interface: relation('/virtualization/interfaces/'),
      name: text(128, true),
      mac_address: text(32),
    },
    '/guest-vm-interface-addresses/': {
      guest_interface: relation('/plugins/proxbox/guest-vm-interfaces/', true),
      ip_address: { ...relation('/ipam/ip-addresses/', true), preventsDelete: true },
    },
    '/snapshots/': {
      virtual_machine: vm,
      proxmox_storage: storage,
      name: text(255, true),
      vmid: { ...number, isRequired: true },
      node: text(255, true),
      description: text(),
      snaptime: text(),
      parent: text(255),
      subtype: choice('qemu', 'lxc'),
      status: state,
    },
    '/backups/': {
      virtual_machine: vm,
      proxmox_storage: storage,
      storage: text(255),
      volume_id: text(255),
      vmid: number,
      creation_time: text(),
      size: number,
      format: choice('undefined', 'pbs-vm', 'pbs-ct', 'zst', 'tzst', 'tgz', 'tar'),
      subtype: choice('undefined', 'lxc', 'ct', 'qemu', 'vm'),
      notes: text(),
      verification_state: text(255),
    },
    '/task-history/': {
      virtual_machine: vm,
      vm_type: text(16),
      upid: text(255, true),
      node: text(255, true),
      task_id: text(255),
      task_type: text(255, true),
      username: text(255, true),
      start_time: text(undefined, true),
      end_time: text(),
      description: text(undefined, true),
      status: text(undefined, true),
      task_state: text(255),
      exitstatus: text(),
    },
    '/replications/': {
      endpoint: relation('/plugins/proxbox/endpoints/proxmox/'),
      replication_id: text(255, true),
      virtual_machine: vm,
      proxmox_node: node,
      guest: { ...number, isRequired: true },
      target: text(255, true),
      jobnum: { ...number, isRequired: true },
      source: text(255),
      schedule: text(128),
      comment: text(),
      disable: flag,
      status: state,
    },
    '/backup-routines/': {
      endpoint,
      job_id: text(255, true),
      enabled: flag,
      schedule: text(255),
      node,
      storage,
      selection: { type: 'list' },
      comment: text(),
      status: state,
    },
  } satisfies Record<string, Record<string, FieldSchema>>;
  return Object.fromEntries(
    Object.entries(fieldsByPath).map(([path, fields]) => [`${pluginPath}${path}`, fields]),
  );
}
