import {
  defineFindings,
  informs,
  outage,
  unchecked,
  weakens,
} from '../../../../../contract/operate/findingCatalog.ts';

/** Texts of the steps that edit backup jobs. */
export const backupJobStepMessages = defineFindings('backupJobStep', {
  unknownJob: 'There is no backup job {job}.',
  knownJobs: 'The jobs have these IDs: {jobs}.',
  noJobs: 'The cluster has no backup job. Create one.',
  noDisabledJob: 'No disabled backup job selects this guest.',
  disabled: 'The job {job} is disabled. Enable it first, or choose another job.',
  notRunnable:
    'The job {job} was not run, because it needs a storage and 1 to {max} guests that the API token can see. Run it in Proxmox.',
  ended: 'The schedule of the job {job} has no further run. Choose another job.',
  notInJob: 'The job {job} does not back up this guest.',
  cannotExclude: 'The job {job} backs up a whole pool. Remove the guest from that pool instead.',
  selectsPool: 'The job {job} selects the pool {pool}. Move {guest} into that pool, or choose another job.',
  otherNode: 'The job {job} runs only on {node}, and {guest} is on another node. Choose another job.',
  rootOnly: 'The job {job} writes to a directory instead of a storage, so only root can edit it in Proxmox.',
  alreadyIncluded: 'The job {job} already includes {guest}.',
  notSelected: 'The job {job} does not select {guest}.',
  storageMissing:
    'The storage {storage} does not accept backups on {node}, where {guest} is. Choose another storage or job.',
  idInUse: 'A job {job} with other settings already exists. Choose another ID with the option job.',
  invalidSchedule: 'Proxmox does not accept the schedule {schedule}: {error}',
  noRun: 'The schedule {schedule} has no future run. Enter another one.',
  overwritten:
    'Proxmox accepted the change, but the job {job} does not have it. Another administrator may have saved the job at the same time. Check the job, and try again.',
  choice: 'To {storage}, on the schedule {schedule}',
  willAdd: informs('Backup job', 'Will join {job}', '{guest} will be added to the job {job}.'),
  willCreate: informs('New job', '{job}', 'The job {job} will be created.'),
  forAll: informs(
    'Guests',
    'All, including future ones',
    'The job will back up all guests, including future ones.',
  ),
  forAllExcept: informs(
    'Guests',
    'All except {exclude}',
    'The job will back up all guests except {exclude}, including future ones.',
  ),
  forPool: informs(
    'Guests',
    'The pool {pool}',
    'The job will back up all guests of the pool {pool}, including future ones.',
  ),
  willEnable: informs(
    'Backup job',
    '{job} will be enabled for {count} {count:guest|guests}',
    'The job {job} will be enabled. It selects {count} {count:guest|guests} that the API token can see.',
  ),
  willLeave: weakens(
    'Backups',
    'Will be left out of the job',
    '{guest} will be taken out of the job, and will get no backups from it.',
  ),
  alreadyEnabled: 'The job {job} is already enabled. To take a guest out of it, edit the job in Proxmox.',
  noGuestLeft: 'The job {job} would have no guest left. Leave it disabled, or leave out fewer guests.',
  changedMeanwhile: 'The job {job} has just been changed. Check it, and try again.',
  willResume: informs('Guests', '{guests}', 'The job will back up {guests}.'),
  jobSettings: informs(
    'Schedule',
    '{schedule}, to {storage}',
    'The job writes to {storage} on the schedule {schedule}.',
  ),
  defaultStorage: "the node's default storage",
  nextRuns: informs('Next runs', '{times} ({zone})', 'The next runs are at {times} ({zone}).'),
  keepsAll: informs(
    'Retention',
    'All backups',
    'The job will keep all backups. Set a retention before {storage} fills up.',
  ),
  prunes: informs(
    'Retention',
    '{rules}',
    "Each run will apply the retention {retention} to all of a guest's backups on {storage}, including those that exist now, unless they are protected.",
  ),
  retentionUnknown: unchecked(
    'Retention',
    'Not checked, and may remove backups',
    "The job's retention could not be read. Its runs may remove existing backups on {storage}.",
  ),
  interrupts: outage(
    'Downtime',
    'Each backup interrupts the guest',
    'The job uses the mode {mode}, which interrupts a running guest for each backup.',
  ),
  onlyOnNode: informs(
    'Node',
    'Runs only on {node}',
    'The job runs only on {node}, so it will skip a guest that moves to another node.',
  ),
  onSystemDisk: weakens(
    'Storage',
    '{storage} is on the system disk',
    'The storage {storage} is on the system disk of {node}. Backups can fill that disk, and are lost with it. Use a storage on other hardware.',
  ),
  systemDiskChoice: 'On the system disk',
  storageInactive: weakens(
    'Storage',
    '{storage} is not active on {node}',
    'The storage {storage} is not active on {node} now.',
  ),
});
