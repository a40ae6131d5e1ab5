import { defineMessages } from '../base/messageCatalog.ts';

/** Help and output of the `writes` command. */
export const writesMessages = defineMessages('cliWrites', {
  summary: 'enable or disable changes in Proxmox',
  description:
    'Shows or sets which clusters the aggregator can modify. Changes are recorded in the audit journal and take effect immediately on running aggregators.',
  clusterOption: 'cluster to enable or disable (repeatable)',
  allOption: 'all configured clusters',
  show: 'list the clusters and whether writes are enabled',
  enable: 'enable writes to the given clusters (default: the only cluster, if there is just one)',
  disable: 'disable writes to the given clusters (default: all clusters)',

  allWithCluster: '--all cannot be combined with --cluster.',
  clusterRequired: 'Choose the clusters with --cluster NAME, or use --all.',
  allDisabled: 'Writes are disabled for all clusters.',
  enabled: 'Writes to {cluster} are enabled.',
  disabled: 'Writes to {cluster} are disabled.',
});
