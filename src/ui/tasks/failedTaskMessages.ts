import { defineMessages } from '../../base/messageCatalog.ts';

/** Texts of the Failed Tasks page. */
export const failedTaskMessages = defineMessages('failedTask', {
  title: 'Failed tasks',
  nodeTitle: 'Failed tasks on {node}',
  summary: '{count} failed {count:task|tasks}',
  withWarnings: '{count} completed with warnings',
  incomplete: 'List incomplete',
  loading: 'Loading',
  loadingTasks: 'Loading tasks from the nodes…',
  clusterNotLoaded: 'The cluster has not been loaded yet.',
  lastNight: 'Since last night',
  last24Hours: 'Last 24 hours',
  last7Days: 'Last 7 days',

  tasks: 'Tasks',
  started: 'Started',
  task: 'Task',
  result: 'Result',
  duration: 'Duration',
  user: 'User',
  empty: 'No tasks failed in this period.',
  emptyIncomplete: 'No failed tasks were found, but some nodes did not respond.',
  loadFailed: 'Could not load tasks from {source}: {error}',
  nodeLoadFailed: 'Could not load tasks from {node} in {cluster}: {error}',
  sourcesFailed: 'Could not load all tasks from {sources}. Select a cluster to see why.',
  truncated: 'Only the most recent tasks on {node} in {cluster} are listed.',
});
