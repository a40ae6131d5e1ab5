import * as vscode from 'vscode';
import { type Disposable, DisposableStore, toDisposable } from '../../base/lifecycle.ts';
import type { ListRow } from '../../ui/changes/listRow.ts';
import { hostMessages } from '../../ui/host/hostMessages.ts';
import { iconColor } from '../themeTones.ts';

/** A generic tree view for precomputed rows, used by the Approvals, Activity and NetBox views. */

export interface ListViewOptions {
  readonly viewId: string;
  /** Returns the current rows. */
  readonly rows: () => readonly ListRow[];
  /** Whether several rows can be selected, for commands that take more than one. */
  readonly canSelectMany: boolean;
  readonly onDidChangeVisibility: (visible: boolean) => void;
}

/** Shows a list of rows. VS Code preserves expansion and selection by row ID. */
export class ListView implements Disposable, vscode.TreeDataProvider<ListRow> {
  readonly view: vscode.TreeView<ListRow>;
  readonly #options: ListViewOptions;
  readonly #disposables = new DisposableStore();
  readonly #changed = new vscode.EventEmitter<undefined>();
  #renderedJson = '';

  readonly onDidChangeTreeData = this.#changed.event;

  constructor(options: ListViewOptions) {
    this.#options = options;
    this.view = vscode.window.createTreeView(options.viewId, {
      treeDataProvider: this,
      canSelectMany: options.canSelectMany,
    });
    const { view } = this;
    this.#disposables.add(toDisposable(() => view.dispose()));
    const visibility = view.onDidChangeVisibility(({ visible }) => options.onDidChangeVisibility(visible));
    this.#disposables.add(toDisposable(() => visibility.dispose()));
    options.onDidChangeVisibility(view.visible);
  }

  /** Refreshes the view if any row has changed. */
  refresh(): void {
    const text = JSON.stringify(this.#options.rows());
    if (text === this.#renderedJson) return;
    this.#renderedJson = text;
    this.#changed.fire(undefined);
  }

  getChildren(row?: ListRow): ListRow[] {
    return [...(row?.children ?? this.#options.rows())];
  }

  getTreeItem(row: ListRow): vscode.TreeItem {
    const { TreeItemCollapsibleState: CollapsibleState } = vscode;
    const collapsibleState =
      row.children.length === 0
        ? CollapsibleState.None
        : row.isExpanded
          ? CollapsibleState.Expanded
          : CollapsibleState.Collapsed;
    const item = new vscode.TreeItem(row.label, collapsibleState);
    item.id = row.id;
    item.description = row.description;
    item.tooltip = row.tooltip;
    item.contextValue = row.task == null ? row.contextValue : `${row.contextValue}+task`;
    item.accessibilityInformation = { label: row.accessibleLabel };
    if (row.state !== null) item.iconPath = new vscode.ThemeIcon(row.state.icon, iconColor(row.state.tone));
    if (row.open !== null)
      item.command = {
        command: row.open.command,
        title: hostMessages.open(),
        arguments: [row.open.argument],
      };
    return item;
  }

  dispose(): void {
    this.#disposables.dispose();
    this.#changed.dispose();
  }
}
