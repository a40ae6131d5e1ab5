import { isRecord } from '../../base/parseJson.ts';
import {
  type ActualObject,
  type ActualObjects,
  customValuesOf,
  fieldOf,
  interfaceOf,
  sourceInfoOf,
  tagsOf,
  textOf,
} from '../actual.ts';
import {
  type DesiredField,
  type DesiredObject,
  type DesiredObjects,
  isRef,
  type SourceInfo,
  type SyncFinding,
} from '../desired/desired.ts';
import {
  customFieldNames,
  orphanTag,
  ownershipField,
  sourceInfoField,
  syncTag,
} from '../desired/sharedObjects.ts';
import { hasOwnershipRecord, objectTypes, writeOrderOf } from '../kinds.ts';
import { isWritable, keyToName, willBeCreated } from '../matching/match.ts';
import type { Matching } from '../matching/matching.ts';
import { netboxFindingMessages } from '../netboxFindingMessages.ts';
import { slugOf } from '../slug.ts';
import { valueText } from '../valueText.ts';
import { isReassigned } from './movedAddresses.ts';
import { isBlank, isRegained, mayWrite, needsFingerprint } from './ownership.ts';
import type { Ownership } from './ownershipRecord.ts';
import type { Change, FieldChange, ValueToWrite } from './plan.ts';
import { takeOver } from './takeover.ts';
import { fingerprintOf, naturalKeys } from './valueFingerprint.ts';

/** Compares one NetBox object with its desired state to determine which fields the sync must update. */

type Fields = readonly (readonly [name: string, field: DesiredField])[];
type Values = Readonly<Record<string, unknown>>;

/** Computes the field changes that an object's ownership allows, together with its new ownership record. */
export class ObjectDiff {
  readonly notes: SyncFinding[] = [];
  readonly #desired: DesiredObjects;
  readonly #actual: ActualObjects;
  readonly #matching: Matching;
  /** Keys of the plan's removals. */
  readonly #removed: ReadonlySet<string>;

  constructor(
    desired: DesiredObjects,
    actual: ActualObjects,
    matching: Matching,
    removals: readonly Change[],
  ) {
    this.#desired = desired;
    this.#actual = actual;
    this.#matching = matching;
    this.#removed = new Set(removals.map(({ key }) => key));
  }

