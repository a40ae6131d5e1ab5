import { html, nothing, type TemplateResult } from 'lit';
import type { ActionButton, ActionMenu } from '../src/contract/pages/pageElements.ts';
import { isSupported, sendAction } from './host.ts';
import { moveFocus } from './moveFocus.ts';
import { webviewMessages } from './webviewMessages.ts';

/** Renders a button that opens a menu of actions. A disabled entry explains itself in its tooltip. */
export function renderMenu({
  label,
  isPrimary,
  isIconOnly,
  groups,
}: ActionMenu & { readonly isIconOnly?: boolean }): TemplateResult {
  const entries = groups
    .map((group) => group.filter(isSupported))
    .filter((group) => group.length > 0)
    .map((group, index) => html`${index === 0 ? nothing : html`<hr>`}${group.map(renderEntry)}`);
  return html`<span class="menu" @keydown=${handleKey} @focusout=${closeOnBlur}>
    <button type="button" class=${isPrimary === true ? 'primary' : ''} aria-haspopup="menu" aria-expanded="false"
      aria-label=${isIconOnly ? label : nothing} @click=${toggle}>${isIconOnly ? nothing : label}<span class="codicon codicon-${isIconOnly ? 'ellipsis' : 'chevron-down'}" aria-hidden="true"></span></button>
    <div role="menu" aria-label=${label} hidden>${entries}</div>
  </span>`;
}

function renderEntry({
  label,
  disabledReason = null,
  isDestructive,
  isChecked,
  action,
}: ActionButton): TemplateResult {
  const run = (event: Event): void => {
    if (disabledReason !== null) return;
    if (isChecked === undefined) setOpen(event, false);
    sendAction(action);
  };
  return html`<button type="button" role=${isChecked === undefined ? 'menuitem' : 'menuitemcheckbox'} aria-checked=${isChecked ?? nothing}
    tabindex="-1" class=${isDestructive === true ? 'danger' : ''}
    aria-disabled=${disabledReason !== null} title=${disabledReason ?? nothing}
    aria-label=${disabledReason === null ? nothing : webviewMessages.disabledButton({ label, reason: disabledReason })} @click=${run}>${
      isChecked === undefined ? nothing : html`<span class="codicon codicon-check" aria-hidden="true"></span>`
    }${label}</button>`;
}

function findMenuElements({ target }: Event): { button: HTMLElement; list: HTMLElement } | null {
  const [button, list] = (target instanceof Element ? target.closest('.menu')?.children : undefined) ?? [];
  return button instanceof HTMLElement && list instanceof HTMLElement ? { button, list } : null;
}

function setOpen(event: Event, isOpen: boolean, shouldMoveFocus = true): void {
  const parts = findMenuElements(event);
  if (parts === null) return;
  const { button, list } = parts;
  list.hidden = !isOpen;
  button.setAttribute('aria-expanded', String(isOpen));
  // The menu opens to the left, unless it would leave the page there.
  list.classList.toggle('from-start', button.getBoundingClientRect().right < list.offsetWidth);
  if (shouldMoveFocus) (isOpen ? list.querySelector('button') : button)?.focus();
}

function toggle(event: Event): void {
  setOpen(event, findMenuElements(event)?.list.hidden === true);
}

function closeOnBlur(event: FocusEvent): void {
  const { currentTarget, relatedTarget } = event;
  const isInside =
    currentTarget instanceof Node && relatedTarget instanceof Node && currentTarget.contains(relatedTarget);
  if (!isInside) setOpen(event, false, false);
}

function handleKey(event: KeyboardEvent): void {
  const list = findMenuElements(event)?.list;
  if (list === undefined) return;
  if (event.key === 'Escape') setOpen(event, false);
  else if (!list.hidden) moveFocus(event, list.querySelectorAll('button'), 'ArrowUp', 'ArrowDown');
  else if (event.key === 'ArrowDown') {
    event.preventDefault();
    setOpen(event, true);
  }
}
