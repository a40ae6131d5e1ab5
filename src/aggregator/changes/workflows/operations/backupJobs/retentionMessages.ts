import {
  defineFindings,
  informs,
  later,
  unchecked,
  uncheckedDetail,
  weakens,
} from '../../../../../contract/operate/findingCatalog.ts';

/** The notes of a retention's preview. */
export const retentionMessages = defineFindings('retention', {
  changes: informs('Retention', '{from} → {rules}', 'The retention will change from {before} to {after}.'),
  applies: informs('Retention', '{rules}', 'The job will apply the retention {retention}.'),
  overridesNodes: weakens(
    'Pruning',
    'Will be turned on for {nodes}',
    'The job will get remove=1, because /etc/vzdump.conf turns pruning off on {nodes}. It will then remove old backups there too.',
  ),
  willAdd: informs('New guests', '{guests}', 'The job will start to back up {guests}.'),
  prunesOnReturn: later(
    'Pruning',
    'Starts for {count} {count:guest|guests} on {node}',
    'The job runs only on {node}. It will remove backups of {guests} once {count:that guest is|those guests are} on that node.',
  ),
  staysDisabled: later(
    'Job',
    'Disabled, so it removes nothing yet',
    'The job is disabled, and removes nothing until it is enabled.',
  ),
  otherJob: weakens(
    'Shared backups',
    'Also prunes those of {other}',
    'The job {other} saves some of these guests to the same storage. The retention of each job also removes the backups of the other.',
  ),
  inexact: unchecked(
    'Next runs',
    'Not checked exactly',
    'The next runs could not be predicted exactly, because a time zone or the schedule is unknown. They may remove other backups than those shown.',
  ),
  estimate: informs(
    'Space',
    'About {size} of {available}',
    'The backups will need about {size}. The storage {storage} has {available} for them.',
  ),
  growth: informs(
    'Space',
    'About {size} per run, of {available}',
    'Each run will add about {size}, until the {available} that is available on {storage} is used up.',
  ),
  roughEstimate: informs(
    'Estimate',
    'Partly by disk size',
    'A guest without a listed backup there is estimated by the full size of its disks, without compression.',
  ),
  tooLarge: weakens(
    'Space',
    'May not fit on {storage}',
    'That may not fit on {storage}. Keep fewer backups, or use a larger storage.',
  ),
  thinFirst: weakens(
    'Next backup',
    'Will probably not fit on {storage}',
    'The next backup will probably not fit on {storage}, and Proxmox removes old backups only after a successful one. First use Free Space, or run "proxbox thin-backups {storage} {retention}".',
  ),
  spaceUnknown: uncheckedDetail(
    'Space',
    'Not checked',
    'The space that the backups will need could not be estimated.',
  ),
  serverEstimate: informs(
    'Estimate',
    'Assumes that {share} changes',
    'A backup server deduplicates. The estimate assumes no compression, and that {share} of the data changes between two backups.',
  ),
  serverPrunes: informs(
    'Pruning',
    'By the backup server',
    'A prune job on the backup server removes old backups, so this job needs no retention.',
  ),
  serverDenies: weakens(
    'Pruning',
    'The backup server will probably refuse it',
    "The backup server refused to preview pruning, so a run with a retention will probably end with an error. Add a prune job there, or grant the storage's user Datastore.Prune.",
  ),
  serverSpace: informs(
    'Freed space',
    'After garbage collection',
    "A backup server frees space only at garbage collection. It counts days in its own time zone, and its prune jobs may remove more. The storage's user needs Datastore.Prune there, or each run will end with an error.",
  ),
  serverMustPrune: weakens(
    'Pruning',
    'None known on the backup server',
    'A backup server deduplicates, so the space depends on how much data changes. Check that it has a prune job, or set a retention here.',
  ),
  guestUnknown: 'The API token sees no guest with the VMID {vmid}. Check that number.',
});
