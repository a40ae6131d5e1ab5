import { html, type TemplateResult } from 'lit';
import type { LineFact } from '../src/contract/pages/page.ts';
import type { Fact } from '../src/contract/pages/pageElements.ts';
import { actionLink } from './links.ts';
import { renderLine } from './richText.ts';
import { stateBadge, toneIcon } from './stateBadge.ts';

/** Renders labels and values. A state gets its icon and age, and a value with an action becomes a link. */
export function renderFacts(facts: readonly (Fact | LineFact)[]): TemplateResult {
  return html`<dl class="facts">${facts.map((fact) =>
    'line' in fact
      ? html`<div><dt>${fact.label}</dt><dd>${renderLine(fact.line)}</dd></div>`
      : html`<div title=${fact.hint ?? ''}><dt>${fact.label}</dt><dd class=${fact.isCode === true ? 'mono' : ''}>${renderValue(fact)}</dd></div>`,
  )}</dl>`;
}

function renderValue({ value, state, action }: Fact): TemplateResult | string {
  if (state !== undefined && action !== undefined)
    return html`<span class="state" title=${state.explanation}>${toneIcon(state.icon, state.tone)}${actionLink(value, action)}</span>`;
  if (state !== undefined) {
    const { timedLabel: _, ...untimed } = state;
    return stateBadge({ ...untimed, label: value });
  }
  return action === undefined ? value : actionLink(value, action);
}
