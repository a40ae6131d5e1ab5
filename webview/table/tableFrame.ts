import { html, nothing, type TemplateResult } from 'lit';
import type { TableModel } from '../../src/contract/pages/pageElements.ts';
import { webviewMessages } from '../webviewMessages.ts';
import type { OrderedRows, TableItem, TableLayout } from './tableItems.ts';

/** Renders a table's title, controls and column headers. */

/** Tables with up to this many rows have no filter controls. */
export const shortTableRows = 8;

/** The table's current view state. */
export interface FrameState {
  /** Includes child rows. */
  readonly rowCount: number;
  readonly ordered: OrderedRows;
  readonly items: readonly TableItem[];
  readonly layout: TableLayout;
  /** Whether only the visible rows are rendered. */
  readonly virtual: boolean;
  /** Number of rows that are out of order because sorting is paused while the user is in the table. */
  readonly outOfOrderCount: number;
  /** Whether the user has expanded a table that starts collapsed. */
  readonly isExpanded: boolean;
}

export interface FrameActions {
  /** An empty `group` turns grouping off. */
  readonly setLayout: (change: Partial<TableLayout>) => void;
  readonly sortBy: (column: string) => void;
  readonly applyOrder: () => void;
  readonly setExpanded: (isExpanded: boolean) => void;
}

/** Renders the table with an empty `tbody` for its rows. */
export function tableFrame(model: TableModel, frameState: FrameState, actions: FrameActions): TemplateResult {
  if (model.isCollapsed !== true) return tableContent(model, frameState, actions);
  const onToggle = ({ target }: Event): void =>
    actions.setExpanded(target instanceof HTMLDetailsElement && target.open);
  return html`<details .open=${frameState.isExpanded} @toggle=${onToggle}><summary><h2 id=${`${model.id}-title`}>${model.title}</h2></summary>${
    frameState.isExpanded ? tableContent(model, frameState, actions) : nothing
  }</details>`;
}

function tableContent(model: TableModel, frameState: FrameState, actions: FrameActions): TemplateResult {
  const { rowCount, ordered, items, layout, virtual, outOfOrderCount } = frameState;
  const { pendingRows = 0 } = model;
  const { problems } = ordered;
  const total = ordered.rows.length + pendingRows;
  const visibleCount = items.filter((item) => item.kind === 'row' && item.depth === 0).length;
  const canExpand = items.some((item) => item.kind === 'group' || item.isExpanded !== null);
  // A short table shows a control only if it is still active from when the table was longer.
  const isLong = rowCount + pendingRows > shortTableRows;
  return html`<div class="table-head">
      ${model.isCollapsed === true ? nothing : html`<h2 id=${`${model.id}-title`}>${model.title} ${total === 0 ? nothing : html`<span class="count">${visibleCount === total ? total : webviewMessages.rowCount({ shown: visibleCount, total })}</span>`}</h2>`}
      ${
        problems > 0 && total > problems && (isLong || layout.problems === true)
          ? html`<div class="tabs" role="group" aria-label=${webviewMessages.rowsToShow()}>
              <button aria-pressed=${layout.problems === true} @click=${() => actions.setLayout({ problems: true })}>${webviewMessages.problemsTab({ count: pendingRows > 0 ? `${problems}+` : problems })}</button>
              <button aria-pressed=${layout.problems !== true} @click=${() => actions.setLayout({ problems: false })}>${webviewMessages.allTab({ count: total })}</button>
            </div>`
          : nothing
      }
      ${
        model.groupings.length > 0 && (isLong || layout.group !== null)
          ? html`<label class="grouping">${webviewMessages.groupBy()}
              <select @change=${(event: Event) => actions.setLayout({ group: selectValue(event) })}>
                <option value="" ?selected=${layout.group === null}>${webviewMessages.noGrouping()}</option>
                ${model.groupings.map(({ key, label }) => html`<option value=${key} ?selected=${layout.group === key}>${label}</option>`)}
              </select></label>`
          : nothing
      }
      ${
        isLong || layout.filter !== ''
          ? html`<input class="filter" type="search" placeholder=${webviewMessages.filter()} aria-label=${webviewMessages.filterTable({ table: model.title })} .value=${layout.filter}
              @input=${(event: Event) => actions.setLayout({ filter: inputValue(event) })}>`
          : nothing
      }
      ${
        outOfOrderCount > 0
          ? html`<button class="chip" @click=${() => actions.applyOrder()}>${webviewMessages.resort({ count: outOfOrderCount })}</button>`
          : nothing
      }
    </div>
    ${model.notice === null ? nothing : html`<p class="notice">${model.notice}</p>`}
    ${
      items.length === 0
        ? html`<p class="empty">${emptyText(model, frameState)}</p>`
        : html`<div class=${virtual ? 'scroller long' : 'scroller'}>
            <table role=${canExpand ? 'treegrid' : virtual ? 'grid' : 'table'} aria-rowcount=${virtual ? items.length + 1 : nothing}>
              <caption class="sr">${model.title}</caption>
              <thead><tr aria-rowindex=${virtual ? 1 : nothing} @keydown=${onHeaderKeyDown}>${model.columns.map(
                (column, index) => html`<th scope="col" class="p${column.priority} ${column.align ?? ''}"
                  aria-sort=${layout.sort === column.id ? (layout.descending ? 'descending' : 'ascending') : 'none'}>
                  <button class="sort" tabindex=${index === 0 ? 0 : -1} @click=${() => actions.sortBy(column.id)}>${column.title}${
                    layout.sort === column.id
                      ? html`<span class="codicon codicon-${layout.descending ? 'chevron-down' : 'chevron-up'}" aria-hidden="true"></span>`
                      : nothing
                  }</button></th>`,
              )}</tr></thead>
              <tbody></tbody>
            </table>
          </div>`
    }`;
}

/** The header row is a single tab stop. The arrow keys move between its columns. */
export function onHeaderKeyDown(event: KeyboardEvent): void {
  const step = { ArrowLeft: -1, ArrowRight: 1 }[event.key];
  const { currentTarget, target } = event;
  if (step === undefined || !(currentTarget instanceof HTMLElement && target instanceof HTMLButtonElement))
    return;
  // Skip hidden columns.
  const buttons = [...currentTarget.querySelectorAll('button')].filter(
    (button) => button.offsetParent !== null,
  );
  buttons[buttons.indexOf(target) + step]?.focus();
  event.preventDefault();
}

function emptyText(model: TableModel, { rowCount, layout }: FrameState): string {
  if (model.pendingRows !== undefined && model.pendingRows > 0)
    return webviewMessages.loadingRows({ count: model.pendingRows });
  if (rowCount === 0) return model.emptyText;
  return layout.filter === ''
    ? webviewMessages.noProblems()
    : webviewMessages.noMatches({ filter: layout.filter });
}

function inputValue(event: Event): string {
  return event.target instanceof HTMLInputElement ? event.target.value : '';
}

function selectValue(event: Event): string {
  return event.target instanceof HTMLSelectElement ? event.target.value : '';
}
