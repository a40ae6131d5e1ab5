import { html, type TemplateResult } from 'lit';
import type { GridRow, RowButton } from '../../src/contract/pages/page.ts';
import { onMenuButtonClick } from '../contextMenu.ts';
import { sendAction } from '../host.ts';
import { webviewMessages } from '../webviewMessages.ts';

/** Renders the last cell of a grid's row. Its buttons are no tab stops, because the grid has keys for them. */
export function rowButtonsCell({ label, buttons }: GridRow): TemplateResult {
  const menu = webviewMessages.rowMenu({ row: label });
  return html`<td class="row-buttons" @dblclick=${(event: Event) => event.stopPropagation()}>${buttons.map((button) => iconButton(button, label))}<button
    type="button" class="codicon codicon-ellipsis" tabindex="-1" aria-haspopup="menu" aria-label=${menu} @click=${onMenuButtonClick}></button></td>`;
}

function iconButton({ label, icon, action, disabledReason = null }: RowButton, row: string): TemplateResult {
  const title =
    disabledReason === null ? label : webviewMessages.disabledButton({ label, reason: disabledReason });
  const run = (event: MouseEvent): void => {
    event.stopPropagation();
    if (disabledReason === null && event.detail < 2) sendAction(action);
  };
  return html`<button type="button" class="codicon codicon-${icon}" tabindex="-1" title=${title}
    aria-label=${webviewMessages.rowButton({ row, label: title })} aria-disabled=${disabledReason !== null} @click=${run}></button>`;
}
