import { html, render, svg, type TemplateResult } from 'lit';
import { repeat } from 'lit/directives/repeat.js';
import type { Strip, StripSegment, StripsBlock } from '../src/contract/pages/page.ts';
import type { Tone } from '../src/contract/stateView.ts';
import { sendAction } from './host.ts';
import { actionLink } from './links.ts';
import { webviewMessages } from './webviewMessages.ts';

/** The `<strip-chart>` element, which shows states over time on the timeline page. */

const rowPx = 20;
/** Bar height by tone. More severe states are taller, so that they stand out without color. */
const heights: Readonly<Record<Tone, number>> = {
  fail: 18,
  unknown: 14,
  warn: 14,
  notice: 10,
  busy: 10,
  ok: 5,
  neutral: 5,
  off: 3,
};
/** Estimated width of a character. Bars that are too narrow for their label show it on hover and in the table. */
const charWidthPx = 6.5;
const minBarWidthPx = 1.5;
/** The number of strips until the user expands the chart, so that the events stay in view. */
const collapsedCount = 10;

/**
 * Draws one strip per subject. It computes pixel positions instead of scaling the SVG, so that labels are not
 * stretched.
 */
export class StripChart extends HTMLElement {
  #view: StripsBlock | null = null;
  #width = 0;
  #isExpanded = false;

  connectedCallback(): void {
    new ResizeObserver(() => this.#draw()).observe(this);
  }

  set block(view: StripsBlock) {
    this.#view = view;
    this.#draw(true);
  }

  #draw(hasNewData = false): void {
    const view = this.#view;
    if (view === null) return;
    // Labels are next to the bars, or above them on narrow pages.
    const isNarrow = this.clientWidth < 520;
    const width = Math.max(80, this.clientWidth - (isNarrow ? 0 : 240));
    if (!hasNewData && width === this.#width) return;
    this.#width = width;
    const x = (atMs: number): number =>
      Math.round(((atMs - view.fromMs) / Math.max(1, view.toMs - view.fromMs)) * width * 10) / 10;
    const count = view.strips.length - collapsedCount;
    const toggle = (): void => {
      this.#isExpanded = !this.#isExpanded;
      this.#draw(true);
    };
    const toggleLabel = this.#isExpanded
      ? webviewMessages.showFewer()
      : webviewMessages.showMoreRows({ count });
    render(
      html`<ul class="strips ${isNarrow ? 'narrow' : ''}">
          ${repeat(
            this.#isExpanded ? view.strips : view.strips.slice(0, collapsedCount),
            ({ id }) => id,
            (strip) => this.#strip(strip, view, x),
          )}
        </ul>
        <div class="strip-axis ${isNarrow ? 'narrow' : ''}" aria-hidden="true">${axis(view, x, width)}</div>
        ${count > 0 ? actionLink(toggleLabel, toggle) : ''}`,
      this,
    );
  }

  #strip(strip: Strip, view: StripsBlock, x: (atMs: number) => number): TemplateResult {
    const { action } = strip;
    return html`<li>
      <span class="strip-label" title=${strip.label}>${
        action === null
          ? strip.label
          : html`<button @click=${() => sendAction(action)} title=${webviewMessages.showOnlyGuest()}>${strip.label}</button>`
      }</span>
      <svg role="img" aria-label=${strip.text} width=${this.#width} height=${rowPx} viewBox=${`0 0 ${this.#width} ${rowPx}`}>
        ${view.ticks.map(({ atMs }) => svg`<line class="grid" x1=${x(atMs)} x2=${x(atMs)} y1="0" y2=${rowPx}></line>`)}
        ${strip.segments.map((segment) => (view.hasMarks ? mark : bar)(segment, x))}
      </svg>
    </li>`;
  }
}

function bar(segment: StripSegment, x: (atMs: number) => number): TemplateResult {
  const height = heights[segment.tone];
  const left = x(segment.fromMs);
  const width = Math.max(minBarWidthPx, x(segment.toMs) - left);
  const top = (rowPx - height) / 2;
  const hasLabel = height >= 10 && width > segment.label.length * charWidthPx + 8;
  return svg`<g class="bar tone-${segment.tone}">
    <title>${segment.hint}</title>
    <rect x=${left} y=${top} width=${width} height=${height}></rect>
    ${hasLabel ? svg`<text x=${left + 4} y=${rowPx / 2 + 4}>${segment.label}</text>` : ''}
  </g>`;
}

/** A failure is taller, so that it stands out without color. */
function mark({ tone, fromMs, hint }: StripSegment, x: (atMs: number) => number): TemplateResult {
  const height = tone === 'fail' ? rowPx : rowPx / 2;
  return svg`<rect class="mark tone-${tone}" x=${x(fromMs) - 1} y=${rowPx - height} width="2.5" height=${height}><title>${hint}</title></rect>`;
}

function axis(view: StripsBlock, x: (atMs: number) => number, width: number): TemplateResult {
  // A label at the very end would be cut off.
  const visibleTicks = view.ticks.filter(({ atMs }) => x(atMs) < width - 40);
  return html`<svg width=${width} height="18" viewBox=${`0 0 ${width} 18`}>${visibleTicks.map(
    ({ atMs, label }) => svg`<text x=${x(atMs) + 2} y="13">${label}</text>`,
  )}</svg>`;
}

/** Renders the chart's legend. */
export function chartLegend(): TemplateResult {
  const entries: readonly (readonly [Tone, string])[] = [
    ['ok', webviewMessages.legendOk()],
    ['busy', webviewMessages.legendTransition()],
    ['notice', webviewMessages.legendPlanned()],
    ['warn', webviewMessages.legendWarning()],
    ['fail', webviewMessages.legendCritical()],
    ['unknown', webviewMessages.legendUnknown()],
    ['off', webviewMessages.legendOff()],
  ];
  return html`<p class="legend" aria-hidden="true">${entries.map(
    ([tone, label]) =>
      html`<span class="key"><svg width="26" height=${rowPx} viewBox=${`0 0 26 ${rowPx}`}><g class="bar tone-${tone}"><rect x="0" y=${(rowPx - heights[tone]) / 2} width="26" height=${heights[tone]}></rect></g></svg>${label}</span>`,
  )}</p>`;
}
