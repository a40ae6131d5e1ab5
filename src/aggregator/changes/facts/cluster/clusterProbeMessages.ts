import { defineMessages } from '../../../../base/messageCatalog.ts';

/** Reasons why a live read from Proxmox gave no usable data. They follow a colon in a longer message. */
export const clusterProbeMessages = defineMessages('clusterProbe', {
  guestHidden: 'VMID {vmid} exists but is not visible; the API token may lack VM.Audit on it',

  invalidVmidCheck: 'the availability check for VMID {vmid} returned an unexpected response',
  invalidSnapshots: 'the snapshot list has an unexpected format',
  invalidHaStatus: 'the HA status has an unexpected format',

  invalidNodeStatus: 'The status of the node has an unexpected format.',

  haResourcesUnreadable: 'the HA resources cannot be read',
  noFreeVmid: 'Proxmox returned no free VMID',
  haSectionLabel: 'HA {section} {name}',
});
