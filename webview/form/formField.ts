import { html, nothing, type TemplateResult } from 'lit';
import { live } from 'lit/directives/live.js';
import { ref } from 'lit/directives/ref.js';
import { repeat } from 'lit/directives/repeat.js';
import { groupBy } from '../../src/base/groupBy.ts';
import { maxFieldLength } from '../../src/contract/pages/fieldLength.ts';
import {
  type FormField,
  type FormOption,
  fieldInputPrefix,
  noticeIcons,
} from '../../src/contract/pages/form.ts';
import { sendAction } from '../host.ts';
import { actionLink } from '../links.ts';
import { toneIcon } from '../stateBadge.ts';
import { webviewMessages } from '../webviewMessages.ts';

/** A checklist with more options gets a filter. */
const maxUnfilteredOptions = 12;

/** The controls that the user is typing in. Updates do not change their text, because they lag behind the typing. */
const editing = new WeakSet<EventTarget>();

/** Returns the ID of a field's control. */
export function fieldId(name: string): string {
  return `field-${name}`;
}

/** Renders a field with its label, and its hint or its warnings. */
export function renderField(field: FormField): TemplateResult {
  const { name, label, control, width, notices } = field;
  const id = fieldId(name);
  const tone = (['fail', 'warn'] as const).find((candidate) =>
    notices.some((notice) => notice.tone === candidate),
  );
  const style = `form-field field-${control} field-${width} ${tone === undefined ? '' : `has-notice edge-${tone}`}`;
  if (control === 'radio' || control === 'checklist')
    return html`<fieldset class=${style} id=${id} aria-describedby=${`${id}-notes`}><legend>${label}</legend>${renderOptions(field)}${renderNotes(field)}</fieldset>`;
  if (control === 'checkbox')
    return html`<div class=${style}><label><input type="checkbox" id=${id} aria-describedby=${`${id}-notes`}
      .checked=${live(field.value === 'true')} @change=${(event: Event) => send(name, String(isChecked(event)))}>${label}</label>${renderNotes(field)}</div>`;
  const unit = field.unit === undefined ? nothing : html`<span class="sr"> (${field.unit})</span>`;
  return html`<div class=${style}><label for=${id}>${label}${unit}</label>
    ${control === 'select' ? renderSelect(field) : renderText(field, tone === 'fail')}${renderNotes(field)}</div>`;
}

function send(name: string, value: string): void {
  sendAction({ kind: 'input', name: fieldInputPrefix + name, value });
}

function isChecked({ target }: Event): boolean {
  return target instanceof HTMLInputElement && target.checked;
}

function renderNotes({ name, hint, link, notices }: FormField): TemplateResult {
  return html`<div class="field-notes" id=${`${fieldId(name)}-notes`}>${notices.map(
    ({ tone, text }) =>
      html`<p class="field-notice">${toneIcon(noticeIcons[tone], tone)}<span>${text}</span></p>`,
  )}${notices.length === 0 ? hint : nothing}${link && html` ${actionLink(link.label, () => sendAction(link.action))}`}</div>`;
}

function renderText(
  { name, control, value, unit, placeholder }: FormField,
  isInvalid: boolean,
): TemplateResult {
  const id = fieldId(name);
  const isTextControl = (target: unknown) =>
    target instanceof HTMLInputElement || target instanceof HTMLTextAreaElement;
  const update = (element: Element | undefined): void => {
    if (isTextControl(element) && !editing.has(element) && element.value !== value) element.value = value;
  };
  const onInput = ({ target }: Event): void => {
    if (!isTextControl(target)) return;
    editing.add(target);
    send(name, target.value);
  };
  const onBlur = ({ target }: Event): void => void (target !== null && editing.delete(target));
  if (control === 'lines')
    return html`<textarea id=${id} rows=${value.length > 80 ? 5 : 2} maxlength=${maxFieldLength} spellcheck="false" placeholder=${placeholder ?? nothing}
      aria-invalid=${isInvalid} aria-describedby=${`${id}-notes`} ${ref(update)} @input=${onInput} @blur=${onBlur}></textarea>`;
  // A value such as "512 MiB" has its own unit.
  const suffix =
    unit === undefined || /[a-z]/i.test(value)
      ? nothing
      : html`<span class="field-unit" aria-hidden="true">${unit}</span>`;
  return html`<div class="field-input"><input id=${id} type=${control} maxlength=${maxFieldLength} spellcheck="false" autocapitalize="off"
    autocomplete=${control === 'password' ? 'new-password' : 'off'} placeholder=${placeholder ?? nothing} aria-invalid=${isInvalid}
    aria-describedby=${`${id}-notes`} ${ref(update)} @input=${onInput} @blur=${onBlur}>${suffix}</div>`;
}

function renderSelect({ name, value, options = [] }: FormField): TemplateResult {
  const id = fieldId(name);
  const renderItems = (items: readonly FormOption[]) =>
    repeat(
      items,
      (item) => item.value,
      (item) =>
        html`<option value=${item.value} .selected=${live(item.value === value)}>${item.label}</option>`,
    );
  return html`<select id=${id} aria-describedby=${`${id}-notes`} @change=${({ target }: Event) => {
    if (target instanceof HTMLSelectElement) send(name, target.value);
  }}>${[...groupBy(options, ({ group = '' }) => group)].map(([group, items]) =>
    group === '' ? renderItems(items) : html`<optgroup label=${group}>${renderItems(items)}</optgroup>`,
  )}</select>`;
}

function renderOptions({ name, label, control, value, options = [] }: FormField): TemplateResult {
  const isRadio = control === 'radio';
  const selected = new Set(value.split(' '));
  const filter =
    options.length <= maxUnfilteredOptions
      ? nothing
      : html`<input type="search" aria-label=${webviewMessages.filterList({ list: label })} placeholder=${webviewMessages.filterList({ list: label })} @input=${filterOptions}>`;
  return html`${filter}<div class="field-options">${repeat(
    options,
    (option) => option.value,
    (
      option,
    ) => html`<label><input type=${isRadio ? 'radio' : 'checkbox'} name=${name} .checked=${live(selected.has(option.value))}
      @change=${(event: Event) => send(name, (isRadio ? '' : isChecked(event) ? '+' : '-') + option.value)}>
      <span>${option.label} <span class="subtitle">${option.detail}</span></span></label>`,
  )}</div>`;
}

function filterOptions({ target }: Event): void {
  if (!(target instanceof HTMLInputElement)) return;
  const text = target.value.trim().toLowerCase();
  for (const option of target.parentElement?.querySelectorAll<HTMLElement>('.field-options > label') ?? [])
    option.hidden = !option.textContent?.toLowerCase().includes(text);
}
