import { html, nothing, type TemplateResult } from 'lit';
import { ref } from 'lit/directives/ref.js';
import { repeat } from 'lit/directives/repeat.js';
import type { FormSection } from '../../src/contract/pages/form.ts';
import type { Block, FormBlock } from '../../src/contract/pages/page.ts';
import { sendAction } from '../host.ts';
import { actionLink } from '../links.ts';
import { stateBadge } from '../stateBadge.ts';
import { fieldId, renderField } from './formField.ts';
import './form.css';

/** The last focus request that each form has handled. */
const handledFocus = new WeakMap<Element, number>();

/** Renders a form's fields, and its plan with the submit button. */
export function renderForm(form: FormBlock, renderBlock: (block: Block) => TemplateResult): TemplateResult {
  const { sections, isLocked, planTitle, planState, isPlanStale, links, subjects = [] } = form;
  const table =
    subjects.length === 0 ? nothing : html`<div class="form-subjects">${subjects.map(renderBlock)}</div>`;
  const drawing =
    form.illustration && html`<div class="form-illustration">${renderBlock(form.illustration)}</div>`;
  return html`<div class="form" ${ref((root) => focusRequestedField(root, form))} @keydown=${handleKey}>
    <fieldset class="form-fields" ?disabled=${isLocked}>${table}${repeat(sections, ({ title }) => title, renderSection)}${drawing}</fieldset>
    <section class="form-plan" aria-labelledby="form-plan-title">
      <header><h2 id="form-plan-title">${planTitle}</h2>${stateBadge(planState)}</header>
      <div class="form-plan-content ${isPlanStale ? 'stale' : ''}">${form.plan.map(renderBlock)}</div>
      <footer>${renderSubmit(form)}${links.map(({ label, action }) => actionLink(label, () => sendAction(action)))}</footer>
    </section>
  </div>`;
}

function renderSection({ title, fields }: FormSection): TemplateResult {
  const content = html`<div class="form-grid">${repeat(fields, ({ name }) => name, renderField)}</div>`;
  return html`<div class="form-section" role="group" aria-label=${title}><h2>${title}</h2>${content}</div>`;
}

/** The button stays focusable while it is unavailable, so that the focus can wait there for the plan. */
function renderSubmit({
  submit: { label, disabledReason = null, isDestructive, action },
}: FormBlock): TemplateResult {
  return html`<button type="button" class="form-submit ${isDestructive === true ? 'danger' : ''}"
    aria-disabled=${disabledReason !== null} title=${disabledReason ?? nothing}
    @click=${() => disabledReason === null && sendAction(action)}>${label}</button>`;
}

/** Enter in a field moves to the submit button, so that a habit from prompts cannot apply an unread plan. */
function handleKey(event: KeyboardEvent): void {
  const { key, target, currentTarget: form } = event;
  if (key !== 'Enter' || event.isComposing || !(form instanceof Element)) return;
  if (event.repeat && !(target instanceof HTMLTextAreaElement)) event.preventDefault();
  if (!(target instanceof HTMLInputElement) || target.type === 'search') return;
  event.preventDefault();
  form.querySelector<HTMLElement>('.form-submit')?.focus();
}

function focusRequestedField(root: Element | undefined, { focus }: FormBlock): void {
  if (root === undefined || focus === null || handledFocus.get(root) === focus.request) return;
  handledFocus.set(root, focus.request);
  // The fields are not in the document yet.
  queueMicrotask(() => {
    const field = document.getElementById(fieldId(focus.field));
    const control = field?.matches('fieldset') ? field.querySelector('input') : field;
    control?.focus();
    if (control instanceof HTMLInputElement && control.type === 'text') control.select();
  });
}
