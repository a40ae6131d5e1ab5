import { defineMessages } from '../../base/messageCatalog.ts';

/** The report of a NetBox sync, as the command line prints it. */
export const syncReportMessages = defineMessages('syncReport', {
  dryRunSummary:
    'Dry run: {created} to create, {updated} to update, {removed} to remove, {unchanged} up to date.',
  summary: 'Synced: {created} created, {updated} updated, {removed} removed, {unchanged} up to date.',
  branchSummary:
    'Synced to the branch {branch}: {created} created, {updated} updated, {removed} removed, {unchanged} up to date.',
  failures: '{count} {count:object|objects} could not be synced.',
  requests: '{reads} {reads:read|reads} and {writes} {writes:write|writes} in {seconds}s.',
  clusterSkipped: '{cluster} was skipped: {reason}',
  possibleMatch:
    '{object} already exists in NetBox (ID {id}, {origin}). If it is the same object, run again with --adopt {name}.',
  adoptFirst: 'This also requires --adopt {name}.',
  dependents: '{count} {count:object depends|objects depend} on this match.',
  orphan: '{guest} of {cluster} no longer exists in Proxmox.',
  markedOrphan: '{guest} of {cluster} no longer exists in Proxmox and is marked as decommissioning.',
  alsoDeleted: 'Also deleted: {object}',
  addressKept: 'Unassigned but not deleted: IP address {address}',
  markHint: 'To mark these VMs as decommissioning, use --sweep {code}',
  deleteHint: 'To delete these VMs, use --sweep {code} --delete',
  sourceInfo: 'link to the Proxmox object',
  ownershipRecord: 'record of the synced values',
});
