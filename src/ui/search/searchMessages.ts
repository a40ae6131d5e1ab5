import { defineMessages } from '../../base/messageCatalog.ts';

/** Texts of the fleet search. */
export const searchMessages = defineMessages('search', {
  moreResults: '{count} more {count:result|results}. Keep typing to narrow the search.',
  noProblems: 'No problems found. Type to search.',
  noResults: 'No results. Available filters: {filters}',
  searchingAddress: 'Searching for this address…',
  addressProgress: 'Searching IP addresses ({scanned} of {total} guests scanned).',
  choose: 'Type a name, or select an entry below.',
  onlyName: 'Type only the action and the name. The next step asks for the other details.',
  addName: 'Add the name of a guest, node or storage to run this action.',
  action: '{action}: {subject}',
  command: 'Command',
  console: 'Open Console',
  ssh: 'SSH',
  upload: 'Upload Image',
  history: 'Show History',
  systemLog: 'Open System Log',
  rollBack: 'Roll Back',
  delete: 'Delete',
  drain: 'Drain',
  freeSpace: 'Free Space',
  firewall: 'Edit Firewall in Proxmox',
  fileRestore: 'Restore Files in Proxmox',
  updates: 'Install Updates in Proxmox',
});
