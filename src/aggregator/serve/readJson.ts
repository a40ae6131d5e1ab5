import { plainText } from '../../base/text.ts';
import { defaultLimits, defaultMaxEntries, type SizeLimits, tooManyText } from '../../contract/sizeLimits.ts';

/** Objects and lists inside each other; what we take is a few levels deep, and others' programs recurse. */
const maxDepth = 100;

/** Totals for one text, which bound the memory of parsing it. A plan of 1,000 guests with 32 disks and 32 cards each fits. */
const maxContainers = 100_000;
const maxEntries = 300_000;

/** Validation reports each unknown field. With more than this many, the request is refused at once instead. */
const maxUnknownFields = 1_000;

/** Field names are quoted in refusals. */
const maxKeyLength = 255;

/** Why a text is no JSON that is taken here. Never quotes a value. */
export class JsonError extends Error {
  readonly code: 'json_invalid' | 'json_too_deep' | 'json_duplicate_key' | 'too_big' | 'unrecognized_keys';
  /** Keys and indexes that lead to the fault. */
  readonly path: readonly (string | number)[];

  constructor(code: JsonError['code'], message: string, path: readonly (string | number)[] = []) {
    super(message);
    this.code = code;
    this.path = path;
  }
}

interface Level {
  /** Keys seen so far; `null` in a list. */
  readonly keys: Set<string> | null;
  /** The key or index that is read now. */
  at: string | number;
  /** Whether the next text is a key. */
  isKeyNext: boolean;
  readonly limits: SizeLimits;
}

/**
 * `JSON.parse` for texts from outside: refuses deep nesting, oversized lists and objects, and a key that an object has twice, of which another reader
 * would take the other value. One pass before parsing, so that no refusal costs more than the text is long.
 *
 * @throws JsonError
 */
export function readJson(text: string, limits: SizeLimits = defaultLimits): unknown {
  check(text, limits);
  try {
    return JSON.parse(text);
  } catch {
    // The parser's own message quotes the text, which may hold a secret.
    throw new JsonError('json_invalid', 'the body is not valid JSON');
  }
}

/** Looks at brackets and keys only; what is not JSON at all is the parser's to refuse. */
function check(text: string, limits: SizeLimits): void {
  const levels: Level[] = [];
  const tooBig = (message: string): JsonError =>
    new JsonError(
      'too_big',
      message,
      levels.slice(0, -1).map((one) => one.at),
    );
  let containers = 0;
  let entries = 0;
  let unknownFields = 0;
  for (let at = 0; at < text.length; at += 1) {
    const level = levels.at(-1);
    switch (text[at]) {
      case '"': {
        const end = endOfText(text, at);
        if (level?.isKeyNext === true && level.keys !== null) {
          const key = keyOf(text.slice(at, end + 1));
          if (key.length > maxKeyLength)
            throw tooBig(`Too big: expected field names of at most ${maxKeyLength} characters`);
          if (level.keys.size >= defaultMaxEntries) throw tooBig(tooManyText('fields', defaultMaxEntries));
          level.at = key;
          level.isKeyNext = false;
          if (level.keys.has(key))
            throw new JsonError(
              'json_duplicate_key',
              `the key "${plainText(key, 80)}" stands twice in one object, again in ${placeOf(text, at)}`,
              levels.map((one) => one.at),
            );
          level.keys.add(key);
          if (level.limits.refuses(key)) unknownFields += 1;
          if (unknownFields > maxUnknownFields)
            throw new JsonError(
              'unrecognized_keys',
              `unknown field, after ${maxUnknownFields} others`,
              levels.map((one) => one.at),
            );
        }
        at = end;
        break;
      }
      case '{':
      case '[': {
        const isList = text[at] === '[';
        const inner = level?.limits.of(level.at) ?? limits;
        levels.push({
          keys: isList ? null : new Set(),
          at: isList ? 0 : '',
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
        if (typeof level.at === 'string') level.isKeyNext = true;
        else {
          level.at += 1;
          if (level.at >= level.limits.maxItems) throw tooBig(tooManyText('items', level.limits.maxItems));
        }
        break;
    }
    if (containers > maxContainers || entries > maxEntries)
      throw new JsonError(
        'too_big',
        `Too big: expected at most ${maxEntries} values and ${maxContainers} objects and lists in total. Split the request`,
      );
    if (levels.length > maxDepth)
      throw new JsonError('json_too_deep', `more than ${maxDepth} objects and lists inside each other`);
  }
}

/** Place of the quote that ends the text which begins at `from`; the end of everything when none does. */
function endOfText(text: string, from: number): number {
  for (let end = text.indexOf('"', from + 1); end !== -1; end = text.indexOf('"', end + 1)) {
    let slashes = 0;
    while (text[end - 1 - slashes] === '\\') slashes += 1;
    if (slashes % 2 === 0) return end;
  }
  return text.length;
}

function keyOf(quoted: string): string {
  if (!quoted.includes('\\')) return quoted.slice(1, -1);
  try {
    return String(JSON.parse(quoted));
  } catch {
    return quoted;
  }
}

function placeOf(text: string, at: number): string {
  const before = text.slice(0, at);
  const lineStart = before.lastIndexOf('\n') + 1;
  return `line ${before.split('\n').length}, column ${at - lineStart + 1}`;
}
