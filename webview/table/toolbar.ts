import { html, nothing, type TemplateResult } from 'lit';
import type { ToolbarBlock } from '../../src/contract/pages/page.ts';
import { renderButtons } from '../button.ts';
import { renderFilter } from '../controls.ts';
import { sendAction } from '../host.ts';
import { renderMenu } from '../menuButton.ts';
import { renderLine } from '../richText.ts';
import { toneIcon } from '../stateBadge.ts';
import { webviewMessages } from '../webviewMessages.ts';

/** Renders the presets, the filter and the actions above a grid. */
export function renderToolbar(toolbar: ToolbarBlock): TemplateResult {
  const { presets, filter, status, links, buttons, menus, tableButtons, only } = toolbar;
  const presetLine = html`<div class="toolbar">
      <span class="presets" role="group" aria-label=${webviewMessages.rowsToShow()}>${presets.map(
        ({ label, hint, isSelected, isAlert, action }) =>
          html`<button type="button" title=${hint} aria-pressed=${isSelected} @click=${() => sendAction(action)}>${isAlert === true ? toneIcon('error', 'fail') : nothing}${label}</button>`,
      )}</span>
      ${renderFilter(filter)}
    </div>`;
  const actionLine = html`<div class="toolbar">
      <span class="head-actions">${renderButtons(buttons)}${menus.map(renderMenu)}</span>
      <span class="head-actions">${renderButtons(tableButtons)}</span>
      <span class="toolbar-status"><span role="status">${status}</span>${renderLine(links)}</span>
    </div>`;
  return html`${only === 'actions' ? nothing : presetLine}${only === 'presets' ? nothing : actionLine}`;
}
