import {
  type Document,
  type ErrorCode,
  isMap,
  isNode,
  isPair,
  isScalar,
  isSeq,
  type Node,
  type Pair,
  parseDocument,
  visit,
  type YAMLError,
  type YAMLMap,
} from 'yaml';
import { plainText } from '../../base/text.ts';
import { findPasteArtifacts } from './pastedText.ts';
import { sourceMessages as messages } from './sourceMessages.ts';
import { findExceededLimit, maxYamlItems } from './yamlLimits.ts';

/** The one reader of documents, recovery plans and the configuration. It maps between data paths and text ranges. */

/** A range of text in UTF-16 offsets. The end is exclusive. */
export interface SourceRange {
  readonly start: number;
  readonly end: number;
}

/** A path of keys and indexes, such as `['guests', 2, 'cores']`. */
export type SourcePath = readonly (string | number)[];

/** A syntax error. */
export interface SourceError {
  readonly message: string;
  readonly range: SourceRange;
}

/** The path at an offset, and whether the offset is on a key, on a value or elsewhere in a collection. */
export interface SourceLocation {
  readonly path: SourcePath;
  readonly part: 'key' | 'value' | 'collection';
  readonly range: SourceRange;
}

/** Parsed data with its source locations. */
export interface SourceTree {
  /** The plain data; `undefined` if the text could not be parsed at all. */
  readonly value: unknown;
  readonly errors: readonly SourceError[];
  /** Returns the range of the value at a path, or of its nearest ancestor if it is missing. */
  valueRange(path: SourcePath): SourceRange;
  /** Returns the range of the key at a path, or of the value for a list entry. */
  keyRange(path: SourcePath): SourceRange;
  at(offset: number): SourceLocation | null;
}

/** Longer documents are rejected, because the text is parsed on every edit. */
export const maxTextLength = 2_000_000;

/**
 * Limit on resolved aliases (`*name`). It allows several per guest in a full document, but prevents exponential
 * expansion.
 */
const maxAliases = 10_000;

const limits = { depth: 100, keys: 10_000, items: maxYamlItems };
const limitMessages = { depth: 'tooDeep', keys: 'tooManyKeys', items: 'tooManyItems' } as const;

/** The parser's own messages can quote a secret. */
const syntaxMessages: Partial<Record<ErrorCode, () => string>> = {
  BAD_DQ_ESCAPE: messages.badEscape,
  BAD_INDENT: messages.badIndent,
  BAD_SCALAR_START: messages.badStart,
  BLOCK_AS_IMPLICIT_KEY: messages.badIndentOrUnquotedValue,
  BLOCK_IN_FLOW: messages.missingCharacter,
  MISSING_CHAR: messages.missingCharacter,
  MULTILINE_IMPLICIT_KEY: messages.missingColon,
  TAG_RESOLVE_FAILED: messages.badStart,
};

/** Describing an error searches its line, and one line can have thousands of them. */
const maxErrors = 1_000;

/**
 * Parses YAML or JSON. JSON goes through the YAML parser plus a strict JSON check, so that both behave the same.
 * Merge keys (`<<`) are resolved, and parsing continues after an error where possible.
 */
