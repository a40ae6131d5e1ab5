import { html, nothing, type TemplateResult } from 'lit';
import { ref } from 'lit/directives/ref.js';
import type {
  ChangePreview,
  ConfirmationBlock,
  FactTone,
  PreviewFact,
} from '../src/contract/pages/changePreview.ts';
import './preview.css';

/** Renders the preview of a change, and the form that confirms it. The browser's dialogs use them too. */

const icons: Readonly<Record<FactTone, string>> = {
  loss: 'error',
  warning: 'warning',
  unchecked: 'question',
  good: 'check',
  neutral: 'info',
};

function icon(tone: FactTone): TemplateResult {
  return html`<span class="codicon codicon-${icons[tone]}" aria-hidden="true"></span>`;
}

/** Renders the headline, the facts and the collapsed details. */
export function renderPreview(
  { headline, facts, details, detailsLabel }: ChangePreview,
  isExpanded = false,
): TemplateResult {
  return html`<div class="preview">
    ${headline && html`<p class="preview-headline is-${headline.tone}">${icon(headline.tone)}<strong>${headline.text}</strong></p>`}
    ${facts.length === 0 ? nothing : html`<ul class="preview-facts">${facts.map(renderFact)}</ul>`}
    ${
      details.length === 0
        ? nothing
        : html`<details class="preview-details" ?open=${isExpanded}><summary>${detailsLabel}</summary><ul>${details.map((line) => html`<li>${line}</li>`)}</ul></details>`
    }
  </div>`;
}

function renderFact({ tone, label, value }: PreviewFact): TemplateResult {
  return html`<li class="is-${tone}">${label === '' ? nothing : html`<span class="preview-label">${label}</span>`}
    <span class="preview-value">${tone === 'neutral' ? nothing : icon(tone)}<span>${value}</span></span></li>`;
}

const focused = new WeakSet<Element>();

function focusOnce(element: Element | undefined): void {
  if (!(element instanceof HTMLElement) || focused.has(element)) return;
  focused.add(element);
  // The element is not in the document yet.
  queueMicrotask(() => element.focus());
}

/**
 * Renders a preview with its buttons. Without a name to type, Cancel has the focus, so that a stray Enter confirms
 * nothing.
 *
 * @param answer gets the typed text, or `null` if the user cancels.
 */
export function renderConfirmation(
  { preview, remarks, typed, button, cancel, isDestructive, isExpanded }: ConfirmationBlock,
  answer: (text: string | null) => void,
): TemplateResult {
  const showMismatch = (form: HTMLFormElement, isShown: boolean): void => {
    form.querySelector('input')?.setAttribute('aria-invalid', String(isShown));
    form.querySelector('[role="alert"]')?.replaceChildren(isShown ? (typed?.mismatch ?? '') : '');
  };
  const submit = (event: Event): void => {
    event.preventDefault();
    const form = (event.currentTarget as Element).closest('form');
    const text = form?.querySelector('input')?.value.trim() ?? '';
    if (typed === null || typed.accepted.includes(text)) answer(text);
    else if (form !== null) {
      showMismatch(form, true);
      form.querySelector('input')?.focus();
    }
  };
  const [before, name, after] = typed?.instruction ?? [];
  return html`<form class="confirmation" @submit=${submit}
    @input=${({ currentTarget }: Event) => showMismatch(currentTarget as HTMLFormElement, false)}
    @keydown=${({ key }: KeyboardEvent) => key === 'Escape' && answer(null)}>
    ${renderPreview(preview, isExpanded)}
    ${remarks.map((remark) => html`<p>${remark}</p>`)}
    ${
      typed &&
      html`<label><span>${before}<strong>${name}</strong>${after}</span>
        <input type="text" ${ref(focusOnce)} autocomplete="off" autocapitalize="none" autocorrect="off" spellcheck="false"></label>
        <p role="alert"></p>`
    }
    <div class="confirmation-buttons">
      <button type="button" ${typed === null ? ref(focusOnce) : nothing} @click=${() => answer(null)}>${cancel}</button>
      <button type="submit" @click=${submit} class=${isDestructive ? 'danger' : 'primary'}>${button}</button>
    </div>
  </form>`;
}
