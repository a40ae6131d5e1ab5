import { parseSource, type SourcePath, type SourceRange } from '../../contract/source/sourceTree.ts';
import type { SchemaNode } from './documentSchema.ts';
import { intentEditorMessages } from './intentEditorMessages.ts';
import type { IntentLanguage } from './intentFile.ts';
import { allowedValues, fieldsAt, schemasAt, typeText } from './schemaLookup.ts';

/** Completions and hovers for intent documents. */

/** Provides the clusters, nodes and guests to suggest as values. */
export interface CompletionSource {
  clusters(): readonly Suggestion[];
  nodes(cluster: string): readonly Suggestion[];
  guests(cluster: string): readonly GuestSuggestion[];
}

/** A suggested VMID. */
export interface GuestSuggestion extends Suggestion {
  readonly kind: 'qemu' | 'lxc' | null;
  readonly template: boolean;
}

export interface Suggestion {
  readonly value: string;
  readonly detail: string;
}

/** A completion item. `insert` replaces `range`. */
export interface IntentCompletion {
  readonly label: string;
  readonly kind: 'key' | 'value' | 'fleetValue';
  readonly insert: string;
  /** Whether `insert` uses the editor's snippet syntax. */
  readonly snippet: boolean;
  readonly detail: string;
  readonly documentation: string;
  readonly range: SourceRange;
}

export interface IntentHover {
  readonly markdown: string;
  readonly range: SourceRange;
}

/** A token that is inserted at the caret so that incomplete text can be parsed. It does not occur in real documents. */
const caretPlaceholder = 'caret0f3c9d';

/** Returns the hover for the key or value at an offset; `null` if the schema has no description for it. */
export function hoverAt(
  text: string,
  language: IntentLanguage,
  offset: number,
  schema: SchemaNode,
): IntentHover | null {
  const source = parseSource(text, language);
  const location = source.at(offset);
  if (location === null || location.part === 'collection') return null;
  const [found] = schemasAt(schema, location.path, source.value).filter(
    ({ description }) => description !== undefined,
  );
  if (found === undefined) return null;
  const name = location.path.filter((step) => typeof step === 'string').at(-1);
  return { markdown: `**${name}** · ${typeText(found)}\n\n${found.description}`, range: location.range };
}

/**
 * Returns the completions at an offset. For JSON it suggests only clusters, nodes and guests, because the editor's
 * built-in JSON support already completes from the schema.
 */
export function completionsAt(
  text: string,
  language: IntentLanguage,
  offset: number,
  schema: SchemaNode,
  fleet: CompletionSource,
): IntentCompletion[] {
  return language === 'json'
    ? jsonCompletions(text, offset, fleet)
    : yamlCompletions(text, offset, schema, fleet);
}

