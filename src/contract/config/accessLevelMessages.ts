import { defineMessages } from '../../base/messageCatalog.ts';

/** What each access level enables, what it leaves out, and what else its token could do. */
export const accessLevelMessages = defineMessages('accessLevel', {
  watch: 'Shows state, alarms and predictions.',
  watchLimits: 'Backups on storages stay unchecked.',
  watchRisk: 'The token can read all settings, but change nothing.',
  operate: 'Also manages guests, nodes and HA, and checks backups.',
  operateLimits: 'Jobs, services, maintenance mode, cleanups and parts of a recovery need a root shell.',
  operateRisk: 'The token itself could delete guests and backups.',
  full: 'Also edits jobs, frees space, starts services and recovers hosts.',
  fullLimits: 'Only root-only settings, such as bind mounts, need a shell.',
  fullRisk: 'The token itself could delete all data, and change storages, networks and firewalls.',
  logs: 'System logs help to explain failures, and show who changed a VM.',
  logsRisk: 'Every user of Proxbox will be able to read the logs.',
  uniqueVmids:
    'Proxmox VE 9.3 can refuse a VMID that was used before, so that no job prunes the backups of an earlier guest.',
  uniqueVmidsRisk:
    "A deleted guest can then be restored only under a new VMID, and the datacenter's range of VMIDs becomes binding.",
  uniqueVmidsFailed: 'Unique VMIDs were not turned on. They need Proxmox VE 9.3.',
  tokenNotCreated: 'No token was created, for the reason above. An existing token keeps its secret.',
});
