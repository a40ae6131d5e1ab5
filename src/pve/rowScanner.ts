import type { RowValues } from './rowValues.ts';

/** A fast JSON parser for Proxmox's long lists. */

/** The bytes before and after the rows of a response. */
const head = Buffer.from('{"data":[');
const tail = Buffer.from(']}');

const char = (text: string): number => text.charCodeAt(0);
const quote = char('"');
const backslash = char('\\');
const colon = char(':');
const comma = char(',');
const openBrace = char('{');
const closeBrace = char('}');
const closeBracket = char(']');
const minus = char('-');
const point = char('.');
const zero = char('0');

/** ASCII characters that need no unescaping in a JSON string. */
const isPlain = new Uint8Array(256).fill(1, 0x20, 0x80);
isPlain[quote] = 0;
isPlain[backslash] = 0;

/** Characters that occur in numbers and in literals such as `null`. */
const isLiteralByte = new Uint8Array(256);
for (const byte of Buffer.from('0123456789+-.Eaeflnrstu')) isLiteralByte[byte] = 1;

/**
 * The powers of ten that a double represents exactly. Dividing an integer by one of them rounds the same way as
 * parsing the decimal.
 */
const powers = Array.from({ length: 23 }, (_, zeros) => 10 ** zeros);

/**
 * Recurring strings, such as names and states, are interned up to this length and count. That is enough for a hundred
 * large clusters. It costs little memory, because the parsed rows retain most of these strings anyway.
 */
const maxInternedLength = 40;
const internTableSize = 65_536;

/**
 * Field names are compared as four-byte words, including the closing quote and the colon. Each name has an entry of
 * this many integers: the next entry in its slot, its field index, its length, its first word, and three more words,
 * each with a mask.
 */
const entryLength = 10;
const minEntryBytes = 4;
const maxEntryBytes = 16;
const maxEntries = 100;
const slotBits = 8;

const emptyView: DataView = new DataView(new ArrayBuffer(0));

/** The number of digits that fit in a 32-bit integer, and in a safe integer. */
const int32Digits = 9;
const safeIntegerDigits = 15;

/** Thrown internally when a response has a different format. */
const unsupportedFormat = new Error('not a list of flat rows');

/** Maximum size of a response that is assembled in the shared buffer, in bytes. */
const maxSharedBytes = 4 * 1_048_576;
let sharedBuffer = Buffer.alloc(0);

/**
 * Concatenates the chunks, with padding for word reads at the end. The result is valid until the next call. A new
 * buffer per response would trigger a full garbage collection every few responses.
 */
function concatChunks(chunks: readonly Buffer[]): Buffer {
  const size = chunks.reduce((sum, { length }) => sum + length, 0);
  const needed = size + maxEntryBytes;
  if (needed <= maxSharedBytes && sharedBuffer.length < needed)
    sharedBuffer = Buffer.allocUnsafeSlow(Math.min(maxSharedBytes, 2 * needed));
  const buffer = needed <= maxSharedBytes ? sharedBuffer : Buffer.allocUnsafeSlow(needed);
  let at = 0;
  for (const chunk of chunks) at += chunk.copy(buffer, at);
  return buffer.subarray(0, size);
}

/**
 * A fast parser for a response `{"data":[{…},…]}` with thousands of flat rows, of which only some fields are needed.
 * Proxmox orders the fields differently in each row, which makes `JSON.parse` and property access several times
 * slower than this.
 */
export class RowScanner {
  readonly #names: readonly string[];
  /** The values of the current row. */
  readonly #values: unknown[];
  /** The name entries, and the first entry of each hash slot (0 if empty). */
  readonly #entries = new Int32Array(entryLength * maxEntries);
  readonly #slots = new Int16Array(1 << slotBits);
  #entriesEnd = entryLength;
  readonly #internTable = new Array<string>(internTableSize).fill('');
  #body: Buffer = head;
  /** A view of the body for reading four-byte words. */
  #words = emptyView;
  #offset = 0;

  /** @param names the fields to extract. */
  constructor(names: readonly string[]) {
    this.#names = names;
    this.#values = names.map(() => undefined);
  }

