import { formatPercent } from '../../base/format.ts';
import type { Block, Line, Word } from '../../contract/page.ts';
import type { Fact } from '../../contract/panels.ts';
import { commonMessages } from '../text/commonMessages.ts';
import type { ContentBlock, PageContent } from './consolePage.ts';

/** Renders a page as plain text, for pasting into a ticket or a chat. */
export function pageText({ title, subtitle, state, banners, blocks }: PageContent): string {
  return [
    `${title}: ${subtitle} (${lineText(state)})`,
    ...banners.map(({ what, why, next }) => [what, why, next].filter((part) => part !== null).join(' ')),
    ...blocks.flatMap(blockLines),
    '',
  ].join('\n');
}

function lineText(line: Line): string {
  return typeof line === 'string' ? line : line.map(wordText).join('');
}

function wordText(word: Word): string {
  if (typeof word === 'string') return word;
  if ('strong' in word) return word.strong;
  if ('quiet' in word) return word.quiet;
  if ('code' in word) return word.code;
  if ('state' in word) return word.state.label;
  if ('badge' in word) return word.badge;
  if ('note' in word) return ` ${word.note}`;
  if ('marks' in word)
    return word.marks
      .map(({ what, atMs }) => commonMessages.eventAt({ event: what, time: timeOf(atMs) }))
      .join(', ');
  if ('ratio' in word) return formatPercent(word.ratio);
  if ('link' in word) return word.link;
  if ('sinceMs' in word) return commonMessages.since({ time: timeOf(word.sinceMs) });
  return timeOf('atMs' in word ? word.atMs : word.untilMs);
}

function timeOf(timeMs: number): string {
  return new Date(timeMs).toISOString();
}

function factLines(facts: readonly Fact[]): string[] {
  return facts.map(({ label, value }) => `${label} ${value}`);
}

function blockLines(block: Block | ContentBlock): string[] {
  switch (block.kind) {
    case 'text':
      return [lineText(block.line)];
    case 'lines':
      return block.lines.map((line) => `- ${lineText(line)}`);
    case 'buttons':
    case 'choices':
    case 'chart':
    case 'table':
    case 'liveTable':
      return [];
    case 'cards':
      return block.cards.flatMap(({ title, state, text, facts }) => [
        `- ${title}${state === undefined ? '' : `: ${state.label}`}`,
        ...(text === undefined ? [] : [`  ${text}`]),
        ...factLines(facts).map((line) => `  ${line}`),
      ]);
    case 'facts':
      return factLines(block.facts).map((line) => `- ${line}`);
    case 'strips':
      return block.strips.map((strip) => `- ${strip.text}`);
    case 'picture':
      return block.columns.map(
        ({ title, state, note }) =>
          `- ${[`${title}: ${state.label}`, note].filter((part) => part !== '').join(', ')}`,
      );
    case 'list':
      return block.rows.map(
        ({ cells }) =>
          `- ${cells
            .map(lineText)
            .filter((cell) => cell !== '')
            .join(' · ')}`,
      );
    case 'section':
      return ['', `${lineText(block.title)}:`, ...block.blocks.flatMap(blockLines)];
  }
}
