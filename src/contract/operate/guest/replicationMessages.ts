import { defineMessages } from '../../../base/messageCatalog.ts';

/** Texts of the operations on replication jobs. */
export const replicationMessages = defineMessages('replicationOperation', {
  newTargetOption: 'Node that will keep the replica.',
  targetOption: 'Target node of the job.',
  scheduleOption: 'Schedule in the format of Proxmox, such as */15 for every 15 minutes, or 02:30.',
  newScheduleOption: 'Schedule in the format of Proxmox. Default: */15, which is every 15 minutes.',
  newerDataOption: 'Allows the job to overwrite data that a failover may have left on the target.',
  invalidNode: 'Enter the name of a node.',
  invalidSchedule: 'Enter a schedule such as */15, 02:30 or mon..fri 8..18:00.',
  replicateProgress: 'Replicating',
  changeProgress: 'Changing the replication of',
  repairProgress: 'Repairing the replication of',
  removeProgress: 'Removing the replication of',
  replicated: 'The first sync to {target} has finished.',
  alreadyReplicated: 'The guest is already replicated to {target}.',
  synced: 'The replica on {target} is up to date.',
  scheduled: 'The job to {target} has the schedule {schedule}.',
  enabled: 'The job to {target} is enabled.',
  disabled: 'The job to {target} is disabled.',
  repaired: 'The job to {target} was created again, and its full sync has finished.',
  removed: 'The job to {target} and its replica were removed.',
  noJob: 'The guest has no job to {target}.',
});
