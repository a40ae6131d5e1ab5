import { defineMessages } from '../base/messageCatalog.ts';

/** Names of the tasks that are done in the Proxmox web interface. */
export const proxmoxPageMessages = defineMessages('proxmoxPage', {
  inProxmox: 'In Proxmox:',
  select: 'Select what to manage in Proxmox',
  hardware: 'Other hardware',
  options: 'Options',
  firewall: 'Firewall',
  backupJobs: 'Backup jobs',
  replication: 'Replication jobs',
  fileRestore: 'File restore',
  template: 'Convert to template (under More)',
  osds: 'Ceph OSDs',
  vmDisks: 'VM disks',
  containerVolumes: 'Container volumes',
  backupFiles: 'Backups',
  isoImages: 'ISO images',
  containerTemplates: 'Container templates',
  mappings: 'Resource mappings',
  cloudInit: 'Cloud-init password',
  console: 'Console',
  updates: 'Updates',
});
