import { defineMessages } from '../../../base/messageCatalog.ts';

/** Help and output of the `status` command. */
export const statusMessages = defineMessages('cliStatus', {
  summary: 'print the fleet and its alarms, with Nagios exit codes',
  description:
    'Prints the state of each cluster and all alarms, from a running aggregator or directly from Proxmox. Acknowledged alarms count like any others.',
  configOption: 'read the clusters of this configuration directly; alarms that need a history are not raised',
  clusterOption: 'report only this cluster (repeatable)',
  timeoutOption: 'report UNKNOWN after this time (default: {seconds})',
  exitCodes:
    'Exit codes:\n  0  OK: no critical alarm and no warning\n  1  WARNING: at least one warning\n  2  CRITICAL: at least one critical alarm\n  3  UNKNOWN: no critical alarm, but a cluster or the aggregator could not be read; or invalid arguments',

  sourceRequired: 'Specify either --url URL or --config FILE.',
  timedOut: 'The status could not be read within {seconds}s. Check the connections, or increase --timeout.',
  notOffered: '{server} does not serve alarms. Check the address, or upgrade the aggregator.',
  unknownCluster: 'No cluster is named {cluster}. Check the name, and the clusters of the API key.',
  marksUnreadable: 'The nodes and storages that are marked as intentionally off could not be read. {reason}',
  noClusters: 'There are no clusters. Check the configuration, and the clusters of the API key.',

  totals:
    '{critical} critical {critical:alarm|alarms} and {warning} {warning:warning|warnings} in {clusters} {clusters:cluster|clusters}',
  totalsWithUnknown:
    '{critical} critical {critical:alarm|alarms} and {warning} {warning:warning|warnings}, {unknown} of {clusters} {clusters:cluster|clusters} not fully read',
  cluster:
    '{quorum}, {online} of {nodes} {nodes:node|nodes} online, {running} of {guests} {guests:guest|guests} running',
  quorate: 'quorate',
  notQuorate: 'no quorum',
  split: 'split',
  standalone: 'standalone',
  unreadable: 'Could not be read ({reason}).',
  notRead: 'Has not been read completely yet.',
  quorumUnknown: 'Did not report its quorum.',
  guestsHidden: 'Guests are hidden because the credential lacks {privilege} on {path}.',
  alarmsHeading: 'Alarms:',
  guests: 'Guests: {guests}',
  acknowledged: 'Acknowledged by {actor}',
});