  /** Returns the fields of a new object. */
  forCreate(object: DesiredObject): FieldChange[] {
    const fields = this.#writableFields(object);
    const tags = this.#allowedTags(object);
    const custom = {
      ...this.#defaultsOf(object),
      ...this.#customValues(object, null, false),
      ...this.#recordValue(
        object,
        this.#buildOwnership(object, { origin: 'created', fields: {} }, fields, tags),
      ),
    };
    return [
      ...fields.map(([name, { value }]) => this.#fieldChange(object, name, undefined, value)),
      ...(tags.length === 0
        ? []
        : [
            this.#fieldChange(
              object,
              'tags',
              undefined,
              tags.map((ref) => ({ ref })),
            ),
          ]),
      ...(Object.keys(custom).length === 0
        ? []
        : [this.#fieldChange(object, 'custom_fields', undefined, custom)]),
    ];
  }

  /** Returns the fields of an existing object that differ and may be written. */
  forUpdate(object: DesiredObject, actual: ActualObject, isAdopted: boolean): FieldChange[] {
    const { ownership: before, mustSave, kept } = takeOver(object.key, actual, this.#desired, this.#matching);
    if (kept.length > 0)
      this.notes.push({
        cluster: object.cluster,
        label: object.label,
        ...netboxFindingMessages.keptAtTakeover.message({ values: kept.join(', ') }),
      });
    const ownership: Ownership = isAdopted ? { ...before, origin: 'adopted' } : before;
    const isProtected = this.#desired.isProtected(object.kind, object.key);
    const fields = isProtected ? [] : this.#writableFields(object);
    const differing = fields.filter(([name, field]) => this.#differs(field, fieldOf(actual, name)));
    const writable = differing.filter(
      ([name, field]) =>
        mayWrite(ownership, actual, name, field) ||
        this.#isAddressReleased(object, field, fieldOf(actual, name)),
    );
    this.#reportPreservedValues(
      object,
      actual,
      differing.filter((entry) => !writable.includes(entry)),
    );
    const tags = this.#tagUpdate(isProtected ? { ...object, tags: [] } : object, actual, ownership);
    const stored: Values = { ...customValuesOf(actual), [sourceInfoField]: sourceInfoOf(actual) };
    const custom = Object.entries(
      this.#customValues(object, sourceInfoOf(actual), ownership.origin === 'adopted'),
    ).filter(([name, value]) => !isSame(value, stored[name] ?? null));
    const changes = [
      ...writable.map(([name, { value }]) => this.#fieldChange(object, name, fieldOf(actual, name), value)),
      ...tags.changes,
    ];
    const regained = fields.filter(([name, field]) => isRegained(ownership, actual, name, field));
    const record = this.#buildOwnership(object, ownership, [...writable, ...regained], tags.ownedTagKeys);
    // The ownership record is written by itself only for a takeover, a regained field, or a new origin, UUID or attempted
    // address. Other differences are saved with the next change, so that an upgrade causes no writes.
    const needsSeparateWrite =
      mustSave ||
      regained.some(([name]) => Object.hasOwn(before.fields, name)) ||
      record.origin !== before.origin ||
      (before.uuid !== undefined && record.uuid !== before.uuid) ||
      record.attempted?.some((host) => before.attempted?.includes(host) !== true) === true;
    if ((needsSeparateWrite || changes.length + custom.length > 0) && !isSame(record, stored[ownershipField]))
      custom.push(...Object.entries(this.#recordValue(object, record)));
    if (custom.length === 0) return changes;
    const previousValues = Object.fromEntries(custom.map(([name]) => [name, stored[name] ?? null]));
    return [
      ...changes,
      this.#fieldChange(object, 'custom_fields', previousValues, Object.fromEntries(custom)),
    ];
  }

  /** Returns the desired fields, except references to objects that neither exist nor will be created. */
  #writableFields({ fields }: DesiredObject): Fields {
    return Object.entries(fields).flatMap(([name, field]): Fields => {
      if (!isRef(field.value)) return [[name, field]];
      const usable = [field.value, ...(field.fallbacks ?? [])].filter(({ ref }) =>
        isWritable(this.#matching.get(ref)),
      );
      const resolvable = usable.find(
        ({ ref }) => this.#matching.idOf(ref) !== null || willBeCreated(this.#matching.get(ref)),
      );
      const value = resolvable ?? usable[0];
      return value === undefined ? [] : [[name, { ...field, value }]];
    });
  }

  #differs({ value }: DesiredField, before: unknown): boolean {
    if (!isRef(value)) return !isSame(value, before);
    const id = this.#matching.idOf(value.ref);
    return id === null || id !== before;
  }

  /** Whether a primary address field may be replaced, because its owner no longer has that address. */
  #isAddressReleased(
    { key, completeKinds }: DesiredObject,
    { value, updatePolicy }: DesiredField,
    before: unknown,
  ): boolean {
    if (updatePolicy !== 'ifEmpty' || !isRef(value) || this.#desired.get(value.ref)?.kind !== 'ipAddress')
      return false;
    const address = this.#actual.get('ipAddress', Number(before));
    if (address === undefined) return false;
    const nic = interfaceOf(address);
    const isUnmatched = this.#matching.keyOf('ipAddress', address.id) === null;
    // Inventories connect to a node's primary address, so it moves even if the old one is kept for its user data.
    const hasLeftNode =
      completeKinds.includes('deviceInterface') &&
      this.#matching.ownership(address).origin === 'created' &&
      !this.#desired.isExcluded(textOf(address, 'address'));
    return (
      this.#removed.has(`ipAddress#${address.id}`) ||
      (isUnmatched && (hasLeftNode || this.#removed.has(`${nic?.kind}#${nic?.id}`))) ||
      isReassigned(address.id, key, this.#desired, this.#matching)
    );
  }

  #reportPreservedValues(
    { key, cluster, label }: DesiredObject,
    actual: ActualObject,
    preserved: Fields,
  ): void {
    const differences = preserved
      .filter(([, { isAuthoritative, updatePolicy }]) => isAuthoritative && updatePolicy === 'always')
      .map(([name, { value }]) => {
        const related = actual.row[name];
        const before =
          isRecord(related) && name in naturalKeys ? related[naturalKeys[name] ?? ''] : fieldOf(actual, name);
        return netboxFindingMessages.valueDifference({
          field: name,
          netboxValue: valueText(before, name, this.#actual),
          proxmoxValue: String(this.#toComparable(name, value)),
        });
      });
    if (differences.length > 0)
      this.notes.push({
        cluster,
        label,
        ...netboxFindingMessages.manualValuesPreserved.message({
          differences: differences.join('; '),
          name: keyToName(key),
        }),
      });
  }

  /** Returns a desired value as it is recorded, or `undefined` for a relation without a natural key. */
  #toComparable(name: string, value: DesiredField['value']): unknown {
    return isRef(value) ? this.#desired.get(value.ref)?.fields[naturalKeys[name] ?? '']?.value : value;
  }

  /** Returns the ownership record after these fields are written. */
  #buildOwnership(
    object: DesiredObject,
    before: Ownership,
    written: Fields,
    tags: readonly string[],
  ): Ownership {
    const fields = { ...before.fields };
    for (const [name, field] of written) {
      const value = this.#toComparable(name, field.value);
      // An empty text of an adopted object is filled again only if the sync still owns it.
      if (isBlank(value) && !(value === '' && before.origin === 'adopted')) delete fields[name];
      else if (needsFingerprint(before.origin, name, field)) fields[name] = fingerprintOf(value);
    }
    const slugs = tags
      .filter((key) => key !== syncTag)
      .map(keyToName)
      .sort();
    const uuid = object.identity === null ? before.uuid : object.identity.uuid;
    const isManualPart = before.origin !== 'created' && object.sourceInfo === null;
    const part = isManualPart ? object.fields.name?.value : undefined;
    const attempted = this.#attemptedHosts(object);
    return {
      origin: before.origin,
      fields,
      ...(slugs.length === 0 ? {} : { tags: slugs }),
      ...(uuid == null ? {} : { uuid }),
      ...(typeof part === 'string' ? { part } : {}),
      ...(attempted.length === 0 ? {} : { attempted }),
      ...(before.restoring === undefined ? {} : { restoring: before.restoring }),
    };
  }

  /** Returns the addresses of an interface that this or an earlier run tried to create as duplicates. */
  #attemptedHosts({ key, identity }: DesiredObject): string[] {
    const actual = this.#matching.objectOf(key);
    const before = actual === null ? [] : (this.#matching.ownership(actual).attempted ?? []);
    const current = (identity?.hosts ?? []).filter((host) => {
      const match = this.#matching.get(`ipAddress:${host}@${key}`);
      return match.state === 'missing' && match.rejectionNote !== undefined;
    });
    return [...new Set([...before, ...current])].slice(-maxAttemptedHosts);
  }

  #recordValue({ kind }: DesiredObject, record: Ownership): Values {
    return hasOwnershipRecord(kind) && this.#isAvailable(ownershipField) ? { [ownershipField]: record } : {};
  }

  /** Adds missing tags and removes synced tags that Proxmox no longer has. Skips manually entered parts. */
  #tagUpdate(object: DesiredObject, actual: ActualObject, ownership: Ownership) {
    const ownedTags = (ownership.tags ?? []).map((slug) => `tag:${slug}`);
    const isManualPart = ownership.origin !== 'created' && object.sourceInfo === null;
    if (isManualPart || object.tagUpdatePolicy !== 'always' || object.tags.length === 0)
      return { changes: [], ownedTagKeys: ownedTags };
    const before = tagsOf(actual);
    const wanted = object.tags.map((key) => this.#matching.idOf(key));
    const dropped = [orphanTag, ...ownedTags].map((key) => this.#findTag(key, before));
    const preserved = before.filter((id) => wanted.includes(id) || !dropped.includes(id));
    const added = this.#allowedTags(object).filter((key) => !before.includes(this.#matching.idOf(key) ?? -1));
    const isChanged = added.length > 0 || preserved.length < before.length;
    return {
      changes: isChanged
        ? [this.#fieldChange(object, 'tags', before, [...preserved, ...added.map((ref) => ({ ref }))])]
        : [],
      ownedTagKeys: object.tags.filter((key) => added.includes(key) || ownedTags.includes(key)),
    };
  }

  /** Returns the desired tags, except those that NetBox restricts to other object types. */
  #allowedTags({ kind, tags, cluster, label }: DesiredObject): string[] {
    return tags.filter((key) => {
      const tag = this.#matching.objectOf(key);
      const types = tag?.row.object_types;
      if (
        tag === null ||
        !hasOwnershipRecord(kind) ||
        !Array.isArray(types) ||
        types.length === 0 ||
        types.includes(objectTypes[kind])
      )
        return true;
      this.notes.push({
        cluster,
        label,
        ...netboxFindingMessages.tagRestricted.message({ tag: textOf(tag, 'name') }),
      });
      return false;
    });
  }

  /** Returns the ID of the tag that a key was matched with: by slug, or else by name, if another tool chose the slug. */
  #findTag(key: string, ids: readonly number[]): number | undefined {
    const tags = ids.flatMap((id) => this.#actual.get('tag', id) ?? []);
    const slug = keyToName(key);
    const match =
      tags.find((tag) => textOf(tag, 'slug') === slug) ??
      tags.find((tag) => slugOf(textOf(tag, 'name')) === slug);
    return this.#matching.idOf(key) ?? match?.id;
  }

  /** Returns the desired custom field values and the source info, except for fields that NetBox does not accept. */
  #customValues(
    { sourceInfo, customFields }: DesiredObject,
    previous: SourceInfo | null,
    isAdopted: boolean,
  ): Values {
    const label = sourceInfo?.label ?? previous?.label;
    const sourceValue = sourceInfo && {
      ...sourceInfo,
      name: sourceInfo.name === '' ? (previous?.name ?? '') : sourceInfo.name,
      ...(label === undefined ? {} : { label }),
      ...(isAdopted ? { adopted: true } : {}),
    };
    const values = { ...customFields, ...(sourceValue === null ? {} : { [sourceInfoField]: sourceValue }) };
    return Object.fromEntries(Object.entries(values).filter(([name]) => this.#isAvailable(name)));
  }

  #isAvailable(customField: string): boolean {
    return this.#matching.get(`customField:${customField}`).state !== 'blocked';
  }

  /** Returns the defaults of user-defined custom fields, which NetBox omits if a request sets any custom field. */
  #defaultsOf({ kind }: DesiredObject): Values {
    if (!hasOwnershipRecord(kind)) return {};
    return Object.fromEntries(
      this.#actual
        .all('customField')
        .filter(({ row }) => row.default != null && [row.object_types].flat().includes(objectTypes[kind]))
        .filter((field) => !customFieldNames.includes(textOf(field, 'name')))
        .map((field) => [textOf(field, 'name'), field.row.default]),
    );
  }

  /** @param before `undefined` for an object that is created */
  #fieldChange(object: DesiredObject, field: string, before: unknown, after: ValueToWrite): FieldChange {
    const target = isRef(after) ? this.#desired.get(after.ref) : undefined;
    return {
      field,
      before: before === undefined ? null : valueText(before, field, this.#actual),
      after,
      afterText: target?.kind === 'macAddress' ? macText(target) : valueText(after, field, this.#actual),
      isDeferred: target !== undefined && writeOrderOf(target.kind) >= writeOrderOf(object.kind),
    };
  }
}

function macText({ fields }: DesiredObject): string {
  return String(fields.mac_address?.value);
}

/** Limits the size of the ownership record of an interface that keeps getting duplicate addresses. */
const maxAttemptedHosts = 256;

/** Compares JSON values, ignoring key order and time zones, both of which NetBox changes. */
function isSame(a: unknown, b: unknown): boolean {
  if (Array.isArray(a) && Array.isArray(b))
    return a.length === b.length && a.every((value, index) => isSame(value, b[index]));
  if (isTimestamp(a) && isTimestamp(b)) return Date.parse(a) === Date.parse(b);
  if (!isRecord(a) || !isRecord(b)) return a === b;
  const keys = Object.keys(a);
  return keys.length === Object.keys(b).length && keys.every((key) => isSame(a[key], b[key]));
}

function isTimestamp(value: unknown): value is string {
  return (
    typeof value === 'string' &&
    /^\d{4}-\d\d-\d\dT[\d:.]+(?:Z|[+-]\d\d:\d\d)$/.test(value) &&
    !Number.isNaN(Date.parse(value))
  );
}
