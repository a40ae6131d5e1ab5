import { defineMessages } from '../../base/messageCatalog.ts';

/** Prompts of the pickers that commands show when they are run without a row. */
export const pickerMessages = defineMessages('picker', {
  selectClusterToOpen: 'Select a cluster to open',
  selectGuestToOpen: 'Select a guest to open',
  selectGuestToExplain: 'Select a guest to explain its placement',
  selectGuestToRollBack: 'Select a guest to roll back',
  selectGuestToCompare: 'Select the guest whose snapshots you want to compare',
  selectGuestToRecover: 'Select a guest to recover',
  selectGuestToChange: 'Select a guest to change',
  selectGuestToUnlock: 'Select a guest to unlock',
  nodeUnknown: 'Cannot reveal the node because Proxmox did not report which node the guest is on.',
  groupByTitle: 'Group Guests By',
  groupByPlaceholder: 'Select how to group the guests of each cluster',
  selectGuestToDelete: 'Select a guest to delete',
});
