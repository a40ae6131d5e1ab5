import { html, nothing, type TemplateResult } from 'lit';
import type { Banner } from '../src/contract/panels.ts';
import { drawButtons } from './button.ts';
import { act } from './host.ts';
import { actionLink } from './links.ts';
import { toneIcon } from './stateBadge.ts';
import { stopwatch, withAge } from './ticking.ts';

const shownAtLeast = 2;
const shownAtMost = 5;

/** The banner region: what fails is there at once, the others behind a button that stays where it is. */
export function drawBanners(
  banners: readonly Banner[],
  expanded: boolean,
  toggle: () => void,
): TemplateResult | typeof nothing {
  if (banners.length === 0) return nothing;
  const failing = banners.findLastIndex(({ tone }) => tone === 'fail') + 1;
  const atOnce = Math.min(Math.max(failing, shownAtLeast), shownAtMost);
  const hidden = banners.length - atOnce;
  const hasAlarms = banners.some(({ guests }) => guests !== undefined);
  return html`<section class="banners" aria-label=${hasAlarms ? 'What is wrong' : 'Messages'}>
    ${hasAlarms ? html`<h2>What is wrong</h2>` : nothing}
    ${(expanded ? banners : banners.slice(0, atOnce)).map(drawBanner)}
    ${
      hidden > 0
        ? html`<vscode-button appearance="secondary" aria-expanded=${expanded} @click=${toggle}>${expanded ? 'Fewer messages' : `+${hidden} more`}</vscode-button>`
        : nothing
    }
  </section>`;
}

function drawBanner({ tone, icon, what, sinceMs, why, guests, next, buttons }: Banner): TemplateResult {
  const links = (guests?.named ?? []).map(
    ({ label, action }, at, { length }) =>
      html`<span class="guest">${actionLink(label, () => act(action))}${at + 1 < length ? ',' : ''}</span> `,
  );
  return html`<div class="banner edge-${tone}">
    ${toneIcon(icon, tone)}
    <p><strong>${sinceMs === null ? what : withAge(what, stopwatch(sinceMs))}</strong>
      ${why === null ? nothing : html`<span>${why}</span>`}
      ${links.length === 0 ? nothing : html`<span>Guests: ${links}${guests?.more ? `and ${guests.more} more` : ''}</span>`}
      ${next === null ? nothing : html`<span class="next">${next}</span>`}</p>
    <div class="actions">${drawButtons(buttons)}</div>
  </div>`;
}
