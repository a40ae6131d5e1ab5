import { defineMessages } from '../../../../base/messageCatalog.ts';
import { defineFindings, informs } from '../../../../contract/operate/findingCatalog.ts';

/** A changed setting, and the readable forms of values. */
export const settingMessages = defineFindings('setting', {
  changed: informs('{name}', '{before} → {after}'),
  set: informs('{name}', '{after}'),
  removed: informs('{name}', 'Removed'),
  edited: informs('{name}', 'Changed'),
  on: 'On',
  off: 'Off',
  empty: 'Empty',
  unset: 'Default',
  diskOn: '{size} on {storage}',
  vlan: '{bridge}, VLAN {tag}',
  device: '{name} {key}',
});

/** The plain names of settings by their key in Proxmox or in a plan, where the option table has none. */
export const settingNames = defineMessages('settingName', {
  memory: 'Memory',
  balloon: 'Minimum memory',
  swap: 'Swap',
  cores: 'CPU cores',
  sockets: 'CPU sockets',
  vcpus: 'Active vCPUs',
  cpu: 'CPU type',
  cpulimit: 'CPU limit',
  cpuunits: 'CPU weight',
  name: 'Name',
  hostname: 'Host name',
  description: 'Notes',
  tags: 'Tags',
  onboot: 'Start at boot',
  startup: 'Start order',
  boot: 'Boot order',
  protection: 'Protection',
  agent: 'Guest agent',
  bios: 'Firmware',
  machine: 'Machine type',
  ostype: 'OS type',
  ostemplate: 'OS template',
  scsihw: 'SCSI controller',
  vga: 'Display',
  smbios1: 'Hardware identity',
  features: 'Features',
  nameserver: 'DNS servers',
  searchdomain: 'DNS domain',
  sshkeys: 'SSH keys',
  ciuser: 'Cloud-init user',
  cipassword: 'Cloud-init password',
  cicustom: 'Cloud-init snippet',
  password: 'Password',
  rootfs: 'Root disk',
  full: 'Full clone',
  ha: 'HA',
  status: 'Power',
});

/** The plain names of numbered devices. */
export const deviceNames = defineMessages('deviceName', {
  disk: 'Disk',
  cdrom: 'CD drive',
  cloudInit: 'Cloud-init drive',
  network: 'Network',
  address: 'IP address',
});
