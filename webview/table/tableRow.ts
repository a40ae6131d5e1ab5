import { html, nothing, type TemplateResult } from 'lit';
import type { Cell, TableModel, TableRow } from '../../src/contract/pages/pageElements.ts';
import { defaultTimedText } from '../../src/contract/timedText.ts';
import { addressOf } from '../host.ts';
import { actionLink, opensElsewhere } from '../links.ts';
import { deletedRowContext, rowContext } from '../rowContext.ts';
import { toneIcon } from '../stateBadge.ts';
import { age, deadlineTimer, withAge } from '../timers.ts';
import { webviewMessages } from '../webviewMessages.ts';
import { rowMenuButton } from './rowMenuButton.ts';
import { type GroupItem, itemId, type RowItem } from './tableItems.ts';

/** Renders the rows and group headers of a table. */

/** A row's index in the whole table, and whether it is the tab stop. */
export interface RowPosition {
  readonly index: number;
  readonly tabIndex: number;
}

export interface RowFlags {
  /** The record was just deleted. */
  readonly deleted: boolean;
  /** The row's text has just changed. */
  readonly changed: boolean;
  readonly active: boolean;
  /** All columns fit, so no second line is needed. */
  readonly isWide: boolean;
}

export interface RowActions {
  readonly focus: (id: string) => void;
  readonly open: (row: TableRow) => void;
  /** Expands or collapses a row or group. */
  readonly toggle: (id: string) => void;
}

/** Row names up to this length do not wrap in a wide table. */
const maxOneLineNameLength = 28;

/** Renders a group header, which expands and collapses the group. */
export function groupRow(
  columnCount: number,
  item: GroupItem,
  isOpen: boolean | null,
  position: RowPosition,
  toggle: (id: string) => void,
): TemplateResult {
  const id = itemId(item) ?? '';
  return html`<tr class="group" data-id=${id} aria-rowindex=${position.index + 2} aria-expanded=${isOpen === true} tabindex=${position.tabIndex}
      @click=${() => toggle(id)}>
    <th colspan=${columnCount} scope="rowgroup">${arrow(isOpen === true)}${item.key} <span class="count">${item.count}</span></th>
  </tr>`;
}

function arrow(isOpen: boolean): TemplateResult {
  return html`<span class="codicon codicon-${isOpen ? 'chevron-down' : 'chevron-right'}" aria-hidden="true"></span>`;
}

/** Renders a row. Values of columns that do not fit move to a second line. */
export function tableRow(
  columns: TableModel['columns'],
  { row, depth, isExpanded }: RowItem,
  position: RowPosition & RowFlags,
  actions: RowActions,
): TemplateResult {
  const { deleted } = position;
  const classes = `edge-${row.tone}${deleted ? ' deleted' : ''}${position.changed ? ' changed' : ''}${position.active ? ' active' : ''}`;
  const recordId = row.recordId === undefined ? row.id : row.recordId;
  const context =
    deleted || recordId === null
      ? deletedRowContext
      : rowContext(recordId, {
          hasGuest:
            /^(ha|guest):/.test(recordId) && (row.recordId !== undefined || row.open?.kind === 'open'),
          hasNode: isOnNode(row),
          menuTags: row.menuTags,
          hideDefaultItems: true,
        });
  return html`<tr class=${classes} data-id=${row.id} data-vscode-context=${context} aria-rowindex=${position.index + 2} tabindex=${position.tabIndex}
      aria-expanded=${isExpanded ?? nothing} aria-level=${depth > 0 ? depth + 1 : nothing}
      @click=${() => actions.focus(row.id)} @dblclick=${() => actions.open(row)}>
    ${columns.map((column, columnIndex) => {
      const cell = row.cells[column.id] ?? { text: '' };
      const classNames = `p${column.priority} ${column.align ?? ''}`;
      return columnIndex === 0
        ? html`<th scope="row" class="${classNames} depth-${Math.min(depth, 2)}">${rowMenuButton(deleted ? null : recordId, cell.text)}${
            isExpanded === null ? nothing : twistie(row, isExpanded, actions)
          }${
            row.open === undefined
              ? renderCell(cell)
              : html`<a href=${addressOf(row.open) ?? '#'} tabindex="-1" class=${cell.text.length <= maxOneLineNameLength ? 'name' : nothing} @click=${(event: MouseEvent) => onLinkClick(event, row, actions)}>${renderCell(cell)}</a>`
          }${deleted ? html` <span class="word">${webviewMessages.removed()}</span>` : nothing}${position.isWide ? nothing : secondLine(columns, row)}</th>`
        : html`<td class=${classNames}>${withLink(cell, renderCell(cell, row.cells[columns[0]?.id ?? '']?.text))}</td>`;
    })}
  </tr>`;
}

