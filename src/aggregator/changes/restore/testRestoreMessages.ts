import { defineMessages } from '../../../base/messageCatalog.ts';

/** Texts of test restores. */
export const testRestoreMessages = defineMessages('testRestore', {
  notes: 'Disconnected copy from a test restore of {backup}. It can be deleted. Test {id}',
  noBackup: 'It has no usable backup. Back it up first.',
  noVisibleBackup: 'No usable backup was found. {reason}',
  guestUnknown: 'It does not exist, or the token cannot see it.',
  isCopy: 'It is the copy of an earlier test.',
  memoryShort:
    'The copy needs {needed} of memory, but {node} has only {free} to spare. Choose another node, or free some memory.',
  memoryUnknown:
    'The free memory of {node} is not reported, so the copy could exhaust it. Choose another node.',
  spaceRequired: 'A test must not fill a storage, so choose one with room for the whole disks.',
  hostAccess: 'The copy is not started, because it could reach its node or another guest through {keys}.',
  template: 'The copy is not started, because it is a template.',
  stillConnected: 'The copy was not started, because {keys} could not be disconnected.',
  haManaged: 'The copy was not started, because HA manages its VMID.',
  notTheCopy: '{guest} is no longer the copy of this test, so it was left alone.',
  stepFailed: 'The test could not continue. {reason}',
  startFailed: 'The copy did not start. {reason}',
  stoppedByItself: 'The copy started, but did not keep running.',
  agentSilent:
    'The guest agent did not answer within {duration}. Open the console of the copy to check whether it boots.',
  agentForbidden:
    'The token may not query the guest agent. Grant VM.GuestAgent.Audit, or VM.Monitor on Proxmox VE 8.',
  canceled: 'The test was canceled.',
  interrupted: 'The aggregator stopped during the test. Run it again.',
  disconnecting: 'Disconnecting the copy…',
  starting: 'Starting the copy…',
  waitingForAgent: 'Waiting for the guest agent…',
  stopping: 'Stopping the copy…',
  restored: '{guest} was restored in {duration}.',
  restoredWithoutDuration: '{guest} was restored.',
  started: '{guest} was restored and started in {duration}.',
  agentAnswered: '{guest} was restored, and its agent answered after {duration}.',
  notStopped: '{copy} may still be running, so stop it. {reason}',
  deletionRequested: 'Request {id} deletes the copy, {copy}, once it is approved and executed.',
  deleteCopy: 'Delete the copy, {copy}, when you no longer need it.',
  deletionReason: 'Copy from a test restore of {guest}',
  resultNotStored: 'The result could not be stored.',
});
