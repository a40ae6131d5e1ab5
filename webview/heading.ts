import { html, type TemplateResult } from 'lit';

/** Renders an `h2`, `h3` or `h4`. */
export function heading(level: number, title: unknown): TemplateResult {
  if (level === 2) return html`<h2>${title}</h2>`;
  return level === 3 ? html`<h3>${title}</h3>` : html`<h4>${title}</h4>`;
}
