import { defineMessages } from '../../base/messageCatalog.ts';

/** Help and output of the `status` command. */
export const statusMessages = defineMessages('cliStatus', {
  summary: 'print cluster status and alarms, with Nagios exit codes',
  description:
    'Prints the state of each cluster and all alarms, from a running aggregator or directly from Proxmox. Acknowledged alarms still affect the exit code.',
  configOption: 'query the clusters in this configuration directly, and read its store without changing it',
  clusterOption: 'report only this cluster (repeatable)',
  timeoutOption: 'report UNKNOWN after this time (default: {seconds})',
  exitCodes:
    'Exit codes:\n  0  OK: no critical alarms or warnings\n  1  WARNING: at least one warning\n  2  CRITICAL: at least one critical alarm\n  3  UNKNOWN: no critical alarm, but a cluster or the aggregator could not be queried; or invalid arguments',

  sourceRequired: 'Specify either --url URL or --config FILE.',
  timedOut:
    'Timed out after {seconds}s while getting the status. Check the connections, or increase --timeout.',
  notSupported: '{server} does not report alarms. Check the address, or upgrade the aggregator.',
  unknownCluster:
    'Cluster {cluster} was not found. Check the name and make sure the API key has access to the cluster.',
  storeUnreadable: 'Lost guests are unknown, because the store could not be read. {reason}',
  otherStoreVersion:
    'Lost guests are unknown, because the store at {location} belongs to another version. Restart the aggregator with this version, or use --url.',
  noClusters: 'No clusters were found. Check the configuration and the cluster access of the API key.',

  totals:
    '{critical} critical {critical:alarm|alarms} and {warning} {warning:warning|warnings} in {clusters} {clusters:cluster|clusters}',
  totalsWithUnknown:
    '{critical} critical {critical:alarm|alarms} and {warning} {warning:warning|warnings}, {unknown} of {clusters} {clusters:cluster|clusters} not fully checked',
  cluster:
    '{quorum}, {online} of {nodes} {nodes:node|nodes} online, {running} of {guests} {guests:guest|guests} running',
  quorate: 'quorate',
  notQuorate: 'no quorum',
  split: 'split',
  standalone: 'standalone',
  unreadable: 'Query failed ({reason}).',
  notLoaded: 'Not fully loaded yet.',
  quorumUnknown: 'The quorum status was not reported.',
  guestsHidden: 'Guests are hidden because the credential lacks {privilege} on {path}.',
  unwatched:
    'This status omits {clusters}. The store has {count:that cluster|those clusters}, but this aggregator does not watch {count:it|them}.',
  alarmsHeading: 'Alarms:',
  guests: 'Guests: {guests}',
  acknowledged: 'Acknowledged by {actor}',
});
