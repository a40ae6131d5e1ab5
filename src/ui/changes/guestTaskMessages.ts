import { defineMessages } from '../../base/messageCatalog.ts';

/** Results of Proxmox tasks. */
export const guestTaskMessages = defineMessages('guestTask', {
  noExitStatus: 'The task finished, but its result was not reported.',
  requested: 'Requested',
  requestedExplanation: 'HA accepted the request. See the HA state for the result.',
  warningsExplanation: 'The task finished with the status "{status}".',
  failed: 'Failed: {error}',
  proxmoxError: 'Proxmox reported: "{error}".',
});

/** Texts of the task log document and of the task picker. */
export const taskLogTextMessages = defineMessages('taskLogText', {
  pickerLabel: '{operation} {guest} on {cluster}',
  title: '{task} on {node}',
  untypedTitle: 'Task on {node}',
  header: 'Task {upid} on {cluster}, via {connection}.',
  headerWithTime: 'Task {upid} on {cluster}, via {connection}, retrieved at {time} UTC.',
  running: 'The task is still running. Reopen the log to see new lines.',
  stateNotReported: 'The state of the task was not reported.',
  finishedWithoutStatus: 'The task finished without an exit status.',
  finished: 'The task finished with status: {status}.',
  startOmitted: 'The beginning of the log is omitted. See Proxmox for the full log.',
  endOmitted: 'The log is incomplete because loading timed out. Reopen it, or view it in Proxmox.',
  mayBeIncomplete: 'The server did not report whether the log is complete.',
  noOutput: 'No output yet.',
});
