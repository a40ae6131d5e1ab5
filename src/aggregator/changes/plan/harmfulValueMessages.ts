import { defineMessages } from '../../../base/messageCatalog.ts';

/** Warnings about values that Proxmox accepts, but that are probably mistakes. */
export const harmfulValueMessages = defineMessages('harmfulValue', {
  addressNotUsable: '{address} is the network or broadcast address of its subnet. Use another address.',
  gatewayMissing: 'Without a gateway, the guest can reach only the subnet of {address}.',
  gatewayOutsideSubnet: 'The gateway {gateway} is outside the subnet of {address}.',
  gatewayIsOwnAddress: "The gateway {gateway} is the guest's own address.",
  limitTooLow: '{name} will be {value}, which is so low that the guest may stop responding. Check the unit.',
  memoryTooSmall: '{size} MiB of memory is too little for most systems to boot. Check the unit.',
});
