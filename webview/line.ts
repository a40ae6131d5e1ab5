import { html, nothing, type TemplateResult } from 'lit';
import { clockText, dayText } from '../src/base/clockText.ts';
import type { Line, Word } from '../src/contract/page.ts';
import { act } from './host.ts';
import { actionLink } from './links.ts';
import { stateBadge } from './stateBadge.ts';
import { countdown, deadlineTimer, stopwatch } from './ticking.ts';
import { webviewMessages } from './webviewMessages.ts';

/** Renders a line of rich text: plain strings, emphasis, states, timers and links. */
export function drawLine(line: Line): TemplateResult | string {
  return typeof line === 'string' ? line : html`${line.map(drawWord)}`;
}

function drawWord(word: Word): TemplateResult | string {
  if (typeof word === 'string') return word;
  if ('strong' in word) return html`<strong>${word.strong}</strong>`;
  if ('quiet' in word) return html`<span class="subtitle">${word.quiet}</span>`;
  if ('code' in word) return html`<code>${word.code}</code>`;
  if ('state' in word) return stateBadge(word.state);
  if ('badge' in word) return html`<span class="badge badge-${word.tone}">${word.badge}</span>`;
  if ('sinceMs' in word) return stopwatch(word.sinceMs);
  if ('marks' in word) return deadlineTimer(word.marks, word.about);
  if ('untilMs' in word) return countdown(word.untilMs);
  if ('ratio' in word)
    return html`<progress max="1" .value=${word.ratio} aria-label=${word.label}></progress>`;
  if ('note' in word) return html`<span class="note">${word.note}</span>`;
  if ('link' in word)
    return actionLink(
      html`${word.link}${word.about === undefined ? nothing : html`<span class="sr"> ${webviewMessages.linkTarget({ target: word.about })}</span>`}`,
      () => act(word.action),
    );
  return html`<time datetime=${new Date(word.atMs).toISOString()}>${dayText(word.atMs)} ${clockText(word.atMs)}</time>`;
}
