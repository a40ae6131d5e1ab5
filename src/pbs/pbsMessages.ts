import { defineMessages } from '../base/messageCatalog.ts';

/** Errors of the client for Proxmox Backup Server. */
export const pbsMessages = defineMessages('pbs', {
  notBackupServer: 'The response is not from Proxmox Backup Server. Check the address and the port.',
  tokenRejected: 'The backup server rejected the API token. Check that it exists and has not expired.',
});
