import { defineMessages } from '../../base/messageCatalog.ts';

/** Labels, counts and confirmations that plans, runs and approval requests share. */
export const changeTextMessages = defineMessages('changeText', {
  missingVmid: 'without VMID',
  guestOnCluster: '{guest} on {cluster}',
  node: 'Node {name}',
  job: 'Job {name}',
  rule: 'Rule {name}',
  group: 'Group {name}',
  withSnapshot: '{subject} to snapshot {snapshot}',
  notInCommand: '{guest} is left out. {reason}',
  leftToRoot: 'Not checked: {text}',
  andMore: 'and {count} more',
  notSet: 'not set',
  keyRemoved: '{key} removed',
  haEffect: 'HA {id}: {effect}',
  haConsequence: 'HA impact: {consequence}',

  disks: '{count} {count:disk|disks}',
  disksWithSize: '{count} {count:disk|disks}, {size}',
  disksWithMinSize: '{count} {count:disk|disks}, at least {size}',

  createCount: '{count} to create',
  updateCount: '{count} to update',
  deleteCount: '{count} {count:deletion request|deletion requests}',
  alreadyRequestedCount: '{count} {count:deletion|deletions} already requested',
  creations: '{count} {count:creation|creations}',
  updates: '{count} {count:update|updates}',
  notApplicable: 'Cannot be applied: {changes}',
  notApplicableWithBlocked: 'Cannot be applied: {changes} ({count} blocked)',
  unrecognizedCount: '{count} unrecognized',
  differingCount: '{count} to correct by hand',
  notComparedCount: '{count} not compared',
  unchangedCount: '{count} unchanged',
  warningCount: '{count} {count:warning|warnings}',
  noChanges: 'No changes',

  applyButton: 'Apply {count} {count:Change|Changes}',
  applyQuestion: 'Apply {count} {count:change|changes} to {cluster}?',
  applySummary: '{counts}. The protection level of {cluster} is "{level}".',
  applyProtectedTitle: 'Apply Plan to {cluster}',
  planSummary: 'Plan {plan}: {counts}.',
  planSummaryWithoutId: 'Plan: {counts}.',
  planExpiresIn: 'The plan expires in {duration}.',
  typeClusterToApply: 'Type {expected} to apply the plan.',
  clusterNameMismatch: 'The text does not match the cluster name.',
  createGuest: 'Create {guest}',
  updateGuest: 'Update {guest}',
  deleteGuest: 'Request deletion of {guest}',
  unknownGuestChange: 'Unknown operation on {guest}',
  changeOnNode: '{change} on {node}',
  deletionsNeedApproval: 'No guest will be deleted yet. Each deletion must be approved first.',

  enableWritesTitle: 'Enable Write Access for {cluster}',
  enableAndApplyTitle: 'Enable Write Access and Apply the Plan to {cluster}',
  enableWritesPrompt:
    "All users of the aggregator {connection} will be able to change {cluster}, subject to their permissions. By itself, Proxbox protects a backup that another guest's job would prune, and turns off returning originals after a recovery. Type {expected} to continue.",
  turnOnWrites: 'Enable Write Access…',
  enableOwnWritesPrompt:
    "Proxbox will be able to change {cluster}. By itself, it protects a backup that another guest's job would prune, and turns off returning originals after a recovery. Type {expected} to continue.",
});

/** The reason why a server accepts no changes. */
export const readOnlyMessages = defineMessages('readOnly', {
  serverIsReadOnly:
    '{connection} is a read-only server. To make changes, connect to an aggregator that has a store.',
});
