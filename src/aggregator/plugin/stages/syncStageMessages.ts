import { defineMessages } from '../../../base/messageCatalog.ts';

/** Progress, warnings and errors in the log of a plugin sync job. */
export const syncStageMessages = defineMessages('syncStage', {
  comparing: 'Comparing {clusters} with NetBox',
  comparingAll: 'Comparing all clusters with NetBox',
  waiting: 'Waiting for another NetBox sync to finish',
  readingCluster: 'Querying the cluster',
  readingGuests: 'Reading the guest configurations',
  readingNetBox: 'Reading NetBox',
  writing: 'Writing to NetBox',
  writingProgress: 'Writing to NetBox: {done} of {total}',
  dryRun: 'Dry run: nothing was written to NetBox.',
  incomplete: 'The NetBox sync is incomplete',
  more: 'and {count} more',
  clusterUnavailable: '{cluster} was skipped: {reason}',
  guestListTimeout: 'Timed out after one minute waiting for the guest list of {clusters}.',
  objectMissing: '{name} does not exist in Proxmox or cannot be written.',
  possibleMatch:
    '{label} ({name}) was skipped because it already exists in NetBox ({origin}). If it is the same object, adopt it in the Proxbox extension or run: proxbox-aggregator sync --adopt {name}',
  orphan: '{label} ({cluster}/{vmid}) no longer exists in Proxmox.',
  manyOrphans:
    '{count} VMs in NetBox no longer exist in Proxmox. Review them in the Proxbox extension or run: {command}',
  orphansToMark:
    'These VMs no longer exist in Proxmox: {names}. The next sync will mark them as decommissioning because "Delete orphan VMs" is enabled.',
  orphansFound:
    'These VMs no longer exist in Proxmox: {names}. Mark them as decommissioning in the Proxbox extension or run: {command}',
  orphansMarked:
    'These VMs no longer exist in Proxmox and were marked as decommissioning: {names}. You can delete them under Soft-deleted VMs.',
  oneEndpointRequired: 'Use proxmox_endpoint_ids to select exactly one registered endpoint.',
  noEndpoint: 'The selected Proxmox endpoints are disabled or not registered.',
  invalidIds: 'Expected a comma-separated list of IDs.',
});
