import { LineCounter, parseDocument } from 'yaml';
import type { core } from 'zod';
import { type AggregatorConfig, aggregatorConfigSchema } from '../../contract/config/aggregatorConfig.ts';
import { configFileMessages } from '../../contract/config/configFileMessages.ts';
import { findPasteArtifacts } from '../../contract/source/pastedText.ts';
import { findExceededLimit, maxYamlItems } from '../../contract/source/yamlLimits.ts';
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

/** Hints by YAML error code. The parser's own messages are not used because they may quote a line with a secret. */
const syntaxHints: Readonly<Record<string, () => string>> = {
  TAB_AS_INDENT: configFileMessages.tabIndent,
  DUPLICATE_KEY: configFileMessages.duplicateKey,
  MISSING_CHAR: configFileMessages.missingCharacter,
  BAD_INDENT: configFileMessages.badIndent,
  BLOCK_AS_IMPLICIT_KEY: configFileMessages.badIndentOrUnquotedValue,
  MULTILINE_IMPLICIT_KEY: configFileMessages.missingColon,
};

const limits = { depth: 100, keys: Number.POSITIVE_INFINITY, items: maxYamlItems };

/** Parses a configuration. JSON is a subset of YAML, so one parser handles both. */
export function parseConfigText(text: string): AggregatorConfig {
  const limit = findExceededLimit(text, limits)?.limit;
  if (limit !== undefined)
    throw new ConfigError([
      configFileMessages[limit === 'depth' ? 'tooDeep' : 'tooManyItems']({ max: limits[limit] }),
    ]);
  try {
    return parseYaml(text);
  } catch (error) {
    const artifacts = findPasteArtifacts(text).map(({ line, column, message }) =>
      configFileMessages.pasteArtifact({ line, column, problem: message }),
    );
    const commentIndex = text.split('\n').findIndex((line) => /^\s*\/[/*] /.test(line));
    if (commentIndex >= 0) artifacts.push(configFileMessages.slashComment({ line: commentIndex + 1 }));
    // The errors that follow from such characters would be misleading.
    throw artifacts.length > 0 ? new ConfigError(artifacts) : error;
  }
}

function parseYaml(text: string): AggregatorConfig {
  const lineCounter = new LineCounter();
  // Pretty errors quote the line, which may contain a secret.
  const document = parseDocument(text, { lineCounter, prettyErrors: false, uniqueKeys: true });
  const problems = document.errors.map((error) => {
    const { line, col } = lineCounter.linePos(error.pos[0]);
    const problem = configFileMessages.syntaxError({ line, column: col, code: error.code });
    const hint = syntaxHints[error.code]?.();
    return hint === undefined ? problem : `${problem} ${hint}`;
  });
  if (problems.length > 0) throw new ConfigError(problems);
  let value: unknown;
  try {
    value = document.toJS({ maxAliasCount: 100 });
  } catch {
    throw new ConfigError([configFileMessages.unresolvedAliases()]);
  }
  const invalid = findInvalidCharacters(value, []);
  if (invalid.length > 0) throw new ConfigError(invalid);
  return parseConfig(withoutEmptySections(value));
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
