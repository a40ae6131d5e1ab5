import { html, type TemplateResult } from 'lit';
import type { SharesBlock, StatusMarker } from '../src/contract/pages/page.ts';
import type { Tone } from '../src/contract/stateView.ts';
import { sendAction } from './host.ts';

/** Renders inline usage meters and status markers. */

/** Renders a usage bar. The text next to it must state the value. */
export function meter(ratio: number, tone: Tone = 'busy'): TemplateResult {
  const filled = `${Math.round(Math.min(1, Math.max(0, ratio)) * 100)}%`;
  // The content security policy forbids style attributes, but allows setting the property.
  return html`<span class="mini meter tone-${tone}" aria-hidden="true" .style=${`--filled:${filled}`}></span>`;
}

/** Renders a bar of shares. It is hidden from screen readers. */
export function renderShares({ shares }: SharesBlock): TemplateResult {
  return html`<div class="shares" aria-hidden="true">${shares.map(
    ({ label, ratio, hint, fill }) =>
      html`<div class="share-${fill}" title=${hint} .style=${`flex-grow:${ratio * 100}`}><span>${label}</span></div>`,
  )}</div>`;
}

/**
 * Renders one square per object. Each tone has its own shape and fill, so tones are distinguishable without color.
 */
export function statusMarkers(
  list: readonly StatusMarker[],
  label: string,
  { isStrip = false, isLarge = false }: { readonly isStrip?: boolean; readonly isLarge?: boolean } = {},
): TemplateResult {
  return html`<span class=${isStrip ? 'day-strip' : isLarge ? 'squares large' : 'squares'} role="img" aria-label=${label}>${list.map(
    ({ tone, hint, action }) =>
      html`<span class="${isStrip ? 'day' : 'square'} tone-${tone}" title=${hint} @click=${() => action !== undefined && sendAction(action)}></span>`,
  )}</span>`;
}
