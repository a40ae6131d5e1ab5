import { defineMessages } from '../../base/messageCatalog.ts';

/** Errors from connecting to a cluster and polling it. Most are lowercase, because they follow a colon in a longer message. */
export const collectMessages = defineMessages('collect', {
  noToken: 'no API token is stored for this cluster',
  connectionClosed: 'the connection was closed',
  unexpectedError: 'unexpected error',
  malformedResponse: 'the response from {path} has an unexpected format',

  reallocatedSectors: '{count} reallocated sectors',
  mediaErrors: '{count} media errors',
  unreadableSectors: '{count} unreadable sectors',
  unexpectedFormat: 'the response has an unexpected format',
  noNodeOnline: 'no node is online',
  nodeFailed: '{node}: {reason}',
  listTimedOut: 'no response for more than {seconds}s',
  addressTimedOut: 'this address is not responding, but the cluster is reachable at another address',
  nodeOffline: '{node} is offline or unreachable.',
  nodeNotResponding: '{node} is not responding: {reason}',
  clusterWithNodes: 'cluster "{name}" ({nodes})',
  standaloneNode: 'standalone node {node}',
  wrongCluster:
    'this address belongs to {actual}, not to {expected}. If the cluster was reinstalled, restart the aggregator',
  alternatingClusters:
    'this address alternates between {expected} and {other}. Configure the node addresses instead of a load balancer',
  alternatingGuests:
    'this address alternates between clusters that use the same VMIDs for different guests. Configure the node addresses instead of a load balancer',
  differentCa:
    'this address belongs to a different cluster with the same node names and addresses, but a different certificate authority. Add it as a separate cluster',
  incompleteStatus: 'the cluster status is incomplete: it lists only one node and no cluster',
  unexpectedlyStandalone: 'the node reports that it is standalone, but it was previously a cluster member',
});
