import { type NetBoxKind, objectTypes } from './kinds.ts';
import {
  customValuesOf,
  fieldOf,
  isRecord,
  memoryOf,
  type ActualObject,
  type ActualObjects,
  textOf,
} from './present.ts';
import { customFieldNames, discoveryTags, orphanTag, noColor } from './sharedObjects.ts';
import type { DesiredObject, DesiredObjects } from './wanted.ts';

/** The fields whose nested objects contain everything that the sync compares, by the nested object's kind. */
const nestingFields = {
  tag: 'tags',
  deviceType: 'device_type',
  role: 'role',
  vmType: 'virtual_machine_type',
} as const satisfies Partial<Record<NetBoxKind, string>>;

/** The kinds whose rows contain nested tags, types and roles. */
const nestingKinds = ['cluster', 'device', 'vm', 'deviceInterface', 'vmInterface', 'disk'] as const;

/** The kinds that have the sync's custom fields, by NetBox object type. */
const kindsOfTypes = new Map<string, NetBoxKind>(
  Object.entries(objectTypes).map(([kind, type]) => [type, kind as NetBoxKind]),
);

/** Collects nested tags, types and roles from the rows that were read, which avoids requesting their lists. */
export function takeNestedObjects(actual: ActualObjects): void {
  const rows = nestingKinds.flatMap((kind) => actual.all(kind).map(({ row }) => row));
  for (const [kind, field] of Object.entries(nestingFields))
    actual.addNested(
      kind as NetBoxKind,
      rows.flatMap((row) => row[field]),
    );
}

/** Whether the list of a kind must be read, because a desired object is not among the nested ones. */
export function isListNeeded(
  kind: keyof typeof nestingFields | 'customField',
  desired: DesiredObjects,
  actual: ActualObjects,
): boolean {
  if (actual.wasRequested(kind)) return false;
  if (kind === 'customField')
    return hasForeignFields(actual) || !desired.ofKind(kind).every((field) => isInUse(field, actual));
  if (kind === 'tag' && needsTagDetails(desired, actual)) return true;
  // The plugin refers to roles by ID, but the report shows their names.
  const isUnnamed = ({ fields: { role } }: DesiredObject): boolean =>
    typeof role?.value === 'number' && actual.get('role', role.value) === undefined;
  if (kind === 'role' && desired.ofKind('vm').some(isUnnamed)) return true;
  const slugs = new Set<unknown>(actual.all(kind).map((object) => textOf(object, 'slug')));
  return desired
    .ofKind(kind)
    .some(
      ({ key, fields }) =>
        !slugs.has(fields.slug?.value) &&
        !discoveryTags.includes(key) &&
        (key !== orphanTag || mayHaveOrphans(desired, actual)),
    );
}

/** Defaults of users' custom fields are set on new objects, and do not count as user data. */
function hasForeignFields(actual: ActualObjects): boolean {
  return [...kindsOfTypes.values()].some((kind) => {
    const [object] = actual.all(kind);
    return (
      object !== undefined &&
      Object.keys(customValuesOf(object)).some((name) => !customFieldNames.includes(name))
    );
  });
}

/**
 * Nested tags do not show whether they are allowed on VMs (unless a VM has them), or whether the sync created a gray
 * one.
 */
function needsTagDetails(desired: DesiredObjects, actual: ActualObjects): boolean {
  const colors = new Map(
    actual
      .all('vm')
      .flatMap(({ row }) => (Array.isArray(row.tags) ? row.tags.filter(isRecord) : []))
      .map(({ slug, color }) => [slug, color]),
  );
  return [...new Set(desired.ofKind('vm').flatMap(({ tags }) => tags))].some((key) => {
    const { slug, color } = desired.get(key)?.fields ?? {};
    const shown = colors.get(slug?.value);
    return shown === undefined || (shown === noColor && (color?.value ?? noColor) !== noColor);
  });
}

/**
 * Whether the rows show that a custom field is set up correctly: all of its object types have it, and one has a value
 * of the right type.
 */
export function isInUse({ label, fields }: DesiredObject, actual: ActualObjects): boolean {
  const types = fields.object_types?.value;
  const values = (Array.isArray(types) ? types : []).map((type) => {
    const kind = kindsOfTypes.get(type);
    return (kind === undefined ? [] : actual.all(kind)).flatMap(({ row }) =>
      isRecord(row.custom_fields) && label in row.custom_fields ? [row.custom_fields[label]] : [],
    );
  });
  const hasType = fields.type?.value === 'json' ? isRecord : Number.isInteger;
  return values.every(({ length }) => length > 0) && values.some((own) => own.some(hasType));
}

function mayHaveOrphans(desired: DesiredObjects, actual: ActualObjects): boolean {
  const noted = actual.all('cluster').map((cluster) => [cluster.id, memoryOf(cluster)?.id] as const);
  const keys = new Map<unknown, string | undefined>(noted);
  // A cluster that is not tracked yet could match any NetBox cluster.
  const areAllNoted = desired
    .ofKind('cluster')
    .every(({ memory }) => noted.some(([, key]) => key === memory?.id));
  const isOfAnother = (vm: ActualObject): boolean => {
    const key = keys.get(fieldOf(vm, 'cluster'));
    return (
      key !== undefined && !desired.has(`cluster:${key}`) && memoryOf(vm)?.id.startsWith(`${key}/`) === true
    );
  };
  return actual
    .all('vm')
    .some((vm) => !desired.has(`vm:${memoryOf(vm)?.id}`) && !(areAllNoted && isOfAnother(vm)));
}
