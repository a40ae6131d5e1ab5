import type { pveApi } from '../../../pve/api/pveApi.ts';
import type { NameKind } from './placeholders.ts';

/** How the value of a field is redacted. A {@link NameKind} is a text whose words are replaced wherever they occur. */
export type FieldRule =
  | NameKind
  /** Numbers, flags, and texts of which only the known words are kept. */
  | 'plain'
  /** An object whose keys are data. Its values are the field `NAME.*`, which is plain by default. */
  | 'map'
  /** A line of a log or an error, which can quote anything. */
  | 'log'
  | 'version'
  | 'timeZone'
  /** Replaced as a whole. */
  | 'opaque'
  /** The text of a guest's configuration file. */
  | 'configFile'
  /** The raw options of a container, or the raw arguments of a VM. Only their use of the host is kept. */
  | 'rawOptions'
  /** The rows of a pending configuration. */
  | 'pendingRows';

/**
 * The fields that are kept, at any depth. `$` stands for the whole reply, `#` for a number, and `_` also for a space.
 */
export type AllowedFields = Readonly<Partial<Record<FieldRule, string>>>;

export const guestConfigFields: AllowedFields = {
  plain: `scsi# virtio# ide# sata# efidisk# tpmstate# mp# unused# rootfs vmstate net# ipconfig# hostpci# usb# serial#
    parallel# virtiofs# dev# ivshmem amd-sev intel-tdx agent arch balloon bios boot cores cpu cpulimit cpuunits features
    hotplug kvm lock memory meta numa onboot ostype protection scsihw smbios# smp snapstate snaptime sockets startup swap
    template unprivileged vcpus vga vmgenid watchdog hookscript cicustom reboot`,
  version: 'machine runningmachine',
  guest: 'name hostname',
  name: 'tags parent',
  opaque: 'digest',
  rawOptions: 'lxc args',
};

/** The fields of the aggregator's own thresholds. */
export const thresholdFields: AllowedFields = {
  plain: `layers storage memory cpu systemDisk guestDisk warning critical backupAgeHours smartIntervalHours
    ignoredMountPoints guestAgentIntervalMinutes hiddenRetentionDays`,
  map: 'nodes storages tags guests',
};

const version: AllowedFields = { version: 'version release' };
const resources: AllowedFields = {
  plain: `id type vmid status hastate template lock cpu maxcpu mem maxmem disk maxdisk diskread netout uptime level
    ssl_fingerprint shared plugintype content`,
  node: 'node',
  storage: 'storage',
  guest: 'name',
  name: 'tags pool',
};
const task: AllowedFields = {
  plain: 'upid type id starttime endtime',
  node: 'node',
  user: 'user tokenid',
  log: 'status exitstatus',
};
const replication: AllowedFields = {
  plain: `id type guest vmtype jobnum schedule rate disable remove_job last_sync last_try next_sync duration pid
    fail_count skip-freeze-fs`,
  node: 'source target',
  log: 'error',
};
const haResource: AllowedFields = {
  plain: 'sid type state max_restart max_relocate failback',
  name: 'group',
  opaque: 'digest',
};
const packages: AllowedFields = { plain: 'CurrentState', version: 'Package OldVersion Version' };
const storageUsage: AllowedFields = {
  plain: 'time type content active enabled shared total used avail',
  storage: 'storage',
};
const guestStatus: AllowedFields = {
  plain: `vmid status qmpstatus lock template ha managed uptime cpu cpus mem maxmem disk maxdisk balloon pressurecpusome
    pressureiosome pressurememorysome`,
  version: 'running-machine running-qemu',
  guest: 'name',
};
const cephStatus: AllowedFields = {
  plain: `health status severity summary detail message muted osdmap num_osds num_up_osds num_in_osds monmap mons name
    public_addr addr stretch_mode mgrmap available pgmap num_pgs pgs_by_state state_name count quorum_names`,
  map: 'checks',
};
const cephDaemon: AllowedFields = { plain: 'addr state', name: 'name host' };

/**
 * What a recording keeps of each reply. `null` marks the routes that only pages and operations read, which are not
 * recorded. A new reader does not compile without a row.
 */
