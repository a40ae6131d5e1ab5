import { html, nothing, type TemplateResult } from 'lit';
import { repeat } from 'lit/directives/repeat.js';
import type { Block, ListBlock, ListColumn, ListRow } from '../src/contract/pages/page.ts';
import { sendAction } from './host.ts';
import { renderLine } from './richText.ts';
import { rowContext } from './rowContext.ts';
import { webviewMessages } from './webviewMessages.ts';

/** Renders a short, static table. */

/** With this many columns, a table hides its usage bars and reduces its padding sooner as the page narrows. */
const denseColumnCount = 10;

/** Renders a short table. Sorting and expanding rows are handled by the extension host. */
export function renderList(list: ListBlock, renderBlock: (block: Block) => TemplateResult): TemplateResult {
  const { caption, columns, rows, isDense } = list;
  const previews = list.hasPreviews === true ? ' previews' : '';
  const width = columns.length >= denseColumnCount ? ' many-columns' : '';
  return html`<table class=${isDense === true ? `stackable dense${previews}${width}` : 'stackable'}>
    <caption class="sr">${caption}</caption>
    <thead class=${list.isHeaderHidden === true ? 'sr' : nothing}><tr>${columns.map(renderHeader)}</tr></thead>
    <tbody>${repeat(
      rows,
      ({ id }, index) => id ?? index,
      (row) =>
        html`${renderGroupHeading(row, columns.length)}${renderRow(row, columns)}${renderDetails(row, columns.length, renderBlock)}`,
    )}</tbody>
  </table>`;
}

function classOf({ align, priority = 1, isWide, isWrapped }: Partial<ListColumn> = {}): string {
  const width = `${isWide === true ? 'wide' : ''} ${isWrapped === true ? 'wrapped' : ''}`;
  return [align ?? '', priority === 1 ? '' : `p${priority}`, width].join(' ').trim();
}

function renderHeader(column: ListColumn): TemplateResult {
  const { title, sort } = column;
  // A column of buttons has no heading.
  if (title === '') return html`<td class=${classOf(column)}></td>`;
  if (sort === undefined) return html`<th scope="col" class=${classOf(column)}>${title}</th>`;
  const arrow = sort.order === 'ascending' ? 'arrow-up' : 'arrow-down';
  return html`<th scope="col" class=${classOf(column)} aria-sort=${sort.order ?? nothing}><button type="button" class="sort" title=${column.hint ?? nothing}
    @click=${() => sendAction(sort.action)}>${title}${
      sort.order === null ? nothing : html`<span class="codicon codicon-${arrow}" aria-hidden="true"></span>`
    }</button></th>`;
}

function renderRow(
  { tone, cells, record, menuTags, expander }: ListRow,
  columns: readonly ListColumn[],
): TemplateResult {
  const context = record === undefined ? nothing : rowContext(record, { menuTags, hideDefaultItems: true });
  return html`<tr class=${tone === undefined ? '' : `edge-${tone}`} data-vscode-context=${context}>${cells.map(
    (cell, index) => {
      const column = columns[index];
      return index === 0
        ? html`<th scope="row" class=${classOf(column)}>${renderExpander(expander)}${renderLine(cell)}</th>`
        : html`<td class=${classOf(column)} data-title=${column?.isTitleRequired === true ? column.title : nothing}>${renderLine(cell)}</td>`;
    },
  )}</tr>`;
}

function renderGroupHeading({ groupHeading }: ListRow, columnCount: number): TemplateResult | typeof nothing {
  if (groupHeading === undefined) return nothing;
  return html`<tr class="group-heading"><td colspan=${columnCount}>${groupHeading}</td></tr>`;
}

function renderExpander(expander: ListRow['expander']): TemplateResult | typeof nothing {
  if (expander === undefined) return nothing;
  const isExpanded = expander.details !== null;
  return html`<button type="button" class="expander codicon codicon-chevron-${isExpanded ? 'down' : 'right'}"
    aria-expanded=${isExpanded} aria-label=${webviewMessages.detailsLabel({ subject: expander.subject })}
    @click=${() => sendAction(expander.action)}></button>`;
}

function renderDetails(
  { expander }: ListRow,
  columnCount: number,
  renderBlock: (block: Block) => TemplateResult,
): TemplateResult | typeof nothing {
  if (expander?.details == null) return nothing;
  return html`<tr class="row-details"><td colspan=${columnCount}>${expander.details.map(renderBlock)}</td></tr>`;
}
