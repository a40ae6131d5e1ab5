import { isRecord } from '../../base/parseJson.ts';
import {
  type ActualObject,
  type ActualObjects,
  customValuesOf,
  fieldOf,
  sourceInfoOf,
  textOf,
} from '../actual.ts';
import { type NetBoxKind, objectTypes } from '../kinds.ts';
import type { DesiredObject, DesiredObjects } from './desired.ts';
import { customFieldNames, defaultTagColor, discoveryTags, orphanTag } from './sharedObjects.ts';

/** Reuses the tags, types and roles that are nested in NetBox responses, to save requests. */

/** The fields whose nested objects contain everything that the sync compares, by the nested object's kind. */
const nestedFieldsByKind = {
  tag: 'tags',
  deviceType: 'device_type',
  role: 'role',
  vmType: 'virtual_machine_type',
} as const satisfies Partial<Record<NetBoxKind, string>>;

/** The kinds whose rows contain nested tags, types and roles. */
const kindsWithNestedObjects = ['cluster', 'device', 'vm', 'deviceInterface', 'vmInterface', 'disk'] as const;

/** The kinds that have the sync's custom fields, by NetBox object type. */
const kindsByObjectType = new Map<string, NetBoxKind>(
  Object.entries(objectTypes).map(([kind, type]) => [type, kind as NetBoxKind]),
);

/** Collects nested tags, types and roles from the rows that were read, which avoids requesting their lists. */
export function collectNestedObjects(actual: ActualObjects): void {
  const rows = kindsWithNestedObjects.flatMap((kind) => actual.all(kind).map(({ row }) => row));
  for (const [kind, field] of Object.entries(nestedFieldsByKind))
    actual.addNested(
      kind as NetBoxKind,
      rows.flatMap((row) => row[field]),
    );
}

/** Whether the list of a kind must be read, because a desired object is not among the nested ones. */
export function isListNeeded(
  kind: keyof typeof nestedFieldsByKind | 'customField',
  desired: DesiredObjects,
  actual: ActualObjects,
): boolean {
  if (actual.wasRequested(kind)) return false;
  if (kind === 'customField')
    return (
      hasUserDefinedFields(actual) ||
      !desired.listByKind(kind).every((field) => isCustomFieldInUse(field, actual))
    );
  if (kind === 'tag' && needsTagDetails(desired, actual)) return true;
  // The plugin refers to roles by ID, but the report shows their names.
  const isUnnamed = ({ fields: { role } }: DesiredObject): boolean =>
    typeof role?.value === 'number' && actual.get('role', role.value) === undefined;
  if (kind === 'role' && desired.listByKind('vm').some(isUnnamed)) return true;
  const slugs = new Set<unknown>(actual.all(kind).map((object) => textOf(object, 'slug')));
  return desired
    .listByKind(kind)
    .some(
      ({ key, fields }) =>
        !slugs.has(fields.slug?.value) &&
        !discoveryTags.includes(key) &&
        (key !== orphanTag || mayHaveOrphans(desired, actual)),
    );
}

/**
 * Whether objects have user-defined custom fields. Their definitions must then be read, because their defaults are
 * set on new objects and do not count as user data.
 */
function hasUserDefinedFields(actual: ActualObjects): boolean {
  return [...kindsByObjectType.values()].some((kind) => {
    const [object] = actual.all(kind);
    return (
      object !== undefined &&
      Object.keys(customValuesOf(object)).some((name) => !customFieldNames.includes(name))
    );
  });
}

/**
 * Whether the tag list must be read. Nested tags lack two fields: the allowed object types, which matter for a tag that
 * no VM has yet, and the description, which shows whether the sync created a tag that has the default color.
 */
function needsTagDetails(desired: DesiredObjects, actual: ActualObjects): boolean {
  const colors = new Map(
    actual
      .all('vm')
      .flatMap(({ row }) => (Array.isArray(row.tags) ? row.tags.filter(isRecord) : []))
      .map(({ slug, color }) => [slug, color]),
  );
  return [...new Set(desired.listByKind('vm').flatMap(({ tags }) => tags))].some((key) => {
    const { slug, color } = desired.get(key)?.fields ?? {};
    const actualColor = colors.get(slug?.value);
    return (
      actualColor === undefined ||
      (actualColor === defaultTagColor && (color?.value ?? defaultTagColor) !== defaultTagColor)
    );
  });
}

/**
 * Whether the rows show that a custom field is set up correctly: all of its object types have it, and one has a value
 * of the right type.
 */
export function isCustomFieldInUse({ label, fields }: DesiredObject, actual: ActualObjects): boolean {
  const types = fields.object_types?.value;
  const values = (Array.isArray(types) ? types : []).map((type) => {
    const kind = kindsByObjectType.get(type);
    return (kind === undefined ? [] : actual.all(kind)).flatMap(({ row }) =>
      isRecord(row.custom_fields) && label in row.custom_fields ? [row.custom_fields[label]] : [],
    );
  });
  const hasType = fields.type?.value === 'json' ? isRecord : Number.isInteger;
  return values.every(({ length }) => length > 0) && values.some((typeValues) => typeValues.some(hasType));
}

function mayHaveOrphans(desired: DesiredObjects, actual: ActualObjects): boolean {
  const clusterKeys = actual
    .all('cluster')
    .map((cluster) => [cluster.id, sourceInfoOf(cluster)?.id] as const);
  const keys = new Map<unknown, string | undefined>(clusterKeys);
  // A cluster that is not tracked yet could match any NetBox cluster.
  const areAllTracked = desired
    .listByKind('cluster')
    .every(({ sourceInfo }) => clusterKeys.some(([, key]) => key === sourceInfo?.id));
  const isInOtherCluster = (vm: ActualObject): boolean => {
    const key = keys.get(fieldOf(vm, 'cluster'));
    return (
      key !== undefined &&
      !desired.has(`cluster:${key}`) &&
      sourceInfoOf(vm)?.id.startsWith(`${key}/`) === true
    );
  };
  return actual
    .all('vm')
    .some((vm) => !desired.has(`vm:${sourceInfoOf(vm)?.id}`) && !(areAllTracked && isInOtherCluster(vm)));
}
