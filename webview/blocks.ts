import { html, nothing, type TemplateResult } from 'lit';
import { confirmationInputs } from '../src/contract/pages/changePreview.ts';
import type { Block, SectionBlock, TableChange } from '../src/contract/pages/page.ts';
import { renderBanner } from './banners.ts';
import { renderButtons } from './button.ts';
import { renderChanges } from './changeList.ts';
import { renderMap } from './clusterMap.ts';
import { renderChoices, renderFilter, renderNumberField } from './controls.ts';
import { renderFacts } from './facts.ts';
import { renderForm } from './form/form.ts';
import { heading } from './heading.ts';
import { sendAction } from './host.ts';
import { LineChart, renderChart } from './lineChart.ts';
import { renderList } from './listTable.ts';
import { renderShares } from './miniCharts.ts';
import { renderConfirmation, renderPreview } from './preview.ts';
import { renderLine } from './richText.ts';
import { rowContext } from './rowContext.ts';
import { chartLegend, StripChart } from './stripChart.ts';
import { GridElement } from './table/gridElement.ts';
import { TableElement } from './table/tableElement.ts';
import { renderToolbar } from './table/toolbar.ts';
import { renderTiles } from './tiles.ts';

/** Renders the blocks that make up a page's content. */

customElements.define('live-table', TableElement);
customElements.define('windowed-grid', GridElement);
customElements.define('strip-chart', StripChart);
customElements.define('line-chart', LineChart);

/** Renders one block. `level` is the level of its headings. */
export function renderBlock(block: Block | TableChange, level = 2): TemplateResult {
  switch (block.kind) {
    case 'text':
      return html`<p>${renderLine(block.line)}</p>`;
    case 'banner':
      return renderBanner(block.banner);
    case 'changes':
      return renderChanges(block);
    case 'lines': {
      const items = block.lines.map((line) => html`<li>${renderLine(line)}</li>`);
      return block.isNumbered ? html`<ol>${items}</ol>` : html`<ul>${items}</ul>`;
    }
    case 'buttons':
      return html`<div class="buttons">${block.choices?.map(renderChoices)}${block.filter && renderFilter(block.filter)}${block.numbers?.map(renderNumberField)}${renderButtons(block.buttons)}</div>`;
    case 'list':
      return renderList(block, (details) => renderBlock(details, level + 1));
    case 'table':
    case 'tableChange':
      return html`<live-table .block=${block}></live-table>`;
    case 'grid':
      return html`<windowed-grid .block=${block}></windowed-grid>`;
    case 'toolbar':
      return renderToolbar(block);
    case 'strips':
      return html`${block.hasMarks ? '' : chartLegend()}<strip-chart .block=${block}></strip-chart>`;
    case 'facts':
      return renderFacts(block.facts);
    case 'form':
      return renderForm(block, (child) => renderBlock(child, level + 1));
    case 'preview':
      return renderPreview(block);
    case 'confirmation':
      return renderConfirmation(block, (text) =>
        sendAction({
          kind: 'input',
          name: confirmationInputs[text === null ? 'cancel' : 'confirm'],
          value: text ?? '',
        }),
      );
    case 'chart':
      return renderChart(block, true);
    case 'shares':
      return renderShares(block);
    case 'tiles':
      return renderTiles(block.tiles);
    case 'columns':
      return html`<div class="columns">${block.blocks.map((child) => html`<div>${renderBlock(child, level)}</div>`)}</div>`;
    case 'choices':
      return renderChoices(block);
    case 'map':
      return renderMap(block);
    case 'section':
      return renderSection(block, level);
  }
}

function renderSection(section: SectionBlock, level: number): TemplateResult {
  const { title, tone, isCollapsed, record, menuTags, blocks } = section;
  const head = heading(level, renderLine(title));
  const content = blocks.map((block) => renderBlock(block, level + 1));
  const frame = tone === undefined ? '' : `framed edge-${tone}`;
  const context = record === undefined ? nothing : rowContext(record, { menuTags });
  return isCollapsed === undefined
    ? html`<section class=${frame} data-vscode-context=${context}>${head}${content}</section>`
    : html`<details class=${frame} ?open=${!isCollapsed}><summary>${head}</summary>${content}</details>`;
}
