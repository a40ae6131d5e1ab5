import { defineMessages } from '../../base/messageCatalog.ts';

/** Texts of the tooltips of the Clusters tree, and of the summaries that are copied from it. */
export const treeTooltipMessages = defineMessages('treeTooltip', {
  nextStep: 'Next step',

  updatedAt: 'Updated at {time}.',
  updatedAtFromNode: 'Updated at {time} from {node}.',
  viaConnection: 'Connection: {connection}.',
  utcAndLocalTime: '{utc} ({local} local time)',

  voteSource: 'Vote source',
  calculatedFrom: 'Calculated from {sources}',
  membershipAndConfiguration: 'cluster membership and configuration',
  proxmoxVersion: 'Proxmox VE',
  toleratesNodeFailure: 'Tolerates one node failure',
  duplicateOf: 'Possible duplicate of',
  missingPrivileges: 'Missing privileges',
  data: 'Data',
  affectedObjects: 'Affected objects',

  highAvailability: 'High availability',
  space: 'Space',
  sharedWithNodes: 'Yes ({nodes})',
  resources: 'Resources',
  invalidPriority: 'invalid',
  lock: 'Lock',
  cpuOfCores: '{percent} of {count} {count:core|cores}',
  memoryUsageUnknown: '{total} total, usage not checked',
  tags: 'Tags',
  pool: 'Pool',
  crmState: 'CRM state',

  fencing: 'Fencing',
  earliestRecovery: 'Earliest guest restart',
  approximateTime: 'At about {time}',
  latestTime: 'By {time}',
  maintenance: 'Maintenance',
  address: 'Address',

  serverHasNoClusters: 'The server is reachable but has no clusters.',
  droppedRows: '{count} {count:entry|entries} could not be parsed and {count:is|are} not shown.',
  groupsAvailability: 'HA groups are available in Proxmox VE 8 and earlier.',
  rulesAvailability: 'HA rules require Proxmox VE 9 or later.',
});
