import { defineMessages } from '../../../base/messageCatalog.ts';

/** Texts shared by plans, runs, operations and approval requests. */
export const changeServiceMessages = defineMessages('changeService', {
  nothingChanged: 'Nothing was changed.',
  /** For the result of one step, because other steps of its run may have made changes. */
  stepChangedNothing: 'This step made no changes.',
  nothingToDo: 'Nothing to do.',
  proxmoxError: 'Proxmox reported: {error}.',
  unexpectedError: 'unexpected error',
  unknownState: 'in an unknown state',
  notSet: 'not set',
  checkGuest: 'Check the guest and its tasks before you try again.',
  taskWarnings: 'The task finished with {count} {count:warning|warnings}. See the task log.',
  guestNoLongerExists: '{guest} no longer exists in {cluster}.',
  haTaskFailed: 'The task on {node} failed: {error}.',
  templateHasClones:
    'Template {guest} has linked clones that depend on its disks: {clones}. Delete them first.',
  guestIsContainer: 'VMID {vmid} is a container.',
  guestIsVm: 'VMID {vmid} is a VM.',
  clusterRemoved: 'Cluster {cluster} is no longer configured on the aggregator.',
  clusterUnreadable: 'Cannot query {cluster}: {error}.',
  checkToken: "Check the cluster's API token and its privileges.",
  retryWhenReachable: 'Try again when the cluster is reachable.',
  clusterRequired: 'Specify the cluster with `cluster` or `endpoint_id`.',
  clusterUnknown: 'The aggregator has no cluster named {cluster}. Available clusters: {available}.',
  endpointUnknown: 'The aggregator has no cluster with endpoint {id}. Available clusters: {available}.',
  writesDisabled:
    'The aggregator is read-only. An administrator can change that with "Enable Write Access…".',
  clusterReadOnly: '{cluster} is read-only. An administrator can change that with "Enable Write Access…".',
  permissionMissing:
    'You lack the permission to {action} in this cluster. An administrator can create a key with it on the Access page.',
  auditLogUnavailable:
    'The audit journal could not be written, so nothing was changed. Contact the aggregator administrator.',
  orphanedEntry: 'The result of this action was never recorded.',
  orphanedEntryNotPerformed: 'The result of this action was never recorded. The action was not performed.',
  orphanedEntrySucceeded: 'The action completed, but its result was not recorded at the time.',
  orphanedEntryUnknown:
    'The result of this action was never recorded. Check the state of the affected object.',
  taskLogUnreadable:
    'Cannot read the task log from {cluster}: {error}. The task itself is not affected. Try again later, or open the log in Proxmox.',
  taskLogTimeout: 'no response within {seconds}s',
});
