import { defineMessages } from '../../../base/messageCatalog.ts';

/** Why a setting of Proxmox is not an option of documents. */
export const exclusionMessages = defineMessages('optionExclusion', {
  rootOnly: 'Only root@pam can set it, and no API token.',
  disk: 'List it under "disks".',
  nic: 'List it under "nics".',
  login: 'Use "password_secret".',
  template: 'Use "make_template".',
  internal: 'Proxmox sets it by itself.',
  identity: 'It holds the UUID by which entries and approval requests recognize the VM.',
  obsolete: 'It is obsolete. Use "onboot", "boot_order" or "sockets".',
  confidential: 'Environment variables often hold secrets, which a plan would show.',
  cpuModel: 'Define a custom CPU model with it, and select that with "cpu_type".',
});
