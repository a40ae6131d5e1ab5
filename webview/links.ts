import { html, nothing, type TemplateResult } from 'lit';

/**
 * Renders a link that runs an action. The click must not propagate, because VS Code would scroll to the top for the
 * "#" URL.
 */
export function actionLink(content: unknown, onClick: () => void, isTabStop = true): TemplateResult {
  return html`<a href="#" tabindex=${isTabStop ? nothing : -1} @click=${(event: Event) => handleClick(event, onClick)}>${content}</a>`;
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

function handleClick(event: Event, onClick: () => void): void {
  event.preventDefault();
  event.stopPropagation();
  onClick();
}
