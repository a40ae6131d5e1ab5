import { html, type TemplateResult } from 'lit';

/** Renders an `h2`, `h3` or `h4`. The class `sr` makes it visible only to screen readers. */
export function heading(level: number, title: unknown, className = ''): TemplateResult {
  if (level === 2) return html`<h2 class=${className}>${title}</h2>`;
  return level === 3
    ? html`<h3 class=${className}>${title}</h3>`
    : html`<h4 class=${className}>${title}</h4>`;
}
