import { defineMessages } from '../../../base/messageCatalog.ts';

/** Texts of the commands and CodeLenses for intent documents, runs, write access and approval rules. */
export const intentCommandMessages = defineMessages('intentCommand', {
  selectDocumentToPlan: 'Select a document to plan',
  selectDocumentToShow: 'Select a document to view its plan',
  selectDocumentToApply: 'Select a document to apply its plan',
  selectDocumentToCancel: 'Select a document to cancel its run',
  selectClusterForDocument: 'Select the cluster for the new document',
  selectConnection:
    'This cluster is available through several connections. Select the one to use for the plan.',
  notAnIntentDocument:
    '{file} is not an intent document. The file name must end in .proxbox-intent.yaml or .proxbox-intent.json.',
  noDocuments: 'This workspace has no intent documents. Create one with "Proxbox: New Intent Document".',
  documentForCluster: '{file} for {cluster}',

  planning: 'Planning',
  planningForCluster: 'Planning for {cluster}',
  applying: 'Applying changes to {cluster}',
  canceling: 'Canceling the remaining steps',
  progressUnavailable: 'Progress updates interrupted',
  notApplied: '{document} was not applied. {reason}',
  planReplaced:
    '{document} was not applied because a newer plan was created. Nothing was changed. Review the new plan, then apply it.',
  nothingToCancel: 'No run is in progress for {document}.',
  openRun: 'Open Run',
  copyReport: 'Copy Report',
  manageTrust: 'Manage Workspace Trust',

  plan: 'Plan',
  planAgain: 'Plan Again',
  planTooltip: 'Check the changes against the live cluster without applying them.',
  apply: 'Apply',
  applyUnavailable: 'Apply unavailable: {reason}',
  openRunTooltip: 'Open the run',
  openPlanTooltip: 'Open the plan',

  selectRun: 'Select a run to open',
  selectRunInView: 'Select a run in the Activity view.',
  noRuns: 'The connected servers have no runs yet.',
  runConnectionDisabled: 'The connection for this run is disabled. Enable it first.',
  selectTask: 'Select a task to view its log',
  noTasks: 'No Proxmox tasks have been started by runs or approval requests yet.',

  selectClusterToEnableWrites: 'Select a cluster to enable write access',
  selectClusterToDisableWrites: 'Select a cluster to disable write access',
  writesEnabled:
    'Write access is now enabled for {cluster} on {name}. Deletions, rollbacks and overwrites still require approval by another user.',
  disableWritesQuestion: 'Disable write access for {name}?',
  disableWritesDetail: 'Any run in progress will stop before its next change.',
  onlyCluster: 'Only {cluster}',
  allClusters: 'All Clusters on This Server',

  selectClusterToProtect: 'Select a cluster to set its protection level',
  protectionTitle: 'Protection Level for {cluster}',
  selectProtection: 'Select the confirmation required to apply a plan',
  protectionOpen: 'Confirm with a single button.',
  protectionGuarded: 'Review the consequences, then confirm.',
  protectionProtected: 'Type the cluster name to confirm.',

  selectServerForRules: 'Select a server to change its approval rules',
  rulesRequireAdmin:
    '{actor} cannot change the approval rules on {name}. This requires the "admin" permission.',
  rulesTitle: 'Approval Rules for {name}',
  selectRule: 'Select a rule to change. Rules apply to all users of this server.',
  selfApprovalEnabled: 'Users can now approve their own requests.',
  selfApprovalDisabled: 'Requests now require approval by another user.',
  expiryTitle: 'Request Expiration',
  expiryPrompt: 'Enter the number of days after which a pending request expires.',
  expiryChanged: 'Pending requests now expire after {days} {days:day|days}.',
  passwordWarningEnabled: 'Plans now warn about plaintext passwords.',
  passwordWarningDisabled: 'Plans no longer warn about plaintext passwords.',
});
