import { defineMessages } from '../../base/messageCatalog.ts';

/** Texts of the tables on the HA tab. */
export const haTableMessages = defineMessages('haTable', {
  ha: 'HA guests',
  resource: 'Resource',
  rulesAndGroup: 'Rules and groups',
  rule: 'Rule',
  members: 'Members',
  conflict: 'Conflict',
  noFailback: 'No failback',

  masterState: '{state} (master)',
  totalMemory: '{size} total',
  nodeOffline: 'The node is offline.',
  nodeNotReported: 'The HA manager did not report a node for this resource.',

  loadFailed: 'The data for this table could not be loaded from {cluster}.',
  rowsDropped:
    '{count} {count:entry|entries} from {cluster} could not be parsed, so this table may be incomplete.',
  notSupported: '{table} are not supported by this server.',
  noNodes: 'No nodes in {cluster}.',
  noResources:
    'No HA resources in {cluster}. If a node fails, its guests will not be restarted automatically.',
  noRules: 'No HA rules.',
  noGroups: 'No HA groups.',

  staleNoQuorum: '{cluster} has no quorum, so these rows may be out of date.',
  staleQuorumUnknown:
    'The quorum status of {cluster} is unknown. These rows show the last known state and may be out of date.',
  staleData: 'The data from {cluster} is stale. These rows show the last known state.',
  notLoaded: 'No data has been loaded from {cluster} yet.',
  sectionFailed: '{cluster}: {error} The last known state is shown.',

  findings: 'Checks',
  finding: 'Result',
  severity: 'Severity',
  explanation: 'Explanation',
  affects: 'Affects',
  noFindings: 'The HA configuration has passed all checks.',
  notChecked: 'Not checked yet.',
});
