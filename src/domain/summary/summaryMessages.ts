import { defineMessages } from '../../base/messageCatalog.ts';

/** Texts of a cluster's overall state. */
export const summaryMessages = defineMessages('summary', {
  critical: 'Critical',
  warning: 'Warning',
  unknown: 'Not checked',
  loading: 'Checking…',
  guestsWithoutStatus: 'Proxmox is not reporting the status of {count} {count:guest|guests}.',
  beingChecked: 'No alarms so far. Storage growth, backups or failure tolerance are still being checked.',
  partlyChecked: 'Partly checked',
  failedChecks: 'Partly checked: {checks} could not be read ({reason}).',
  planned: 'Planned outage',
  ok: 'No alarms',
  incompleteDataNextStep: 'Refresh, or open the cluster page for details.',
  needsAttention: 'Warning',
  moreAdvisories: 'There {count:is|are} {count} more {count:warning|warnings}.',
  onlyGuestsMonitored:
    'Proxbox shows only your guests in {cluster}. It does not monitor the nodes, storages or backups there.',
});
