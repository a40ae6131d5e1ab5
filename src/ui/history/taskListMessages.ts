import { defineMessages } from '../../base/messageCatalog.ts';

/** Texts of the task list on the guest, node and cluster pages. */
export const taskListMessages = defineMessages('taskList', {
  tasks: 'Tasks',
  started: 'Started',
  task: 'Task',
  user: 'Started by',
  duration: 'Duration',
  result: 'Result',
  openLog: 'Log for {task} at {time}',
  via: 'via {user}',

  show: 'Show',
  allChanges: 'All changes',
  showAllChanges: 'Show All Changes',
  recent: 'Recent tasks',
  all: 'All tasks',
  failed: 'Errors and warnings',
  loading: 'Checking tasks…',
  empty: 'No tasks were found.',
  noneFailed: 'No tasks failed or completed with warnings.',
  truncated: 'Only the {count} most recent tasks are listed.',
  nodeFailed: 'The tasks on {node} could not be loaded.',
  clusterNotLoaded: 'The cluster has not been loaded yet.',
});
