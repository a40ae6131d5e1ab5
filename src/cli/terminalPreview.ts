import { styleText } from 'node:util';
import { plainText } from '../base/text.ts';
import type { ChangePreview, FactTone, PreviewFact } from '../contract/pages/changePreview.ts';
import type { Review } from '../ui/preview/review.ts';
import { wrapWords } from './commandLine.ts';

/** Renders a preview for a person at a terminal. Output for a pipe keeps its released sentences. */

export interface TerminalStyle {
  readonly columns: number;
  readonly hasColors: boolean;
}

type Format = Parameters<typeof styleText>[0];

/** The marks say the same as the colors, which a terminal may lack. */
const marks: Readonly<Record<FactTone, readonly [mark: string, format: Format]>> = {
  loss: ['!!', 'red'],
  warning: ['!', 'yellow'],
  unchecked: ['?', 'yellow'],
  good: ['', 'green'],
  neutral: ['', 'reset'],
};
const markWidth = 3;
const maxLabelWidth = 22;
const minColumns = 40;

/** Returns the width and the colors of a terminal. */
export function styleOf(stream: NodeJS.WriteStream): TerminalStyle {
  return { columns: Math.max(minColumns, stream.columns || 80), hasColors: stream.hasColors?.() === true };
}

/** Colors a text, if the terminal has colors and `NO_COLOR` is not set. */
export function paint({ hasColors }: TerminalStyle, format: Format, text: string): string {
  return hasColors ? styleText(format, text, { validateStream: false }) : text;
}

/** Wraps a text below its first line, which starts with `prefix`. */
export function hang(prefix: string, text: string, { columns }: TerminalStyle): string[] {
  return wrapWords(plainText(text, Number.POSITIVE_INFINITY), columns - prefix.length - 1).map(
    (line, index) => `${index === 0 ? prefix : ' '.repeat(prefix.length)}${line}`,
  );
}

/** Returns the headline and the facts, with the values in one column. */
export function factLines({ headline, facts }: ChangePreview, style: TerminalStyle): string[] {
  const isAligned = ({ label }: PreviewFact): boolean => label !== '' && label.length <= maxLabelWidth;
  const width = Math.max(0, ...facts.filter(isAligned).map(({ label }) => label.length)) + 2;
  const lines = (fact: PreviewFact, hasColumns: boolean): string[] => {
    const [mark, format] = marks[fact.tone];
    const prefix = mark.padEnd(markWidth) + (hasColumns ? fact.label.padEnd(width) : '');
    return hang(prefix, hasColumns ? fact.value : fact.text, style).map((line) => paint(style, format, line));
  };
  return [
    ...(headline === null ? [] : lines(headline, false).map((line) => paint(style, 'bold', line))),
    ...facts.flatMap((fact) => lines(fact, isAligned(fact))),
  ];
}

/** Returns the collapsed part of a preview. */
export function detailLines({ details }: ChangePreview, style: TerminalStyle): string[] {
  return details.flatMap((line) => hang('   - ', line, style));
}

/** Returns the question and the preview of a change, without its details. */
export function reviewLines(review: Review, style: TerminalStyle): string[] {
  const { title, subtitle, preview, remarks = [] } = review;
  return [
    ...hang('', title, style).map((line) => paint(style, 'bold', line)),
    ...(subtitle ? hang('', subtitle, style) : []),
    ...factLines(preview, style),
    ...remarks.flatMap((remark) => hang('', remark, style)),
  ];
}

/** Writes lines of this module, whose texts are already free of control characters. */
export function writeStyled(stream: NodeJS.WriteStream, render: (style: TerminalStyle) => string[]): void {
  stream.write(
    render(styleOf(stream))
      .map((line) => `${line}\n`)
      .join(''),
  );
}

/** Prints a preview on a terminal, optionally with its details. */
export function printPreview(stream: NodeJS.WriteStream, preview: ChangePreview, withDetails = false): void {
  writeStyled(stream, (style) => [
    ...factLines(preview, style),
    ...(withDetails ? detailLines(preview, style) : []),
  ]);
}
