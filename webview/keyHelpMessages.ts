import { defineMessages } from '../src/base/messageCatalog.ts';

/** Texts of the list of keyboard shortcuts. */
export const keyHelpMessages = defineMessages('keyHelp', {
  title: 'Keyboard shortcuts',
  close: 'Close',
  page: 'Pages',
  commands: 'List the commands',
  filter: 'Go to the filter',
  menu: 'Open the menu of the row or page',
  help: 'Show this list',
  tables: 'Tables',
  move: 'Move between rows, or down from the filter',
  open: 'Open the row',
  guests: 'Guest table',
  console: 'Open the console',
  select: 'Select the guest',
  extend: 'Select several guests',
  selectAll: 'Select all guests',
  clear: 'Clear the selection',
  ends: 'Go to the first or last guest',
});
