import { defineMessages } from '../../../base/messageCatalog.ts';

/** Warnings about values that Proxmox accepts, but that are probably mistakes. */
export const harmfulValueMessages = defineMessages('harmfulValue', {
  addressInUse: '{guest} already uses {address}.',
  addressRepeated: '{guest} also gets {address} in this plan.',
  addressesUnchecked: '{address} could not be compared with the addresses of {count} {count:guest|guests}.',
  addressInherited:
    'The clone inherits the static address {address} from its template. Give it its own address.',
  addressNotUsable: '{address} is the network or broadcast address of its subnet. Use another address.',
  gatewayMissing: 'Without a gateway, the guest can reach only the subnet of {address}.',
  gatewayOutsideSubnet: 'The gateway {gateway} is outside the subnet of {address}.',
  gatewayIsOwnAddress: "The gateway {gateway} is the guest's own address.",
  memoryTooSmall: '{size} MiB of memory is too little for most systems to boot. Check the unit.',
});
