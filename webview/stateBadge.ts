import { html, type TemplateResult } from 'lit';
import type { StateView, Tone } from '../src/contract/stateView.ts';
import { defaultTimedText } from '../src/contract/timedText.ts';
import { age, withAge } from './timers.ts';

/** Renders a state as an icon and a label. */

/** Renders an icon in a tone's color. It is hidden from screen readers, because the label says the same. */
export function toneIcon(icon: string, tone: Tone): TemplateResult {
  return html`<span class="codicon codicon-${icon} tone-${tone}" aria-hidden="true"></span>`;
}

/** Renders a state's icon and label, with its age updated every second. */
export function stateBadge(state: StateView): TemplateResult {
  return html`<span class="state" title=${state.explanation}>${toneIcon(state.icon, state.tone)}<span>${
    state.sinceMs === null
      ? state.label
      : withAge(state.timedLabel ?? defaultTimedText(state.label), age(state.sinceMs))
  }</span></span>`;
}
