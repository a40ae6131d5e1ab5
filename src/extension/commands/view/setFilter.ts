import * as vscode from 'vscode';
import { isFiltering } from '../../../ui/tree/treeFilter.ts';
import type { TreeFilter } from '../../../ui/tree/treeRow.ts';
import type { Services } from '../../services.ts';

/** Narrows the tree, and tells menus and the view's message about it. */
export function setFilter(services: Services, filter: TreeFilter): void {
  services.tree.filter = filter;
  void vscode.commands.executeCommand('setContext', 'proxbox.filtered', isFiltering(filter));
  services.onDidChangeFilter.fire();
}
