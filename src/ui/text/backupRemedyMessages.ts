import { defineMessages } from '../../base/messageCatalog.ts';

/** The next step for a backup problem of one guest. */
export const backupRemedyMessages = defineMessages('backupRemedy', {
  missed: 'Back up the guest, and check pvescheduler on its node.',
  tooOld: 'Back up the guest, and check its backup schedule.',
  missing: 'Back up the guest, and check the retention settings and prune jobs of the storage.',
  noJob: 'Back up the guest, and add it to a job in Proxmox (Datacenter > Backup).',
  backUp: 'Back up the guest.',
});
