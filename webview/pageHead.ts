import { html, nothing, type TemplateResult } from 'lit';
import type { PageHead } from '../src/contract/page.ts';
import { renderButtons } from './button.ts';
import { renderChoices, renderFilter } from './controls.ts';
import { sendAction } from './host.ts';
import { renderLine } from './line.ts';
import { actionLink } from './links.ts';
import { renderMenu } from './menuButton.ts';
import { moveFocus } from './moveFocus.ts';
import { webviewMessages } from './webviewMessages.ts';

/** Renders the frame that all pages share: breadcrumb, title with state, and actions. */
export function renderTitleBar(head: PageHead): TemplateResult {
  const { breadcrumb = [], title, subtitle, state, choices = [], filter, buttons, menus = [] } = head;
  const links = breadcrumb.map(
    ({ label, action }) => html`<li>${actionLink(label, () => sendAction(action))}</li>`,
  );
  return html`<header class="page-head">
    ${links.length === 0 ? nothing : html`<nav aria-label=${webviewMessages.breadcrumb()}><ol>${links}</ol></nav>`}
    <h1>${title}</h1>
    ${subtitle === '' ? nothing : html`<span class="subtitle">${subtitle}</span>`}
    <span>${renderLine(state)}</span>
    ${choices.map(renderChoices)}
    <span class="spacer"></span>
    ${filter === undefined ? nothing : renderFilter(filter)}
    <span class="head-actions">${renderButtons(buttons)}${menus.map(renderMenu)}</span>
  </header>`;
}

/** Renders a page's tabs. The arrow keys move the focus, and Enter or Space selects. */
export function renderTabs({ tabs }: PageHead): TemplateResult | typeof nothing {
  if (tabs === undefined) return nothing;
  const handleKey = (event: KeyboardEvent): void =>
    moveFocus(event, document.querySelectorAll<HTMLElement>('[role="tab"]'), 'ArrowLeft', 'ArrowRight');
  return html`<div class="page-tabs" role="tablist" @keydown=${handleKey}>${tabs.options.map(
    ({ value, label, isSelected }) =>
      html`<button type="button" role="tab" aria-selected=${isSelected} aria-controls="blocks" tabindex=${isSelected ? 0 : -1}
        @click=${() => sendAction({ kind: 'input', name: tabs.name, value })}>${label}</button>`,
  )}</div>`;
}
