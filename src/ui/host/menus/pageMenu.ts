import { compareNatural } from '../../../base/text.ts';
import type { MenuFlag, PageCondition } from './menuConditions.ts';
import { moreGuestActions, rowMenu, submenus } from './rowMenus.ts';

/** Evaluates the context menus for a host that draws them itself. VS Code evaluates the generated manifest instead. */

/** The context of a page's row; see `webview/rowContext.ts`. */
export interface MenuRow {
  readonly webviewSection: string;
  readonly menuTags: string;
  readonly hasGuest: boolean;
  readonly hasNode: boolean;
  readonly isSimulated: boolean;
}

/** Entries of different sections are divided by a separator. */
export type MenuEntry = { readonly section: string } & (
  | { readonly command: string }
  | { readonly label: string; readonly entries: readonly MenuEntry[] }
);

/** Returns the menu of a row in display order, without empty submenus. */
export function pageMenu(row: MenuRow, flags: readonly MenuFlag[], items = rowMenu): MenuEntry[] {
  return items
    .filter(
      ({ page, when }) =>
        page !== undefined && matches(page, row) && when.every((flag) => flags.includes(flag)),
    )
    .sort((a, b) => compareNatural(a.group, b.group))
    .flatMap(({ id, group }): MenuEntry[] => {
      const section = group.replace(/@.*/, '');
      const submenu = id.startsWith('menu.') ? submenus[id.slice('menu.'.length)] : undefined;
      if (submenu === undefined) return [{ section, command: `proxbox.${id}` }];
      const entries = pageMenu(row, flags, submenu.items);
      return entries.length === 0 ? [] : [{ section, label: submenu.label, entries }];
    });
}

/** Returns the commands of a row's More Actions in display order, without empty groups. */
export function moreActionsOf(
  row: MenuRow,
  flags: readonly MenuFlag[],
): { label: string; commands: string[] }[] {
  return moreGuestActions
    .map(({ label, items }) => ({ label, commands: commandsOf(pageMenu(row, flags, items)) }))
    .filter(({ commands }) => commands.length > 0);
}

/** Returns the commands of a menu and its submenus. */
export function commandsOf(entries: readonly MenuEntry[]): string[] {
  return entries.flatMap((entry) => ('command' in entry ? entry.command : commandsOf(entry.entries)));
}

function matches(
  { kinds, withTag, withoutTag, needsGuest, needsNode, isReal }: PageCondition,
  row: MenuRow,
): boolean {
  const tags = row.menuTags.split(' ');
  return (
    (kinds === undefined || kinds.includes(row.webviewSection)) &&
    (withTag === undefined || tags.includes(withTag)) &&
    (withoutTag === undefined || !tags.includes(withoutTag)) &&
    (!needsGuest || row.webviewSection === 'guest' || row.hasGuest) &&
    (!needsNode || row.hasNode) &&
    (!isReal || !row.isSimulated)
  );
}
