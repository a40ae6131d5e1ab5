import * as vscode from 'vscode';
import type { Disposable } from '../../base/lifecycle.ts';
import { hostMessages } from '../../ui/host/hostMessages.ts';
import type { FleetTree, RowTarget, TreeRow } from '../../ui/tree/treeRow.ts';
import { iconColor } from '../themeTones.ts';
import { rowUri } from './rowDecorations.ts';
import { treeClick } from './treeClick.ts';

/** The tree data provider of the Clusters view. */

/** An element of the tree view. VS Code compares elements by identity, so each row keeps one object for its lifetime. */
export interface RowElement {
  readonly id: string;
}

/** Adapts {@link FleetTree} rows to VS Code's tree API. */
export class FleetTreeProvider implements vscode.TreeDataProvider<RowElement>, Disposable {
  readonly #tree: FleetTree;
  readonly #elements = new Map<string, RowElement>();
  readonly #changed = new vscode.EventEmitter<RowElement[] | undefined>();
  readonly #subscription: Disposable;

  readonly onDidChangeTreeData = this.#changed.event;

  constructor(tree: FleetTree) {
    this.#tree = tree;
    this.#subscription = tree.onDidChange(({ rows }) => this.#fire(rows));
  }

  dispose(): void {
    this.#subscription.dispose();
    this.#changed.dispose();
  }

  element(id: string): RowElement {
    const existing = this.#elements.get(id);
    if (existing !== undefined) return existing;
    const created = { id };
    this.#elements.set(id, created);
    return created;
  }

  getChildren(element?: RowElement): RowElement[] {
    return this.#tree.children(element?.id ?? null).map((id) => this.element(id));
  }

  getParent(element: RowElement): RowElement | undefined {
    const parent = this.#tree.parent(element.id);
    return parent === null ? undefined : this.element(parent);
  }

  getTreeItem(element: RowElement): vscode.TreeItem {
    const row = this.#tree.row(element.id);
    // VS Code may request a row that was just removed. The next refresh replaces the empty item.
    return row === undefined ? new vscode.TreeItem('') : toTreeItem(row);
  }

  async resolveTreeItem(item: vscode.TreeItem, element: RowElement): Promise<vscode.TreeItem> {
    const { markdown } = await this.#tree.tooltip(element.id);
    item.tooltip = new vscode.MarkdownString(markdown, true);
    return item;
  }

  #fire(rows: readonly (string | null)[]): void {
    if (rows.includes(null)) {
      this.#pruneElements();
      this.#changed.fire(undefined);
      return;
    }
    const elements = rows.filter((id): id is string => id !== null).map((id) => this.element(id));
    if (elements.length > 0) this.#changed.fire(elements);
  }

  #pruneElements(): void {
    for (const id of this.#elements.keys()) if (this.#tree.row(id) === undefined) this.#elements.delete(id);
  }
}

function toTreeItem(row: TreeRow): vscode.TreeItem {
  const item = new vscode.TreeItem(row.shortLabel ?? row.label, collapsibleState[row.collapsible]);
  item.id = row.id;
  item.description = row.description;
  item.contextValue = row.contextValue;
  item.accessibilityInformation = { label: row.accessibleLabel };
  if (row.icon !== null) item.iconPath = new vscode.ThemeIcon(row.icon, iconColor(row.tone));
  if (row.badgeLetter !== null) item.resourceUri = rowUri(row.id, row.badgeLetter, row.tone, row.alarmCount);
  if (row.open !== null) item.command = openCommand(row.open);
  return item;
}

const collapsibleState = {
  none: vscode.TreeItemCollapsibleState.None,
  collapsed: vscode.TreeItemCollapsibleState.Collapsed,
  expanded: vscode.TreeItemCollapsibleState.Expanded,
} as const;

function openCommand(target: RowTarget): vscode.Command {
  switch (target.kind) {
    case 'guest':
      return {
        command: 'proxbox.guest.open',
        title: hostMessages.openGuest(),
        arguments: [target.guestId, treeClick],
      };
    case 'command':
      return { command: target.command, title: hostMessages.open(), arguments: [target.argument, treeClick] };
  }
}