/** Makes a cell with an action a link. It is not a tab stop, because the arrow keys move through the rows. */
function withLink({ action }: Cell, content: TemplateResult): TemplateResult {
  return action === undefined ? content : actionLink(content, action, false);
}

/** Renders the values of the hidden columns below the row's name. */
function secondLine(columns: TableModel['columns'], { cells }: TableRow): TemplateResult {
  return html`<span class="more">${columns
    .filter(({ id, priority }) => priority > 1 && priority < 4 && hasContent(cells[id]))
    .map(
      ({ id, title, priority }) =>
        html`<span class="more-p${priority}">${webviewMessages.columnLabel({ title })} ${renderCellContent(cells[id])}</span>`,
    )}</span>`;
}

/**
 * Renders the expand arrow. It is hidden from screen readers, because the row has `aria-expanded` and handles the
 * arrow keys.
 */
function twistie({ id }: TableRow, isOpen: boolean, actions: RowActions): TemplateResult {
  const toggle = (event: Event): void => {
    event.stopPropagation();
    actions.toggle(id);
  };
  return html`<span class="twistie" aria-hidden="true" @click=${toggle} @dblclick=${(event: Event) => event.stopPropagation()}>${arrow(isOpen)}</span>`;
}

function onLinkClick(event: MouseEvent, row: TableRow, actions: RowActions): void {
  event.stopPropagation();
  if (row.open !== undefined && opensElsewhere(event, row.open)) return;
  event.preventDefault();
  actions.open(row);
}

/** Returns whether the row links to the node that hosts its record. A node's own row does not count. */
function isOnNode(row: TableRow): boolean {
  const action = row.cells.node?.action;
  return (action?.kind === 'open' || action?.kind === 'reveal') && action.id !== row.id;
}

/** Renders a placeholder for the rows that are scrolled out of view. */
export function spacer(heightPx: number, columns: number): TemplateResult | typeof nothing {
  if (heightPx <= 0) return nothing;
  return html`<tr class="spacer" aria-hidden="true"><td colspan=${columns} .height=${String(heightPx)}></td></tr>`;
}

/** Returns whether a cell has a value. Empty cells are omitted from the second line. */
function hasContent(cell: Cell | undefined): boolean {
  return cell !== undefined && (cell.sinceMs !== undefined || (cell.text !== '' && cell.text !== '–'));
}

/**
 * @param rowLabel the row's name, which screen readers announce with a deadline. Empty to suppress the announcement.
 */
function renderCellContent(cell: Cell | undefined, rowLabel = ''): TemplateResult {
  return html`${cell === undefined ? nothing : renderCellText(cell)}${
    cell?.milestones === undefined ? nothing : html` · ${deadlineTimer(cell.milestones, rowLabel)}`
  }`;
}

function renderCellText({ text, detail, timedText, sinceMs }: Cell): TemplateResult | string {
  if (detail !== undefined) return html`${text} <span class="subtitle">${detail}</span>`;
  return sinceMs === undefined ? text : withAge(timedText ?? defaultTimedText(text), age(sinceMs));
}

/** Short names such as px-04 must not wrap at their hyphens. Long ones may. */
const shortNamePattern = /^\S{1,20}$/;

function renderCell(cell: Cell, rowLabel = ''): TemplateResult {
  const content = renderCellContent(cell, rowLabel);
  const isNoWrap = cell.milestones === undefined && shortNamePattern.test(cell.text);
  const hint = cell.hint ?? nothing;
  // Use a single element for plain text. A long table has hundreds of such cells, and extra elements slow down
  // filtering.
  if (cell.icon === undefined && cell.ratio === undefined)
    return html`<span class=${isNoWrap ? 'nowrap' : nothing} title=${hint}>${content}</span>`;
  return html`<span class="cell" title=${hint}>${
    cell.icon === undefined ? nothing : toneIcon(cell.icon, cell.tone ?? 'neutral')
  }<span class=${isNoWrap ? 'nowrap' : nothing}>${content}</span>${
    cell.ratio === undefined
      ? nothing
      : html`<meter min="0" max="1" class=${cell.tone ?? nothing} .value=${cell.ratio} aria-hidden="true"></meter>`
  }</span>`;
}
