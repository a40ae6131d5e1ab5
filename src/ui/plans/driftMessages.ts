import { defineMessages } from '../../base/messageCatalog.ts';

/** Texts about the differences between an open document and its cluster. */
export const driftMessages = defineMessages('drift', {
  liveValue: 'Live value: {value}',
  notListed: '{name} is {value} in the cluster, but is not in this entry',
  notSet: 'Not set in the cluster',
  notCreated: 'Does not exist yet',
  useLiveValue: 'Use live value {value}',
  notCompared: 'The document was not compared with the cluster. {reason}',
});
