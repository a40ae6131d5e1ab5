/** The sections of the manual for the alarms whose fix takes several steps. */
export const procedures: ReadonlyMap<string, string> = new Map(
  Object.entries({
    unreachable: 'admin/troubleshooting#a-cluster-does-not-connect',
    connection: 'admin/troubleshooting#a-cluster-does-not-connect',
    nodeLost: 'guide/recovery#if-only-one-node-is-lost',
    quorumLost: 'guide/recovery#if-only-one-node-is-lost',
    guestsLost: 'guide/recovery',
    originalReturned: 'guide/recovery#when-the-source-returns',
    replicaFailover: 'guide/recovery#keep-the-data-that-a-failover-left-behind',
    rollingUpdatePaused: 'admin/troubleshooting#a-run-does-not-continue',
    storageFull: 'guide/space',
    storeFailed: 'admin/aggregator#store-failures',
    storeRestored: 'admin/aggregator#backup-and-restore',
    serverCertificateExpiry: 'admin/tls#renewing-the-certificate',
    clusterRenamed: 'admin/aggregator#renaming-a-cluster',
    channelFailing: 'admin/troubleshooting#a-notification-does-not-arrive',
  }),
);
