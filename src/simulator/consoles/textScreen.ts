import { glyphOf, glyphWidth } from './screenFont.ts';

/** Renders the text-mode screen of a simulated VM to pixels. */

const cellHeight = 16;
const columns = 80;
const rows = 25;

/** RGB colors. */
const backgroundColor = 0x101820;
const foregroundColor = 0xd0d8e0;

/** A changed region of the screen, in pixels. */
export interface Area {
  readonly top: number;
  readonly height: number;
}

/** A text-mode VM screen: 80 by 25 characters that scroll. */
export class TextScreen {
  readonly width = columns * glyphWidth;
  readonly height = rows * cellHeight;
  #lines: string[] = [''];
  /** The text rows that changed since {@link takeChanges}. */
  #changed: { first: number; last: number } | null = { first: 0, last: rows - 1 };

  /** Writes program output. Carriage return, line feed and backspace are the only supported control characters. */
  write(text: string): void {
    for (const character of text) {
      const last = this.#lines.length - 1;
      const line = this.#lines[last] ?? '';
      if (character === '\n') this.#lineFeed();
      else if (character === '\b') this.#lines[last] = line.slice(0, -1);
      else if (character >= ' ') {
        if (line.length >= columns) this.#lineFeed();
        this.#lines[this.#lines.length - 1] += character;
      }
      this.#markChanged(this.#lines.length - 1);
    }
  }

  clear(): void {
    this.#lines = [''];
    this.#changed = { first: 0, last: rows - 1 };
  }

  /** Returns the area that changed since the last call, or `null`. */
  takeChanges(): Area | null {
    const changed = this.#changed;
    this.#changed = null;
    if (changed === null) return null;
    const top = changed.first * cellHeight;
    return {
      top,
      height: (changed.last + 1 - changed.first) * cellHeight,
    };
  }

  /** Returns the color of every pixel in an area, row by row. */
  pixels({ top, height }: Area): Uint32Array {
    const pixels = new Uint32Array(this.width * height).fill(backgroundColor);
    for (let y = 0; y < height; y += 1) {
      const row = Math.floor((top + y) / cellHeight);
      for (const [column, character] of [...(this.#lines[row] ?? '')].entries()) {
        const bits = glyphOf(character)[(top + y) % cellHeight] ?? 0;
        for (let x = 0; x < glyphWidth; x += 1)
          if (bits & (0x80 >> x)) pixels[y * this.width + column * glyphWidth + x] = foregroundColor;
      }
    }
    return pixels;
  }

  #lineFeed(): void {
    this.#lines.push('');
    if (this.#lines.length <= rows) return;
    this.#lines.shift();
    this.#changed = { first: 0, last: rows - 1 };
  }

  #markChanged(row: number): void {
    const { first, last } = this.#changed ?? { first: row, last: row };
    this.#changed = { first: Math.min(first, row), last: Math.max(last, row) };
  }
}
