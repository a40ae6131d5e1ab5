import type { OverwriteFlags } from '../contract/netboxConfig.ts';
import type { NetBoxSettings } from './settings.ts';
import { markTag } from './sharedObjects.ts';
import { fact, owned, type Ref, unlessKept, type WantedObjects } from './wanted.ts';

export interface WantedAddress {
  /** With its prefix length. */
  readonly address: string;
  readonly owner: Ref;
  readonly ownerType: 'dcim.interface' | 'virtualization.vminterface';
  readonly cluster: string;
  readonly label: string;
  /** `null`: nobody reported; what stands in NetBox stays. */
  readonly dnsName: string | null;
  /** `null` keeps nothing up to date that people may have written. */
  readonly overwrite: OverwriteFlags | null;
  /** See {@link configuredVrf}. */
  readonly vrfName: string | null | undefined;
}

/** The VRF that the configuration names for a VLAN, else for its cluster: `null` for the global table, `undefined` for no entry. */
export function configuredVrf(
  { vrfs = {} }: NetBoxSettings,
  cluster: string,
  vlan: number | null,
): string | null | undefined {
  const key = [`${cluster}/${vlan}`, cluster].find((name) => Object.hasOwn(vrfs, name));
  return key === undefined ? undefined : vrfs[key];
}

/** Puts an address on an interface. */
export function addAddress(
  objects: WantedObjects,
  wanted: WantedAddress,
): { readonly ref: Ref; readonly host: string; readonly isV6: boolean } {
  const { address, owner, overwrite, dnsName } = wanted;
  const host = hostOf(address);
  const ref = objects.add({
    kind: 'ipAddress',
    key: `ipAddress:${host}@${owner.ref}`,
    cluster: wanted.cluster,
    parent: owner.ref,
    label: wanted.label,
    ...(wanted.vrfName === undefined ? {} : { vrfName: wanted.vrfName }),
    tags: [markTag],
    tagUpkeep: overwrite?.ip_tags === true ? 'always' : 'once',
    fields: {
      address: owned(address.toLowerCase()),
      assigned_object_type: fact(wanted.ownerType),
      assigned_object_id: fact(owner),
      status: unlessKept(overwrite?.ip_status === true, 'active'),
      ...(dnsName === null ? {} : { dns_name: unlessKept(overwrite?.ip_address_dns_name === true, dnsName) }),
    },
  });
  return { ref, host, isV6: host.includes(':') };
}

/** The address without its prefix length, in the form that NetBox answers. */
export function hostOf(address: string): string {
  return (address.split('/')[0] ?? '').toLowerCase();
}

/** A host name in the form that NetBox takes for an address, or `null` when it cannot be one. */
export function dnsNameOf(hostName: string): string | null {
  const name = hostName.trim().toLowerCase().replace(/\.$/, '');
  return name.length <= 255 && /^(?:[0-9a-z_-]+|\*)(?:\.[0-9a-z_-]+)*$/.test(name) ? name : null;
}
