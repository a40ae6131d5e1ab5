import { notesOf } from './notes.ts';
import type { Ownership } from './ownershipRecord.ts';
import {
  assigneeOf,
  customValuesOf,
  fieldOf,
  hasSyncTag,
  isRecord,
  memoryOf,
  type ActualObject,
  textOf,
} from './present.ts';
import { legacyVlanField, memoryField } from './sharedObjects.ts';
import { slugOf } from './slug.ts';
import { fingerprintOf } from './valueFingerprint.ts';

/**
 * Infers the ownership of an object without an ownership record from the data that release 0.2.0 or another plugin
 * backend wrote. An upgrade therefore writes nothing: the record is stored with the object's next change. In case of
 * doubt, a value belongs to the user.
 */
export function inferredOwnership(object: ActualObject, dnsNames: ReadonlySet<unknown>): Ownership {
  const memory = memoryOf(object);
  const isSynced = memory !== null || hasSyncTag(object);
  const origin = memory?.adopted === true ? 'adopted' : isSynced ? 'created' : 'linked';
  const values = { ...(origin === 'created' ? writtenValues(object, dnsNames) : {}), ...vlanValues(object) };
  const { tags } = legacyNote(object);
  return {
    origin,
    fields: Object.fromEntries(Object.entries(values).map(([name, value]) => [name, fingerprintOf(value)])),
    ...(origin === 'created' && Array.isArray(tags) ? { tags: tags.map((tag) => slugOf(String(tag))) } : {}),
  };
}

function writtenValues(object: ActualObject, dnsNames: ReadonlySet<unknown>): Record<string, unknown> {
  const ifOurs = (name: string, isOurs: (text: string) => boolean): Record<string, string> => {
    const text = textOf(object, name);
    return text !== '' && isOurs(text) ? { [name]: text } : {};
  };
  switch (object.kind) {
    case 'vm': {
      const { comments, role } = legacyNote(object);
      const description = textOf(object, 'description');
      return {
        ...ifOurs('comments', (text) => comments === true && notesOf(text).title === description),
        ...(typeof role === 'number' ? { role } : {}),
      };
    }
    case 'disk':
      return ifOurs('description', (text) => /^(?:Storage: \S+(?: \| Format: \S+)?|Format: \S+)$/.test(text));
    case 'vmInterface': {
      const mac = object.row.primary_mac_address;
      return isRecord(mac) ? { primary_mac_address: mac.mac_address } : {};
    }
    case 'ipAddress':
      return {
        ...ifOurs('address', () => true),
        ...ifOurs('status', (status) => status === 'active'),
        ...ifOurs(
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

function legacyNote(object: ActualObject): Readonly<Record<string, unknown>> {
  const note = customValuesOf(object)[memoryField];
  return isRecord(note) ? note : {};
}
