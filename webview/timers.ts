import { html, type TemplateResult } from 'lit';
import { formatAge, formatDuration } from '../src/base/format.ts';
import { type CountdownMilestone, countdownText, nextMilestone } from '../src/contract/pages/countdown.ts';
import type { TimedText } from '../src/contract/timedText.ts';

/** Ages and countdowns that update every second. */

let hostOffsetMs = 0;

/** Syncs with the extension host's clock, on which all timestamps are based. The browser's clock may differ. */
export function setHostClock(nowMs: number): void {
  hostOffsetMs = nowMs - Date.now();
}

function hostNow(): number {
  return Date.now() + hostOffsetMs;
}

/** The `<ticking-text>` element, a text that depends on the time. Screen readers do not announce each update. */
class TickingText extends HTMLElement {
  #read = (): string => '';
  /** Screen readers announce the text, prefixed with `subject`, when it changes to one of `texts`. */
  announcement: { readonly subject: string; readonly texts: readonly string[] } | null = null;

  set read(read: () => string) {
    this.#read = read;
    this.refresh();
  }

  /** Updates the text. Returns an announcement for screen readers, or `null` if there is none. */
  refresh(): string | null {
    const text = this.#read();
    if (text === this.textContent) return null;
    const shouldAnnounce = this.textContent !== '' && this.announcement?.texts.includes(text) === true;
    this.textContent = text;
    return shouldAnnounce ? `${this.announcement?.subject}: ${text}.` : null;
  }
}
customElements.define('ticking-text', TickingText);

/** Updates all timers every second, and calls `announce` when a deadline is reached. */
export function startTicking(announce: (text: string) => void): void {
  setInterval(() => {
    const refreshResults = [...document.querySelectorAll<TickingText>('ticking-text')].map((timer) =>
      timer.refresh(),
    );
    const announcements = refreshResults.filter((text) => text !== null);
    if (announcements.length > 0) announce(announcements.join(' '));
  }, 1_000);
}

/** Renders an approximate elapsed time, such as "42s". */
export function age(sinceMs: number): TemplateResult {
  return html`<ticking-text aria-live="off" .read=${() => formatAge(hostNow() - sinceMs)}></ticking-text>`;
}

/** Renders an exact elapsed time, such as "1m 42s". */
export function stopwatch(sinceMs: number): TemplateResult {
  return html`<ticking-text aria-live="off" .read=${() => formatDuration(hostNow() - sinceMs)}></ticking-text>`;
}

/** Renders a text with a live elapsed time inside it. */
export function withAge({ before, after }: TimedText, elapsed: TemplateResult): TemplateResult {
  return html`${before}${elapsed}${after}`;
}

/** Renders the remaining time, down to 0s. */
export function countdown(untilMs: number): TemplateResult {
  return html`<ticking-text role="timer" aria-live="off" .read=${() => formatDuration(untilMs - hostNow())}></ticking-text>`;
}

/**
 * Renders a countdown to the next deadline. If a subject is given, screen readers announce each deadline when it is
 * reached.
 */
export function deadlineTimer(milestones: readonly CountdownMilestone[], subject = ''): TemplateResult {
  const next = (): string => {
    const now = hostNow();
    const milestone = nextMilestone(milestones, now);
    return milestone === undefined ? '' : countdownText(milestone, now);
  };
  const announcement: TickingText['announcement'] =
    subject === '' ? null : { subject, texts: milestones.map((milestone) => milestone.dueText) };
  return html`<ticking-text role="timer" aria-live="off" .announcement=${announcement} .read=${next}></ticking-text>`;
}
