import { html, nothing, type TemplateResult } from 'lit';
import type { Banner } from '../src/contract/pages/pageElements.ts';
import { defaultTimedText } from '../src/contract/timedText.ts';
import { renderButtons } from './button.ts';
import { isSupported } from './host.ts';
import { actionLink } from './links.ts';
import { toneIcon } from './stateBadge.ts';
import { stopwatch, withAge } from './timers.ts';
import { webviewMessages } from './webviewMessages.ts';

const minVisibleBanners = 2;
const maxVisibleBanners = 5;

/** Renders the banners at the top of a page. Critical ones are shown first, and a button expands the rest. */
export function renderBanners(
  banners: readonly Banner[],
  expanded: boolean,
  toggle: () => void,
): TemplateResult | typeof nothing {
  if (banners.length === 0) return nothing;
  const criticalCount = banners.findLastIndex(({ tone }) => tone === 'fail') + 1;
  const visibleCount = Math.min(Math.max(criticalCount, minVisibleBanners), maxVisibleBanners);
  const hiddenCount = banners.length - visibleCount;
  return html`<section class="banners" aria-label=${webviewMessages.messages()}>
    ${(expanded ? banners : banners.slice(0, visibleCount)).map(renderBanner)}
    ${
      hiddenCount > 0
        ? html`<vscode-button appearance="secondary" aria-expanded=${expanded} @click=${toggle}>${expanded ? webviewMessages.showFewer() : webviewMessages.showMore({ count: hiddenCount })}</vscode-button>`
        : nothing
    }
  </section>`;
}

/** Renders one banner. */
export function renderBanner(banner: Banner): TemplateResult {
  const { tone, icon, summary, timedCondition, sinceMs, reason, nextStep, buttons, isOneLine } = banner;
  const summaryContent =
    sinceMs === null ? summary : withAge(timedCondition ?? defaultTimedText(summary), stopwatch(sinceMs));
  const actions =
    isOneLine === true
      ? buttons.filter(isSupported).map(({ label, action }) => actionLink(label, action))
      : renderButtons(buttons);
  const reasonSpan = reason === null ? nothing : html`<span>${reason}</span>`;
  const nextStepSpan = nextStep === null ? nothing : html`<span class="next">${nextStep}</span>`;
  // A brief banner with a next step leaves its reason to the tooltip.
  return html`<div class="banner edge-${tone} ${isOneLine === true ? 'one-line' : ''} ${banner.isPrediction === true ? 'predicted' : ''}">
    ${toneIcon(icon, tone)}
    <p title=${isOneLine === true ? [summary, reason, nextStep].filter((part) => part !== null).join('\n') : nothing}><strong>${summaryContent}</strong>
      ${isOneLine === true && nextStep !== null && !banner.isReasonRequired ? nextStepSpan : html`${reasonSpan} ${nextStepSpan}`}</p>
    <div class="actions">${actions}</div>
  </div>`;
}
