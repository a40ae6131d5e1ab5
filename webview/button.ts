import { html, nothing, type TemplateResult } from 'lit';
import type { ActionButton } from '../src/contract/pages/pageElements.ts';
import { isSupported, sendAction } from './host.ts';
import { webviewMessages } from './webviewMessages.ts';

/**
 * Renders a row of buttons. Adjacent buttons that are disabled for the same reason show it once, after the last of
 * them.
 */
export function renderButtons(buttons: readonly ActionButton[]): TemplateResult[] {
  return buttons
    .filter(isSupported)
    .map((button, index, shown) =>
      renderButton(
        button,
        button.isReasonShownElsewhere === true || button.disabledReason === shown[index + 1]?.disabledReason,
      ),
    );
}

/** Renders a button, followed by the reason if it is disabled. */
function renderButton(
  { label, disabledReason = null, isPrimary, isDestructive, isExpanded, action }: ActionButton,
  isReasonShownElsewhere: boolean,
): TemplateResult {
  const isHighlighted = (isPrimary === true || isDestructive === true) && disabledReason === null;
  return html`<span class="action" title=${disabledReason ?? nothing}><vscode-button class=${isDestructive === true ? 'danger' : nothing} appearance=${isHighlighted ? 'primary' : 'secondary'} ?disabled=${disabledReason !== null}
    aria-expanded=${isExpanded ?? nothing} aria-label=${disabledReason === null ? label : webviewMessages.disabledButton({ label, reason: disabledReason })} @click=${({
      detail: clicks,
    }: MouseEvent) => {
      // Ignore the second click of a double click. It could hit another button that has moved into this position.
      if (disabledReason === null && clicks < 2) sendAction(action);
    }}>${label}</vscode-button>${disabledReason === null || isReasonShownElsewhere ? nothing : html`<span class="reason">${disabledReason}</span>`}</span>`;
}
