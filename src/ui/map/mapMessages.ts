import { defineMessages } from '../../base/messageCatalog.ts';

/** Texts of the cluster map. */
export const mapMessages = defineMessages('map', {
  caption: 'Nodes and guests of {cluster}',
  prediction: 'Prediction. Nothing has been changed.',
  whatIfItFails: 'What if it fails?',
  whatIf: 'What if?',
  notStarted: 'Stopped',
  memory: 'Memory {percent}',
  memoryChange: 'Memory {before} → {after}',
  memoryUnknown: 'Memory not checked',
  lastKnownMemory: 'Memory {percent} (last known)',
  unknownPercent: 'not checked',
  guestState: '{guest}: {state}',
  toNode: 'to {node}',
  addedMemory: '+{size}',
  more: '{count} more',
  guests: '{count} {count:guest|guests}',
  willRestart: 'Will restart on {node}',
  willMove: 'Will move to {node}',
  moving: 'Moving to {node}',
  cannotMove: 'Cannot move',
  staysDown: 'Stays down',
  newGuests: '{count} new {count:guest|guests}',
  testCopy: 'Test copy of {name}',
});
