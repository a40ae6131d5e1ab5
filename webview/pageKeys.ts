import { openContextMenu } from './contextMenu.ts';
import { showKeyHelp } from './keyHelp.ts';

/** The keys that work on every page. Long tables handle their own keys first. */

const controls = 'a[href], button:not([role^="menuitem"]), input';
const listRows = 'table.stackable > tbody > tr:not(.row-details, .group-heading)';

/** Starts handling the keys. Call it once per document. */
export function registerPageKeys(): void {
  document.addEventListener('keydown', (event) => {
    const { target, key, ctrlKey, metaKey, altKey, defaultPrevented } = event;
    if (!(target instanceof Element) || ctrlKey || metaKey || altKey || defaultPrevented) return;
    // Dialogs and consoles are outside the page, and need every key.
    if (target.closest('main') === null && target.querySelector('main') === null && !target.matches('nav *'))
      return;
    if (handleKey(key, target)) event.preventDefault();
  });
}

/** Returns whether the key was handled. */
function handleKey(key: string, target: Element): boolean {
  if (key === 'ArrowDown' && target.matches('input[type="search"]') && target.closest('form') === null)
    return focus(firstRowAfter(target));
  if (target.closest('input, select, textarea, [role="menu"]') !== null) return false;
  switch (key) {
    case '/':
      return focus(document.querySelector<HTMLElement>('input[type="search"]'));
    case '?':
      showKeyHelp();
      return true;
    case 'm':
      return openMenu(target);
    case 'ArrowDown':
    case 'ArrowUp':
      return focus(adjacentRow(target, key === 'ArrowDown' ? 1 : -1));
    default:
      return false;
  }
}

function focus(element: HTMLElement | null | undefined): boolean {
  element?.focus();
  return element != null;
}

function firstRowAfter(filter: Element): HTMLElement | undefined {
  const rows = document.querySelectorAll<HTMLElement>(
    `table[tabindex="0"], tr[tabindex="0"], ${listRows} :is(${controls})`,
  );
  return [...rows].find((row) => filter.compareDocumentPosition(row) & Node.DOCUMENT_POSITION_FOLLOWING);
}

/** Returns the first control of the nearest row of a short table that has one. */
function adjacentRow(target: Element, step: number): HTMLElement | null | undefined {
  const row = target.closest(listRows);
  if (row === null) return null;
  const rows = [...(row.parentElement?.children ?? [])].filter(
    (other) => other.matches(listRows) && other.querySelector(controls) !== null,
  );
  return rows[rows.indexOf(row) + step]?.querySelector<HTMLElement>(controls);
}

function openMenu(target: Element): boolean {
  const row = target.closest('tbody tr');
  const button =
    row === null
      ? document.querySelector<HTMLElement>('.page-head .menu:last-child > button')
      : row.querySelector<HTMLElement>('[aria-haspopup]');
  if (button !== null) button.click();
  else if (row?.hasAttribute('data-vscode-context')) openContextMenu(row);
  else return false;
  return true;
}
