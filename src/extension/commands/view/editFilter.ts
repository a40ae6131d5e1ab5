import * as vscode from 'vscode';
import { commandMessages } from '../../../ui/flows/commandMessages.ts';
import type { TreeFilter } from '../../../ui/tree/treeRow.ts';
import type { Services } from '../../services.ts';
import { setFilter } from './setFilter.ts';

/** The command that edits the filter of the Clusters view. */

type Flag = 'problemsOnly' | 'haOnly' | 'showTemplates';

const flagLabels: readonly { readonly flag: Flag; readonly label: string }[] = [
  { flag: 'problemsOnly', label: commandMessages.filterProblemsOnly() },
  { flag: 'haOnly', label: commandMessages.filterHaOnly() },
  { flag: 'showTemplates', label: commandMessages.filterShowTemplates() },
];

/** Edits the tree's filter text and options in a quick pick. The tree is filtered as the user types. */
export function editFilter(services: Services): void {
  const pick = vscode.window.createQuickPick<vscode.QuickPickItem & { readonly flag: Flag }>();
  const before = services.tree.filter;
  pick.title = commandMessages.filterTitle();
  pick.placeholder = commandMessages.filterPlaceholder();
  pick.canSelectMany = true;
  pick.ignoreFocusOut = true;
  pick.value = before.text;
  pick.items = flagLabels.map((item) => ({ ...item, alwaysShow: true }));
  pick.selectedItems = pick.items.filter((item) => before[item.flag]);
  const current = (): TreeFilter => {
    const enabledFlags = new Set(pick.selectedItems.map((item) => item.flag));
    return {
      text: pick.value.trim(),
      problemsOnly: enabledFlags.has('problemsOnly'),
      haOnly: enabledFlags.has('haOnly'),
      showTemplates: enabledFlags.has('showTemplates'),
    };
  };
  pick.onDidChangeValue(() => setFilter(services, current()));
  pick.onDidAccept(() => {
    setFilter(services, current());
    pick.hide();
  });
  pick.onDidHide(() => pick.dispose());
  pick.show();
}
