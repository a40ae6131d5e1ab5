import { html, render, type TemplateResult } from 'lit';
import { webMessages } from '../webMessages.ts';
import { icon } from './iconText.ts';

/** A modal dialog. Escape, the close button and the browser's Back button cancel it. */
export class Dialog<Result> {
  readonly element = document.createElement('dialog');
  /** Resolves to `undefined` if the dialog is canceled. */
  readonly result: Promise<Result | undefined>;
  readonly #title: string;
  #value: Result | undefined;

  constructor(title: string, className = '') {
    const { element } = this;
    this.#title = title;
    element.className = className;
    element.ariaLabel = title;
    const cancel = (): void => element.close();
    window.addEventListener('popstate', cancel);
    // The second click of a double click must not answer the dialog that the first one opened.
    let hasBeenClicked = false;
    element.addEventListener(
      'click',
      (event) => {
        hasBeenClicked ||= event.detail < 2;
        if (hasBeenClicked) return;
        event.preventDefault();
        event.stopPropagation();
      },
      { capture: true },
    );
    this.result = new Promise((resolve) => {
      element.addEventListener('close', () => {
        window.removeEventListener('popstate', cancel);
        element.remove();
        resolve(this.#value);
      });
    });
  }

  /** Opens the dialog with its first content. */
  show(content: TemplateResult): Promise<Result | undefined> {
    this.draw(content);
    document.body.append(this.element);
    this.element.showModal();
    return this.result;
  }

  draw(content: TemplateResult): void {
    render(
      html`<div class="dialog-head"><h2>${this.#title}</h2>${iconButton('close', webMessages.close(), () => this.close())}</div>${content}`,
      this.element,
    );
  }

  close(value?: Result): void {
    this.#value = value;
    this.element.close();
  }
}

/** Renders a button of the console's frame or of a dialog. */
export function button(label: string, onClick: () => unknown, isPrimary = false): TemplateResult {
  return html`<button type="button" class="control${isPrimary ? ' primary' : ''}" @click=${onClick}>${label}</button>`;
}

/** Renders a button that shows only an icon. */
export function iconButton(name: string, label: string, onClick: () => unknown): TemplateResult {
  return html`<button type="button" class="icon-button" aria-label=${label} title=${label} @click=${onClick}>${icon(name)}</button>`;
}
