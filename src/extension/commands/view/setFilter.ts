import * as vscode from 'vscode';
import { isFiltering } from '../../../ui/tree/treeFilter.ts';
import type { TreeFilter } from '../../../ui/tree/treeRow.ts';
import type { Services } from '../../services.ts';

/** Applies a filter to the tree, and updates the menus and the view's message. */
export function setFilter(services: Services, filter: TreeFilter): void {
  services.tree.filter = filter;
  void vscode.commands.executeCommand('setContext', 'proxbox.filtered', isFiltering(filter));
  services.onDidChangeFilter.fire();
}
