import { defineMessages } from '../../base/messageCatalog.ts';

/** Errors from reading and writing NetBox. Those in lowercase follow a host name or an object's label. */
export const netboxSyncMessages = defineMessages('netboxSync', {
  runFailed: 'NetBox at {endpoint}: {cause}.',
  connectionFailed: 'Cannot connect to NetBox: {cause}',
  syncIncomplete: 'The changes written so far are kept, and the next sync will continue from there.',
  unexpectedError: 'unexpected error',
  startedByProxmoxChange: 'a change in Proxmox',
  startedByOwnChange: 'a change by this server',
  startedBySchedule: 'the schedule',
  busy: 'Another sync to this NetBox instance is running.',
  leaseLost:
    "The sync stopped because it could not renew its lease, so another sync may be running. Check the aggregator's store.",
  lockUnavailable:
    "The sync did not start because it could not check whether another sync is running. Check the aggregator's store and log.",
  lockTimeout: 'Timed out waiting for another sync to this NetBox instance to finish.',
  sweepCodeOutdated:
    'The list of orphaned VMs has changed since this code was issued. Review the list again.',
  versionTooOld: 'Version {version} is not supported. The sync requires NetBox {minVersion} or later.',
  versionUnknown: 'The version could not be determined. The sync requires NetBox {minVersion} or later.',

  paginationStuck: 'the list at {path} keeps returning the same page',
  unexpectedList: 'a list has an unexpected format',
  redirected: 'the request was redirected. Set the NetBox URL to the final address',
  redirectedWithTarget: 'the request was redirected to {target}. Set the NetBox URL to the final address',
  httpsRequired: 'the port expects HTTPS. Use https in the URL',
  emptyError: 'HTTP {status} with an empty body. Check any proxy in front of NetBox',
  htmlResponse:
    'HTTP {status} with a web page{title} instead of JSON. Check the URL and make sure NetBox is not behind a login page',
  invalidJson: 'HTTP {status} with a body that is not valid JSON',
  serverError: 'NetBox reported an internal error{title}.',

  listFailed: 'NetBox rejected the list request: {reason}',
  requiredListFailed: 'The {kind} list cannot be read: {reason}',
  tenantsUnreadable: 'Cannot read the tenants: {reason} Grant the token permission to view them.',
  tenantNotFound: 'NetBox has no tenant with the slug {slug}. Correct netbox.tenants.',
  syncOptionsUnreadable:
    "Cannot read the plugin's sync modes and overwrite settings: {reason} Grant the token permission to view the plugin's settings and Proxmox endpoints.",
  nodeOffline: '{node} is offline',
  unexpectedConfig: 'the configuration has an unexpected format',

  branchingMissing: 'Branches are not available because the netbox-branching plugin is not installed.',
  branchClosed:
    'The branch {branch} does not accept changes because its status is {status}. Use another branch.',
  branchNotReady:
    "The branch {branch} did not become ready (status: {status}). Check that NetBox's background worker (netbox rqworker) is running.",

  bindingFailed:
    'The plugin did not create the cluster: {reason} Make sure that its Proxmox endpoint is enabled, that the token can change that endpoint, and that this first sync does not write to a branch.',
  objectNotRestored: 'NetBox rejected the former {type} {id} ({reason}).',
  restorationIncomplete:
    "Not all of the VM's former data was restored. {problems} Enter the missing values from NetBox's change log.",
  restorationPending:
    "Not all of the VM's former data was restored. {problems} Allow the token to view, add and change these objects. The next sync will try again.",
  noResult: 'NetBox returned no result for this object.',
  deletedDuringSync: 'The object was deleted in NetBox during the sync. The next sync will create it again.',
  objectPartiallyWritten: 'The object was only partially written: {reason}',
  removalFailed: 'The object could not be removed: {reason}',
  removalUnsafe: 'The object was not removed because NetBox would also delete an address that must be kept.',
  dependencyFailed: 'The object was skipped because its {field} could not be written.',
  customFieldFailed: 'The object was skipped because the custom field {name} could not be created.',
});

/** The names of the kinds of object that NetBox deletes or unlinks with their owner. */
export const dependentMessages = defineMessages('netboxDependent', {
  service: 'service',
  inventoryItem: 'inventory item',
  journalEntry: 'journal entry',
  contactAssignment: 'contact assignment',
  image: 'image',
  fhrpGroupAssignment: 'FHRP group assignment',
  tunnelTermination: 'tunnel termination',
  l2vpnTermination: 'L2VPN termination',
  circuitTermination: 'virtual circuit termination',
  outOfBandAddress: 'out-of-band address of device',
  macAddress: 'edited MAC address',
});
