import { isRecord } from '../../base/parseJson.ts';
import {
  type ActualObject,
  assigneeOf,
  customValuesOf,
  fieldOf,
  hasSyncTag,
  sourceInfoOf,
  textOf,
} from '../actual.ts';
import { isPlaceholderDescription, notesOf } from '../desired/notes.ts';
import { legacyVlanField, sourceInfoField } from '../desired/sharedObjects.ts';
import { slugOf } from '../slug.ts';
import type { Ownership } from './ownershipRecord.ts';
import { fingerprintOf } from './valueFingerprint.ts';

/** Infers which fields the sync owns on NetBox objects that have no ownership record yet. */

/**
 * Infers the ownership of an object without an ownership record from the data that release 0.2.0 or another plugin
 * backend wrote. An upgrade therefore writes nothing: the record is stored with the object's next change. In case of
 * doubt, a value belongs to the user.
 */
export function inferredOwnership(object: ActualObject, dnsNames: ReadonlySet<unknown>): Ownership {
  const sourceInfo = sourceInfoOf(object);
  const isSynced = sourceInfo !== null || hasSyncTag(object);
  const origin = sourceInfo?.adopted === true ? 'adopted' : isSynced ? 'created' : 'linked';
  const values = {
    ...(origin === 'created' ? inferSyncedValues(object, dnsNames) : {}),
    ...vlanValues(object),
  };
  const { tags } = legacySourceInfo(object);
  return {
    origin,
    fields: Object.fromEntries(Object.entries(values).map(([name, value]) => [name, fingerprintOf(value)])),
    ...(origin === 'created' && Array.isArray(tags) ? { tags: tags.map((tag) => slugOf(String(tag))) } : {}),
  };
}

function inferSyncedValues(object: ActualObject, dnsNames: ReadonlySet<unknown>): Record<string, unknown> {
  const ownedField = (name: string, isOwned: (text: string) => boolean): Record<string, string> => {
    const text = textOf(object, name);
    return text !== '' && isOwned(text) ? { [name]: text } : {};
  };
  switch (object.kind) {
    case 'vm': {
      const { comments, role } = legacySourceInfo(object);
      const description = textOf(object, 'description');
      return {
        ...ownedField('comments', (text) => comments === true && notesOf(text).title === description),
        ...ownedField('description', isPlaceholderDescription),
        ...(typeof role === 'number' ? { role } : {}),
      };
    }
    case 'device':
      return ownedField('status', (status) => status === 'offline');
    case 'disk':
      // proxbox-api also writes CD-ROM and cloud-init drives as disks.
      return ownedField('description', (text) =>
        /^(?:Storage: \S+(?: \| Format: \S+)?|Format: \S+|CD-ROM drive(?: \| ISO: (?:\S+|\S+:iso\/.+\.(?:iso|img)))?)$/.test(
          text,
        ),
      );
    case 'vmInterface': {
      const mac = object.row.primary_mac_address;
      return isRecord(mac) ? { primary_mac_address: mac.mac_address } : {};
    }
    case 'ipAddress':
      return {
        ...ownedField('address', () => true),
        ...ownedField('status', (status) => status === 'active'),
        ...ownedField(
          'dns_name',
          (name) => dnsNames.has(name) || name === assigneeOf(object)?.name.toLowerCase(),
        ),
      };
    default:
      return {};
  }
}

function vlanValues(object: ActualObject): Record<string, unknown> {
  const vid = customValuesOf(object)[legacyVlanField];
  const vlan = object.row.untagged_vlan;
  if (vid == null || !isRecord(vlan) || vlan.vid !== vid) return {};
  return { untagged_vlan: vid, ...(fieldOf(object, 'mode') === 'access' ? { mode: 'access' } : {}) };
}

function legacySourceInfo(object: ActualObject): Readonly<Record<string, unknown>> {
  const sourceValue = customValuesOf(object)[sourceInfoField];
  return isRecord(sourceValue) ? sourceValue : {};
}
