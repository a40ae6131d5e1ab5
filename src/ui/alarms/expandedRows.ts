import type { Block, ListRow, PageInput } from '../../contract/pages/page.ts';

const expandInput = 'expand';

/** Tracks which rows of a list are expanded. */
export class ExpandedRows {
  readonly #ids = new Set<string>();

  expand(id: string): void {
    this.#ids.add(inputValueOf(id));
  }

  /** Returns the expander of a row. `details` is called only while the row is expanded. */
  expander(id: string, subject: string, details: () => readonly Block[]): NonNullable<ListRow['expander']> {
    const value = inputValueOf(id);
    return {
      subject,
      action: { kind: 'input', name: expandInput, value },
      details: this.#ids.has(value) ? details() : null,
    };
  }

  handles({ name }: PageInput): boolean {
    return name === expandInput;
  }

  /** Toggles a row if the input came from its expander. */
  handle({ name, value }: PageInput): void {
    if (name === expandInput && !this.#ids.delete(value)) this.#ids.add(value);
  }
}

/** Truncates an ID to the maximum length of a page input's value. */
function inputValueOf(id: string): string {
  return id.slice(-400);
}
