import { readFileSync } from 'node:fs';
import { type CommandContributions, declaredCommands } from '../../src/ui/host/declaredCommands.ts';

/** Evaluates the menus in package.json as the editor does. */

/** The values of context keys. */
export type WhenContext = Readonly<Record<string, unknown>>;

interface MenuEntry {
  readonly command?: string;
  readonly submenu?: string;
  readonly when?: string;
  readonly group?: string;
}

const contributes = JSON.parse(readFileSync(new URL('../../package.json', import.meta.url), 'utf8'))
  .contributes as CommandContributions & { readonly menus: Readonly<Record<string, readonly MenuEntry[]>> };
const { commands, menus } = contributes;

/** The commands of the editor. */
export const manifestCommands = declaredCommands(contributes);

/** A key, optionally compared with a regular expression, a value or the list in another key. */
const termPattern = /([\w.]+)(?: (=~|==|!=|not in) (\/.*?\/i?(?=$|[ )])|'?[\w.-]+'?))?/g;

function isTrue(when: string, context: WhenContext): boolean {
  const expression = when.replace(termPattern, (_, key: string, operator?: string, operand: string = '') => {
    const value = context[key];
    if (operator === undefined) return String(Boolean(value));
    if (operator === '=~') {
      const end = operand.lastIndexOf('/');
      const pattern = new RegExp(operand.slice(1, end), operand.slice(end + 1));
      return String(typeof value === 'string' && pattern.test(value));
    }
    if (operator === 'not in') return String(![context[operand]].flat().includes(value));
    return String((value === operand.replaceAll("'", '')) === (operator === '=='));
  });
  return new Function(`return ${expression}`)() === true;
}

/** Returns the visible entries of a menu, without inline actions and empty submenus. */
export function menuEntries(menu: string, context: WhenContext): MenuEntry[] {
  return (menus[menu] ?? []).filter(
    ({ submenu, when, group = '' }) =>
      !group.startsWith('inline') &&
      (when === undefined || isTrue(when, context)) &&
      (submenu === undefined || menuEntries(submenu, context).length > 0),
  );
}

/** Returns the visible commands of a menu and its submenus. */
export function menuCommands(menu: string, context: WhenContext): string[] {
  return menuEntries(menu, context).flatMap(
    ({ command, submenu = '' }) => command ?? menuCommands(submenu, context),
  );
}

/** Returns the commands that the Command Palette lists. A command without an entry in that menu is always listed. */
export function commandsInPalette(context: WhenContext): string[] {
  const conditions = new Map(menus.commandPalette?.map(({ command, when }) => [command, when]));
  return commands
    .map(({ command }) => command)
    .filter((command) => isTrue(conditions.get(command) ?? 'always', { ...context, always: true }));
}
