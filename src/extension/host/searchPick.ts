import * as vscode from 'vscode';
import { systemClock } from '../../base/clock.ts';
import type { FleetModel } from '../../domain/fleet/fleetModel.ts';
import { LiveSearch, type SearchItem } from '../../ui/flows/liveSearch.ts';
import type { SearchOptions } from '../../ui/host/prompts.ts';
import type { SearchHit } from '../../ui/search/search.ts';

/** Shows a quick pick that searches all clusters as the user types. */
export function showSearchPick(model: FleetModel, options: SearchOptions): Promise<SearchHit | undefined> {
  const pick = vscode.window.createQuickPick<SearchItem & vscode.QuickPickItem>();
  const search = new LiveSearch(model, systemClock, options, {
    activeId: () => pick.activeItems[0]?.hit?.id ?? null,
    show(items, activeId) {
      pick.busy = false;
      pick.keepScrollPosition = activeId !== undefined;
      pick.items = items.map((item) => ({ ...item, alwaysShow: true }));
      pick.activeItems = pick.items
        .filter(({ hit }) => activeId === undefined || (hit?.id ?? null) === activeId)
        .slice(0, 1);
    },
  });
  const searchValue = (): void => {
    search.setText(pick.value);
    pick.busy = search.isBusy;
  };
  pick.placeholder = options.placeHolder;
  pick.ignoreFocusOut = true;
  // Otherwise the editor sorts by how well a label matches the text. The property is missing from its published types.
  Object.assign(pick, { sortByLabel: false });
  pick.onDidChangeValue(searchValue);
  searchValue();
  return new Promise((resolve) => {
    pick.onDidAccept(() => {
      const hit = search.accept(pick.selectedItems[0]);
      if (hit === undefined) return;
      resolve(hit);
      pick.hide();
    });
    pick.onDidHide(() => {
      resolve(undefined);
      search.dispose();
      pick.dispose();
    });
    pick.show();
  });
}
