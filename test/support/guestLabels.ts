import { guestLabel, guestTitle } from '../../src/contract/guestName.ts';
import { changeTextMessages } from '../../src/ui/changes/changeTextMessages.ts';

/** Returns the label that sentences use for a VM. */
export function vmLabel(vmid: number, name?: string): string {
  return guestLabel({ kind: 'qemu', vmid, name });
}

/** Returns the label that sentences use for a container. */
export function containerLabel(vmid: number, name?: string): string {
  return guestLabel({ kind: 'lxc', vmid, name });
}

/** Returns the label that approval requests use for a VM. */
export function vmOnCluster(cluster: string, vmid: number, name?: string): string {
  return changeTextMessages.guestOnCluster({ guest: vmLabel(vmid, name), cluster });
}

/** Returns the label that confirmations and results use for a VM. */
export function vmTitle(vmid: number, name: string): string {
  return guestTitle({ kind: 'qemu', vmid, name });
}

/** Returns the label that confirmations and results use for a container. */
export function containerTitle(vmid: number, name: string): string {
  return guestTitle({ kind: 'lxc', vmid, name });
}
