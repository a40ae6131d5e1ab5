import { html, noChange, nothing, type TemplateResult } from 'lit';
import { live } from 'lit/directives/live.js';
import { repeat } from 'lit/directives/repeat.js';
import type { GridColumn, GridInput } from '../../src/contract/pages/grid.ts';
import type { GridBlock, GridRow } from '../../src/contract/pages/page.ts';
import { renderLine } from '../richText.ts';
import { rowContext } from '../rowContext.ts';
import { toneIcon } from '../stateBadge.ts';
import { webviewMessages } from '../webviewMessages.ts';
import { rowButtonsCell } from './rowButtons.ts';
import { rowMenuButton } from './rowMenuButton.ts';
import { onHeaderKeyDown } from './tableFrame.ts';
import { spacer } from './tableRow.ts';

/** Renders the header and the loaded rows of a `<windowed-grid>`. */

export interface GridState {
  /** The index of the row that the keyboard acts on. */
  readonly active: number;
  readonly rowPx: number;
  readonly send: (input: GridInput, value: string) => void;
}

/** Renders the loaded rows of a grid, with spacers for the others. */
export function gridTemplate(grid: GridBlock, { active, rowPx, send }: GridState): TemplateResult {
  const { name, caption, columns, rowCount, firstRow, rows, selectedCount, emptyText, notices } = grid;
  const activeRow = rows[active - firstRow];
  return html`<div class="grid-scroller${rowCount === 0 ? ' without-matches' : ''}">
      <table role="grid" tabindex="0" aria-label=${caption} aria-description=${webviewMessages.gridKeys()}
        aria-multiselectable="true" aria-rowcount=${rowCount + 1}
        aria-activedescendant=${activeRow === undefined ? nothing : `${name}-row-${active}`}
        data-vscode-context=${activeRow === undefined ? nothing : contextOf(activeRow)}>
        <thead data-vscode-context='{"webviewSection":"header"}'><tr aria-rowindex="1" @keydown=${onHeaderKeyDown}>
          <td class="check"><input type="checkbox" tabindex="-1" aria-label=${webviewMessages.selectAll()}
            .checked=${live(selectedCount > 0 && selectedCount === rowCount)}
            .indeterminate=${live(selectedCount > 0 && selectedCount < rowCount)}
            @change=${() => send('selectAll', String(selectedCount === 0))}></td>
          ${columns.map((column, index) => headerCell(column, index, send))}
          <td class="row-buttons"></td>
        </tr></thead>
        <tbody>${spacer(firstRow * rowPx, 1)}${gridRows(grid, active)}${spacer((rowCount - firstRow - rows.length) * rowPx, 1)}</tbody>
      </table>
    </div>
    <div class="grid-notes">
      ${rowCount === 0 ? html`<p class="grid-empty">${emptyText}</p>` : nothing}
      ${notices.map((notice) => html`<p>${toneIcon('info', 'unknown')}<span>${renderLine(notice)}</span></p>`)}
    </div>`;
}

function headerCell(column: GridColumn, index: number, send: GridState['send']): TemplateResult {
  const { id, title, widthEm, order } = column;
  const arrow = order === 'ascending' ? 'arrow-up' : 'arrow-down';
  // The content security policy forbids style attributes, but allows setting the property.
  return html`<th scope="col" class=${classOf(column)} aria-sort=${order ?? nothing} .style=${`width:${widthEm}em`}><button
    type="button" class="sort" tabindex=${index === 0 ? 0 : -1} @click=${() => send('sort', id)}>${title}${
      order === null ? nothing : html`<span class="codicon codicon-${arrow}" aria-hidden="true"></span>`
    }</button></th>`;
}

/**
 * Renders the rows. If a filter matches nothing, the previous row elements are kept, because recreating them is slow.
 */
function gridRows(grid: GridBlock, active: number): unknown {
  const { rows, firstRow, rowCount } = grid;
  if (rowCount === 0) return noChange;
  return repeat(
    rows,
    (_row, offset) => firstRow + offset,
    (row, offset) => gridRow(grid, row, firstRow + offset, active),
  );
}

function gridRow({ name, columns }: GridBlock, row: GridRow, index: number, active: number): TemplateResult {
  return html`<tr id=${`${name}-row-${index}`} class="edge-${row.tone}${index === active ? ' current' : ''}"
    data-id=${row.id} data-index=${index} aria-rowindex=${index + 2} aria-selected=${row.isSelected}
    data-vscode-context=${contextOf(row)}>
    <td class="check"><input type="checkbox" tabindex="-1" .checked=${live(row.isSelected)}
      aria-label=${webviewMessages.selectRow({ row: row.label })}></td>
    ${row.cells.map(({ line, hint }, column) =>
      column === 0
        ? html`<th scope="row" aria-description=${hint}>${rowMenuButton(row.id, row.label)}${renderLine(line)}</th>`
        : html`<td class=${cellClassOf(columns[column])} data-column=${columns[column]?.id ?? nothing} aria-description=${hint}>${renderLine(line)}</td>`,
    )}${rowButtonsCell(row)}
  </tr>`;
}

function classOf(column: GridColumn | undefined): string {
  return `p${column?.priority ?? 1} ${column?.hasRoomForBar === true ? 'end with-bar' : (column?.align ?? '')}`;
}

function cellClassOf(column: GridColumn | undefined): string {
  return column?.truncatesStart === true ? `${classOf(column)} truncate-start` : classOf(column);
}

function contextOf({ id, menuTags }: GridRow): string {
  return rowContext(id, {
    hasGuest: id.startsWith('guest:'),
    hasNode: true,
    menuTags,
    hideDefaultItems: true,
  });
}
