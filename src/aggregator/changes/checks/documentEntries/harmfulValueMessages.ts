import { defineFindings, outage, weakens } from '../../../../contract/operate/findingCatalog.ts';

/** Warnings about values that Proxmox accepts, but that are probably mistakes. */
export const harmfulValueMessages = defineFindings('harmfulValue', {
  addressNotUsable: outage(
    'Network',
    '{address} is not a usable address',
    '{address} is the network or broadcast address of its subnet. Use another address.',
  ),
  gatewayMissing: weakens(
    'Gateway',
    'None, so only the subnet is reachable',
    'Without a gateway, the guest can reach only the subnet of {address}.',
  ),
  gatewayOutsideSubnet: outage(
    'Network',
    'The gateway {gateway} is outside the subnet',
    'The gateway {gateway} is outside the subnet of {address}.',
  ),
  gatewayIsOwnAddress: outage(
    'Network',
    "The gateway is the guest's own address",
    "The gateway {gateway} is the guest's own address.",
  ),
  limitTooLow: outage(
    'Limit',
    'May stop responding with a limit of {value}',
    '{name} will be {value}, which is so low that the guest may stop responding. Check the unit.',
  ),
  memoryTooSmall: outage(
    'Boot',
    'Will probably not boot with {size} MiB',
    '{size} MiB of memory is too little for most systems to boot. Check the unit.',
  ),
});
