import { html, nothing, type TemplateResult } from 'lit';
import { onMenuButtonClick } from '../contextMenu.ts';
import { webviewMessages } from '../webviewMessages.ts';

const touchScreen = matchMedia('(hover: none)');

/** Renders a button for the context menu of a record's row on touch screens, because iOS opens none for a long press. */
export function rowMenuButton(recordId: string | null, label: string): TemplateResult | typeof nothing {
  if (!touchScreen.matches || !/^(cluster|node|guest|ha|storage):/.test(recordId ?? '')) return nothing;
  return html`<button type="button" class="row-menu" tabindex="-1" aria-label=${webviewMessages.rowMenu({ row: label })}
    @click=${onMenuButtonClick}><span class="codicon codicon-kebab-vertical" aria-hidden="true"></span></button>`;
}