  /**
   * Returns `false` for a response in any other format, including invalid JSON. The caller must then discard the rows
   * and fall back to `JSON.parse`.
   *
   * @param chunks the raw response.
   * @param onRow receives the values of each row. The array is reused.
   */
  read(chunks: readonly Buffer[], onRow: (values: RowValues) => void): boolean {
    const body = concatChunks(chunks);
    if (!startsWith(body, 0, head) || !startsWith(body, body.length - tail.length, tail)) return false;
    this.#body = body;
    this.#words = new DataView(body.buffer, body.byteOffset, body.length + maxEntryBytes);
    this.#offset = head.length;
    try {
      this.#parseList(onRow);
      return this.#offset === body.length - 1;
    } catch (error) {
      if (error === unsupportedFormat) return false;
      throw error;
    } finally {
      this.#body = head;
      this.#words = emptyView;
    }
  }

  #parseList(onRow: (values: RowValues) => void): void {
    if (this.#accept(closeBracket)) return;
    do {
      this.#parseRow();
      onRow(this.#values);
    } while (this.#accept(comma));
    this.#expect(closeBracket);
  }

  /** This is one long method because a call per name and value would take longer than parsing them. */
  #parseRow(): void {
    const body = this.#body;
    const words = this.#words;
    const entries = this.#entries;
    const slots = this.#slots;
    const values = this.#values;
    for (let position = 0; position < values.length; position += 1) values[position] = undefined;
    let at = this.#offset;
    if (body[at] !== openBrace) throw unsupportedFormat;
    if (body[at + 1] === closeBrace) {
      this.#offset = at + 2;
      return;
    }
    do {
      if (body[at + 1] !== quote) throw unsupportedFormat;
      at += 2;
      const first = words.getInt32(at, true);
      const second = words.getInt32(at + 4, true);
      let entry = slots[slotOf(first)] as number;
      while (
        entry !== 0 &&
        (entries[entry + 3] !== first ||
          entries[entry + 4] !== (second & (entries[entry + 5] as number)) ||
          ((entries[entry + 2] as number) > 8 &&
            (entries[entry + 6] !== (words.getInt32(at + 8, true) & (entries[entry + 7] as number)) ||
              entries[entry + 8] !== (words.getInt32(at + 12, true) & (entries[entry + 9] as number)))))
      )
        entry = entries[entry] as number;
      const position = entry === 0 ? this.#registerName(at) : (entries[entry + 1] as number);
      at = entry === 0 ? this.#offset : at + (entries[entry + 2] as number);
      const valueStart = at;
      let byte = body[at] as number;
      if (byte === quote) {
        at += 1;
        byte = body[at] as number;
        let hash = 0;
        if (position === -1)
          while (isPlain[byte] === 1) {
            at += 1;
            byte = body[at] as number;
          }
        else
          while (isPlain[byte] === 1) {
            hash = (Math.imul(hash, 31) + byte) | 0;
            at += 1;
            byte = body[at] as number;
          }
        if (byte !== quote) {
          const value = this.#escapedString(valueStart);
          if (position !== -1) values[position] = value;
          at = this.#offset;
        } else {
          if (position !== -1) values[position] = this.#internedString(valueStart + 1, at, hash);
          at += 1;
        }
      } else {
        // Parsed in two 32-bit halves, because arithmetic on larger numbers is several times slower.
        let high = 0;
        while (isDigit(byte) && at < valueStart + int32Digits) {
          high = (Math.imul(high, 10) + (byte - zero)) | 0;
          at += 1;
          byte = body[at] as number;
        }
        const middle = at;
        let low = 0;
        while (isDigit(byte) && at < valueStart + safeIntegerDigits) {
          low = (Math.imul(low, 10) + (byte - zero)) | 0;
          at += 1;
          byte = body[at] as number;
        }
        const isInteger = (byte === comma || byte === closeBrace) && at > valueStart;
        if (isInteger && (body[valueStart] !== zero || at === valueStart + 1)) {
          if (position !== -1)
            values[position] = at === middle ? high : high * (powers[at - middle] as number) + low;
        } else {
          const value = this.#parseOtherValue(valueStart);
          if (position !== -1) values[position] = value;
          at = this.#offset;
        }
      }
    } while (body[at] === comma);
    if (body[at] !== closeBrace) throw unsupportedFormat;
    this.#offset = at + 1;
  }

  /** Creates an entry for a name and returns its field index, or -1 if the field is not needed. */
  #registerName(start: number): number {
    const body = this.#body;
    let at = start;
    while (isPlain[body[at] as number] === 1) at += 1;
    if (body[at] !== quote || body[at + 1] !== colon) throw unsupportedFormat;
    this.#offset = at + 2;
    const position = this.#names.indexOf(body.toString('latin1', start, at));
    const length = at + 2 - start;
    const entry = this.#entriesEnd;
    if (length < minEntryBytes || length > maxEntryBytes || entry === this.#entries.length) return position;
    this.#entriesEnd += entryLength;
    const first = this.#words.getInt32(start, true);
    const slot = slotOf(first);
    const rest = [4, 8, 12].flatMap((from) => {
      const mask = length >= from + 4 ? -1 : (1 << (8 * Math.max(0, length - from))) - 1;
      return [this.#words.getInt32(start + from, true) & mask, mask];
    });
    this.#entries.set([this.#slots[slot] as number, position, length, first, ...rest], entry);
    this.#slots[slot] = entry;
    return position;
  }

  #internedString(start: number, end: number, hash: number): string {
    const body = this.#body;
    const slot = (hash ^ (hash >>> 16)) & (internTableSize - 1);
    const cached = this.#internTable[slot] as string;
    if (cached.length === end - start) {
      let matched = 0;
      while (matched < cached.length && cached.charCodeAt(matched) === body[start + matched]) matched += 1;
      if (matched === cached.length) return cached;
    }
    const text = body.toString('latin1', start, end);
    if (text.length <= maxInternedLength) this.#internTable[slot] = text;
    return text;
  }

  /** Parses a string with escapes or non-ASCII characters. */
  #escapedString(start: number): string {
    const body = this.#body;
    let at = start + 1;
    while (body[at] !== quote) {
      if (at >= body.length) throw unsupportedFormat;
      at += body[at] === backslash ? 2 : 1;
    }
    this.#offset = at + 1;
    return parseJsonValue(body.toString('utf8', start, at + 1)) as string;
  }

