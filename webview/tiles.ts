import { html, nothing, type TemplateResult } from 'lit';
import type { Tile } from '../src/contract/pages/page.ts';
import { renderChart } from './lineChart.ts';
import { renderLine } from './richText.ts';

/** Renders a row of summary tiles. */
export function renderTiles(tiles: readonly Tile[]): TemplateResult {
  return html`<dl class="tiles">${tiles.map(
    ({ label, value, detail, chart }) =>
      html`<div class=${chart === undefined ? '' : 'with-chart'}>
        <dt>${label}</dt>
        <dd class="figure">${renderLine(value)}</dd>
        ${detail === undefined ? nothing : html`<dd class="detail" @pointerenter=${showClippedText}>${renderLine(detail)}</dd>`}
        ${chart === undefined ? nothing : html`<dd>${renderChart(chart, chart.series.length > 1)}</dd>`}
      </div>`,
  )}</dl>`;
}

/** Gives a line that is cut off its full text as a tooltip. */
function showClippedText({ currentTarget }: Event): void {
  const line = currentTarget as HTMLElement;
  line.title = line.scrollWidth > line.clientWidth ? line.innerText : '';
}