export const allowedFields: Readonly<Record<keyof typeof pveApi, AllowedFields | null>> = {
  version,
  permissions: { map: '$ $.*' },
  expirations: { plain: 'expire tokens', user: 'userid tokenid' },

  clusterStatus: {
    plain: 'type id nodes version quorate nodeid ip local online level',
    cluster: 'name',
    opaque: 'cluster-id',
  },
  resources,
  options: { plain: 'token-policy max-lifetime disallow-expiry-extension next-id unique enforce' },
  nextVmid: { plain: '$' },
  configNodes: { plain: 'nodeid quorum_votes', node: 'node name', host: 'ring#_addr' },
  qdevice: { plain: 'State Algorithm Model Tie-breaker Last_poll_call', host: 'QNetd_host' },
  joinNodes: { plain: 'nodelist pve_addr pve_fp', node: 'name' },
  clusterTasks: task,
  clusterLog: { plain: 'time uid', node: 'node', user: 'user', log: 'msg' },
  firewallOptions: { plain: 'enable', opaque: 'digest' },
  backupJobs: {
    plain: `enabled schedule vmid all exclude mode compress maxfiles remove next-run prune-backups
      keep-all keep-last keep-hourly keep-daily keep-weekly keep-monthly keep-yearly`,
    node: 'node',
    storage: 'storage',
    name: 'id pool',
    opaque: 'script dumpdir notes-template',
  },
  scheduledRuns: null,
  replicationJobs: replication,
  replicationJob: null,
  pools: null,
  mappings: { plain: 'map live-migration-capable', name: 'id' },

  haStatus: {
    plain: `type id status quorate timestamp sid state crm_state request_state max_restart max_relocate failback
      armed-state resource_mode`,
    node: 'node',
    name: 'group',
  },
  managerStatus: {
    plain: 'manager_status state timestamp',
    node: 'master_node node target maintenance_node',
    map: 'node_status service_status',
  },
  haResources: haResource,
  haResource,
  haGroups: { plain: 'nodes restricted nofailback', name: 'group', opaque: 'digest' },
  haRules: {
    plain: 'type affinity nodes resources strict disable order',
    name: 'rule',
    map: 'errors',
    opaque: 'digest',
  },

  nodes: resources,
  nodeStatus: {
    plain:
      'uptime boot-info mode secureboot cpuinfo vendor flags sockets loadavg swap used total rootfs avail ksm shared',
    version: 'pveversion kversion model',
  },
  nodeVersion: version,
  nodeConfig: { plain: 'wakeonlan' },
  nodeTime: { plain: 'time localtime', timeZone: 'timezone' },
  nodeLoad: { plain: 'time cpu iowait swapused arcsize memused memtotal netin netout roottotal rootused' },
  certificates: { plain: 'filename fingerprint notbefore notafter', opaque: 'subject' },
  network: {
    plain: `iface type active autostart method method# cidr cidr# gateway gateway# vlanaware bridge_ports slaves ovs_ports
      ovs_bonds vlan-raw-device bond_mode vlan-id ovs_tag bridge_vlan_aware mtu`,
  },
  services: { plain: 'name state active-state unit-state' },
  packages,
  updates: packages,
  aptHistory: null,
  journal: null,
  machines: { version: 'id' },
  cpuTypes: null,
  migrationCapabilities: null,
  templateCatalog: null,
  replicationLog: { plain: 'n', log: 't' },
  replicationStates: replication,
  disks: {
    plain: 'devpath health wearout type size used parent by_id_link wwn mounted osdid osdid-list',
    opaque: 'model serial',
  },
  smart: { plain: 'type health attributes name value threshold raw text' },
  zfsPools: { plain: 'health size free', name: 'name' },
  zfsPool: { plain: 'name state msg read write cksum children scan errors' },
  volumeGroups: { plain: 'children name size free' },
  thinPools: { plain: 'lv_size used metadata_size metadata_used lv_state', name: 'vg lv' },

  nodeTasks: task,
  taskStatus: task,
  taskLog: { plain: 'n', log: 't' },

  storages: {
    plain: `type content nodes port fingerprint is_mountpoint preallocation format prune-backups max-protected-backups
      encryption-key base sparse snapshot-as-volume-chain shared disable`,
    version: 'smbversion',
    opaque: 'options domain content-dirs.*',
    map: 'content-dirs',
    storage: 'storage',
    host: 'server portal monhost',
    user: 'username',
    name: 'path export share pool datastore namespace subdir mountpoint vgname thinpool data-pool fs-name',
  },
  nodeStorages: storageUsage,
  storageStatus: storageUsage,
  storageIdentity: { opaque: 'id' },
  storageLoad: storageUsage,
  storageContent: {
    plain: 'volid vmid ctime size used content format subtype protected encrypted verification state upid',
  },
  volume: { plain: 'size' },
  prunePreview: { plain: 'vmid type mark' },
  backupDefaults: { plain: 'storage compress protected prune-backups remove', opaque: 'script' },
  savedConfig: { configFile: '$' },

  nodeGuests: guestStatus,
  guestConfig: guestConfigFields,
  guestPending: { pendingRows: '$' },
  guestStatus,
  guestLoad: { plain: 'time cpu mem maxmem netin netout diskread diskwrite' },
  guestFeature: null,
  migrationCheck: null,
  snapshots: { plain: 'snaptime vmstate snapstate', name: 'name parent' },
  snapshotConfig: guestConfigFields,
  containerInterfaces: { plain: 'name hwaddr inet inet#' },
  agentInterfaces: { plain: 'result name hardware-address ip-addresses ip-address prefix' },
  agentHostName: { plain: 'result', host: 'host-name' },
  agentOsInfo: { plain: 'result pretty-name name version' },
  agentFilesystems: {
    plain: 'result name type used-bytes total-bytes error',
    name: 'mountpoint',
    log: 'desc',
  },

  clusterCephStatus: cephStatus,
  cephMetadata: {
    plain: 'osd id version',
    name: 'name hostname',
    version: 'ceph_version str buildcommit',
    map: 'node mon mgr mds',
  },
  cephStatus,
  cephOsds: { plain: 'root children id type status in reweight crush_weight device_class', name: 'name' },
  cephPools: {
    plain: 'pool type size min_size pg_num',
    name: 'pool_name crush_rule_name',
    map: 'application_metadata',
  },
  cephMonitors: cephDaemon,
  cephMetadataServers: cephDaemon,
  cephFilesystems: { name: 'name metadata_pool data_pool data_pools' },
  crushRules: { plain: '$' },
};
