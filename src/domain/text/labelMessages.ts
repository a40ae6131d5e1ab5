import { defineMessages } from '../../base/messageCatalog.ts';

/** Parts of the labels for clusters, storages, users and capacity. */
export const labelMessages = defineMessages('label', {
  localStorage: '{storage} on {node}',
  demoCluster: 'demo',
  unknownUser: 'an unknown user',
  cpuUsage: '{percent} of {cores} {cores:core|cores}',
});
