import { html, nothing, type TemplateResult } from 'lit';
import { live } from 'lit/directives/live.js';
import { formatDay, formatTime } from '../src/base/formatTime.ts';
import type { Line, Span } from '../src/contract/pages/page.ts';
import { isSupported, sendAction } from './host.ts';
import { actionLink } from './links.ts';
import { renderMenu } from './menuButton.ts';
import { meter, statusMarkers } from './miniCharts.ts';
import { stateBadge, toneIcon } from './stateBadge.ts';
import { age, countdown, deadlineTimer, stopwatch } from './timers.ts';
import { webviewMessages } from './webviewMessages.ts';

type RenderedSpan = TemplateResult | string;

/** Renders a line of rich text: plain strings, emphasis, states, timers and links. */
export function renderLine(line: Line): RenderedSpan | RenderedSpan[] {
  if (typeof line === 'string') return line;
  // Most cells have one span. Rendering it as an array would make Lit add four comment nodes to each cell.
  const [first] = line;
  return first !== undefined && line.length === 1 ? renderSpan(first) : line.map(renderSpan);
}

function renderSpan(span: Span): RenderedSpan {
  if (typeof span === 'string') return span;
  if ('strong' in span) return html`<strong>${span.strong}</strong>`;
  if ('muted' in span) return html`<span class="subtitle">${span.muted}</span>`;
  if ('aside' in span) return html`<span class="subtitle aside" title=${span.aside}>${span.aside}</span>`;
  if ('code' in span)
    return html`<code class=${span.isOwnLine === true ? 'quoted-line' : nothing}>${span.isMarked === true ? html`<mark>${span.code}</mark>` : span.code}</code>`;
  if ('tag' in span) return html`<span class="tag" .style=${`--hue:${hueOf(span.tag)}`}>${span.tag}</span>`;
  if ('state' in span)
    return span.isOwnLine === true
      ? html`<span class="own-line">${stateBadge(span.state)}</span>`
      : stateBadge(span.state);
  if ('badge' in span || 'coloredText' in span) {
    const { tone, hint, action } = span;
    const [style, text] =
      'badge' in span ? [`badge badge-${tone}`, span.badge] : [`colored edge-${tone}`, span.coloredText];
    const content = html`<span class=${style} title=${hint ?? nothing}>${text}</span>`;
    return action === undefined ? content : actionLink(content, action);
  }
  if ('icon' in span && span.label === '')
    return html`<span class="state">${toneIcon(span.icon, span.tone)}</span>`;
  if ('icon' in span)
    return html`<span class="state" role="img" aria-label=${span.label} title=${span.label}>${toneIcon(span.icon, span.tone)}</span>`;
  if ('meter' in span) return meter(span.meter, span.tone);
  if ('statusMarkers' in span) return statusMarkers(span.statusMarkers, span.label, span);
  if ('ageSinceMs' in span) return age(span.ageSinceMs);
  if ('sinceMs' in span) return stopwatch(span.sinceMs);
  if ('milestones' in span) return deadlineTimer(span.milestones, span.subject);
  if ('untilMs' in span) return countdown(span.untilMs);
  if ('ratio' in span)
    return html`<progress max="1" .value=${span.ratio} aria-label=${span.label}></progress>`;
  if ('checkbox' in span)
    return html`<input type="checkbox" aria-label=${span.checkbox} .checked=${live(span.isChecked)} @change=${() => sendAction(span.action)}>`;
  if ('note' in span) return html`<span class="note">${span.note}</span>`;
  if ('menu' in span) {
    const { button, menu } = span;
    return html`<span class=${button?.isPrimary === true ? 'row-actions leading' : 'row-actions'}>${button !== null && isSupported(button) ? actionLink(button.label, button.action) : nothing}${
      menu.groups.flat().some(isSupported) ? renderMenu({ ...menu, isIconOnly: true }) : nothing
    }</span>`;
  }
  if ('link' in span)
    return actionLink(
      html`${span.link}${span.accessibleLabel === undefined ? nothing : html`<span class="sr"> ${webviewMessages.linkTarget({ target: span.accessibleLabel })}</span>`}`,
      span.action,
    );
  return html`<time datetime=${new Date(span.atMs).toISOString()}>${formatDay(span.atMs)} ${formatTime(span.atMs)}</time>`;
}

/** Returns a hue between green and magenta, because red and amber mean problems. */
function hueOf(tag: string): number {
  return 90 + [...tag].reduce((hash, character) => (hash * 31 + character.charCodeAt(0)) % 229, 0);
}
