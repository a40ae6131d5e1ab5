import { html, nothing, type TemplateResult } from 'lit';
import { live } from 'lit/directives/live.js';
import type { Block, ChoicesBlock, ListBlock, SectionBlock, TableChange } from '../src/contract/page.ts';
import { renderDiagram } from './beforeAfterDiagram.ts';
import { renderButtons } from './button.ts';
import { renderCards, renderFacts } from './cards.ts';
import { heading } from './heading.ts';
import { sendAction } from './host.ts';
import { renderLine } from './line.ts';
import { PercentChart, percentChartLegend } from './percentChart.ts';
import { rowContext } from './rowContext.ts';
import { chartLegend, StripChart } from './stripChart.ts';
import { TableElement } from './table/tableElement.ts';

/** Renders the blocks that make up a page's content. */

customElements.define('live-table', TableElement);
customElements.define('strip-chart', StripChart);
customElements.define('percent-chart', PercentChart);

/** Renders one block. `level` is the level of its headings. */
export function renderBlock(block: Block | TableChange, level = 2): TemplateResult {
  switch (block.kind) {
    case 'text':
      return html`<p>${renderLine(block.line)}</p>`;
    case 'lines': {
      const items = block.lines.map((line) => html`<li>${renderLine(line)}</li>`);
      return block.isNumbered ? html`<ol>${items}</ol>` : html`<ul>${items}</ul>`;
    }
    case 'buttons':
      return html`<div class="buttons">${renderButtons(block.buttons)}</div>`;
    case 'list':
      return renderList(block);
    case 'table':
    case 'tableChange':
      return html`<live-table .block=${block}></live-table>`;
    case 'strips':
      return html`${chartLegend()}<strip-chart .block=${block}></strip-chart>`;
    case 'cards':
      return renderCards(block, level);
    case 'facts':
      return renderFacts(block.facts);
    case 'chart':
      return html`${percentChartLegend(block)}<percent-chart aria-hidden="true" .block=${block}></percent-chart>`;
    case 'choices':
      return renderChoices(block);
    case 'picture':
      return renderDiagram(block);
    case 'section':
      return renderSection(block, level);
  }
}

function renderSection(section: SectionBlock, level: number): TemplateResult {
  const { title, isTitleHidden, tone, isCollapsed: isFolded, record, unfit, blocks } = section;
  const head = heading(level, renderLine(title), isTitleHidden === true ? 'sr' : '');
  const content = blocks.map((block) => renderBlock(block, level + 1));
  const frame = tone === undefined ? '' : `framed edge-${tone}`;
  const context = record === undefined ? nothing : rowContext(record, { unfit });
  return isFolded === undefined
    ? html`<section class=${frame} data-vscode-context=${context}>${head}${content}</section>`
    : html`<details class=${frame} ?open=${!isFolded}><summary>${head}</summary>${content}</details>`;
}

/** Renders a dropdown, radio buttons or checkboxes. The user's selection is shown until the extension sends an update. */
export function renderChoices({ name, legend, form, options }: ChoicesBlock): TemplateResult {
  const choose = (value: string): void => sendAction({ kind: 'input', name, value });
  if (form === 'list')
    return html`<span class="choice-list"><label for=${`choice-${name}`}>${legend}</label>
      <select id=${`choice-${name}`} name=${name} @change=${({ target }: Event) => {
        if (target instanceof HTMLSelectElement) choose(target.value);
      }}>${options.map(
        ({ value, label, isSelected }) =>
          html`<option value=${value} .selected=${live(isSelected)}>${label}</option>`,
      )}</select></span>`;
  return html`<fieldset class="choices"><legend>${legend}</legend>${options.map(
    ({ value, label, isSelected }) =>
      html`<label><input type=${form === 'one' ? 'radio' : 'checkbox'} name=${name} .checked=${live(isSelected)}
        @change=${() => choose(value)}>${label}</label>`,
  )}</fieldset>`;
}

function renderList({ caption, columns, rows }: ListBlock): TemplateResult {
  return html`<table class="stacks">
    <caption class="sr">${caption}</caption>
    <thead><tr>${columns.map(({ title }) =>
      // A column of buttons has no heading.
      title === '' ? html`<td></td>` : html`<th scope="col">${title}</th>`,
    )}</tr></thead>
    <tbody>${rows.map(
      ({ tone, cells }) =>
        html`<tr class=${tone === undefined ? '' : `edge-${tone}`}>${cells.map((cell, index) =>
          index === 0
            ? html`<th scope="row">${renderLine(cell)}</th>`
            : html`<td data-title=${columns[index]?.isTitleRequired === true ? columns[index].title : nothing}>${renderLine(cell)}</td>`,
        )}</tr>`,
    )}</tbody>
  </table>`;
}
