import { markLineBreaks } from '../../../base/text.ts';
import { wrapWords } from '../../commandLine.ts';
import { operatorMessages } from './operatorMessages.ts';

/** Formats tables. In a terminal they fit its width; in a pipe, each row stays on one line. */

type Cell = string | number | null;

const gap = '  ';
const emptyCell = '-';
/** Words up to this length are never split, so that names and IDs can be copied. */
const maxWordLength = 36;
const minWrappedWidth = 16;

/** Returns the width of the terminal, or `null` if the output goes elsewhere. */
export function terminalWidth(): number | null {
  return process.stdout.isTTY ? process.stdout.columns || 80 : null;
}

/** Aligns rows under comma-separated headings. A table without rows has no lines. */
export function tableLines(
  headings: string,
  rows: readonly (readonly Cell[])[],
  maxWidth = terminalWidth(),
): string[] {
  if (rows.length === 0) return [];
  const all = toColumns(headings, rows);
  const columns = maxWidth === null ? all : all.filter(hasValues);
  const widths = fitWidths(columns, maxWidth ?? Number.POSITIVE_INFINITY);
  return [headings, ...rows].flatMap((_row, index) => {
    const cells = columns.map((column, position) => {
      const text = column[index] ?? '';
      const width = widths[position] ?? 0;
      return text.length <= width ? [text] : wrapWords(text, width);
    });
    return Array.from({ length: longest(cells) }, (_, line) =>
      cells
        .map((lines, position) => (lines[line] ?? '').padEnd(widths[position] ?? 0))
        .join(gap)
        .trimEnd(),
    );
  });
}

/**
 * Like {@link tableLines}, but each of several guests takes one line in a terminal too.
 *
 * @param optional the headings of the columns that may be shortened or left out, least important first.
 */
export function guestTableLines(
  headings: string,
  optional: readonly string[],
  rows: readonly (readonly Cell[])[],
  maxWidth = terminalWidth(),
): string[] {
  if (maxWidth === null || rows.length < 2) return tableLines(headings, rows, maxWidth);
  let columns = toColumns(headings, rows).filter(hasValues);
  const excess = (): number => totalWidth(columns.map(longest)) - maxWidth;
  if (excess() <= 0) return tableLines(headings, rows, maxWidth);
  for (const heading of optional)
    columns = columns.flatMap((column) => {
      if (column[0] !== heading || excess() <= 0) return [column];
      const width = longest(column) - excess();
      return width < minWrappedWidth ? [] : [column.map((text) => shorten(text, width))];
    });
  const widths = fitWidths(columns, maxWidth);
  const shortened = rows.map((_row, index) =>
    columns.map((column, position) => shorten(column[index + 1] ?? '', widths[position] ?? 0)),
  );
  return [
    ...tableLines(columns.map(([heading]) => heading).join(), shortened, maxWidth),
    ...wrapWords(operatorMessages.tableShortened(), maxWidth),
  ];
}

function shorten(text: string, width: number): string {
  return text.length <= width ? text : `${text.slice(0, width - 1)}…`;
}

/** Returns each column's heading, followed by its cells. */
function toColumns(headings: string, rows: readonly (readonly Cell[])[]): string[][] {
  const texts = rows.map((row) => row.map((cell) => markLineBreaks(String(cell ?? '')) || emptyCell));
  return headings
    .split(',')
    .map((heading, index) => [heading, ...texts.map((row) => row[index] ?? emptyCell)]);
}

function hasValues([, ...cells]: readonly string[]): boolean {
  return cells.some((cell) => cell !== emptyCell);
}

function totalWidth(widths: readonly number[]): number {
  return widths.reduce((sum, width) => sum + width + gap.length, -gap.length);
}

/** Narrows the widest columns: first as far as their words stay whole, and then as far as needed. */
function fitWidths(columns: readonly (readonly string[])[], maxWidth: number): number[] {
  const widths = columns.map(longest);
  let excess = totalWidth(widths) - maxWidth;
  if (excess <= 0) return widths;
  const wholeWords = columns.map((cells) =>
    Math.min(maxWordLength, longest(cells.flatMap((cell) => cell.split(' ')))),
  );
  const readable = wholeWords.map((width) => Math.max(width, minWrappedWidth));
  for (const minimums of [readable, wholeWords, wholeWords.map(() => 1)])
    for (; excess > 0; excess--) {
      const candidates = widths.map((width, index) => (width > (minimums[index] ?? 0) ? width : 0));
      const widest = Math.max(...candidates);
      if (widest === 0) break;
      widths[candidates.indexOf(widest)] = widest - 1;
    }
  return widths;
}

function longest(items: readonly { readonly length: number }[]): number {
  return items.reduce((max, { length }) => Math.max(max, length), 0);
}
