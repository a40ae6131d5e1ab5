import { html, nothing, render, type TemplateResult } from 'lit';
import { keyed } from 'lit/directives/keyed.js';
import { systemClock } from '../../base/clock.ts';
import { Emitter } from '../../base/event.ts';
import type { Host } from '../../ui/host/host.ts';
import { NotificationSlot, type SlotNotification } from '../../ui/host/notificationSlot.ts';
import { visibleButtons } from '../../ui/host/prompts.ts';
import { loadPreference, savePreference } from '../preferences.ts';
import { webMessages } from '../webMessages.ts';
import { button, iconButton } from './dialog.ts';
import { icon } from './iconText.ts';

interface Toast extends SlotNotification {
  readonly actions: readonly TemplateResult[] | undefined;
}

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

/** Returns whether the user wants notifications that are not the result of their own action. */
export function wantsEventNotifications(): boolean {
  return loadPreference('eventNotifications') !== false;
}

/** Turns those notifications on or off in this browser. */
export function toggleEventNotifications(): void {
  savePreference('eventNotifications', !wantsEventNotifications());
}

const slot = new NotificationSlot<Toast>(systemClock, (toast, otherCount) => {
  // With a key, a focused button never turns into a button of the next notification.
  render(toast === undefined ? nothing : keyed(toast, toastContent(toast, otherCount)), region);
});

function toastContent(toast: Toast, count: number): TemplateResult {
  const { severity, text, actions } = toast;
  const others =
    count === 0
      ? nothing
      : html` <span class="description">${webMessages.moreNotifications({ count })}</span>`;
  return html`<div class="toast ${severity}">${icon(severity)}<p>${text}${others}</p>${iconButton('close', webMessages.close(), () => slot.close(toast))}<div class="dialog-buttons">${actions}</div></div>`;
}

/** The notifications and progress reports of {@link Host}. */
export const toasts: Pick<Host, 'notify' | 'progress'> = {
  notify: (severity, text, buttons, outdated) =>
    new Promise((resolve) => {
      const close: typeof resolve = (id) => {
        resolve(id);
        slot.close(toast);
      };
      const actions =
        buttons && visibleButtons(buttons).map(({ id, label }) => button(label, () => close(id)));
      const toast: Toast = { severity, text, actions, onClose: () => resolve(undefined) };
      slot.add(toast);
      void outdated?.then(() => close(undefined));
    }),
  async progress(title, task, options) {
    if (options?.isOnPage === true) return task(() => undefined, new Emitter<void>().event);
    const toast = document.createElement('div');
    toast.className = 'toast running';
    // Lit owns the end of the region.
    region.prepend(toast);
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
    const confirmLeaving = (event: Event): void => event.preventDefault();
    if (options?.needsWindow) window.addEventListener('beforeunload', confirmLeaving);
    try {
      return await task(report, canceled.event);
    } finally {
      window.removeEventListener('beforeunload', confirmLeaving);
      toast.remove();
    }
  },
};
