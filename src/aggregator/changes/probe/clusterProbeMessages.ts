import { defineMessages } from '../../../base/messageCatalog.ts';

/** Reasons why a live read from Proxmox gave no usable data. They follow a colon in a longer message. */
export const clusterProbeMessages = defineMessages('clusterProbe', {
  guestHidden: 'VMID {vmid} exists but is not visible; the API token may lack VM.Audit on it',
  invalidClusterStatus: 'the cluster status or resource list has an unexpected format',
  invalidGuestConfig: 'the configuration of {kind}/{vmid} has an unexpected format',
  invalidGuestStatus: 'the status of {kind}/{vmid} has an unexpected format',
  invalidVmidCheck: 'the availability check for VMID {vmid} returned an unexpected response',
  invalidSnapshots: 'the snapshot list has an unexpected format',
  invalidHaStatus: 'the HA status has an unexpected format',
  invalidResponse: 'the response from {path} has an unexpected format',
  invalidTaskLog: 'the task log has an unexpected format',
  invalidNodeStatus: 'The status of the node has an unexpected format.',
  invalidTaskList: 'the task list has an unexpected format',
  haResourcesUnreadable: 'the HA resources cannot be read',
  noFreeVmid: 'Proxmox returned no free VMID',
});
