import { defineMessages } from '../../base/messageCatalog.ts';

/** Alarms about stored state that no longer fits the configuration or the present. */
export const storedStateMessages = defineMessages('storedState', {
  restored: "The aggregator's store was restored from a backup",
  restoredExplanation:
    'Approvals have returned to pending, sessions have ended, and runs are paused. The stored keys were suspended, because some may have been revoked or rotated since. Write access is as it was at the time of the backup.',
  restoredNextStep:
    'Run "proxbox-aggregator keys confirm" on the server for the keys that are still valid. Review the write access, the approval requests and the paused runs.',

  protectionLost: 'The protection level of {cluster} may no longer apply',
  protectionLostExplanation:
    'The level "{level}" and the silences are stored under the name {cluster}. That cluster may have been renamed to {names}.',
  protectionLostNextStep: 'Choose a protection level for {names}, or restore the old name.',

  runOrphaned: 'A rolling update of {cluster} cannot continue',
  runOrphanedExplanation:
    'The cluster {cluster} was renamed or removed during the run. A node may still be in maintenance mode.',
  runOrphanedNextStep: 'Restore the name, or cancel run {uuid} and check its nodes.',
});
