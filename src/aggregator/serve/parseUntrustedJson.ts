import { plainText } from '../../base/text.ts';
import {
  defaultLimits,
  defaultMaxEntries,
  type SizeLimits,
  sizeLimitMessage,
} from '../../contract/schemas/sizeLimits.ts';
import { apiErrorMessages } from './apiErrorMessages.ts';

/** Parses untrusted JSON request bodies within size and depth limits. */

/** The maximum nesting depth. Valid requests are only a few levels deep, and validators recurse. */
const maxDepth = 100;

/** Totals per body, which bound the memory for parsing. A plan with 1,000 guests of 32 disks and 32 NICs each fits. */
const maxContainers = 100_000;
const maxEntries = 300_000;

/** Validation reports each unknown field. With more than this many, the request is rejected early instead. */
const maxUnknownFields = 1_000;

/** Limits the length of field names, because error messages include them. */
const maxKeyLength = 255;

/** A rejected JSON body. The message never quotes a value. */
export class JsonError extends Error {
  readonly code: 'json_invalid' | 'json_too_deep' | 'json_duplicate_key' | 'too_big' | 'unrecognized_keys';
  /** The keys and indexes that lead to the problem. */
  readonly path: readonly (string | number)[];

  constructor(code: JsonError['code'], message: string, path: readonly (string | number)[] = []) {
    super(message);
    this.code = code;
    this.path = path;
  }
}

interface Level {
  /** The keys seen so far, or `null` in an array. */
  readonly keys: Set<string> | null;
  /** The current key or index. */
  currentKey: string | number;
  /** Whether the next string is a key. */
  isKeyNext: boolean;
  readonly limits: SizeLimits;
}

/**
 * `JSON.parse` for untrusted input. Rejects deep nesting, oversized arrays and objects, and duplicate keys, which
 * different parsers resolve differently. The checks take one linear pass before parsing.
 *
 * @throws JsonError
 */
export function parseUntrustedJson(text: string, limits: SizeLimits = defaultLimits): unknown {
  checkStructure(text, limits);
  try {
    return JSON.parse(text);
  } catch {
    // The parser's own message quotes the input, which may contain a secret.
    throw new JsonError('json_invalid', apiErrorMessages.invalidJson());
  }
}

/** Checks only brackets and keys. `JSON.parse` rejects invalid syntax afterward. */
function checkStructure(text: string, limits: SizeLimits): void {
  const levels: Level[] = [];
  const tooLargeError = (message: string): JsonError =>
    new JsonError(
      'too_big',
      message,
      levels.slice(0, -1).map((parent) => parent.currentKey),
    );
  let containers = 0;
  let entries = 0;
  let unknownFields = 0;
  for (let at = 0; at < text.length; at += 1) {
    const level = levels.at(-1);
    switch (text[at]) {
      case '"': {
        const end = endOfString(text, at);
        if (level?.isKeyNext === true && level.keys !== null) {
          const key = unquoteKey(text.slice(at, end + 1));
          if (key.length > maxKeyLength)
            throw tooLargeError(apiErrorMessages.fieldNameTooLong({ max: maxKeyLength }));
          if (level.keys.size >= defaultMaxEntries)
            throw tooLargeError(sizeLimitMessage('fields', defaultMaxEntries));
          level.currentKey = key;
          level.isKeyNext = false;
          if (level.keys.has(key))
            throw new JsonError(
              'json_duplicate_key',
              apiErrorMessages.duplicateJsonKey({ key: plainText(key, 80), ...positionOf(text, at) }),
              levels.map((parent) => parent.currentKey),
            );
          level.keys.add(key);
          if (level.limits.rejects(key)) unknownFields += 1;
          if (unknownFields > maxUnknownFields)
            throw new JsonError(
              'unrecognized_keys',
              apiErrorMessages.tooManyUnknownFields({ max: maxUnknownFields }),
              levels.map((parent) => parent.currentKey),
            );
        }
        at = end;
        break;
      }
      case '{':
      case '[': {
        const isList = text[at] === '[';
        const inner = level?.limits.child(level.currentKey) ?? limits;
        levels.push({
          keys: isList ? null : new Set(),
          currentKey: isList ? 0 : '',
          isKeyNext: !isList,
          limits: inner,
        });
        containers += 1;
        break;
      }
      case '}':
      case ']':
        levels.pop();
        break;
      case ',':
        if (level === undefined) break;
        entries += 1;
        if (typeof level.currentKey === 'string') level.isKeyNext = true;
        else {
          level.currentKey += 1;
          if (level.currentKey >= level.limits.maxItems)
            throw tooLargeError(sizeLimitMessage('items', level.limits.maxItems));
        }
        break;
    }
    if (containers > maxContainers || entries > maxEntries)
      throw new JsonError(
        'too_big',
        apiErrorMessages.requestTooLarge({ values: maxEntries, containers: maxContainers }),
      );
    if (levels.length > maxDepth)
      throw new JsonError('json_too_deep', apiErrorMessages.jsonTooDeep({ max: maxDepth }));
  }
}

/** Returns the index of the quote that closes the string at `from`, or the input length if it is unterminated. */
function endOfString(text: string, from: number): number {
  for (let end = text.indexOf('"', from + 1); end !== -1; end = text.indexOf('"', end + 1)) {
    let backslashes = 0;
    while (text[end - 1 - backslashes] === '\\') backslashes += 1;
    if (backslashes % 2 === 0) return end;
  }
  return text.length;
}

function unquoteKey(quoted: string): string {
  if (!quoted.includes('\\')) return quoted.slice(1, -1);
  try {
    return String(JSON.parse(quoted));
  } catch {
    return quoted;
  }
}

function positionOf(text: string, at: number): { readonly line: number; readonly column: number } {
  const before = text.slice(0, at);
  const lineStart = before.lastIndexOf('\n') + 1;
  return { line: before.split('\n').length, column: at - lineStart + 1 };
}
