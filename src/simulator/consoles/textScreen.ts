/** A 3×5 pixel font. Each digit is one row from the top, with the leftmost pixel as its highest bit. */
const glyphs: Readonly<Record<string, string>> = {
  ...{ 0: '75557', 1: '26227', 2: '71747', 3: '71717', 4: '55711', 5: '74717', 6: '74757', 7: '71111' },
  ...{ 8: '75757', 9: '75717', A: '25755', B: '65656', C: '34443', D: '65556', E: '74647', F: '74644' },
  ...{ G: '34553', H: '55755', I: '72227', J: '11152', K: '55655', L: '44447', M: '57755', N: '65555' },
  ...{ O: '25552', P: '65644', Q: '25563', R: '65655', S: '34216', T: '72222', U: '55557', V: '55552' },
  ...{ W: '55775', X: '55255', Y: '55222', Z: '71247', '-': '00700', '.': '00002', ':': '02020' },
  ...{ '/': '11244', _: '00007', '#': '57575', '+': '02720', ',': '00024', '@': '75743', '?': '71202' },
  ...{ '!': '22202', '=': '07070', '(': '12221', ')': '42224', $: '36236', '%': '51245', '*': '52500' },
  ...{ "'": '22000', '"': '55000', ';': '02024', '>': '42124', '<': '12421', '[': '64446', ']': '31113' },
  ...{ '\\': '44211', '|': '22222', '&': '25253', '~': '03600', '^': '25000' },
};

const pixelSize = 3;
const cellWidth = 4 * pixelSize;
const cellHeight = 6 * pixelSize;
const columns = 53;
const rows = 22;

/** RGB colors. */
const backgroundColor = 0x101820;
const foregroundColor = 0xd0d8e0;

/** A changed region of the screen, in pixels. */
export interface Area {
  readonly top: number;
  readonly height: number;
}

/** A text-mode VM screen: scrolling lines drawn in a large pixel font. */
export class TextScreen {
  readonly width = columns * cellWidth + 4;
  readonly height = rows * cellHeight + 4;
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
      height: changed.last === rows - 1 ? this.height - top : (changed.last + 1 - changed.first) * cellHeight,
    };
  }

  /** Returns the color of every pixel in an area, row by row. */
  pixels({ top, height }: Area): Uint32Array {
    const pixels = new Uint32Array(this.width * height).fill(backgroundColor);
    for (let y = 0; y < height; y += 1) {
      const row = Math.floor((top + y) / cellHeight);
      const inRow = Math.floor(((top + y) % cellHeight) / pixelSize);
      const line = this.#lines[row];
      if (line === undefined || inRow > 4) continue;
      for (const [column, character] of [...line].entries()) {
        const bits = Number(glyphs[character.toUpperCase()]?.[inRow] ?? (character === ' ' ? 0 : 7));
        for (let x = 0; x < 3 * pixelSize; x += 1)
          if ((bits >> (2 - Math.floor(x / pixelSize))) & 1)
            pixels[y * this.width + column * cellWidth + x + 2] = foregroundColor;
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
