import { defineMessages } from '../../../base/messageCatalog.ts';

/** Details that are stored with timeline events. */
export const historyEventMessages = defineMessages('historyEvent', {
  votes: '{votes} of {expected} votes',
  job: 'Job {id}',
  jobWithTarget: 'Job {id} to {target}',
  replica: 'Replica of {time}',
  replicaOrLater: 'Replica of {time} or later',
  unknownReplica: 'Replica of unknown age',
  logHidden:
    'The users who changed VMs in Proxmox are not shown, because the token lacks Sys.Syslog on /. Grant that privilege to record them.',
  tasksUnreadable: 'The tasks of {nodes} could not be read. {reason}',
  tasksTruncated: 'Only the most recent failed tasks of {nodes} are listed.',
  neverRecorded: 'There are no records from before the first successful read of the cluster.',
  notRecordedBefore: 'The records begin at {time}. Earlier changes in Proxmox may be missing.',
  timelineExpired: 'Tasks and states before {time} are no longer stored.',
  paused: 'The cluster was not read for {duration} from {time}. Changes in that period may be missing.',
  pausedRepeatedly:
    'The cluster was not read in {count} periods, most recently for {duration} from {time}. Changes in those periods may be missing.',
  stillReading: 'The latest tasks and changes are still being read.',
});
