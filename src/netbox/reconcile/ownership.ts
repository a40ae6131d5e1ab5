import { isRecord } from '../../base/parseJson.ts';
import { type ActualObject, customValuesOf, fieldOf } from '../actual.ts';
import type { DesiredField, Scalar } from '../desired/desired.ts';
import { ownershipField } from '../desired/sharedObjects.ts';
import { hasOwnershipRecord } from '../kinds.ts';
import { inferredOwnership } from './legacyOwnership.ts';
import type { Origin, Ownership } from './ownershipRecord.ts';
import { fingerprintOf, naturalKeys } from './valueFingerprint.ts';

/**
 * Determines which fields of a NetBox object the sync owns and may overwrite.
 *
 * `mayWrite` decides every write.
 */

const origins: readonly unknown[] = ['created', 'adopted', 'linked'] satisfies Origin[];

/** Returns the ownership record stored on an object, or `null` if it is missing or invalid. */
export function recordedOwnership(object: ActualObject): Ownership | null {
  const record = customValuesOf(object)[ownershipField];
  if (!isRecord(record) || !origins.includes(record.origin) || !isRecord(record.fields)) return null;
  const strings = (list: unknown[]): string[] => list.filter((entry) => typeof entry === 'string');
  return {
    origin: record.origin as Origin,
    fields: Object.fromEntries(
      Object.entries(record.fields).filter(
        (entry): entry is [string, Scalar] => typeof entry[1] !== 'object',
      ),
    ),
    ...(Array.isArray(record.tags) ? { tags: strings(record.tags) } : {}),
    ...(typeof record.uuid === 'string' ? { uuid: record.uuid } : {}),
    ...(typeof record.part === 'string' ? { part: record.part } : {}),
    ...(Array.isArray(record.attempted) ? { attempted: strings(record.attempted) } : {}),
    ...(typeof record.restoring === 'number' ? { restoring: record.restoring } : {}),
  };
}

/**
 * Returns an object's ownership record, or infers one from the data of earlier releases.
 *
 * @param dnsNames the host names that guests currently report
 */
export function ownershipOf(object: ActualObject, dnsNames: ReadonlySet<unknown> = new Set()): Ownership {
  if (!hasOwnershipRecord(object.kind)) return { origin: 'created', fields: {} };
  return recordedOwnership(object) ?? inferredOwnership(object, dnsNames);
}

/** Whether a field still holds the value that the sync wrote. */
export function ownsField(ownership: Ownership, object: ActualObject, name: string): boolean {
  if (!Object.hasOwn(ownership.fields, name)) return false;
  const key = naturalKeys[name];
  const related = object.row[name];
  const value = key !== undefined && isRecord(related) ? related[key] : fieldOf(object, name);
  return ownership.fields[name] === fingerprintOf(value);
}

/** Whether a value is what NetBox stores for a field that was left empty. */
export function isBlank(value: unknown, defaultValue: Scalar = null): boolean {
  return (
    value == null || value === '' || value === defaultValue || (Array.isArray(value) && value.length === 0)
  );
}

/** Whether the sync may write a field of an existing object. Every update is decided here. */
export function mayWrite(
  ownership: Ownership,
  object: ActualObject,
  name: string,
  field: DesiredField,
): boolean {
  const { origin } = ownership;
  const isEmpty = isBlank(fieldOf(object, name), field.defaultValue);
  const mayFill = isEmpty && (origin === 'created' || field.isAuthoritative);
  switch (field.updatePolicy) {
    case 'once':
      return false;
    case 'ifEmpty':
      return mayFill;
    case 'ifOwned':
      // A value that a user cleared stays cleared.
      return Object.hasOwn(ownership.fields, name) ? ownsField(ownership, object, name) : mayFill;
    case 'always':
      return (
        mayFill ||
        ownsField(ownership, object, name) ||
        origin === 'created' ||
        (origin === 'adopted' && field.isAuthoritative)
      );
  }
}

/**
 * Whether a field that the sync does not own has Proxmox's value, as after a merged branch. It then follows Proxmox
 * again.
 */
export function isRegained(
  ownership: Ownership,
  object: ActualObject,
  name: string,
  { value, updatePolicy, isAuthoritative }: DesiredField,
): boolean {
  return (
    updatePolicy === 'ifOwned' &&
    !isAuthoritative &&
    (ownership.origin === 'created' || Object.hasOwn(ownership.fields, name)) &&
    !isBlank(value) &&
    value === fieldOf(object, name) &&
    !ownsField(ownership, object, name)
  );
}

/**
 * Whether to store a fingerprint of a written value, so that later edits by users can be detected. Authoritative fields
 * that the sync always overwrites need none.
 */
export function needsFingerprint(
  origin: Origin,
  name: string,
  { updatePolicy, isAuthoritative }: DesiredField,
): boolean {
  return origin === 'linked' || !isAuthoritative || updatePolicy !== 'always' || name in naturalKeys;
}
