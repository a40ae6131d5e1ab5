import { html, nothing, type TemplateResult } from 'lit';
import { repeat } from 'lit/directives/repeat.js';
import type { MapBlock, MapGuest, MapMemory, MapNode, MapOthers } from '../src/contract/pages/clusterMap.ts';
import type { PageAction } from '../src/contract/pages/pageElements.ts';
import { addressOf, sendAction } from './host.ts';
import { actionLink, followLink } from './links.ts';
import { moveFocus } from './moveFocus.ts';
import { rowContext } from './rowContext.ts';
import { stateBadge, toneIcon } from './stateBadge.ts';
import { webviewMessages } from './webviewMessages.ts';

/** Renders the cluster map as one tab stop. The arrow keys move between its nodes and within one. */
export function renderMap({ caption, predictionLabel, isCompact, nodes }: MapBlock): TemplateResult {
  const style = `${predictionLabel === null ? '' : 'prediction'} ${isCompact ? 'crowded' : ''}`;
  return html`<div class="map ${style}" role="group" aria-label=${caption} aria-description=${webviewMessages.mapKeys()} @keydown=${handleKey}>
    ${predictionLabel === null ? nothing : html`<p class="map-label">${toneIcon('telescope', 'busy')}${predictionLabel}</p>`}
    <ul class="map-nodes">${repeat(nodes, ({ id }) => id, renderNode)}</ul>
  </div>`;
}

function handleKey(event: KeyboardEvent): void {
  const card = event.target instanceof Element ? event.target.closest('.map-node') : null;
  if (card === null) return;
  if (event.key !== 'ArrowLeft' && event.key !== 'ArrowRight') {
    moveFocus(event, card.querySelectorAll<HTMLElement>('a, button'), 'ArrowUp', 'ArrowDown');
    return;
  }
  event.preventDefault();
  const neighbor = event.key === 'ArrowLeft' ? card.previousElementSibling : card.nextElementSibling;
  neighbor?.querySelector('a')?.focus();
}

function renderNode(node: MapNode, index: number): TemplateResult {
  const { id, name, menuTags, state, isPredicted, memory, button, guests, others } = node;
  const isPlain = state.tone === 'neutral' || state.tone === 'ok';
  return html`<li class="map-node ${isPlain ? '' : `edge-${state.tone}`} ${isPredicted ? 'predicted' : 'actual'}" data-vscode-context=${rowContext(id, { menuTags, hideDefaultItems: true })}>
    <div class="map-title">
      <strong>${isPlain ? html`<span class="state" role="img" aria-label=${state.label} title=${state.label}>${toneIcon(state.icon, state.tone)}</span>` : nothing}${actionLink(name, { kind: 'open', id }, index === 0)}</strong>
      ${button === null ? nothing : html`<button type="button" tabindex="-1" @click=${() => sendAction(button.action)}>${button.label}<span class="sr"> (${name})</span></button>`}
    </div>
    ${isPlain ? nothing : html`<p class="map-state">${stateBadge(state)}</p>`}
    ${memory === null ? nothing : renderMemory(memory)}
    ${guests.length === 0 ? nothing : html`<ul class="map-guests">${repeat(guests, (guest) => `${guest.role} ${guest.id}`, renderGuest)}</ul>`}
    ${others === null ? nothing : renderOthers(others)}
  </li>`;
}

function renderMemory({ text, hint, usedRatio, addedRatio, tone }: MapMemory): TemplateResult {
  const width = (ratio: number): string => `width:${Math.min(1, ratio) * 100}%`;
  // The content security policy forbids style attributes, but allows setting the property.
  return html`<div class="map-memory ${tone === null ? '' : `edge-${tone}`}" title=${hint}>
    <span>${tone === null ? nothing : toneIcon('warning', tone)}${text}</span>
    <span class="map-bar ${usedRatio === null ? 'unknown' : ''}" aria-hidden="true"><span class=${addedRatio > 0 ? 'before' : 'used'} .style=${width(usedRatio ?? 0)}></span><span class="added" .style=${width(addedRatio)}></span></span>
  </div>`;
}

function renderGuest({ id, menuTags, name, note, description, icon, tone, role }: MapGuest): TemplateResult {
  const style = `map-guest ${role} edge-${tone}`;
  const content = html`${toneIcon(icon, tone)}<span class="map-name">${name}</span> <span class="map-note">${note}</span>`;
  if (id === null) return html`<li><span class=${style} title=${description}>${content}</span></li>`;
  const action: PageAction = { kind: 'open', id };
  return html`<li data-vscode-context=${rowContext(id, { menuTags, hasGuest: true, hasNode: true, hideDefaultItems: true })}><a class=${style} href=${addressOf(action) ?? '#'} tabindex="-1" title=${description} @click=${followLink(action)}>${content}</a></li>`;
}

function renderOthers({ label, action, markers }: MapOthers): TemplateResult {
  return html`<p class="map-others"><span class="squares" aria-hidden="true">${markers.map(
    ({ tone, hint }) => html`<span class="square tone-${tone}" title=${hint}></span>`,
  )}</span>${actionLink(label, action, false)}</p>`;
}
