import type { FleetRecords } from '../../../contract/model/fleet.ts';
import type { GuestAddresses } from '../../../contract/model/guests/guestAddresses.ts';
import type { HostedAddress } from '../../../domain/backups/lostHardware.ts';

/**
 * Finds the addresses that belong to a node or a guest of a cluster, by its IP address or its name.
 *
 * @param guestAddresses the IP addresses of the guests, as far as they were read.
 * @param previous earlier results. They are kept for a guest whose addresses were not read.
 */
export function findHosts(
  { nodes, guests }: FleetRecords,
  addresses: Iterable<string>,
  guestAddresses: GuestAddresses['guests'],
  previous: readonly HostedAddress[],
): HostedAddress[] {
  return [...new Set(addresses)].flatMap((address): HostedAddress | [] => {
    const host = address.replace(/^\[|\]$/g, '').toLowerCase();
    const names = /^[\d.]+$|:/.test(host) ? [] : [host, host.split('.')[0]];
    const node = nodes.find(({ name, ip }) => ip === host || names.includes(name.toLowerCase()));
    if (node !== undefined) return { address, vmid: null, node: node.name };
    const before = previous.find((known) => known.address === address)?.vmid;
    const isUnread = !guestAddresses.some(
      ({ vmid, addresses: found }) => vmid === before && found.some((text) => text.includes('.')),
    );
    const vmid =
      guestAddresses.find((guest) => guest.addresses.includes(host))?.vmid ?? (isUnread ? before : null);
    const guest =
      guests.find((candidate) => candidate.vmid === vmid) ??
      guests.find(({ name, template }) => !template && names.includes(name?.toLowerCase() ?? ''));
    return guest === undefined ? [] : { address, vmid: guest.vmid, node: guest.node };
  });
}