  /** Parses any value other than a string or a short integer, such as a fraction or `null`. */
  #parseOtherValue(start: number): unknown {
    const body = this.#body;
    let at = body[start] === minus ? start + 1 : start;
    const digitsStart = at;
    let digits = 0;
    while (isDigit(body[at] as number)) {
      digits = digits * 10 + ((body[at] as number) - zero);
      at += 1;
    }
    const pointOffset = at;
    if (body[at] === point) at += 1;
    while (isDigit(body[at] as number)) {
      digits = digits * 10 + ((body[at] as number) - zero);
      at += 1;
    }
    const decimals = at - pointOffset - 1;
    const isSimple = pointOffset === digitsStart + 1 && decimals > 0 && decimals < powers.length;
    if (isSimple && digits <= Number.MAX_SAFE_INTEGER && (body[at] === comma || body[at] === closeBrace)) {
      this.#offset = at;
      const value = digits / (powers[decimals] as number);
      return digitsStart === start ? value : -value;
    }
    while (isLiteralByte[body[at] as number] === 1) at += 1;
    this.#offset = at;
    return parseJsonValue(body.toString('latin1', start, at));
  }

  #accept(expected: number): boolean {
    if (this.#body[this.#offset] !== expected) return false;
    this.#offset += 1;
    return true;
  }

  #expect(expected: number): void {
    if (!this.#accept(expected)) throw unsupportedFormat;
  }
}

function parseJsonValue(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    throw unsupportedFormat;
  }
}

function isDigit(byte: number): boolean {
  return byte >= zero && byte < zero + 10;
}

function startsWith(body: Buffer, at: number, text: Buffer): boolean {
  for (let index = 0; index < text.length; index += 1) if (body[at + index] !== text[index]) return false;
  return true;
}

/** Returns a name's hash slot, based on its first word. */
function slotOf(firstWord: number): number {
  return Math.imul(firstWord, 0x9e3779b1) >>> (32 - slotBits);
}
