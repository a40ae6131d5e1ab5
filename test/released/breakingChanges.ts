import type { FieldRequirement } from './schemaGuarantees.ts';

/** Compares the recorded interface of a release with the current one. */

interface Field {
  readonly where: string;
  readonly verb: FieldRequirement;
  readonly path: string;
  readonly types: readonly string[];
}

/** Parses a line from schemaGuarantees.ts. Returns `null` for any other line, which must stay unchanged. */
function readField(line: string): Field | null {
  const match = /^(.+?) (gives|may give|needs|takes) (\S+): (.*)$/.exec(line);
  if (match === null) return null;
  const [, where = '', verb, path = '', types = ''] = match;
  return { where, verb: verb as FieldRequirement, path, types: types.split(' ') };
}

const isResponse = ({ verb }: Field): boolean => verb === 'gives' || verb === 'may give';
const keyOf = (field: Field): string =>
  `${field.where}\n${isResponse(field) ? 'answer' : 'request'}\n${field.path}`;

/** Returns a limit such as `maximum=5`. If several types are accepted, it returns the widest. */
function limitOf(types: readonly string[], name: string): number {
  const limits = types
    .filter((type) => type.startsWith(`${name}=`))
    .map((type) => Number(type.split('=')[1]));
  if (name.startsWith('min')) return Math.min(...limits, limits.length === 0 ? -Infinity : Infinity);
  return Math.max(...limits, limits.length === 0 ? Infinity : -Infinity);
}

/** Returns the limits that have become narrower. */
function narrowedLimits(before: readonly string[], after: readonly string[]): string[] {
  return ['minimum', 'minLength', 'minItems', 'maximum', 'maxLength', 'maxItems'].filter((name) =>
    name.startsWith('min')
      ? limitOf(after, name) > Math.max(limitOf(before, name), name === 'minimum' ? -Infinity : 0)
      : limitOf(after, name) < limitOf(before, name),
  );
}

const isLimit = (type: string): boolean => /^m(in|ax)\w+=/.test(type);

/** Whether a consumer of the accepted types can handle the offered type. */
const isCompatible = (offered: string, accepted: readonly string[]): boolean =>
  accepted.includes(offered) ||
  accepted.includes('anything') ||
  (offered === 'integer' && accepted.includes('number')) ||
  (offered.startsWith('"') && accepted.includes('string'));

/** Removes the permissions that the release did not know from a route's list. */
function restrictToKnown(line: string, known: ReadonlySet<string>): string {
  const match = /^(.+ lets in )(.+)$/.exec(line);
  if (match === null) return line;
  const [, prefix = '', permissionList = ''] = match;
  return `${prefix}${permissionList
    .split(', ')
    .filter((permission) => known.has(permission))
    .join(', ')}`;
}

/** Returns one sentence for each guarantee of a release that no longer holds. Additions are allowed. */
export function breakingChanges(released: readonly string[], current: readonly string[]): string[] {
  const releasedPermissions = new Set(
    released.flatMap((line) => / lets in (.+)$/.exec(line)?.[1]?.split(', ') ?? []),
  );
  const facts = new Set(current.map((line) => restrictToKnown(line, releasedPermissions)));
  const fields = new Map<string, Field>();
  for (const line of current) {
    const field = readField(line);
    if (field !== null) fields.set(keyOf(field), field);
  }
  const broken: string[] = [];
  const releasedKeys = new Set<string>();
  for (const line of released) {
    const before = readField(line);
    if (before === null) {
      if (!facts.has(line)) broken.push(`No longer true: ${line}`);
      continue;
    }
    // Streams and empty responses were recorded like this, so the line does not guarantee a JSON body.
    if (line.endsWith(' gives value: anything')) continue;
    releasedKeys.add(keyOf(before));
    const after = fields.get(keyOf(before));
    const verbText = isResponse(before) ? 'gives' : 'takes';
    if (after === undefined) {
      broken.push(`${before.where} no longer ${verbText} ${before.path}`);
    } else if (isResponse(before)) {
      if (before.verb === 'gives' && after.verb !== 'gives')
        broken.push(`${before.where} no longer always gives ${before.path}`);
      const unexpected = after.types.filter((type) => !isCompatible(type, before.types));
      if (unexpected.length > 0)
        broken.push(
          `${before.where} gives ${before.path} as ${unexpected.join(' or ')}, and only gave ${before.types.join(' or ')}`,
        );
    } else {
      if (before.verb === 'takes' && after.verb === 'needs')
        broken.push(`${before.where} now demands ${before.path}, which could be left out`);
      const rejected = before.types.filter((type) => !isLimit(type) && !isCompatible(type, after.types));
      if (rejected.length > 0)
        broken.push(`${before.where} no longer takes ${rejected.join(' or ')} as ${before.path}`);
      for (const limit of narrowedLimits(before.types, after.types))
        broken.push(
          `${before.where} takes ${before.path} with another ${limit}: ${limitOf(before.types, limit)} became ${limitOf(after.types, limit)}`,
        );
    }
  }
  for (const field of fields.values()) {
    const isItem = field.path.endsWith('[]');
    const parent = isItem ? field.path.slice(0, -2) : field.path.replace(/(^|\.)[^.]+$/, '');
    const isNewlyRequired = field.verb === 'needs' && !releasedKeys.has(keyOf(field));
    if (isNewlyRequired && releasedKeys.has(keyOf({ ...field, path: parent === '' ? 'value' : parent })))
      broken.push(`${field.where} now demands ${field.path}, which did not exist`);
  }
  return broken;
}
