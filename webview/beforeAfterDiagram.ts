import { html, type TemplateResult } from 'lit';
import type { DiagramBlock, DiagramCell, DiagramColumn } from '../src/contract/page.ts';
import { stateBadge, toneIcon } from './stateBadge.ts';
import { webviewMessages } from './webviewMessages.ts';

/** Renders each node's guests before and after a predicted event. Screen readers get an equivalent list instead. */
export function renderDiagram({ caption, columns }: DiagramBlock): TemplateResult {
  return html`<ul class="sr" aria-label=${caption}>${columns.map(
    ({ title, state }) => html`<li>${title}: ${state.label}</li>`,
  )}</ul>
    <div class="diagram" aria-hidden="true">${columns.map(renderColumn)}</div>`;
}

function renderColumn({ title, state, isOffline, before, after }: DiagramColumn): TemplateResult {
  return html`<div class=${isOffline ? 'offline-column' : ''}>
    <h3>${title}</h3>
    <p>${stateBadge(state)}</p>
    <h4>${webviewMessages.before()}</h4>${renderCells(before)}
    <h4>${webviewMessages.after()}</h4>${renderCells(after)}
  </div>`;
}

function renderCells(cells: readonly DiagramCell[]): TemplateResult {
  return html`<ul>${cells.map(
    ({ label, state }) =>
      html`<li class="cell edge-${state.tone}" title=${`${state.label}. ${state.explanation}`}>${toneIcon(state.icon, state.tone)}<span>${label}</span></li>`,
  )}</ul>`;
}
