import { defineMessages } from '../../base/messageCatalog.ts';

/** Errors and notices in the aggregator's HTTP responses. */
export const apiErrorMessages = defineMessages('apiError', {
  hostNotAllowed:
    'The aggregator does not accept requests for this host name. If you use a reverse proxy, set publicUrl in the configuration.',
  callerLeft: 'The caller has disconnected.',
  crossOrigin: 'Cross-origin requests are not allowed.',
  permissionMissing:
    'You lack the permission to {action}. An administrator can create a key with it on the Access page.',
  fleetAccessRequired:
    'This request affects all clusters, but your permission is restricted to specific clusters. Ask an administrator for access to all clusters.',

  storeUnreachable: "The aggregator's store is unreachable.",
  storeUnreachableHint:
    "Try again in a few seconds. If the problem persists, ask the administrator to check the aggregator's database.",
  storeFailed: "The aggregator's store is not working.",
  storeFailedHint: "Ask the administrator to check the aggregator's log.",
  mayHaveStarted: 'The change may already have started. Check the run or approval request before you retry.',

  unknownCluster: 'No cluster with this name is configured',
  changesNeedIntactStore:
    "The aggregator's store is damaged, so nothing was changed. Restore the store from a backup, and try again.",
  unknownClusterInSettings: 'Unknown cluster {cluster}. Configured clusters: {clusters}',
  clusterNotPolled: 'This cluster has not been polled yet',
  tryAgainShortly: 'Try again in a moment.',
  clustersUnreachable: 'No valid response from {clusters}',
  noResponseYet: 'no response after {milliseconds}ms',
  malformedEntries: 'the response has {count} malformed {count:entry|entries}',
  rowsWithoutId: 'the response has rows without a valid {field} field',
  noClusterStatus: 'this server does not report the cluster status',
  nodeNotFound: 'Node {node} was not found in {cluster}.',
  lostStorageHint: "Name one of the cluster's storages.",
  backupServerHint: 'Use a name from GET /fleet/backup-servers.',
  backupServerNotFound: 'There is no backup server named {server}.',
  lostStorageNotFound: 'Cluster {cluster} has no storage named {storage}.',
  nodeNotFoundHint: '"proxbox nodes" and GET /fleet list the nodes of every cluster that has been polled.',
  storageNotFound: 'Storage {storage} was not found in {cluster}',
  storageNotFoundOnNode: 'Storage {storage} was not found on node {node} in {cluster}',
  storageNotFoundHint:
    'For a local storage, specify the node. The API token requires Datastore.Audit on the storage.',
  historyInMemory:
    'This aggregator has no store, so only recent timeline events are kept in memory. They are lost on restart.',

  tooManyStreams: 'Too many open streams',
  tooManyFleetStreamsHint: 'Close a stream, or poll GET /fleet instead.',
  tooManyRunStreamsHint: 'Close a stream, or poll the run instead.',
  tooManyAcknowledgements:
    'The alarm was not acknowledged because {cluster} has reached the limit of {alarms} acknowledged alarms or {guests} affected guests. Acknowledgments are removed when their alarm ends, or after 30 days.',
  consoleNotFound:
    'No console was found for your key or session. It may have expired or already been used. Open a new console.',
  websocketRequired: 'This path requires a WebSocket connection.',

  runNotFound: 'Run {run} was not found.',
  wrongGuestType: 'VMID {vmid} in {cluster} is not of type {type}. No changes were made.',
  migrationNotFound: 'No recent migration with task ID {upid} was found on this aggregator.',
  dispatchTimedOut: 'Proxmox has not responded yet. Check run {run} for the result.',
  operationFailed: 'The operation was not performed.',

  netboxNotConfigured:
    'NetBox is not configured on this aggregator, and the plugin has not registered a NetBox instance.',
  netboxBusy: 'A NetBox update is already running. Wait for it to finish.',
  netboxSourceHint:
    'This aggregator reads endpoints from its configuration, not from NetBox. Omit source or use source=database.',
  netboxSourceUnsupported: 'source=netbox is not supported',
  unknownSource: 'Unknown source',
  unknownSourceHint: 'source must be database or netbox.',
  tooManyIds: '{parameter} accepts at most {max} IDs.',

  invalidJson: 'The request body is not valid JSON',
  duplicateJsonKey: 'Duplicate key "{key}" at line {line}, column {column}',
  jsonTooDeep: 'Objects and arrays are nested more than {max} levels deep',
  fieldNameTooLong: 'Field names must not be longer than {max} characters',
  requestTooLarge:
    'Request too large: the limit is {values} values and {containers} objects or arrays. Split the request',
  tooManyUnknownFields: 'More than {max} unknown fields',
  unknownField: 'Unknown field',
  unknownParameter: 'Unknown parameter',
  containsNul: 'Must not contain the NUL character',
  moreErrors: '{count} more {count:error is|errors are} not listed',
  consoleMissing:
    'The files of the browser console are missing. Reinstall the package, or run "npm run build" in a checkout.',
  consoleNeedsScripts: 'The Proxbox console requires JavaScript. Enable it for this site.',
});
