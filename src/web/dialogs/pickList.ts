import { html, nothing, type TemplateResult } from 'lit';
import type { PickItem, PickOptions } from '../../ui/host/prompts.ts';
import { webMessages } from '../webMessages.ts';
import { button, Dialog } from './dialog.ts';
import { icon, iconText, withoutIcons } from './iconText.ts';

const maxVisibleItems = 200;

export interface PickListOptions<Item> extends PickOptions {
  /** Opens the on-screen keyboard at once. Otherwise it would cover a list that needs no typing. */
  readonly needsTyping?: boolean;
  /** Makes the items checkboxes. */
  readonly selection?: { readonly items: ReadonlySet<Item>; accept(): void };
  onText(text: string): void;
  /** `undefined` if the user presses Enter in an empty list. */
  onChoose(item: Item | undefined): void;
}

/** A dialog with a text field and a list, for the keyboard, the mouse and touch. */
export class PickList<Item extends PickItem, Result> extends Dialog<Result> {
  active: Item | undefined;
  readonly #options: PickListOptions<Item>;
  readonly #id = `pick-${crypto.randomUUID()}`;
  #items: readonly Item[] = [];
  #hiddenCount = 0;

  constructor(options: PickListOptions<Item>) {
    super(withoutIcons(options.title ?? options.placeHolder ?? webMessages.select()), 'pick');
    this.#options = options;
    void this.show(this.#content());
  }

  setItems(items: readonly Item[], active = items.find((item) => !item.isSeparator)): void {
    this.#items = items.slice(0, maxVisibleItems);
    this.#hiddenCount = items.length - this.#items.length;
    this.#activate(active);
  }

  #activate(item: Item | undefined): void {
    this.active = item;
    this.draw(this.#content());
  }

  #choose(item: Item | undefined): void {
    this.#options.onChoose(item);
    this.#activate(item);
  }

  #handleKey(event: KeyboardEvent): void {
    const choices = this.#items.filter((item) => !item.isSeparator);
    const step = { ArrowDown: 1, ArrowUp: -1 }[event.key];
    if (event.key === 'Enter' && !event.repeat && !event.isComposing) this.#choose(this.active);
    else if (step === undefined) return;
    else
      this.#activate(choices.at(((this.active ? choices.indexOf(this.active) : 0) + step) % choices.length));
    event.preventDefault();
    this.element.querySelector('.active')?.scrollIntoView({ block: 'nearest' });
  }

  #content(): TemplateResult {
    const { title, placeHolder, needsTyping, selection, onText } = this.#options;
    const isEmpty = this.#items.length === 0;
    const activeId = this.active === undefined ? nothing : `${this.#id}-${this.#items.indexOf(this.active)}`;
    return html`${title !== undefined && placeHolder !== undefined ? html`<p>${placeHolder}</p>` : nothing}
      <input class="field" role="combobox" aria-label=${webMessages.filter()} placeholder=${webMessages.filter()} aria-expanded=${!isEmpty}
        aria-controls=${this.#id} aria-activedescendant=${activeId} autocomplete="off" autocapitalize="none" spellcheck="false" maxlength="400"
        ?autofocus=${needsTyping === true || !matchMedia('(pointer: coarse)').matches}
        @input=${({ target }: Event) => target instanceof HTMLInputElement && onText(target.value)}
        @keydown=${(event: KeyboardEvent) => this.#handleKey(event)}>
      <ul role="listbox" id=${this.#id} tabindex="-1" aria-label=${this.element.ariaLabel} aria-multiselectable=${selection !== undefined} ?hidden=${isEmpty}
        @mousedown=${(event: Event) => event.preventDefault()}>${this.#items.map((item, index) => this.#row(item, index))}</ul>
      ${isEmpty ? html`<p role="status">${webMessages.noMatches()}</p>` : nothing}
      ${this.#hiddenCount > 0 ? html`<p>${webMessages.moreMatches({ count: this.#hiddenCount })}</p>` : nothing}
      ${selection && html`<div class="dialog-buttons">${button(webMessages.ok(), selection.accept, true)}</div>`}`;
  }

  #row(item: Item, index: number): TemplateResult {
    const { label, description = '', detail = '', isSeparator } = item;
    if (isSeparator) return html`<li role="presentation" class="separator">${iconText(label)}</li>`;
    const isActive = item === this.active;
    const isChecked = this.#options.selection?.items.has(item);
    return html`<li role="option" id="${this.#id}-${index}" class=${isActive ? 'active' : ''} aria-selected=${isChecked ?? isActive} @click=${() => this.#choose(item)}>
      ${isChecked === undefined ? nothing : icon(isChecked ? 'pass-filled' : 'circle-large')}
      ${iconText(label)} <span class="description">${iconText(description)}</span><div class="description">${iconText(detail)}</div></li>`;
  }
}
