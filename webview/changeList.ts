import { html, type TemplateResult } from 'lit';
import type { ChangeLine, ChangesBlock } from '../src/contract/pages/page.ts';
import { renderLine } from './richText.ts';

/** Renders a diff-style list of changes, each on one line with a symbol for the kind of change. */
export function renderChanges({ caption, changes }: ChangesBlock): TemplateResult {
  return html`<ul class="changes" aria-label=${caption}>${changes.map(renderChange)}</ul>`;
}

function renderChange({ sign, subject, summary, end, notes }: ChangeLine): TemplateResult {
  return html`<li>
    <span class="sign colored edge-${sign.tone}" role="img" aria-label=${sign.label} title=${sign.label}>${sign.symbol}</span>
    <p class="change">
      <span class="subject">${renderLine(subject)}</span>
      <span class="summary">${summary}</span>
      <span class="change-end">${renderLine(end)}</span>
    </p>
    ${notes.map((note) => html`<p class="change-note">${renderLine(note)}</p>`)}
  </li>`;
}