export function parseSource(text: string, language: 'yaml' | 'json'): SourceTree {
  if (text.length > maxTextLength)
    return emptyTree({
      message: messages.tooLong({ length: text.length, max: maxTextLength }),
      range: { start: 0, end: 0 },
    });
  const exceeded = findExceededLimit(text, limits);
  if (exceeded !== null) {
    const { limit, offset } = exceeded;
    return emptyTree({
      message: messages[limitMessages[limit]]({ max: limits[limit] }),
      range: { start: offset, end: offset + 1 },
    });
  }
  // The parser's own check for duplicates compares all pairs of keys.
  const document = parseDocument(text, { uniqueKeys: false, merge: true, prettyErrors: false });
  // Treat warnings as errors: an unknown tag, for example, would change the meaning of a value.
  const errors = [...document.errors, ...document.warnings]
    .slice(0, maxErrors)
    .map((error) => toSourceError(error, text))
    .concat(findDuplicateKeys(document));
  if (language === 'json' && errors.length === 0) errors.push(...jsonErrors(text));
  let value: unknown;
  try {
    const aliasError = text.includes('*') ? findAliasError(document) : null;
    if (aliasError === null) value = document.toJS({ maxAliasCount: maxAliases });
    else errors.push(aliasError);
  } catch (error) {
    const message =
      error instanceof ReferenceError ? messages.tooManyAliases({ max: maxAliases }) : messages.unparsable();
    errors.push({ message, range: { start: 0, end: 1 } });
  }
  const root: unknown = document.contents;
  return {
    value,
    errors,
    valueRange: (path) => rangeOf(root, path, 'value', text),
    keyRange: (path) => rangeOf(root, path, 'key', text),
    at: (offset) => (isNode(root) ? locationAt(root, offset, [], text) : null),
  };
}

/** Returns the pasted characters that explain why a text is invalid. The errors that follow from them would be misleading. */
export function findPasteErrors(text: string): SourceError[] {
  if (text.length > maxTextLength) return [];
  return findPasteArtifacts(text).map(({ start, end, message }) => ({ message, range: { start, end } }));
}

function emptyTree(error: SourceError): SourceTree {
  return {
    value: undefined,
    errors: [error],
    valueRange: () => error.range,
    keyRange: () => error.range,
    at: () => null,
  };
}

function toSourceError({ code, pos: [start, end] }: YAMLError, text: string): SourceError {
  if (code === 'MULTIPLE_DOCS')
    return {
      message: messages.multipleDocuments(),
      range: { start, end: start + 3 },
    };
  const line = lineOf(text, start);
  const tab = /^[ ]*\t/.exec(text.slice(text.lastIndexOf('\n', start - 1) + 1, line.end));
  if (tab !== null)
    return {
      message: messages.tabIndentation(),
      range: { start: line.start, end: Math.max(line.end, line.start + 1) },
    };
  const message = (syntaxMessages[code] ?? messages.unexpectedText)();
  return { message, range: { start, end: Math.max(end, start + 1) } };
}

function findDuplicateKeys(document: Document): SourceError[] {
  const errors: SourceError[] = [];
  visit(document, {
    Map(_key, map) {
      for (const pair of map.items) {
        const key = keyOf(pair);
        // A merge key is a symbol, and may be repeated.
        if (key === null || !isScalar(pair.key) || typeof pair.key.value === 'symbol') continue;
        if (pairsOf(map).get(key) === pair || errors.length === maxErrors) continue;
        const [start = 0, end = 0] = pair.key.range ?? [];
        const message = messages.duplicateKey({ key: plainText(key, 60) });
        errors.push({ message, range: { start, end: Math.max(end, start + 1) } });
      }
    },
  });
  return errors;
}

const indexes = new WeakMap<YAMLMap, ReadonlyMap<string | null, Pair>>();

/** Returns the first pair of each key. */
function pairsOf(map: YAMLMap): ReadonlyMap<string | null, Pair> {
  const index = indexes.get(map) ?? new Map(map.items.toReversed().map((pair) => [keyOf(pair), pair]));
  indexes.set(map, index);
  return index;
}

/** Finds the first alias that is undefined or circular. */
function findAliasError(document: Document): SourceError | null {
  const anchors = new Set<string>();
  let error: SourceError | null = null;
  visit(document, {
    Value(_key, { anchor }) {
      if (anchor !== undefined) anchors.add(anchor);
    },
    Alias(_key, { source, range }, ancestors) {
      const isCircular = ancestors.some((node) => isNode(node) && 'anchor' in node && node.anchor === source);
      if (anchors.has(source) && !isCircular) return undefined;
      const [start, end] = range ?? [0, 1];
      error = {
        message: isCircular ? messages.circularAlias() : messages.undefinedAnchor(),
        range: { start, end },
      };
      return visit.BREAK;
    },
  });
  return error;
}

