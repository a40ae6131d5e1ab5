import { html, nothing, render, type TemplateResult } from 'lit';
import { Emitter } from '../../base/event.ts';
import type { Host } from '../../ui/host/host.ts';
import { visibleButtons } from '../../ui/host/prompts.ts';
import { webMessages } from '../webMessages.ts';
import { button, iconButton } from './dialog.ts';
import { icon } from './iconText.ts';

/** How long information is shown. Warnings and errors stay until they are closed. */
const infoLifetimeMs = 12_000;

const region = document.createElement('section');
region.className = 'toasts';
region.ariaLabel = webMessages.notifications();
region.ariaLive = 'polite';

/** Adds the area for notifications to the page. */
export function mountToasts(): void {
  // A modal dialog makes the rest of the page inert, so the area moves into the topmost one.
  const place = (): void => {
    const parent = [...document.querySelectorAll('dialog')].at(-1) ?? document.body;
    if (region.parentElement !== parent) parent.prepend(region);
  };
  new MutationObserver(place).observe(document.body, { childList: true });
  place();
}

function addToast(kind: string): HTMLElement {
  const toast = region.appendChild(document.createElement('div'));
  toast.className = `toast ${kind}`;
  return toast;
}

/** The notifications and progress reports of {@link Host}. */
export const toasts: Pick<Host, 'notify' | 'progress'> = {
  notify: (severity, text, buttons, outdated) =>
    new Promise((resolve) => {
      const toast = addToast(severity);
      const close: typeof resolve = (id) => {
        toast.remove();
        resolve(id);
      };
      const actions =
        buttons && visibleButtons(buttons).map(({ id, label }) => button(label, () => close(id)));
      render(
        html`${icon(severity)}<p>${text}</p>${iconButton('close', webMessages.close(), () => close(undefined))}<div class="dialog-buttons">${actions}</div>`,
        toast,
      );
      void outdated?.then(() => close(undefined));
      if (severity === 'info') setTimeout(() => close(undefined), infoLifetimeMs);
    }),
  async progress(title, task, options) {
    if (options?.isOnPage === true) return task(() => undefined, new Emitter<void>().event);
    const toast = addToast('running');
    const canceled = new Emitter<void>();
    let percent = 0;
    const content = (
      message: string,
    ): TemplateResult => html`${icon('sync')}<p>${title} <span class="description">${message}</span></p>
      ${options?.cancellable ? button(webMessages.cancel(), () => canceled.fire()) : nothing}
      <progress aria-label=${title} max="100" value=${percent > 0 ? percent : nothing}></progress>`;
    const report = (message: string, increment = 0): void => {
      percent += increment;
      render(content(message), toast);
    };
    report('');
    try {
      return await task(report, canceled.event);
    } finally {
      toast.remove();
    }
  },
};
