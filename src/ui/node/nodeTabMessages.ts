import { defineMessages } from '../../base/messageCatalog.ts';

/** Texts of the Disks, Network, Services, Versions and System Log tabs of the node page. */

/** Texts of the Disks tab of the node page. */
export const nodeDiskMessages = defineMessages('nodeDisk', {
  disks: 'Physical disks',
  noDisks: 'No disks were found on this node.',
  device: 'Device',
  size: 'Size',
  usage: 'Usage',
  model: 'Model',
  serial: 'Serial',
  unused: 'Unused',
  osds: 'Ceph {osds}',
  passed: 'Passed',
  failed: 'Failed',
  smartResult: 'SMART reports "{result}".',
  replaceDisk: 'Replace the disk.',
  wornOut: '{percent} (worn out)',

  pool: 'Pool',
  health: 'Health',
  noPools: 'This node has no ZFS pools.',
  poolsNotReported: 'ZFS pool information is not available for this node.',
  poolOnline: 'Online',
  poolDegraded: 'Degraded',
  poolResilvering: 'Resilvering ({percent})',
  poolDeviceProblem: 'Device problem',
  poolFailed: 'Failed',
  poolResult: 'ZFS reports this pool as {health}.',
  checkPool: 'Run "zpool status" on the node.',

  name: 'Name',
  scope: 'Scope',
  shared: 'Shared',
  local: 'Local',
  noStorage: 'No storage is reported for this node.',
  storageUnavailable: 'Not available on this node',
  metadata: 'Metadata {percent}',
});

/** The Network tab of the node page. */
export const nodeNetworkMessages = defineMessages('nodeNetwork', {
  interfaces: 'Network interfaces',
  empty: 'No network interfaces were found on this node.',
  noBridges: 'No bridges were found. The API token needs the SDN.Audit privilege to see bridges.',
  scope:
    'The list includes changes that have not been applied yet. "Active" does not guarantee that an interface has a link.',
  name: 'Name',
  addresses: 'Addresses',
  gateway: 'Gateway',
  ports: 'Ports',
  options: 'Options',
  device: 'Network device',
  bridge: 'Linux bridge',
  bond: 'Linux bond',
  vlan: 'Linux VLAN',
  vlanAware: 'VLAN aware',
  mtu: 'MTU {mtu}',
  active: 'Active',
  activeExplanation: 'The interface is up.',
  inactive: 'Inactive',
  inactiveExplanation: 'The interface is down.',
  shouldBeActive: 'The interface is down but is configured to start at boot.',
});

/** The Services tab of the node page. */
export const nodeServiceMessages = defineMessages('nodeService', {
  services: 'Services',
  empty: 'No services were found on this node.',
  service: 'Service',
  startup: 'Startup',
  description: 'Description',
  running: 'Running',
  active: 'Active',
  stopped: 'Stopped',
  failed: 'Failed',
  starting: 'Starting',
  stopping: 'Stopping',
  notInstalled: 'Not installed',
  systemdState: 'systemd reports "{state}".',
  checkService: 'Run "systemctl status {service}" on the node.',
  notRunning: '{services} {count:is|are} not running. Check the system log.',
});

/** The Versions tab of the node page. */
export const nodeVersionMessages = defineMessages('nodeVersion', {
  packages: 'Main packages',
  empty: 'No packages were found on this node.',
  package: 'Package',
  installed: 'Installed',
  update: 'Update',
  description: 'Description',
  notInstalled: 'Not installed',
  incomplete: 'Installation incomplete ({state})',
  efi: 'EFI',
  secureBoot: 'EFI with Secure Boot',
  legacyBios: 'Legacy BIOS',
  bootMode: 'Boot mode',
});

/** The System Log tab of the node page. */
export const nodeLogMessages = defineMessages('nodeLog', {
  log: 'System log',
  filter: 'Filter log',
  timeField: 'Go to time, such as 14:05 or 2h',
  earlier: 'Earlier',
  later: 'Later',
  latest: 'Latest',
  openDocument: 'Open as Document',
  noMatches: 'No lines on this page match the filter.',
  newestFirst: 'The newest line is first.',
  copy: 'Copy Log',
  time: 'Node time',
  source: 'Source',
  message: 'Message',
});
