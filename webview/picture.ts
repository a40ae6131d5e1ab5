import { html, nothing, type TemplateResult } from 'lit';
import type { DiagramBlock, DiagramCell, DiagramColumn } from '../src/contract/page.ts';
import { stateBadge, toneIcon } from './stateBadge.ts';
import { webviewMessages } from './webviewMessages.ts';

/** Renders each node's guests before and after a predicted event. Screen readers get an equivalent list instead. */
export function renderDiagram({ caption, columns }: DiagramBlock): TemplateResult {
  return html`<ul class="sr" aria-label=${caption}>${columns.map(
    ({ title, state, note }) => html`<li>${title}: ${state.label}${note === '' ? '' : `, ${note}`}</li>`,
  )}</ul>
    <div class="picture" aria-hidden="true">${columns.map(drawColumn)}</div>`;
}

function drawColumn({ title, state, isGone, before, after, note }: DiagramColumn): TemplateResult {
  return html`<div class=${isGone ? 'gone-column' : ''}>
    <h3>${title}</h3>
    <p>${stateBadge(state)}</p>
    <h4>${webviewMessages.before()}</h4>${drawCells(before)}
    <h4>${webviewMessages.after()}</h4>${drawCells(after)}
    ${note === '' ? nothing : html`<p class="subtitle">${note}</p>`}
  </div>`;
}

function drawCells(cells: readonly DiagramCell[]): TemplateResult {
  return html`<ul>${cells.map(
    ({ label, state }) =>
      html`<li class="cell edge-${state.tone}" title=${`${state.label}. ${state.explanation}`}>${toneIcon(state.icon, state.tone)}<span>${label}</span></li>`,
  )}</ul>`;
}
