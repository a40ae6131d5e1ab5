import { defineMessages } from '../../../../base/messageCatalog.ts';

/** The notes of a retention's preview. */
export const retentionMessages = defineMessages('retention', {
  changes: 'The retention will change from {before} to {after}.',
  applies: 'The job will apply the retention {retention}.',
  overridesNodes:
    'The job will get remove=1, because /etc/vzdump.conf turns pruning off on {nodes}. It will then remove old backups there too.',
  willAdd: 'The job will start to back up {guests}.',
  prunesOnReturn:
    'The job runs only on {node}. It will remove backups of {guests} once {count:that guest is|those guests are} on that node.',
  staysDisabled: 'The job is disabled, and removes nothing until it is enabled.',
  otherJob:
    'The job {other} saves some of these guests to the same storage. The retention of each job also removes the backups of the other.',
  inexact:
    'The next runs could not be predicted exactly, because a time zone or the schedule is unknown. They may remove other backups than those shown.',
  estimate: 'The backups will need about {size}. The storage {storage} has {available} for them.',
  growth: 'Each run will add about {size}, until the {available} that is available on {storage} is used up.',
  roughEstimate:
    'A guest without a listed backup there is estimated by the full size of its disks, without compression.',
  tooLarge: 'That may not fit on {storage}. Keep fewer backups, or use a larger storage.',
  thinFirst:
    'The next backup will probably not fit on {storage}, and Proxmox removes old backups only after a successful one. First use Free Space, or run "proxbox thin-backups {storage} {retention}".',
  spaceUnknown: 'The space that the backups will need could not be estimated.',
  serverEstimate:
    'A backup server deduplicates. The estimate assumes no compression, and that {share} of the data changes between two backups.',
  serverPrunes: 'A prune job on the backup server removes old backups, so this job needs no retention.',
  serverDenies:
    "The backup server refused to preview pruning, so a run with a retention will probably end with an error. Add a prune job there, or grant the storage's user Datastore.Prune.",
  serverSpace:
    "A backup server frees space only at garbage collection. It counts days in its own time zone, and its prune jobs may remove more. The storage's user needs Datastore.Prune there, or each run will end with an error.",
  serverMustPrune:
    'A backup server deduplicates, so the space depends on how much data changes. Check that it has a prune job, or set a retention here.',
  guestUnknown: 'The API token sees no guest with the VMID {vmid}. Check that number.',
});
