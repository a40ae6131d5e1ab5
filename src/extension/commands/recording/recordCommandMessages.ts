import { defineMessages } from '../../../base/messageCatalog.ts';

/** The prompts and results of Record Cluster for Bug Report. */
export const recordCommandMessages = defineMessages('recordCommand', {
  title: 'Record Cluster for Bug Report',
  selectCluster: 'Select the cluster to record',
  selectDuration:
    'Select how long to record {cluster}. Recording only reads, and the file is not sent anywhere.',
  minutes: '{count} {count:minute|minutes}',
  saveButton: 'Record',
  needsDirectConnection:
    'Only a direct connection to Proxmox can be recorded in the editor. For the cluster of an aggregator, run "proxbox-aggregator record" on its server.',
  needsLocalFile:
    'The recording must be saved on the machine that runs the extension. Select a local folder.',
  progress: 'Recording {cluster} for {count} {count:minute|minutes}. Cancel stops early and saves.',
  saved: 'The recording of {cluster} was saved.',
  openButton: 'Open Recording',
});
