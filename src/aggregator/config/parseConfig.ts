import type { core } from 'zod';
import { type AggregatorConfig, aggregatorConfigSchema } from '../../contract/config/aggregatorConfig.ts';
import { configFileMessages } from '../../contract/config/configFileMessages.ts';
import { findPasteErrors, parseSource, type SourceError } from '../../contract/source/sourceTree.ts';
import { explainConfigIssue } from './configIssues.ts';

/** Parses and validates the text of a configuration file. */

/** An invalid configuration, with one line per problem. It names fields but never includes their values. */
export class ConfigError extends Error {
  readonly problems: readonly string[];

  constructor(problems: readonly string[]) {
    super(problems.join('\n'));
    this.problems = problems;
  }
}

/** The later ones mostly follow from the first. */
const maxSyntaxErrors = 20;

/** Parses a configuration. JSON is a subset of YAML, so both are read as YAML. */
export function parseConfigText(text: string): AggregatorConfig {
  const { value, errors } = parseSource(text, 'yaml');
  try {
    const problems = errors.length > 0 ? withPositions(errors, text) : findInvalidCharacters(value, []);
    if (problems.length > 0) throw new ConfigError(problems);
    return parseConfig(withoutEmptySections(value));
  } catch (error) {
    const artifacts = findPasteErrors(text);
    throw artifacts.length > 0 ? new ConfigError(withPositions(artifacts, text)) : error;
  }
}

function withPositions(errors: readonly SourceError[], text: string): string[] {
  return errors.slice(0, maxSyntaxErrors).map(({ message, range }) => {
    const lines = text.slice(0, range.start).split('\n');
    const column = (lines.at(-1)?.length ?? 0) + 1;
    return configFileMessages.atPosition({ line: lines.length, column, problem: message });
  });
}

/** Finds values with undecodable characters. Such characters are harmless in comments, but would corrupt a value. */
function findInvalidCharacters(value: unknown, path: readonly PropertyKey[]): string[] {
  if (typeof value === 'string')
    return value.includes('\ufffd') ? [configFileMessages.notUtf8({ path: formatPath(path) })] : [];
  if (typeof value !== 'object' || value === null) return [];
  return Object.entries(value).flatMap(([key, child]) =>
    findInvalidCharacters(child, [...path, Array.isArray(value) ? Number(key) : key]),
  );
}

/** A section that contains only comments parses as `null`. It is treated as omitted. */
function withoutEmptySections(value: unknown): unknown {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return value;
  return Object.fromEntries(Object.entries(value).filter(([, child]) => child !== null));
}

/** The paths of keys that no longer have an effect. A file that has them still loads. */
const removedKeys: readonly (readonly string[])[] = [
  ['enforceNodeSafety'],
  ['guards'],
  ['history', 'saveGuestsAlways'],
];

function withoutKey(value: unknown, [name, ...rest]: readonly string[]): unknown {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return value;
  return Object.fromEntries(
    Object.entries(value).flatMap(([key, child]) => {
      if (key !== name) return [[key, child]];
      return rest.length === 0 ? [] : [[key, withoutKey(child, rest)]];
    }),
  );
}

/** Validates an already parsed configuration. Unknown keys are rejected. */
export function parseConfig(value: unknown): AggregatorConfig {
  const parsed = aggregatorConfigSchema.safeParse(removedKeys.reduce(withoutKey, value ?? {}), {
    error: explainConfigIssue,
    reportInput: true,
  });
  if (parsed.success) return parsed.data;
  throw new ConfigError(
    parsed.error.issues.flatMap((issue) =>
      issue.code === 'unrecognized_keys'
        ? issue.keys.map((key) => configFileMessages.unknownKey({ path: formatPath([...issue.path, key]) }))
        : [describeIssue(issue)],
    ),
  );
}

function describeIssue({ code, path, message, input }: core.$ZodIssue): string {
  const isClusterListMissing =
    code === 'invalid_type' && formatPath(path) === 'clusters' && input === undefined;
  return isClusterListMissing ? configFileMessages.missingClusters() : `${formatPath(path)}: ${message}`;
}

/** Formats the path of a field, such as `clusters[0].endpoints[1].verifyTls`. */
export function formatPath(path: readonly PropertyKey[]): string {
  const text = path
    .map((part) => (typeof part === 'number' ? `[${part}]` : `.${String(part)}`))
    .join('')
    .replace(/^\./, '');
  return text === '' ? 'configuration' : text;
}
