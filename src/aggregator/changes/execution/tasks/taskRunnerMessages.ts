import { defineMessages } from '../../../../base/messageCatalog.ts';

/** Reasons why the result of a Proxmox call is unknown. They follow a colon in a longer message. */
export const taskRunnerMessages = defineMessages('taskRunner', {
  aggregatorStopped: 'the aggregator stopped before it received the response',
  noTaskId: 'Proxmox returned no task ID',
  taskUnreachable: 'the task status could not be read ({error})',
  filesystemNotGrown:
    'The disk has grown, but its file system has not. Shut the container down, and grow the disk a little further. Proxmox reported: {error}',
  workerDied: 'the task worker process exited unexpectedly',
  reasonWithDetail: '{reason}, and {uncertainty}',
  noTaskYet: '{reason}, and Proxmox has not started a task yet',
  tasksUnreadable: '{reason}, and the task list cannot be read ({error})',
  clocksNotComparable:
    "the clock of {node} cannot be compared with the aggregator's (the API token may lack Sys.Audit, or the aggregator's clock was set back)",
  similarTaskEnded: 'a similar task appears to have finished just before the request',
  taskAmbiguous: 'the task for this request cannot be identified',
});