function yamlCompletions(
  text: string,
  offset: number,
  schema: SchemaNode,
  fleet: CompletionSource,
): IntentCompletion[] {
  const lineStart = text.lastIndexOf('\n', offset - 1) + 1;
  const lineBreak = text.indexOf('\n', offset);
  const lineEnd = lineBreak === -1 ? text.length : lineBreak;
  const before = text.slice(lineStart, offset);
  const line = /^(?<lead>[ ]*(?:- +)*(?:-$)?)(?:(?<key>[\w-]+)(?<colon>: *))?(?<word>[^\s:#]*)$/.exec(before);
  if (line?.groups === undefined || before.trimStart().startsWith('#')) return [];
  const { lead = '', colon, word = '' } = line.groups;
  const tail = /^[^\s:,#]*/.exec(text.slice(offset, lineEnd))?.[0] ?? '';
  const range = { start: offset - word.length, end: offset + tail.length };
  const isValue = colon !== undefined;
  if (isValue && !colon.endsWith(' ')) return [];
  const space = lead.endsWith('-') ? ' ' : '';
  const rest = isValue ? text.slice(range.end) : text.slice(range.end).replace(/^:?[^\n]*/, '');
  const probe = `${text.slice(0, range.start)}${space}${caretPlaceholder}${isValue ? '' : ': null'}${rest}`;
  const source = parseSource(probe, 'yaml');
  const location = source.at(range.start + space.length);
  if (location === null) return [];
  const { path } = location;
  if (isValue) return valueCompletions(path, source.value, schema, fleet, range, space);
  const parent = path.slice(0, -1);
  const existingKeys = keysAt(source.value, parent);
  const keys = fieldsAt(schema, parent, source.value)
    .filter(({ key }) => !existingKeys.has(key))
    .map((field): IntentCompletion => {
      // The editor repeats only the line's leading whitespace, so lines after "- " need extra indentation.
      const insert = keyInsert(field.key, field.schema, lead.trimStart().replace(/-$/, '- ').length);
      const type = typeText(field.schema).replaceAll('`', '');
      return {
        label: field.key,
        kind: 'key',
        insert: `${space}${insert}`,
        snippet: true,
        detail: field.required ? intentEditorMessages.requiredType({ type }) : type,
        documentation: field.schema.description ?? '',
        range,
      };
    });
  // The caret is at the start of a list entry that is a scalar rather than a mapping.
  return keys.length > 0 ? keys : valueCompletions(parent, source.value, schema, fleet, range, space);
}

/** Returns the snippet for a new key. Lists and mappings continue on an indented line. */
function keyInsert(key: string, schema: SchemaNode, indent: number): string {
  const inner = `${key}:\n${' '.repeat(indent + 2)}`;
  if (schema.type === 'array') return `${inner}- $0`;
  if (schema.type === 'object') return `${inner}$0`;
  const [only, ...others] = allowedValues(schema);
  return only !== undefined && others.length === 0 ? `${key}: ${String(only)}` : `${key}: $0`;
}

function valueCompletions(
  path: SourcePath,
  root: unknown,
  schema: SchemaNode,
  fleet: CompletionSource,
  range: SourceRange,
  space: string,
): IntentCompletion[] {
  const suggestions = fleetSuggestions(path, root, fleet);
  if (suggestions !== null)
    return suggestions.map(({ value, detail }) =>
      toCompletion('fleetValue', value, detail, '', range, space),
    );
  const key = path.at(-1);
  const parent = typeof key === 'string' ? path.slice(0, -1) : path;
  const variants =
    typeof key === 'string'
      ? fieldsAt(schema, parent, withoutCaret(root, path)).flatMap((field) =>
          field.key === key ? [field.schema] : [],
        )
      : schemasAt(schema, path, root);
  const seen = new Set<string>();
  return variants.flatMap((variant) =>
    allowedValues(variant)
      .map(String)
      .filter((value) => !seen.has(value) && seen.add(value))
      .map((value) => toCompletion('value', value, '', variant.description ?? '', range, space)),
  );
}

function toCompletion(
  kind: 'value' | 'fleetValue',
  value: string,
  detail: string,
  documentation: string,
  range: SourceRange,
  space: string,
): IntentCompletion {
  return { label: value, kind, insert: `${space}${value}`, snippet: false, detail, documentation, range };
}

/** Returns the clusters, nodes or guests to suggest at a path; `null` if the path takes other values. */
function fleetSuggestions(
  path: SourcePath,
  root: unknown,
  fleet: CompletionSource,
): readonly Suggestion[] | null {
  if (path.length === 1 && path[0] === 'cluster') return fleet.clusters();
  if (path.length !== 3 || path[0] !== 'guests') return null;
  const cluster = stringAt(root, 'cluster');
  const guest = guestAt(root, path[1]);
  const op = stringAt(guest, 'op');
  const kind = stringAt(guest, 'kind');
  const guests = (): readonly GuestSuggestion[] =>
    cluster === null
      ? []
      : fleet
          .guests(cluster)
          .filter((suggestion) => kind === null || suggestion.kind === null || suggestion.kind === kind);
  switch (path[2]) {
    case 'node':
      return cluster === null ? [] : fleet.nodes(cluster);
    case 'template_vmid':
      return guests().filter(({ template }) => template);
    case 'vmid':
      return op === 'update' || op === 'delete' ? guests().filter(({ template }) => !template) : [];
    default:
      return null;
  }
}

function jsonCompletions(text: string, offset: number, fleet: CompletionSource): IntentCompletion[] {
  const source = parseSource(text, 'json');
  const location = source.at(offset);
  if (location?.part !== 'value') return [];
  const suggestions = fleetSuggestions(location.path, source.value, fleet) ?? [];
  const quoted = location.path.at(-1) === 'cluster' || location.path.at(-1) === 'node';
  return suggestions.map(({ value, detail }) => ({
    ...toCompletion('fleetValue', value, detail, '', location.range, ''),
    insert: quoted ? JSON.stringify(value) : value,
  }));
}

/** Removes the caret placeholder from the data, so that it does not rule out any schema variant. */
function withoutCaret(root: unknown, path: SourcePath): unknown {
  const [step, ...rest] = path;
  if (step === undefined || typeof root !== 'object' || root === null) return undefined;
  const copy: Record<string | number, unknown> = { ...root };
  copy[step] = withoutCaret(copy[step], rest);
  return copy;
}

function keysAt(root: unknown, path: SourcePath): ReadonlySet<string> {
  let parent = root;
  for (const step of path)
    parent =
      typeof parent === 'object' && parent !== null
        ? (parent as Readonly<Record<string | number, unknown>>)[step]
        : undefined;
  return new Set(typeof parent === 'object' && parent !== null ? Object.keys(parent) : []);
}

function guestAt(root: unknown, index: string | number | undefined): unknown {
  if (typeof root !== 'object' || root === null || !('guests' in root) || !Array.isArray(root.guests))
    return undefined;
  return typeof index === 'number' ? (root.guests[index] as unknown) : undefined;
}

function stringAt(parent: unknown, key: string): string | null {
  if (typeof parent !== 'object' || parent === null) return null;
  const value = (parent as Readonly<Record<string, unknown>>)[key];
  return typeof value === 'string' && value !== caretPlaceholder ? value : null;
}
