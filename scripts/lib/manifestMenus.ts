import {
  declarationOf,
  type GuestOperation,
  guestOperationNames,
} from '../../src/contract/operate/guest/guestOperations.ts';
import { type MenuItem, rowMenu, submenus } from '../../src/ui/host/menus/rowMenus.ts';

/** Generates the context menus of rows and the commands of guest operations in the extension's manifest. */

/** An entry in the manifest's list of commands or in one of its menus. */
interface Entry {
  readonly command?: string;
  readonly submenu?: string;
  readonly title?: string;
  readonly category?: string;
  readonly icon?: string;
  readonly enablement?: string;
  readonly when?: string;
  readonly group?: string;
}

/** The part of the extension's manifest that declares commands. */
export interface Manifest {
  readonly contributes: {
    readonly commands: readonly Entry[];
    readonly submenus?: readonly { readonly id: string; readonly label?: string }[];
    readonly menus: Readonly<Record<string, readonly Entry[]>>;
  };
}

const inTree = 'view == proxbox.clusters';
const onPage = 'webviewId =~ /^proxbox\\./';

function commandOf(operation: GuestOperation): Entry {
  const { title, commandTitle = title, icon, command, options, warning } = declarationOf(operation);
  const prompts =
    warning !== undefined || Object.values(options).some(({ isOptional }) => isOptional !== true);
  return {
    command,
    title: `${commandTitle}${prompts ? '…' : ''}`,
    category: 'Proxbox',
    icon: `$(${icon})`,
    enablement: `!(viewItem =~ /!disabled_(guests|${operation})\\b/) && !(menuTags =~ /\\bdisabled_(guests|${operation})\\b/)`,
  };
}

const allOf = (...conditions: readonly (string | false | undefined)[]): string =>
  conditions.filter((condition) => typeof condition === 'string').join(' && ');

/** Returns the `when` clauses of an item in the tree and on pages. */
function clausesOf({ tree, page, when }: MenuItem) {
  return {
    tree:
      tree && allOf(...when, `viewItem =~ /${tree.pattern}/`, tree.isReal && '!(viewItem =~ /\\+demo\\b/)'),
    page:
      page &&
      allOf(
        ...when,
        page.kinds && `webviewSection =~ /^(${page.kinds.join('|')})$/`,
        page.withTag && `menuTags =~ /\\b${page.withTag}\\b/`,
        page.withoutTag && `!(menuTags =~ /\\b${page.withoutTag}\\b/)`,
        page.needsGuest && "(webviewSection == 'guest' || hasGuest)",
        page.needsNode && 'hasNode',
        page.isReal && 'connectionId not in proxbox.demoConnections',
      ),
  };
}

function entryOf({ id, group }: MenuItem, when: string): Entry {
  return { [id.startsWith('menu.') ? 'submenu' : 'command']: `proxbox.${id}`, when, group };
}

/** The tree and the pages share their submenus, so an item has the conditions of both. */
function submenuEntry(item: MenuItem): Entry {
  const places = Object.values(clausesOf(item)).filter((condition) => condition !== undefined);
  return entryOf(item, places.join(' || '));
}

function topLevelEntries(place: 'tree' | 'page', scope: string): Entry[] {
  return rowMenu.flatMap((item) =>
    item[place] === undefined ? [] : [entryOf(item, allOf(scope, clausesOf(item)[place]))],
  );
}

/** Replaces the entries that have the same command, and appends the others. */
function merge(existing: readonly Entry[], generated: readonly Entry[]): Entry[] {
  const find = (entries: readonly Entry[], { command }: Entry) =>
    entries.find((entry) => entry.command === command);
  return [
    ...existing.map((entry) => find(generated, entry) ?? entry),
    ...generated.filter((entry) => find(existing, entry) === undefined),
  ];
}

/** Returns the manifest with up-to-date generated entries. Inline actions and the menus of other views are kept. */
export function withGeneratedMenus<Full extends Manifest>(manifest: Full): Full {
  const { commands, menus, submenus: declared = [] } = manifest.contributes;
  const isGenerated = (id: string): boolean => id.startsWith('proxbox.menu.');
  const generated = Object.entries(submenus).map(([name, menu]) => ({ ...menu, id: `proxbox.menu.${name}` }));
  const kept = (menus['view/item/context'] ?? []).filter(
    ({ when = '', group = '' }) => !when.startsWith(inTree) || group.startsWith('inline'),
  );
  return {
    ...manifest,
    contributes: {
      ...manifest.contributes,
      commands: merge(commands, guestOperationNames.map(commandOf)),
      submenus: [
        ...declared.filter(({ id }) => !isGenerated(id)),
        ...generated.map(({ id, label }) => ({ id, label })),
      ],
      menus: {
        ...Object.fromEntries(Object.entries(menus).filter(([id]) => !isGenerated(id))),
        'view/item/context': [...kept, ...topLevelEntries('tree', inTree)],
        'webview/context': topLevelEntries('page', onPage),
        ...Object.fromEntries(generated.map(({ id, items }) => [id, items.map(submenuEntry)])),
      },
    },
  };
}
