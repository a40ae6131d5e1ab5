import { defineMessages } from '../../base/messageCatalog.ts';

/** Texts for the lists of guests and nodes with the highest usage. */
export const rankingMessages = defineMessages('ranking', {
  guestCpu: 'Guests with the highest CPU usage',
  guestMemory: 'Guests with the highest memory usage',
  nodeMemory: 'Nodes with the highest memory usage',
  showAll: 'Show All',
  name: 'Name',
  location: 'Location',
  usage: 'Usage',
  noGuests: 'No guests.',
  noData: 'No current data.',
});
