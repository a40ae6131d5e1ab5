import { defineMessages } from '../../../base/messageCatalog.ts';

/** Texts of the alarm about other guests' backups that a retention will remove. */
export const exposedBackupMessages = defineMessages('exposedBackups', {
  condition: 'Backups of {guests} on {storage} at risk',
  lost: '{guest} is lost, and has {count} unprotected {count:backup|backups}.',
  notDeleted: '{guest} has {count} unprotected {count:backup|backups}, and may be lost or in use elsewhere.',
  byJob: 'Another guest has that VMID now, so the retention of the job {job} will remove the old backups.',
  byServer:
    'The job {job} now backs up another guest with that VMID, so a prune job of the backup server would remove the old backups.',
  unproven:
    '{guest} has {count} unprotected {count:backup|backups}, and nothing proves that the guest with that VMID is still the same one.',
  unprovenByJob: 'The retention of the job {job} will remove the old backups either way.',
  unprovenByServer:
    'The job {job} backs it up, so a prune job of the backup server would remove the old backups.',
  unlisted: '{guest} is lost. Its backups could not be checked, because the API token may not list them.',
  enforceUniqueVmids: 'Enforce Unique VMIDs…',
  noLongerListed: 'Backups of {guest} were at risk when the API token could last list them.',
  noLongerListedNextStep:
    'Protect those backups in Proxmox before the job runs. Give the token VM.Backup and Datastore.AllocateSpace, so that they are checked again.',
  unlistedNextStep:
    'Protect its backups in Proxmox before the job runs. This alarm ends once you recover the guest, mark it as not needed, or give the token VM.Backup and Datastore.AllocateSpace.',
  otherHost:
    'Another host backs up a guest with the VMID of {guest} to the same place, so its retention can remove the backups of {guest}.',
  otherHostNextStep: 'Give each host its own directory or namespace. Until then, protect the newest backups.',
  newestProtected: 'Its newest usable backup is protected.',
  notProtected: 'Proxbox could not protect the newest backup: {error}',
  unprovenNextStep: 'Unless it is the same guest, protect the backups before the job runs.',
  repeatAsRoot: 'A command for root covers one VMID, so request the next one until this alarm ends.',
  pruned: '{count} {count:backup|backups} of {guests} removed from {storage}',
  prunedExplanation:
    'A retention goes by VMID, so it has counted the backups of different guests together. The removed backups are lost.',
  prunedNextStep:
    'Protect the remaining backups, and look for copies on other storages. If another host uses the same VMID, give each host its own directory or namespace, and back up the guest again.',
  nextStep:
    'Protect the backups before the job runs, or delete them with Free Space if they are not needed. If another host uses the same VMID, take its guest out of its job, or give each host its own directory or namespace.',
});
