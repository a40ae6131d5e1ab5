import { html, nothing, type TemplateResult } from 'lit';
import type { CardsBlock, LineFact } from '../src/contract/page.ts';
import type { Card, Fact } from '../src/contract/pageElements.ts';
import { renderButtons } from './button.ts';
import { heading } from './heading.ts';
import { actionLink } from './links.ts';
import { renderLine } from './richText.ts';
import { stateBadge, toneIcon } from './stateBadge.ts';

/** Renders cards and their lists of labeled values. */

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

/** Renders a grid of cards. `level` is the heading level of their titles. */
export function renderCards({ perRow, cards }: CardsBlock, level: number): TemplateResult {
  return html`<div class="cards per-row-${perRow}">${cards.map((card) => renderCard(card, level))}</div>`;
}

function renderCard({ title, state, text, facts, buttons = [] }: Card, level: number): TemplateResult {
  return html`<div class=${state === undefined ? 'card' : `card edge-${state.tone}`}>
    ${heading(level, title)}
    ${state === undefined ? nothing : html`<p class="headline">${stateBadge(state)}</p>`}
    ${state?.nextStep == null ? nothing : html`<p class="next">${state.nextStep}</p>`}
    ${text === undefined ? nothing : html`<p>${text}</p>`}
    ${renderFacts(facts)}
    ${buttons.length === 0 ? nothing : html`<p class="buttons">${renderButtons(buttons)}</p>`}
  </div>`;
}
