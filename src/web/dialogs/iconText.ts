import { html, type TemplateResult } from 'lit';

/** Renders a decorative codicon. */
export function icon(name: string): TemplateResult {
  return html`<span class="codicon codicon-${name}" aria-hidden="true"></span>`;
}

const iconPattern = /(?<!\\)\$\(([a-z0-9-]+)(?:~spin)?\)/;

/** Renders a text in which `$(name)` stands for an icon. Everything else stays text. */
export function iconText(text: string): unknown[] {
  return text
    .split(iconPattern)
    .map((part, index) => (index % 2 === 1 ? icon(part) : part.replaceAll('\\$(', '$(')));
}

/** Returns the words of such a text, without its icons. */
export function withoutIcons(text: string): string {
  return iconText(text)
    .filter((part) => typeof part === 'string')
    .join('');
}
