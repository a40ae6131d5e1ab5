/** The reasons that several scenarios give for omitting a check. */
export const reasons = {
  nodeName: 'A node of a cluster cannot be renamed.',
  storageName: 'Proxmox cannot rename or move a storage.',
  wholeCluster: 'It concerns the whole cluster, which Proxmox cannot rename.',
  noResponse: 'The fault is already the lack of a response.',
  ownState: 'It concerns the aggregator, and reads nothing from Proxmox.',
  attention: 'Advisories reach only the channels that opt in.',
} as const;
