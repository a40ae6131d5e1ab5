import { defineMessages } from '../base/messageCatalog.ts';

/** Errors of the aggregator client. The lowercase clauses become the `message` of a `FleetError`. */
export const clientMessages = defineMessages('client', {
  unexpectedError: 'an unexpected error occurred',
  unexpectedFormat: 'the response has an unexpected format',
  unexpectedStatus: 'unexpected HTTP status {status}',
  upstreamReason: '({reason}, Proxmox returned HTTP {status})',

  notAnEventStream: 'the response is not an event stream',
  streamClosed: 'the server closed the event stream',
  streamTimedOut: 'the event stream timed out',
  streamEventTooLarge: 'an event in the stream exceeds the size limit',
  invalidSnapshot: 'the snapshot has an unexpected format',
  newerSchema:
    'the server uses schema version {serverVersion}, but this extension supports only version {ownVersion}',

  noSupportedRoutes: 'the server has none of the API routes that the extension requires',
  notProvided: 'this server does not provide this data',
  invalidHaSummary: 'the HA summary has an unexpected format',
  invalidClusterStatus: 'the cluster status has an unexpected format',
  invalidClusterResources: 'the cluster resource list has an unexpected format',
  ambiguousCluster:
    'the cluster name {name} is ambiguous because the server has more than one cluster with that name',
  statusMissing: 'the server returned no status for this cluster',
  statusForbidden: 'access to the cluster status was denied',
  guestsMissing: 'the server returned no guest list for this cluster',
  haStatusMissing: 'the server returned no HA status for this cluster',

  webSocketFailed:
    'Could not establish the WebSocket connection to the console ({reason}). If the server is behind a proxy, make sure that the proxy allows WebSocket connections.',
  consoleClosed: 'The console was closed.',
  consoleConnectionLost: 'The connection was lost.',
  timelineOnly:
    'This server lists only states and recent tasks. Update it to see changed settings and actions.',
  fileUnreadable: '{name} cannot be read: {reason}',
  notAFile: 'It is not a regular file.',
  fileChanged: 'It has changed since it was selected. Wait until it is complete, and try again.',
});
