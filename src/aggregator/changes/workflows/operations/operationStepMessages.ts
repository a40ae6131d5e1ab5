import { defineFindings, later, outage } from '../../../../contract/operate/findingCatalog.ts';

/** Rejections and results that are common to all operations, and those of node operations. */
export const operationStepMessages = defineFindings('operationStep', {
  nodeLabel: 'node {node}',
  unnamedSubject: 'the target',
  guestStatus: 'The guest is {state} on {node}.',
  lockedGuestStatus: 'The guest is {state} on {node} and locked ({lock}).',
  nodeStatus: 'The node is {state}.',

  keyRevoked: 'The key or role of {actor} is no longer valid.',
  accessEnded: 'The key that started the step is no longer valid.',
  willFailLabel: '{label} (will fail)',
  stepsWillFail: 'Some steps will fail, and can be repeated later.',
  permissionMissing: '{actor} lacks the permission to {action}.',
  subjectNotFound: 'Cannot find {subject} in {cluster}.',
  renamed: 'The name of {subject} in {cluster} has changed from {expected} to {name}.',
  nameRemoved: 'The name of {subject} in {cluster} is no longer {expected}.',
  confirmIdentity: 'Verify that this is the correct guest.',
  subjectUnreadable: 'Cannot read the state of {subject} in {cluster}: {error}.',
  clusterUnreachable: '{cluster} is unreachable: {error}.',
  nodeUnknown: '{cluster} has no node named {node}.',
  noSuchNode: 'This cluster has no node named {node}.',
  noChoices: 'The {option} option of the {operation} operation has no predefined values.',
  invalidOptions: 'Invalid options for {operation}: {problem}. Nothing was changed.',
  invalidOption: 'Invalid option {option} for {operation}: {problem}. Nothing was changed.',
  subjectMissing: 'The {operation} operation requires a target (vmid, node or name). Nothing was changed.',

  alreadyInState: 'Already {state}.',
  shutdownInterrupted:
    'The shutdown was interrupted by a Stop operation. The guest is stopped, but it did not shut down cleanly.',
  taskReportedError: 'However, the task failed.',
  failedPartway: 'The operation failed before it could finish: {error}.',
  canceled: 'Canceled.',
  incomplete: 'Proxmox reported success, but the operation is incomplete.',
  responseLost: 'No response was received ({error}), and Proxmox has no record of the request.',
  notSent: 'The aggregator stopped before Proxmox received this step. The step made no changes.',
  resultUnknown: 'The result of this operation is unknown.',
  cause: 'Cause: {reason}.',
  noEffectYet: 'Proxmox accepted the request {seconds}s ago, but it has had no effect yet.',
  subjectNoLongerFound: 'Cannot find {subject} anymore.',
  resultUnreadable: 'Cannot read the state of {subject}: {error}.',
  checkBeforeRetry: 'Check the current state and the task list before you try again.',

  nodeNotOnline: 'Node {node} is not online and cannot receive commands.',
  serviceStarted: 'Started {service}.',
  serviceAlreadyRunning: '{service} is already running.',
  serviceMissing: '{node} has no service or OSD named {service}. Check the node and the name.',
  serviceDisabled:
    '{service} is disabled on {node}. If it should run, run "systemctl enable --now {service}" there.',
  deletionOmitted: later(
    'Cleanup',
    'Not checked, so nothing is deleted',
    'The original is kept as an unused disk. {reason}',
  ),
  firewallNote: outage(
    'Firewall',
    'Its rules may block connections at once',
    'If the firewall is enabled, its rules will apply to the node and its guests at once.',
  ),
  lxcfsNote: later(
    'Containers',
    'Use it only after a restart',
    'Running containers will use the service only after they are restarted.',
  ),
  nodeRebooted: 'The node was rebooted.',
  nodeShutDown: 'The node was shut down.',
  nodePoweredOn: 'The node was powered on.',
  dependencyNotEarlier:
    'The step at index {index} depends on a step that does not come before it. Nothing was changed. In depends_on, count the steps from 0.',
  guestSourceInvalid:
    'In the step at index {index}, guest_from does not name an earlier clone or restore. Nothing was changed. Count the steps from 0.',
  guestSourceNotAllowed:
    'The step at index {index} cannot use guest_from, because it has a VMID or does not act on a guest. Nothing was changed. Remove vmid or guest_from.',
  poolUnknown:
    'Pool {pool} does not exist, or the API token lacks Pool.Audit on it. Create it in Proxmox, or correct the name.',
});
