import { defineMessages } from '../../base/messageCatalog.ts';

/** Reasons why a plan cannot be created or applied, each as a short label and as a full explanation. */
export const applyBlockerMessages = defineMessages('applyBlocker', {
  nothingChanged: 'No changes were made.',
  restrictedMode: 'Restricted Mode',
  restrictedModeText: 'This window is in Restricted Mode. Trust the folder, then create a plan.',
  runInProgress: 'Run in progress',
  runInProgressText: 'This document is being applied. Wait for the run to finish, then plan again.',
  blockedChanges: '{count} blocked',
  blockedChangesText:
    '{count} {count:change is|changes are} blocked. No changes were made. Fix the document and plan again.',
  unrecognized: 'Unrecognized changes',
  unrecognizedText:
    'The server returned an unrecognized result for {count} {count:change|changes}. No changes were made. Update the extension.',
  noQuorum: 'No quorum',
  noQuorumText: 'The cluster has no quorum. No changes were made. Plan again once quorum is restored.',
  noQuorumWithVotesText:
    'The cluster has no quorum (votes: {votes}). No changes were made. Plan again once quorum is restored.',
  writesDisabled: 'Read-only',
  notConnected: 'Cluster not connected',
  notConnectedText: 'The extension is not connected to this cluster. No changes were made.',
  clusterUnreadable: 'Cluster unavailable',
  stale: 'Stale data',
  staleText: "The cluster's data is out of date. No changes were made. Refresh, then plan again.",
  quorumUnknown: 'Quorum not checked',
  quorumUnknownText:
    "The cluster's quorum status was not reported. No changes were made. Refresh, then plan again.",
  missingId: 'Plan has no ID',
  missingIdText:
    'The server did not assign an ID to this plan, so it cannot be applied safely. No changes were made.',
  noChanges: 'No changes',
  pendingRestartText:
    'There is nothing to apply. The remaining changes will take effect when their guests restart.',
  deletionRequestedText:
    'There is nothing to apply. The deletion has already been requested. Open the request to check its status.',
  upToDateText: 'The cluster already matches the document.',
  notPermitted: 'Not permitted',
  notPermittedText:
    'The server rejected this plan. No changes were made. Review the listed changes, then plan again.',
  notPlannedText: 'There is no plan yet. Create a plan first.',
  planningText: 'The plan is still being created. Wait for it to finish.',
  documentErrors: 'Document has errors',
  documentErrorsText:
    'This plan is based on an earlier version of the document because the current version has errors. No changes were made. Fix the errors and plan again.',
  documentChangedText:
    'The document has changed since this plan was created. No changes were made. Plan again.',
  clusterChangedText: '{change} No changes were made. Plan again.',
  expiredText: 'The plan has expired. No changes were made. Plan again.',
  submittingText: 'This plan is being submitted to the server. Wait for the server to respond.',
  alreadyApplied: 'Already applied',
  alreadyAppliedText: 'This plan has already been applied. Plan again to apply any remaining changes.',

  invalidDocument: 'The document could not be parsed, so no plan was created.',
  invalidDocumentAt: '{file}, line {line}: {error} Fix the error, then create a plan.',
  ambiguousCluster: 'Several connections have a cluster named "{cluster}". Run Plan to select one.',
  unknownCluster: 'No connected cluster is named "{cluster}". Available clusters: {clusters}.',
  noClusters: 'Cluster "{cluster}" was not found because no clusters are connected.',
  guestCreated: '{guest} has been created since this plan was made.',
  guestDeleted: '{guest} has been deleted since this plan was made.',
  guestChanged: 'The {field} of {guest} has changed from {before} to {after} since this plan was made.',
  noValue: '(none)',
  runNotStarted:
    '{error} The server has no record of the run, so no changes have been made. Plan again before you retry.',
  unexpectedError: 'An unexpected error occurred.',
});
