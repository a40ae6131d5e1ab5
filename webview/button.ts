import { html, nothing, type TemplateResult } from 'lit';
import type { ActionButton } from '../src/contract/panels.ts';
import { act } from './host.ts';

/** Buttons in their order; several that are off for one reason say it once, after the last of them. */
export function drawButtons(buttons: readonly ActionButton[]): TemplateResult[] {
  return buttons.map((button, at) =>
    drawButton(button, button.isOffSaid === true || button.off === buttons[at + 1]?.off),
  );
}

/** A button; one that is off has its reason right beside it. @param isSaid whether the reason stands elsewhere. */
function drawButton(
  { label, off = null, isMain, isDanger, isExpanded, action }: ActionButton,
  isSaid: boolean,
): TemplateResult {
  return html`<span class="action" title=${off ?? nothing}><vscode-button class=${isDanger === true ? 'danger' : nothing} appearance=${isMain === true || isDanger === true ? 'primary' : 'secondary'} ?disabled=${off !== null}
    aria-expanded=${isExpanded ?? nothing} aria-label=${off === null ? label : `${label} off: ${off}`} @click=${({
      detail: clicks,
    }: MouseEvent) => {
      // A double click is one wish, and its second half may hit another button that has taken the place.
      if (off === null && clicks < 2) act(action);
    }}>${label}</vscode-button>${off === null || isSaid ? nothing : html`<span class="reason">${off}</span>`}</span>`;
}
