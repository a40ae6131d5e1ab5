import { html, nothing, type TemplateResult } from 'lit';
import { repeat } from 'lit/directives/repeat.js';
import { joinSentences } from '../src/base/text.ts';
import { editorTabInput } from '../src/contract/pages/navigationInputs.ts';
import type { PageHead, Span } from '../src/contract/pages/page.ts';
import type { Tone } from '../src/contract/stateView.ts';
import { renderButtons } from './button.ts';
import { onMenuButtonClick } from './contextMenu.ts';
import { renderChoices, renderFilter } from './controls.ts';
import { sendAction } from './host.ts';
import { actionLink } from './links.ts';
import { renderMenu } from './menuButton.ts';
import { moveFocus } from './moveFocus.ts';
import { renderLine } from './richText.ts';
import { rowContext } from './rowContext.ts';
import { toneIcon } from './stateBadge.ts';
import { webviewMessages } from './webviewMessages.ts';

/** Renders the frame that all pages share: breadcrumb, title with state, and actions. */
export function renderTitleBar(head: PageHead): TemplateResult {
  const { title, subtitle, state, choices = [], navigation = [], filter, buttons, menus = [] } = head;
  const badges = head.banners.flatMap(({ badge, summary, reason }): Span[] =>
    badge === undefined ? [] : [{ badge, tone: 'busy', hint: joinSentences(summary, reason) }],
  );
  const dropdowns = renderDropdowns(head);
  // A breadcrumb that only leads to a main page would repeat the navigation.
  const hasBreadcrumb =
    head.breadcrumb?.some(({ label }) => !navigation.some((link) => link.label === label)) === true;
  // Dropdowns share the title's line only if the actions still fit.
  const dropdownPosition = hasBreadcrumb ? 'above' : dropdowns.length > 2 ? 'below' : 'beside';
  // Keyed from the end, so that an open More menu keeps its entries when a menu appears before it.
  const keyedMenus = repeat(menus, (_menu, index) => menus.length - index, renderMenu);
  return html`<header class="page-head">
    ${hasBreadcrumb ? html`<div class="head-row">${renderBreadcrumb(head)}</div>` : nothing}
    <h1>${title}</h1>
    ${subtitle === '' ? nothing : html`<span class="subtitle">${subtitle}</span>`}
    <span class="head-state">${renderLine(state)}${renderLine(badges)}</span>
    <span class="spacer"></span>
    ${dropdownPosition === 'beside' ? dropdowns : nothing}
    ${filter === undefined ? nothing : renderFilter(filter)}
    <span class="head-actions">${renderButtons(buttons)}${keyedMenus}${renderRecordMenu(head)}</span>
    ${dropdownPosition === 'below' ? html`<div class="head-row">${dropdowns}</div>` : nothing}
    ${choices.filter(({ control }) => control === 'single' || control === 'multiple').map(renderChoices)}
  </header>`;
}

function renderRecordMenu({ record, menuTags, recordMenuLabel }: PageHead): TemplateResult | typeof nothing {
  if (record === undefined || recordMenuLabel === undefined) return nothing;
  const isGuest = record.startsWith('guest:');
  const context = rowContext(record, {
    hasGuest: isGuest,
    hasNode: isGuest,
    menuTags,
    hideDefaultItems: true,
  });
  return html`<span class="menu"><button type="button" aria-haspopup="menu" data-vscode-context=${context}
    @click=${onMenuButtonClick}>${recordMenuLabel}<span class="codicon codicon-chevron-down" aria-hidden="true"></span></button></span>`;
}

function renderDropdowns({ choices = [] }: PageHead): TemplateResult[] {
  return choices
    .filter(({ control, isRedundant }) => !isRedundant && (control === 'list' || control === 'date'))
    .map(renderChoices);
}

function renderBreadcrumb(head: PageHead): TemplateResult {
  const links = head.breadcrumb?.map(({ label, action }) => html`<li>${actionLink(label, action)}</li>`);
  return html`<nav class="breadcrumb" aria-label=${webviewMessages.breadcrumb()}><ol>${links}<li aria-current="page">${head.title}</li></ol></nav>${renderDropdowns(head)}`;
}

/** Renders the links to the main pages as one tab stop. The arrow keys move the focus. */
export function renderNavigation(head: PageHead): TemplateResult | typeof nothing {
  const { navigation = [], editorTab } = head;
  if (navigation.length === 0) return nothing;
  const handleKey = (event: KeyboardEvent): void =>
    moveFocus(
      event,
      document.querySelectorAll<HTMLElement>('.page-nav button:enabled'),
      'ArrowLeft',
      'ArrowRight',
    );
  const control = (value: string) => () => sendAction({ kind: 'input', name: editorTabInput, value });
  const back =
    editorTab &&
    html`<button type="button" class="tab-control" tabindex="-1" ?disabled=${!editorTab.canGoBack} @click=${control('back')}><span class="codicon codicon-arrow-left" aria-hidden="true"></span>${webviewMessages.back()}</button>`;
  const keep =
    editorTab &&
    html`<button type="button" class="tab-control" tabindex="-1" aria-pressed=${editorTab.isKept} title=${webviewMessages.keepOpenHint()} @click=${control(editorTab.isKept ? 'reuse' : 'keep')}><span class="codicon codicon-${editorTab.isKept ? 'pinned' : 'pin'}" aria-hidden="true"></span>${webviewMessages.keepOpen()}</button>`;
  return html`<nav class="page-nav" aria-label=${webviewMessages.navigation()} @keydown=${handleKey}>${back}${navigation.map(
    ({ label, action, isCurrent }, index) =>
      html`<button type="button" aria-current=${isCurrent ? 'page' : 'false'} tabindex=${index === 0 ? 0 : -1} @click=${() => sendAction(action)}>${label}</button>`,
  )}${keep}</nav>`;
}

/** Renders a page's tabs. The arrow keys move the focus, and Enter or Space selects. */
export function renderTabs({ tabs }: PageHead): TemplateResult | typeof nothing {
  if (tabs === undefined) return nothing;
  const handleKey = (event: KeyboardEvent): void =>
    moveFocus(event, document.querySelectorAll<HTMLElement>('[role="tab"]'), 'ArrowLeft', 'ArrowRight');
  return html`<div class="page-tabs" role="tablist" @keydown=${handleKey}>${tabs.options.map(
    ({ value, label, isSelected, tone }) =>
      html`<button type="button" role="tab" aria-selected=${isSelected} aria-controls="blocks" tabindex=${isSelected ? 0 : -1}
        @click=${() => sendAction({ kind: 'input', name: tabs.name, value })}>${label}${tone === undefined ? nothing : problemIcon(tone)}</button>`,
  )}</div>`;
}

let revealedTabs = '';

/** Scrolls the selected tab into view when the tabs change, because a phone shows them in one row. */
export function revealSelectedTab(): void {
  const tab = document.querySelector<HTMLElement>('.page-tabs [aria-selected="true"]');
  const row = tab?.parentElement;
  const tabs = `${row?.textContent} ${tab?.textContent}`;
  if (tabs === revealedTabs) return;
  revealedTabs = tabs;
  if (tab !== null && row != null) row.scrollLeft = tab.offsetLeft - (row.clientWidth - tab.offsetWidth) / 2;
}

function problemIcon(tone: Tone): TemplateResult {
  const [icon, label] =
    tone === 'fail' ? ['error', webviewMessages.hasCritical()] : ['warning', webviewMessages.hasWarning()];
  return html`<span class="state" role="img" aria-label=${label} title=${label}>${toneIcon(icon, tone)}</span>`;
}