/** Reports syntax that YAML allows but JSON does not: comments, single quotes and trailing commas. */
function jsonErrors(text: string): SourceError[] {
  try {
    JSON.parse(text);
    return [];
  } catch (error) {
    const message = error instanceof Error ? error.message : '';
    const at = Number(/at position (\d+)/.exec(message)?.[1] ?? text.length);
    const start = Math.max(0, Math.min(at, text.length - 1));
    return [{ message: messages.invalidJson(), range: { start, end: start + 1 } }];
  }
}

function rangeOf(root: unknown, path: SourcePath, part: 'key' | 'value', text: string): SourceRange {
  let node: unknown = root;
  let nearest = nodeRange(root, text) ?? { start: 0, end: Math.min(1, text.length) };
  // Underlining the whole document would not help, so problems at the root use its first line.
  if (path.length === 0 || !isNode(node)) return lineOf(text, nearest.start);
  for (const [index, step] of path.entries()) {
    const pair: Pair | null = isMap(node) ? (pairsOf(node).get(String(step)) ?? null) : null;
    const item: unknown = pair !== null ? pair.value : isSeq(node) ? node.items[Number(step)] : undefined;
    if (pair === null && item === undefined)
      return index === 0 ? lineOf(text, nearest.start) : firstLineRange(nearest, text);
    const key = pair === null ? null : nodeRange(pair.key, text);
    const value = nodeRange(item, text);
    const isLastSegment = index === path.length - 1;
    if (isLastSegment)
      return (part === 'key' ? (key ?? value) : (value ?? key)) ?? firstLineRange(nearest, text);
    nearest = value ?? key ?? nearest;
    node = item;
  }
  return nearest;
}

/** Limits a range to its first line, so that a problem with a guest does not underline its whole entry. */
function firstLineRange(range: SourceRange, text: string): SourceRange {
  const line = lineOf(text, range.start);
  return { start: range.start, end: Math.max(range.start + 1, Math.min(range.end, line.end)) };
}

function lineOf(text: string, offset: number): SourceRange {
  const start = text.lastIndexOf('\n', offset - 1) + 1;
  const end = text.indexOf('\n', offset);
  return { start, end: Math.max(start + 1, end === -1 ? text.length : end) };
}

function keyOf(item: unknown): string | null {
  return isPair(item) && isScalar(item.key) ? String(item.key.value) : null;
}

/** Returns a node's range without trailing whitespace; `null` for an empty value. */
function nodeRange(node: unknown, text: string): SourceRange | null {
  if (!isNode(node) || !node.range) return null;
  const [start, valueEnd] = node.range;
  const length = text.slice(start, valueEnd).trimEnd().length;
  return length === 0 ? null : { start, end: start + length };
}

function locationAt(node: Node, offset: number, path: SourcePath, text: string): SourceLocation | null {
  const range = nodeRange(node, text);
  if (range === null || offset < range.start || offset > range.end) return null;
  if (isMap(node)) {
    for (const pair of node.items) {
      const key = keyOf(pair);
      if (key === null) continue;
      const keyRange = nodeRange(pair.key, text);
      if (keyRange !== null && offset >= keyRange.start && offset <= keyRange.end)
        return { path: [...path, key], part: 'key', range: keyRange };
      const inner = isNode(pair.value) ? locationAt(pair.value, offset, [...path, key], text) : null;
      if (inner !== null) return inner;
    }
    return { path, part: 'collection', range };
  }
  if (isSeq(node)) {
    for (const [index, item] of node.items.entries()) {
      const inner = isNode(item) ? locationAt(item, offset, [...path, index], text) : null;
      if (inner !== null) return inner;
    }
    return { path, part: 'collection', range };
  }
  return { path, part: 'value', range };
}

/** Returns the data at a path; `undefined` if there is none. */
export function valueAt(value: unknown, path: SourcePath): unknown {
  return path.reduce<unknown>(
    (inner, step) =>
      typeof inner === 'object' && inner !== null
        ? (inner as Record<string | number, unknown>)[step]
        : undefined,
    value,
  );
}
