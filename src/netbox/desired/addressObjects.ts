import type { OverwriteFlags } from '../../contract/config/netboxConfig.ts';
import type { NetBoxSettings } from '../settings.ts';
import {
  authoritativeField,
  type DesiredObjects,
  overwritableField,
  ownedUntilEditedField,
  type Ref,
} from './desired.ts';
import { syncTag } from './sharedObjects.ts';

/** Builds the desired NetBox IP addresses of nodes and guests. */

/** An IP address that a node or guest reports on one of its interfaces. */
export interface DesiredAddress {
  /** Includes the prefix length. */
  readonly address: string;
  readonly owner: Ref;
  readonly ownerType: 'dcim.interface' | 'virtualization.vminterface';
  readonly cluster: string;
  readonly label: string;
  /** `null` if no host name was reported, which leaves the value in NetBox unchanged. */
  readonly dnsName: string | null;
  /** `null` turns off all overwrite flags. */
  readonly overwrite: OverwriteFlags | null;
  /** See {@link configuredVrf}. */
  readonly vrfName: string | null | undefined;
}

/**
 * Returns the configured VRF of a VLAN or its cluster: `null` for the global table, `undefined` if none is
 * configured.
 */
export function configuredVrf(
  { vrfs = {} }: NetBoxSettings,
  cluster: string,
  vlan: number | null,
): string | null | undefined {
  const key = [`${cluster}/${vlan}`, cluster].find((name) => Object.hasOwn(vrfs, name));
  return key === undefined ? undefined : vrfs[key];
}

/** Adds a desired IP address and assigns it to an interface. */
export function addAddress(
  objects: DesiredObjects,
  desired: DesiredAddress,
): { readonly ref: Ref; readonly host: string; readonly isV6: boolean } {
  const { address, owner, overwrite, dnsName } = desired;
  const host = hostOf(address);
  const ref = objects.add({
    kind: 'ipAddress',
    key: `ipAddress:${host}@${owner.ref}`,
    cluster: desired.cluster,
    parent: owner.ref,
    label: desired.label,
    ...(desired.vrfName === undefined ? {} : { vrfName: desired.vrfName }),
    tags: [syncTag],
    tagUpdatePolicy: overwrite?.ip_tags === true ? 'always' : 'once',
    fields: {
      address: ownedUntilEditedField(address.toLowerCase()),
      assigned_object_type: authoritativeField(desired.ownerType),
      assigned_object_id: authoritativeField(owner),
      status: overwritableField(overwrite === null ? false : overwrite.ip_status, 'active'),
      ...(dnsName === null
        ? {}
        : {
            dns_name: overwritableField(overwrite === null ? false : overwrite.ip_address_dns_name, dnsName),
          }),
    },
  });
  return { ref, host, isV6: host.includes(':') };
}

/** Returns the address in lower case and without its prefix length. */
export function hostOf(address: string): string {
  return (address.split('/')[0] ?? '').toLowerCase();
}

/** Converts a host name to a DNS name that NetBox accepts, or returns `null` if that is not possible. */
export function dnsNameOf(hostName: string): string | null {
  const name = hostName.trim().toLowerCase().replace(/\.$/, '');
  return name.length <= 255 && /^(?:[0-9a-z_-]+|\*)(?:\.[0-9a-z_-]+)*$/.test(name) ? name : null;
}
