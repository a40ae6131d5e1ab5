import { defineMessages } from '../../../../base/messageCatalog.ts';

/** Progress notes, pause reasons and rejections of runs. */
export const runEngineMessages = defineMessages('runEngine', {
  runExists: 'Run {uuid} already exists.',
  runUnknown: 'Run {uuid} does not exist.',
  cannotCancel: 'Run {uuid} has already finished and cannot be canceled.',
  cannotPause: 'Run {uuid} has already finished and cannot be paused.',
  cannotResume: 'Run {uuid} has already finished and cannot be resumed.',
  uuidReused:
    'Run {uuid} was started with different changes, a different key or a different cluster. Nothing was changed. Use a new run_uuid.',
  deletionRequested: 'Deletion request {id} was created and is waiting for approval.',
  canceledBeforeStart: 'Canceled before it started.',
  paused: 'Paused. {reason}',
  waiting: 'Waiting. {reason}',
  interruptedTooLong: 'The run was interrupted for more than {minutes} minutes.',
  waitedTooLong: 'The run waited for more than {minutes} minutes. {reason}',
  recovered: 'The run was recovered after an interruption.',
  internalError:
    'An internal error occurred in the aggregator. Check the guest and its tasks before you try again.',
  auditEntryIncomplete: 'The result could not be written to the audit journal.',
  dependencyFailed:
    'Not run, because it depends on step {position}, which did not succeed. Resolve the problem of that step, and try again.',
  diskLocked:
    'Not started, because a disk of {guest} is locked, so the lost node is probably still running its guests. Do not start this guest by hand. Power off that node, and repeat the recovery.',
  dependencyUnknown:
    'Not run, because it depends on step {position}, whose outcome is unknown. Check the guest and its tasks before you try again.',
  guestDeleted:
    'Not run, because {guest}, which step {position} created, has been deleted. Start a new run to create it again.',
  guestReplaced:
    'Not run, because VMID {vmid} no longer belongs to the guest that step {position} created. Check the guest and its tasks before you try again.',
  guestUnconfirmed:
    '{guest} could not be compared with the one that step {position} created: {error}. This step changed nothing. Check the connection and the privileges of the API token.',
  vmidNotCloned:
    'Not run, because VMID {vmid} was free when the run began, and no clone of this run has received it. Use guest_from to refer to a clone.',
});
