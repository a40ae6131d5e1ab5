import { defineMessages } from '../../../base/messageCatalog.ts';

/** Details that are stored with timeline events. */
export const historyEventMessages = defineMessages('historyEvent', {
  votes: '{votes} of {expected} votes',
  logHidden:
    'The users who changed VMs in Proxmox are not shown, because the token lacks Sys.Syslog on /. Grant that privilege to record them.',
  tasksUnreadable: 'The tasks of {nodes} could not be read. {reason}',
  tasksTruncated: 'Only the most recent failed tasks of {nodes} are listed.',
  stillReading: 'The latest tasks and changes are still being read.',
});
