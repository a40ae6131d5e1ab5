import { formatPercent } from '../../base/format.ts';
import type { Block, Line, LineFact, Span } from '../../contract/pages/page.ts';
import type { Banner, Fact } from '../../contract/pages/pageElements.ts';
import { summaryLines } from '../preview/previewText.ts';
import { commonMessages } from '../text/commonMessages.ts';
import type { ContentBlock, PageContent } from './pageController.ts';

/** Renders a page as plain text, for pasting into a ticket or a chat. */
export function pageText({ title, subtitle, state, banners, blocks }: PageContent): string {
  return [
    `${title}: ${subtitle} (${lineText(state)})`,
    ...banners.map(bannerText),
    ...blocks.flatMap(blockLines),
    '',
  ].join('\n');
}

function bannerText({ summary, reason, nextStep }: Banner): string {
  return [summary, reason, nextStep].filter((part) => part !== null).join(' ');
}

/** Renders a line as plain text. */
export function lineText(line: Line): string {
  return typeof line === 'string' ? line : line.map(spanText).join('');
}

function spanText(segment: Span): string {
  if (typeof segment === 'string') return segment;
  if ('strong' in segment) return segment.strong;
  if ('muted' in segment) return segment.muted;
  if ('aside' in segment) return segment.aside;
  if ('code' in segment) return segment.code;
  if ('state' in segment) return segment.state.label;
  if ('badge' in segment) return segment.badge;
  if ('note' in segment) return ` ${segment.note}`;
  if ('milestones' in segment)
    return segment.milestones
      .map(({ event, atMs }) => commonMessages.eventAt({ event, time: isoTime(atMs) }))
      .join(', ');
  if ('ratio' in segment) return formatPercent(segment.ratio);
  if ('checkbox' in segment) return segment.isChecked ? '[x]' : '[ ]';
  if ('menu' in segment) return segment.button?.label ?? '';
  if ('link' in segment) return segment.link;
  if ('coloredText' in segment) return segment.coloredText;
  if ('icon' in segment || 'statusMarkers' in segment) return segment.label;
  if ('tag' in segment) return segment.tag;
  if ('meter' in segment) return '';
  if ('ageSinceMs' in segment) return commonMessages.since({ time: isoTime(segment.ageSinceMs) });
  if ('sinceMs' in segment) return commonMessages.since({ time: isoTime(segment.sinceMs) });
  return isoTime('atMs' in segment ? segment.atMs : segment.untilMs);
}

function isoTime(timeMs: number): string {
  return new Date(timeMs).toISOString();
}

function factLines(facts: readonly (Fact | LineFact)[]): string[] {
  return facts.map((fact) => `${fact.label} ${'line' in fact ? lineText(fact.line) : fact.value}`);
}

function blockLines(block: Block | ContentBlock): string[] {
  switch (block.kind) {
    case 'text':
      return [lineText(block.line)];
    case 'banner':
      return [bannerText(block.banner)];
    case 'changes':
      return block.changes.flatMap(({ sign, subject, summary, end, notes }) => [
        [sign.symbol, lineText(subject), summary, lineText(end)].filter((part) => part !== '').join(' '),
        ...notes.map((note) => `  ${lineText(note)}`),
      ]);
    case 'lines':
      return block.lines.map((line) => `- ${lineText(line)}`);
    case 'buttons':
    case 'choices':
    case 'chart':
    case 'shares':
    case 'map':
    case 'table':
    case 'grid':
    case 'toolbar':
    case 'liveTable':
      return [];
    case 'tiles':
      return block.tiles.map(
        ({ label, value, detail }) =>
          `- ${label}: ${lineText(value)}${detail === undefined ? '' : ` (${lineText(detail)})`}`,
      );
    case 'columns':
      return block.blocks.flatMap(blockLines);
    case 'form':
      return [...(block.subjects ?? []), ...block.plan].flatMap(blockLines);
    case 'preview':
      return [...summaryLines(block), ...block.details.map((line) => `- ${line}`)];
    case 'confirmation':
      return [...blockLines({ kind: 'preview', ...block.preview }), ...block.remarks];
    case 'facts':
      return factLines(block.facts).map((line) => `- ${line}`);
    case 'strips':
      return block.strips.map((strip) => `- ${strip.text}`);
    case 'list':
      return block.rows.map(
        ({ cells, groupHeading }) =>
          `${groupHeading === undefined ? '' : `${groupHeading}\n`}- ${cells
            .map(lineText)
            .filter((cell) => cell !== '')
            .join(' · ')}`,
      );
    case 'section':
      return ['', `${lineText(block.title)}:`, ...block.blocks.flatMap(blockLines)];
  }
}
