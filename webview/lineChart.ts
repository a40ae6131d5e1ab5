import './validLanguage.ts';
import { html, nothing, type TemplateResult } from 'lit';
import uPlot from 'uplot';
import { formatBytes } from '../src/base/format.ts';
import { formatDay, formatTime } from '../src/base/formatTime.ts';
import type { ChartBlock } from '../src/contract/pages/page.ts';
import { webviewMessages } from './webviewMessages.ts';
import 'uplot/dist/uPlot.min.css';
import './lineChart.css';

/** The `<line-chart>` element, a chart of values over time. */

const heightPx = 116;

/** A time label is centered on its tick, so one at the right edge needs this much padding. */
const halfLabelPx = 22;

/** Labels midnight with its date, so that a week does not show 00:00 seven times. */
function formatAxisTime(timeSeconds: number): string {
  const date = new Date(timeSeconds * 1000);
  return date.getHours() === 0 && date.getMinutes() === 0
    ? formatDay(timeSeconds * 1000)
    : formatTime(timeSeconds * 1000);
}

/** Colors of the two series. Only the first is filled, so that they can be distinguished without color. */
const colors = ['--vscode-charts-blue', '--vscode-charts-purple'];

/** Renders a chart. It is hidden from screen readers. */
export function renderChart(chart: ChartBlock, hasLegend: boolean): TemplateResult {
  const keys = chart.series.map(
    ({ label }, index) => html`<span class="key"><span class="line line-${index}"></span>${label}</span>`,
  );
  return html`<line-chart aria-hidden="true" .block=${chart}></line-chart>${
    hasLegend ? html`<p class="legend" aria-hidden="true">${keys}</p>` : nothing
  }`;
}

/** The value axis of each unit. */
const units = {
  percent: { range: [0, 100], sizePx: 44, format: (value) => `${Math.round(value * 10) / 10}%` },
  bytesPerSecond: {
    range: (_plot, _min, max) => [0, 2 ** Math.ceil(Math.log2(Math.max(1_024, max ?? 0)))],
    sizePx: 66,
    format: (value) => `${formatBytes(Math.round(value))}/s`,
  },
} satisfies Record<string, { range: uPlot.Scale.Range; sizePx: number; format: (value: number) => string }>;

/** Plots the series with uPlot. Gaps in the data are not interpolated. */
export class LineChart extends HTMLElement {
  #plot: uPlot | null = null;
  #view: ChartBlock | null = null;
  readonly #tooltip = Object.assign(document.createElement('div'), {
    className: 'chart-tooltip',
    hidden: true,
  });
  readonly #sizeObserver = new ResizeObserver(() =>
    this.#plot?.setSize({ width: this.#width(), height: heightPx }),
  );
  /** A theme change updates the body's class, so the colors are read again. */
  readonly #themeObserver = new MutationObserver(() => this.#draw(true));

  connectedCallback(): void {
    this.append(this.#tooltip);
    this.#sizeObserver.observe(this);
    this.#themeObserver.observe(document.body, { attributeFilter: ['class'] });
    this.#draw(true);
  }

  /** The document outlives its pages, and its listeners would keep each of them in memory. */
  disconnectedCallback(): void {
    this.#sizeObserver.disconnect();
    this.#themeObserver.disconnect();
    this.#plot?.destroy();
    this.#plot = null;
  }

  set block(view: ChartBlock) {
    this.#view = view;
    if (this.isConnected) this.#draw(false);
  }

  #draw(recreate: boolean): void {
    if (this.#view === null) return;
    const { timesSeconds, series } = this.#view;
    const data: uPlot.AlignedData = [[...timesSeconds], ...series.map(({ values }) => [...values])];
    if (this.#plot !== null && !recreate) {
      this.#plot.setData(data);
      return;
    }
    this.#plot?.destroy();
    this.#plot = new uPlot(this.#options(this.#view), data, this);
  }

  /** Shows the time and the values under the pointer. */
  #showValues({ cursor: { idx }, data, series }: uPlot, format: (value: number) => string): void {
    const timeSeconds = idx == null ? undefined : data[0][idx];
    this.#tooltip.hidden = timeSeconds === undefined;
    if (idx == null || timeSeconds === undefined) return;
    const values = series.slice(1).map(({ label }, index) => {
      const value = data[index + 1]?.[idx];
      return `${label}: ${value == null ? webviewMessages.noData() : format(value)}`;
    });
    this.#tooltip.textContent = [
      `${formatDay(timeSeconds * 1000)} ${formatTime(timeSeconds * 1000)}`,
      ...values,
    ].join('\n');
    this.#tooltip.classList.toggle('at-start', idx > data[0].length / 2);
  }

  #width(): number {
    return Math.max(160, this.clientWidth);
  }

  #options({ series, unit = 'percent' }: ChartBlock): uPlot.Options {
    const { range, sizePx, format } = units[unit];
    const style = getComputedStyle(document.body);
    const color = (name: string, fallback: string): string => style.getPropertyValue(name).trim() || fallback;
    const text = color('--vscode-descriptionForeground', 'gray');
    // Derive the grid color from the text, because high-contrast borders would overpower the lines.
    const grid = { stroke: `color-mix(in srgb, ${text} 25%, transparent)`, width: 1 };
    const axis = { stroke: text, grid, ticks: { show: false }, font: `11px ${style.fontFamily}` };
    const points = { filter: isolatedPoints };
    return {
      width: this.#width(),
      height: heightPx,
      padding: [14, halfLabelPx, 0, 0],
      cursor: { y: false, drag: { x: false, y: false } },
      hooks: { setCursor: [(plot) => this.#showValues(plot, format)] },
      legend: { show: false },
      scales: { y: { range } },
      axes: [
        {
          ...axis,
          grid: { show: false },
          size: 22,
          space: 56,
          values: (_plot, times) => times.map(formatAxisTime),
        },
        {
          ...axis,
          size: sizePx,
          splits: (_plot, _axis, _min, max) => [0, max / 2, max],
          values: (_plot, values) => values.map(format),
        },
      ],
      series: [
        {},
        ...series.map(({ label }, index) => ({
          label,
          stroke: color(colors[index] ?? '', text),
          width: 1.5,
          ...(index === 0
            ? { fill: `color-mix(in srgb, ${color(colors[0] ?? '', text)} 20%, transparent)` }
            : {}),
          spanGaps: false,
          points,
        })),
      ],
    };
  }
}

/**
 * Returns the indexes of the points that have a gap on both sides. No line connects them, so they are drawn as dots.
 */
function isolatedPoints(plot: uPlot, series: number): number[] {
  const values = plot.data[series] ?? [];
  return [...values.keys()].filter(
    (index) => values[index] != null && values[index - 1] == null && values[index + 1] == null,
  );
}
