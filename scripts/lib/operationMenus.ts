import {
  declarationOf,
  type GuestOperation,
  guestOperationNames,
} from '../../src/contract/operate/guest/guestOperations.ts';

/** Generates the commands and menu entries for guest operations in the extension's manifest. */

/** An entry in the manifest's list of commands or in one of its menus. */
interface Entry {
  readonly command?: string;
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
    readonly menus: Readonly<Record<string, readonly Entry[]>>;
  };
}

/** The `when` clause for table rows of guests, and of HA resources whose guest is known. */
const onPage =
  "webviewId =~ /^proxbox\\.(haStatus|guest|timeline)$/ && (webviewSection == 'guest' || webviewSection == 'ha' && hasGuest)";

/** Returns an operation's manifest entries by list name. Menus hide operations that do not apply to a row. */
function entriesOf(operation: GuestOperation): Readonly<Record<string, Entry>> {
  const { title, icon, command, menu, options: takes, warning: stops } = declarationOf(operation);
  const prompts = stops !== null || Object.values(takes).some(({ isOptional }) => isOptional !== true);
  return {
    commands: {
      command,
      title: `${title}${prompts ? '…' : ''}`,
      category: 'Proxbox',
      icon: `$(${icon})`,
      enablement: `!(viewItem =~ /!off_(guests|${operation})\\b/) && !(unfit =~ /\\boff_(guests|${operation})\\b/)`,
    },
    commandPalette: { command, when: 'proxbox.writesOffered' },
    ...(menu === null
      ? {}
      : {
          'view/item/context': {
            command,
            when: `view == proxbox.clusters && proxbox.writesOffered && viewItem =~ /^(guest|ha)\\b(?!.*!${operation}\\b)/`,
            group: menu,
          },
          'webview/context': {
            command,
            when: `${onPage} && proxbox.writesOffered && !(unfit =~ /\\b${operation}\\b/)`,
            group: menu,
          },
        }),
  };
}

/** Returns the manifest with up-to-date entries for all guest operations. New entries follow the existing ones. */
export function withOperationMenus<Full extends Manifest>(manifest: Full): Full {
  const operations = guestOperationNames.map(entriesOf);
  const merge = (list: string, existing: readonly Entry[]): readonly Entry[] => {
    const generated = new Map(
      operations.flatMap(({ [list]: entry }) => (entry === undefined ? [] : [[entry.command, entry]])),
    );
    const last = existing.findLastIndex(({ command }) => generated.has(command));
    const updated = existing.map((entry) => {
      const current = generated.get(entry.command) ?? entry;
      generated.delete(entry.command);
      return current;
    });
    return [...updated.slice(0, last + 1), ...generated.values(), ...updated.slice(last + 1)];
  };
  const { commands, menus } = manifest.contributes;
  return {
    ...manifest,
    contributes: {
      ...manifest.contributes,
      commands: merge('commands', commands),
      menus: Object.fromEntries(Object.entries(menus).map(([menu, items]) => [menu, merge(menu, items)])),
    },
  };
}
