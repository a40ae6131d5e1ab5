import { defineMessages } from '../../../base/messageCatalog.ts';

/** The texts of the messages that channels send. */
export const notificationTextMessages = defineMessages('notificationText', {
  critical: 'Critical',
  warning: 'Warning',
  info: 'Info',
  resolved: 'Resolved',
  unmonitored: 'No longer monitored',
  worsened: '{severity} (worsened)',
  reminder: '{severity} (reminder)',
  headline: '{label}: {summary}',
  clusterHeadline: '{label} in {cluster}: {summary}',
  firingDigest: '{count} alarms. {headline}',
  resolvedDigest: '{count} alarms resolved. {headline}',
  closedDigest: '{count} alarms closed. {headline}',
  nodesOffline: '{count} nodes offline ({nodes})',
  nodesOfflineWithGuests: '{count} nodes offline, {guestCount} {guestCount:guest|guests} affected ({nodes})',
  moreAlarms:
    '{count} more {count:alarm is|alarms are} not shown. Run "proxbox-aggregator status" to list the current alarms.',

  guests: 'Affected guests: {guests}',
  nextStep: 'Next step: {nextStep}',
  since: 'Since: {time}',
  reminderNote: 'The acknowledgment or silence has ended, but the alarm is still active.',
  flapsOmitted:
    'While this node is flapping, its outages are reported only if they last at least {seconds}s or cause guest downtime.',
  ended: 'The alarm was resolved after {duration}.',
  mentionEnded: 'An earlier message listed this problem as ongoing. It has now ended.',
  unmonitoredNote:
    'The cluster was removed or renamed, or this channel no longer covers the alarm. The problem may still exist.',
  rateLimited:
    'This alarm keeps changing, so its messages are limited. It will be reported as resolved once it has been absent for {minutes} minutes.',
  stillActive: 'Still active: {alarms}.',
  stillRecovering: 'Still recovering: {alarms}. You will be notified if the problem persists.',

  destroyWaiting: 'Request {id} to destroy {guest} is waiting for approval',
  restoreWaiting: 'Request {id} to overwrite {guest} with a backup is waiting for approval',
  rollbackWaiting: 'Request {id} to roll back {guest} is waiting for approval',
  requestedBy: 'Requested by {actor}. The request expires at {time}.',
  requestReason: 'Reason: {reason}',
  approvalNextStep: 'Approve or reject the request in Proxbox.',
  openLink: 'Open in Proxbox',
  approvalEnded: 'The request was approved, rejected or withdrawn, or it has expired.',

  manualStep: 'Rolling update needs a command on {node}',
  manualStepNextStep: 'Run "{command}" as root on {node}.',
  manualStepEnded: 'The run is no longer waiting for this command.',
  rollingSucceeded: 'Rolling update finished',
  rollingSucceededWithRemarks: 'Rolling update finished with {count} {count:item|items} to review',
  rollingCanceled: 'Rolling update canceled',
  rollingStartedBy: '{actor} started the run.',
  rollingProgress: '{done} of {total} {total:node was|nodes were} completed.',
  rollingNextStep: 'Open the rolling update, and review its result.',
  unsafeReboot: '{actor} requested an unsafe reboot of {node}',
  unsafeShutdown: '{actor} requested an unsafe shutdown of {node}',
  unsafeOutageSent: 'The request was sent to Proxmox.',
  unsafeOutageNextStep:
    'Check the cluster. To refuse such requests, add "enforceNodeSafety: true" to the configuration.',

  testSummary: 'Test notification from the Proxbox aggregator',
  testExplanation: 'The notification channel {name} is working.',
  testNextStep: 'No action is needed.',
});
