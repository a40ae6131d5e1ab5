import { isRecord } from '../../base/parseJson.ts';
import {
  type ActualObject,
  type ActualObjects,
  customValuesOf,
  fieldOf,
  macsOf,
  textOf,
  toWritableValue,
} from '../actual.ts';
import { customFieldNames, isSyncTag } from '../desired/sharedObjects.ts';
import { deviceInterfaceDetails, type NetBoxKind } from '../kinds.ts';
import { isBlank, ownsField } from './ownership.ts';
import type { Ownership } from './ownershipRecord.ts';

/** Finds user-entered data in NetBox that deleting a disk, interface or address would destroy. */

/** The fields of each kind of part that can contain user data. */
const userFields: Partial<Record<NetBoxKind, readonly string[]>> = {
  deviceInterface: deviceInterfaceDetails,
  disk: ['description', 'owner'],
  vmInterface: [
    'description',
    'owner',
    'mtu',
    'parent',
    'bridge',
    'vrf',
    'mode',
    'untagged_vlan',
    'tagged_vlans',
    'vlan_translation_policy',
    'primary_mac_address',
  ],
  ipAddress: [
    'address',
    'status',
    'dns_name',
    'description',
    'comments',
    'owner',
    'role',
    'tenant',
    'vrf',
    'nat_inside',
    'nat_outside',
  ],
};

/** The interface types that a sync can write. Only a user knows the physical type. */
const syncedTypes = ['other', 'bridge', 'lag', 'virtual'];

/** Lists the user data on a disk, interface or address that deleting it would destroy. */
export function userDataOf(object: ActualObject, ownership: Ownership, actual: ActualObjects): string[] {
  const fields = (userFields[object.kind] ?? []).filter(
    (name) => !isBlank(fieldOf(object, name), false) && !ownsField(ownership, object, name),
  );
  const tags = Array.isArray(object.row.tags) ? object.row.tags.filter(isRecord) : [];
  const custom = Object.entries(customValuesOf(object)).filter(
    ([name, value]) => !customFieldNames.includes(name) && !isBlank(value) && !isDefault(name, value, actual),
  );
  return [
    ...fields,
    ...(object.kind === 'deviceInterface' && !syncedTypes.includes(textOf(object, 'type')) ? ['type'] : []),
    ...(tags.some(({ slug }) => !isSyncTag(String(slug))) ? ['tags'] : []),
    ...custom.map(([name]) => name),
    ...(object.kind === 'vmInterface' && macsOf(object).length > 1 ? ['mac_addresses'] : []),
    ...actual.dependentsOf(object),
  ];
}

function isDefault(name: string, value: unknown, actual: ActualObjects): boolean {
  const field = actual.all('customField').find((object) => textOf(object, 'name') === name);
  return field !== undefined && JSON.stringify(field.row.default) === JSON.stringify(toWritableValue(value));
}
