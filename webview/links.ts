import { html, nothing, type TemplateResult } from 'lit';
import { editorTabInput } from '../src/contract/pages/navigationInputs.ts';
import type { PageAction } from '../src/contract/pages/pageElements.ts';
import { addressOf, sendAction } from './host.ts';

/** Renders a link that runs an action, or a function of the page. It has a real URL if the host has one for the action. */
export function actionLink(
  content: unknown,
  target: PageAction | (() => void),
  isTabStop = true,
): TemplateResult {
  const isLocal = typeof target === 'function';
  const onClick = isLocal ? (event: Event) => handleClick(event, target) : followLink(target);
  const isRecord = !isLocal && target.kind === 'open' && target.tab === undefined;
  return html`<a class=${isRecord ? 'record' : nothing} href=${(isLocal ? null : addressOf(target)) ?? '#'} tabindex=${isTabStop ? nothing : -1} @click=${onClick}>${content}</a>`;
}

/** Returns the click handler of a link. */
export function followLink(action: PageAction): (event: MouseEvent) => void {
  return (event) => {
    if (event.ctrlKey || event.metaKey) sendAction({ kind: 'input', name: editorTabInput, value: 'keep' });
    if (opensElsewhere(event, action)) event.stopPropagation();
    else handleClick(event, () => sendAction(action));
  };
}

/** Whether the browser handles a click itself, by opening the link's URL in a new tab or window. */
export function opensElsewhere({ ctrlKey, metaKey, shiftKey }: MouseEvent, action: PageAction): boolean {
  return (ctrlKey || metaKey || shiftKey) && addressOf(action) !== null;
}

/**
 * Renders a link that lets keyboard users skip the page header. It sets the focus explicitly, because VS Code scrolls
 * to an anchor without focusing it.
 */
export function skipLink(targetId: string, text: string): TemplateResult {
  const skip = (): void => {
    const target = document.getElementById(targetId);
    const row = target?.querySelector<HTMLElement>('tr[tabindex="0"]');
    (row ?? target?.querySelector<HTMLElement>('summary, a, button') ?? target)?.focus();
  };
  return html`<a class="skip" href=${`#${targetId}`} @click=${(event: Event) => handleClick(event, skip)}>${text}</a>`;
}

/** The click must not propagate, because VS Code would scroll to the top for the "#" URL. */
function handleClick(event: Event, onClick: () => void): void {
  event.preventDefault();
  event.stopPropagation();
  onClick();
}
