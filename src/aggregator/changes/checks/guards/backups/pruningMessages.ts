import { defineMessages } from '../../../../../base/messageCatalog.ts';

/** Why a job must not start to back up a guest. */
export const pruningMessages = defineMessages('pruning', {
  sharedRetention:
    'The job {other} already backs up {guest} to the same storage. Retention applies to all backups of a guest there, so one job would remove the backups of the other. Let one job use another storage, or take the guest out of {other} first.',
  wouldPrune:
    'The job {job} ({retention}) would remove {count} existing {count:backup|backups} of {guest} on {storage}. To accept that, request it with "proxbox set-retention {job}" and --enable or --add. Otherwise, protect those backups or raise the retention first.',
  sharedDirectory:
    'Another job already saves a guest with the VMID of {guest} to the same network share. A retention applies to the backups of both, so one guest could lose all of them. Use another storage or VMID.',
  wouldPruneOther:
    'New backups of {guest} would make the job {job} ({retention}) remove {count} {count:backup|backups} of {others}, which had the same VMID and may be lost or in use under another one. Protect {count:that backup|those backups} in Proxmox or with "proxbox protect-backups", or use another VMID, another storage or a job that keeps all backups. The newest is {volume}.',
  wouldPruneUnproven:
    'New backups of {guest} would make the job {job} ({retention}) remove {count} earlier {count:backup|backups}, and nothing proves that {count:it is|they are} of the same guest. Protect {count:it|them} with "proxbox protect-backups", or use a job that keeps all backups. The newest is {volume}.',
  otherHostWrites:
    'Another host also saves a guest with the VMID of {guest} to {storage}, most recently as {volume}. The job {job} ({retention}) would remove its future backups too. Give each host its own directory or namespace, or use another VMID.',
  enableWithout:
    'To back up the other guests now, enable the job without {guests}. On the command line, add --without {vmids}.',
  leavePool:
    'A job for a pool cannot leave out a guest. To back up the others, move {guests} out of the pool {pool}, and enable the job again.',
  refusedWithout:
    'To back up the other guests, take {guests} out of the job in Proxmox, and resolve a second obstacle. {reason}',
  ownerLeftToRoot:
    'The API token cannot read backups. Check that those on {storage} with the VMID of {guest} are its own, because the job will remove them in time.',
  ownerNotChecked:
    'The job {job} ({retention}) would remove {volume} in time, and it could not be confirmed as a backup of {guest}. Check that the guest and the backup can be read, and that the token has VM.Backup. Otherwise, protect the backup in Proxmox.',
  previewHidden:
    'The API token may not see which backups the job {job} would remove from {storage}. Give it Datastore.AllocateSpace on that storage and VM.Backup on the guests, or change the job in Proxmox.',
  previewLeftToRoot:
    'The API token may not see which backups the job {job} ({retention}) will remove from {storage}. Check in Proxmox that the backups with the VMIDs of its guests are their own, and that the older ones may go.',
  mayPruneLost:
    'New backups of {guest} would make the job {job} ({retention}) remove any backups of {lost} on {storage}, which is lost and had the same VMID. The API token may not list them. Give it Datastore.AllocateSpace and VM.Backup, mark the lost guest as not needed, or use another storage or a job that keeps all backups.',
  pruningNotChecked:
    '{node} could not report which backups the job {job} would remove. Check that node and the storage, or change the job in Proxmox. On a backup server, the user of the storage must own the backups and have Datastore.Prune. Otherwise, keep all backups in the job, and add a prune job on that server.',
  wouldShorten:
    'The job {job} ({retention}) would remove backups of {guest} that the disabled job {other} keeps on {storage}. Enable that job, or create a job for the guest.',
  shareNotChecked:
    'Another cluster may save the same VMID to this storage. Try again when all backup jobs can be read, or use another storage.',
  poolHidden:
    'The job {other} may already back up this guest to the same storage. Grant the token Pool.Audit on /pool/{pool}, or use another storage.',
  poolMembersHidden:
    'The job {job} may remove backups of guests that the token cannot see. Grant it Pool.Audit on /pool/{pool}.',
  newJobNeedsApproval:
    'The retention {retention} would in time remove backups that {guest} already has on {storage}, so it needs an approved request. Request the job, or create it without a retention.',
  needsApproval:
    'The retention {retention} can remove backups that {guest} has on {storage}, so it needs an approved request. Create one with "proxbox set-retention".',
  hiddenNotPreviewed:
    'It was not checked what the job {job} would remove of guests that the token cannot see.',
  jobGone: 'The job {job} no longer exists. Choose another job.',
  membersHidden:
    'The job {job} may remove backups of guests that the token cannot see. Grant it VM.Audit on /vms.',
});
