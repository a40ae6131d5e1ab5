import { type NetBoxKind, objectTypes } from './kinds.ts';
import {
  customValuesOf,
  fieldOf,
  isRecord,
  memoryOf,
  type PresentObject,
  type PresentObjects,
  textOf,
} from './present.ts';
import { customFieldNames, discoveryTags, goneTag, noColor } from './sharedObjects.ts';
import type { WantedObject, WantedObjects } from './wanted.ts';

/** Fields in which NetBox tells all that is compared of another object, by the kind of that. */
const nestingFields = {
  tag: 'tags',
  deviceType: 'device_type',
  role: 'role',
  vmType: 'virtual_machine_type',
} as const satisfies Partial<Record<NetBoxKind, string>>;

/** Kinds whose rows name tags, types and roles. */
const nestingKinds = ['cluster', 'device', 'vm', 'deviceInterface', 'vmInterface', 'disk'] as const;

/** Kinds that carry our custom fields, by NetBox's name of their type. */
const kindsOfTypes = new Map<string, NetBoxKind>(
  Object.entries(objectTypes).map(([kind, type]) => [type, kind as NetBoxKind]),
);

/** Takes tags, types and roles out of the rows that name them, which saves asking for their lists. */
export function takeNestedObjects(present: PresentObjects): void {
  const rows = nestingKinds.flatMap((kind) => present.all(kind).map(({ row }) => row));
  for (const [kind, field] of Object.entries(nestingFields))
    present.addNested(
      kind as NetBoxKind,
      rows.flatMap((row) => row[field]),
    );
}

/** Whether the list of a kind is still to be read: something is wanted of it that no row has shown. */
export function isListNeeded(
  kind: keyof typeof nestingFields | 'customField',
  wanted: WantedObjects,
  present: PresentObjects,
): boolean {
  if (present.wasAsked(kind)) return false;
  if (kind === 'customField')
    return hasForeignFields(present) || !wanted.ofKind(kind).every((field) => isInUse(field, present));
  if (kind === 'tag' && needsTagDetails(wanted, present)) return true;
  // People are shown the name of a role that the plugin names by its number.
  const isUnnamed = ({ fields: { role } }: WantedObject): boolean =>
    typeof role?.value === 'number' && present.get('role', role.value) === undefined;
  if (kind === 'role' && wanted.ofKind('vm').some(isUnnamed)) return true;
  const slugs = new Set<unknown>(present.all(kind).map((object) => textOf(object, 'slug')));
  return wanted
    .ofKind(kind)
    .some(
      ({ key, fields }) =>
        !slugs.has(fields.slug?.value) &&
        !discoveryTags.includes(key) &&
        (key !== goneTag || mayHaveGoneGuests(wanted, present)),
    );
}

/** Defaults of users' custom fields are set on new objects, and do not count as user data. */
function hasForeignFields(present: PresentObjects): boolean {
  return [...kindsOfTypes.values()].some((kind) => {
    const [object] = present.all(kind);
    return (
      object !== undefined &&
      Object.keys(customValuesOf(object)).some((name) => !customFieldNames.includes(name))
    );
  });
}

/** Rows do not show whether a tag is allowed on VMs, unless a VM has it, nor who created a gray one. */
function needsTagDetails(wanted: WantedObjects, present: PresentObjects): boolean {
  const colors = new Map(
    present
      .all('vm')
      .flatMap(({ row }) => (Array.isArray(row.tags) ? row.tags.filter(isRecord) : []))
      .map(({ slug, color }) => [slug, color]),
  );
  return [...new Set(wanted.ofKind('vm').flatMap(({ tags }) => tags))].some((key) => {
    const { slug, color } = wanted.get(key)?.fields ?? {};
    const shown = colors.get(slug?.value);
    return shown === undefined || (shown === noColor && (color?.value ?? noColor) !== noColor);
  });
}

/** Whether rows show that a custom field is as wanted: all of its types of objects have it, and one holds a value of its type. */
export function isInUse({ label, fields }: WantedObject, present: PresentObjects): boolean {
  const types = fields.object_types?.value;
  const values = (Array.isArray(types) ? types : []).map((type) => {
    const kind = kindsOfTypes.get(type);
    return (kind === undefined ? [] : present.all(kind)).flatMap(({ row }) =>
      isRecord(row.custom_fields) && label in row.custom_fields ? [row.custom_fields[label]] : [],
    );
  });
  const hasType = fields.type?.value === 'json' ? isRecord : Number.isInteger;
  return values.every(({ length }) => length > 0) && values.some((own) => own.some(hasType));
}

function mayHaveGoneGuests(wanted: WantedObjects, present: PresentObjects): boolean {
  const noted = present.all('cluster').map((cluster) => [cluster.id, memoryOf(cluster)?.id] as const);
  const keys = new Map<unknown, string | undefined>(noted);
  // A cluster that is not noted so far may turn out to be any.
  const areAllNoted = wanted
    .ofKind('cluster')
    .every(({ memory }) => noted.some(([, key]) => key === memory?.id));
  const isOfAnother = (vm: PresentObject): boolean => {
    const key = keys.get(fieldOf(vm, 'cluster'));
    return (
      key !== undefined && !wanted.has(`cluster:${key}`) && memoryOf(vm)?.id.startsWith(`${key}/`) === true
    );
  };
  return present
    .all('vm')
    .some((vm) => !wanted.has(`vm:${memoryOf(vm)?.id}`) && !(areAllNoted && isOfAnother(vm)));
}
