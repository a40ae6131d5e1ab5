import { html, type TemplateResult } from 'lit';
import { live } from 'lit/directives/live.js';
import { ref } from 'lit/directives/ref.js';
import type { ChoicesBlock, FilterField, NumberField } from '../src/contract/pages/page.ts';
import { sendAction } from './host.ts';

/** Renders a page's form controls, which send their values to the extension host. */

/** Renders a dropdown, radio buttons or checkboxes. The user's selection is shown until the extension sends an update. */
export function renderChoices({ name, legend, control, options, isRedundant }: ChoicesBlock): TemplateResult {
  if (isRedundant) return html``;
  const choose = (value: string): void => sendAction({ kind: 'input', name, value });
  if (control === 'date')
    return html`<span class="choice-list"><label for=${`choice-${name}`}>${legend}</label>
      <input type="date" id=${`choice-${name}`} name=${name} min="2000-01-01" .value=${options[0]?.value ?? ''}
        @change=${({ target }: Event) => {
          // A year that is still being typed is below the minimum.
          if (target instanceof HTMLInputElement && target.validity.valid) choose(target.value);
        }}></span>`;
  if (control === 'list')
    return html`<span class="choice-list"><label for=${`choice-${name}`}>${legend}</label>
      <select id=${`choice-${name}`} name=${name} @change=${({ target }: Event) => {
        if (target instanceof HTMLSelectElement) choose(target.value);
      }}>${options.map(
        ({ value, label, isSelected }) =>
          html`<option value=${value} .selected=${live(isSelected)}>${label}</option>`,
      )}</select></span>`;
  return html`<fieldset class="choices"><legend>${legend}</legend>${options.map(
    ({ value, label, isSelected }) =>
      html`<label><input type=${control === 'single' ? 'radio' : 'checkbox'} name=${name} .checked=${live(isSelected)}
        @change=${() => choose(value)}>${label}</label>`,
  )}</fieldset>`;
}

/** The maximum length of an input value that the extension accepts. */
const maxFilterLength = 400;

/** Renders a filter field. */
export function renderFilter({ name, label, value }: FilterField): TemplateResult {
  return html`<input type="search" class="filter" aria-label=${label} placeholder=${label} maxlength=${maxFilterLength}
    spellcheck="false" ${ref(showUnlessFocused(value))} @input=${sendText(name)}>`;
}

/** Renders a labeled number field. */
export function renderNumberField({ name, label, value, min, max, step }: NumberField): TemplateResult {
  return html`<label class="number-field">${label}<input type="number" class="filter" min=${min} max=${max} step=${step}
    ${ref(showUnlessFocused(value))} @input=${sendText(name)}></label>`;
}

/** Updates lag behind the typing, so they must not change a field that has the focus. */
function showUnlessFocused(value: string): (field: Element | undefined) => void {
  return (field) => {
    if (field instanceof HTMLInputElement && !field.matches(':focus')) field.value = value;
  };
}

function sendText(name: string): (event: Event) => void {
  return ({ target }) => {
    if (target instanceof HTMLInputElement)
      sendAction({ kind: 'input', name, value: target.value.slice(0, maxFilterLength) });
  };
}
