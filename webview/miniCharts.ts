import { html, svg, type TemplateResult } from 'lit';
import type { StatusMarker } from '../src/contract/page.ts';
import type { Tone } from '../src/contract/stateView.ts';
import { sendAction } from './host.ts';

/** Renders inline usage meters, sparklines and status markers. */

const widthPx = 44;
const sparklineHeightPx = 16;

/** Renders a usage bar. The text next to it must state the value. */
export function meter(ratio: number, tone: Tone = 'busy'): TemplateResult {
  const filled = `${Math.round(Math.min(1, Math.max(0, ratio)) * 100)}%`;
  // The content security policy forbids style attributes, but allows setting the property.
  return html`<span class="mini meter tone-${tone}" aria-hidden="true" .style=${`--filled:${filled}`}></span>`;
}

/** Renders values from 0 to 1 as a line, with a gap for each `null`. */
export function sparkline(values: readonly (number | null)[]): TemplateResult {
  const stepPx = widthPx / Math.max(1, values.length - 1);
  const path = values.map((value, index) => {
    if (value === null) return '';
    const y = (1 - Math.min(1, Math.max(0, value))) * (sparklineHeightPx - 2) + 1;
    return `${values[index - 1] == null ? 'M' : 'L'}${(index * stepPx).toFixed(1)} ${y.toFixed(1)}h0`;
  });
  return html`<svg class="mini sparkline tone-busy" width=${widthPx} height=${sparklineHeightPx} aria-hidden="true">
    ${svg`<rect class="track" width=${widthPx} height=${sparklineHeightPx} /><path d=${path.join('')} />`}
  </svg>`;
}

/**
 * Renders one square per object. Each tone has its own shape and fill, so tones are distinguishable without color.
 */
export function statusMarkers(list: readonly StatusMarker[], label: string): TemplateResult {
  return html`<span class="squares" role="img" aria-label=${label}>${list.map(
    ({ tone, hint, action }) =>
      html`<span class="square tone-${tone}" title=${hint} @click=${() => action !== undefined && sendAction(action)}></span>`,
  )}</span>`;
}
