import { defineMessages } from '../../base/messageCatalog.ts';

/** Texts for the lists of guests, nodes and storages with the highest usage. */
export const rankingMessages = defineMessages('ranking', {
  guestCpu: 'Guests with the highest CPU usage',
  guestMemory: 'Guests with the highest memory usage',
  nodeCpu: 'Nodes with the highest CPU usage',
  nodeMemory: 'Nodes with the highest memory usage',
  storage: 'Storage with the highest usage',
  showAll: 'Show All',
  name: 'Name',
  location: 'Location',
  usage: 'Usage',
  noGuests: 'No guests.',
  noData: 'No current data.',
});
