import { kindDefinitions, objectTypes } from '../../../netbox/kinds.ts';
import type { DeletedObject } from '../../../netbox/reconcile/plan.ts';

/** Describes the types of objects that NetBox deletes with a VM and that can be created again. */

export interface RestorableType {
  readonly path: string;
  /** The prefix of the fields that hold its owner's type and ID. Without one, it belongs to the VM. */
  readonly ownerPrefix?: string;
  /** The fields that distinguish it from the other objects of its owner. */
  readonly keyFields: readonly string[];
}

export const macType = 'dcim.macaddress';

/** By NetBox's name of the type, owners first. Images are missing, because NetBox deletes their files. */
export const restorableTypes: Readonly<Record<string, RestorableType>> = {
  [objectTypes.disk]: { path: kindDefinitions.disk.path, keyFields: ['name'] },
  [objectTypes.vmInterface]: { path: kindDefinitions.vmInterface.path, keyFields: ['name'] },
  [macType]: {
    path: kindDefinitions.macAddress.path,
    ownerPrefix: 'assigned_object',
    keyFields: ['mac_address'],
  },
  [objectTypes.ipAddress]: {
    path: kindDefinitions.ipAddress.path,
    ownerPrefix: 'assigned_object',
    keyFields: ['address'],
  },
  'ipam.service': { path: '/ipam/services/', ownerPrefix: 'parent_object', keyFields: ['name'] },
  'ipam.fhrpgroupassignment': {
    path: '/ipam/fhrp-group-assignments/',
    ownerPrefix: 'interface',
    keyFields: ['group'],
  },
  'vpn.tunneltermination': { path: '/vpn/tunnel-terminations/', ownerPrefix: 'termination', keyFields: [] },
  'vpn.l2vpntermination': { path: '/vpn/l2vpn-terminations/', ownerPrefix: 'assigned_object', keyFields: [] },
  'netbox_proxbox.proxmoxvmintent': { path: '/plugins/proxbox/vm-intents/', keyFields: [] },
  'tenancy.contactassignment': {
    path: '/tenancy/contact-assignments/',
    ownerPrefix: 'object',
    keyFields: ['contact', 'role'],
  },
  'extras.journalentry': {
    path: '/extras/journal-entries/',
    ownerPrefix: 'assigned_object',
    keyFields: ['comments'],
  },
};

/** The fields that can refer to another restored object, with its type. They are written when all objects exist. */
export const linkFields: Readonly<Record<string, string>> = {
  primary_ip4: objectTypes.ipAddress,
  primary_ip6: objectTypes.ipAddress,
  nat_inside: objectTypes.ipAddress,
  outside_ip: objectTypes.ipAddress,
  ipaddresses: objectTypes.ipAddress,
  primary_mac_address: macType,
  parent: objectTypes.vmInterface,
  bridge: objectTypes.vmInterface,
};

/** Returns the key that identifies a deleted object among those of all types. */
export function keyOf(type: unknown, id: unknown): string {
  return `${type}:${id}`;
}

/** Returns the field that holds the ID of a part's owner, and the owner's key. */
export function ownerOf({ type, values }: DeletedObject): { readonly field: string; readonly key: string } {
  const prefix = restorableTypes[type]?.ownerPrefix;
  return prefix === undefined
    ? { field: 'virtual_machine', key: keyOf(objectTypes.vm, values.virtual_machine) }
    : { field: `${prefix}_id`, key: keyOf(values[`${prefix}_type`], values[`${prefix}_id`]) };
}
