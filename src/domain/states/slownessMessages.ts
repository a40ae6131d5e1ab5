import { defineMessages } from '../../base/messageCatalog.ts';

/** The answers to "Why is it slow?". */
export const slownessMessages = defineMessages('slowness', {
  cpuWaitWithNeighbor:
    'Waiting for CPU {percent} of the time: {node} is at {load}, and its busiest other guest is {neighbor}.',
  cpuWaitOnBusyNode: 'Waiting for CPU {percent} of the time: {node} is at {load}.',
  cpuWait:
    'Waiting for CPU {percent} of the time, although {node} is not busy. Check its CPU limit and affinity.',
  cpuWaitUnknownNode: 'Waiting for CPU {percent} of the time. The load of {node} is unknown.',
  nodeCpuWithNeighbor: '{node} is at {load} CPU, and its busiest other guest is {neighbor}.',
  nodeCpu: '{node} is at {load} CPU.',
  ownCpu: 'Using {percent} of its {count} {count:vCPU|vCPUs}.',
  memoryWaitOnFullNode:
    'Waiting for memory {percent} of the time: {node} uses {load} of its memory and {swap} of swap.',
  memoryWait: 'Waiting for memory {percent} of the time. Check its memory limit.',
  nodeSwapWithNeighbor:
    '{node} uses {load} of its memory and {swap} of swap, and its largest other guest is {neighbor}.',
  nodeSwap: '{node} uses {load} of its memory and {swap} of swap.',
  ioWaitOwnBackup: 'Waiting for storage {percent} of the time while it is being backed up.',
  ioWaitCeph: 'Waiting for storage {percent} of the time while Ceph is recovering.',
  ioWaitBackup: 'Waiting for storage {percent} of the time while a backup is running on {node}.',
  ioWait: 'Waiting for storage {percent} of the time.',
  nodeIoBackup: '{node} has an I/O delay of {load} while a backup is running there.',
  nodeIo: '{node} has an I/O delay of {load}.',
  ownBackup: 'It is being backed up, which can slow down its disks.',
  cephRecovery: 'Ceph is recovering, which can slow down its disks.',
  noEvidence: 'No sign of a bottleneck: it is hardly waiting for CPU, memory or storage.',
  noEvidenceOnNode: 'No sign of a bottleneck on {node}. Proxmox does not report how long this guest waits.',
  unreadable: 'A bottleneck cannot be ruled out, because the load of {node} could not be read.',
  explanation:
    'Based on the last 10 seconds of the guest, and on the latest load of its node. Problems inside the guest and in the network are not visible here.',
});
