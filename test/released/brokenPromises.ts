import type { Obligation } from './schemaPromises.ts';

/** Compares the recorded interface of a release with the current one. */

interface Field {
  readonly where: string;
  readonly verb: Obligation;
  readonly path: string;
  readonly types: readonly string[];
}

/** Parses a line from schemaPromises.ts. Any other line is a fact that must stay unchanged. */
function readField(line: string): Field | null {
  const match = /^(.+?) (gives|may give|needs|takes) (\S+): (.*)$/.exec(line);
  if (match === null) return null;
  const [, where = '', verb, path = '', types = ''] = match;
  return { where, verb: verb as Obligation, path, types: types.split(' ') };
}

const isAnswer = ({ verb }: Field): boolean => verb === 'gives' || verb === 'may give';
const keyOf = (field: Field): string =>
  `${field.where}\n${isAnswer(field) ? 'answer' : 'request'}\n${field.path}`;

/** Returns a limit such as `maximum=5`. If several types are accepted, it returns the widest. */
function limitOf(types: readonly string[], name: string): number {
  const limits = types
    .filter((type) => type.startsWith(`${name}=`))
    .map((type) => Number(type.split('=')[1]));
  if (name.startsWith('min')) return Math.min(...limits, limits.length === 0 ? -Infinity : Infinity);
  return Math.max(...limits, limits.length === 0 ? Infinity : -Infinity);
}

/** Returns the limits that have become narrower. */
function narrowedLimits(was: readonly string[], is: readonly string[]): string[] {
  return ['minimum', 'minLength', 'minItems', 'maximum', 'maxLength', 'maxItems'].filter((name) =>
    name.startsWith('min')
      ? limitOf(is, name) > Math.max(limitOf(was, name), name === 'minimum' ? -Infinity : 0)
      : limitOf(is, name) < limitOf(was, name),
  );
}

const isLimit = (type: string): boolean => /^m(in|ax)\w+=/.test(type);

/** Whether a consumer of the accepted types can handle the offered type. */
const fits = (offered: string, accepted: readonly string[]): boolean =>
  accepted.includes(offered) ||
  accepted.includes('anything') ||
  (offered === 'integer' && accepted.includes('number')) ||
  (offered.startsWith('"') && accepted.includes('string'));

/** Removes the permissions that the release did not know from a route's list. */
function amongKnown(line: string, known: ReadonlySet<string>): string {
  const match = /^(.+ lets in )(.+)$/.exec(line);
  if (match === null) return line;
  const [, what = '', who = ''] = match;
  return `${what}${who
    .split(', ')
    .filter((one) => known.has(one))
    .join(', ')}`;
}

/** Returns one sentence for each promise of a release that no longer holds. Additions are allowed. */
export function brokenPromises(then: readonly string[], now: readonly string[]): string[] {
  const knownThen = new Set(then.flatMap((line) => / lets in (.+)$/.exec(line)?.[1]?.split(', ') ?? []));
  const facts = new Set(now.map((line) => amongKnown(line, knownThen)));
  const fields = new Map<string, Field>();
  for (const line of now) {
    const field = readField(line);
    if (field !== null) fields.set(keyOf(field), field);
  }
  const broken: string[] = [];
  const thenKeys = new Set<string>();
  for (const line of then) {
    const was = readField(line);
    if (was === null) {
      if (!facts.has(line)) broken.push(`No longer true: ${line}`);
      continue;
    }
    // Streams and empty responses were recorded like this, which promises no JSON.
    if (line.endsWith(' gives value: anything')) continue;
    thenKeys.add(keyOf(was));
    const is = fields.get(keyOf(was));
    const does = isAnswer(was) ? 'gives' : 'takes';
    if (is === undefined) {
      broken.push(`${was.where} no longer ${does} ${was.path}`);
    } else if (isAnswer(was)) {
      if (was.verb === 'gives' && is.verb !== 'gives')
        broken.push(`${was.where} no longer always gives ${was.path}`);
      const strange = is.types.filter((type) => !fits(type, was.types));
      if (strange.length > 0)
        broken.push(
          `${was.where} gives ${was.path} as ${strange.join(' or ')}, and only gave ${was.types.join(' or ')}`,
        );
    } else {
      if (was.verb === 'takes' && is.verb === 'needs')
        broken.push(`${was.where} now demands ${was.path}, which could be left out`);
      const rejected = was.types.filter((type) => !isLimit(type) && !fits(type, is.types));
      if (rejected.length > 0)
        broken.push(`${was.where} no longer takes ${rejected.join(' or ')} as ${was.path}`);
      for (const limit of narrowedLimits(was.types, is.types))
        broken.push(
          `${was.where} takes ${was.path} with another ${limit}: ${limitOf(was.types, limit)} became ${limitOf(is.types, limit)}`,
        );
    }
  }
  for (const field of fields.values()) {
    const isItem = field.path.endsWith('[]');
    const parent = isItem ? field.path.slice(0, -2) : field.path.replace(/(^|\.)[^.]+$/, '');
    const isNewDemand = field.verb === 'needs' && !thenKeys.has(keyOf(field));
    if (isNewDemand && thenKeys.has(keyOf({ ...field, path: parent === '' ? 'value' : parent })))
      broken.push(`${field.where} now demands ${field.path}, which did not exist`);
  }
  return broken;
}
