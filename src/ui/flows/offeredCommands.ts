import type { DeclaredCommand } from '../host/declaredCommands.ts';
import { moreGuestActions } from '../host/menus/rowMenus.ts';
import type { SearchCommand } from '../host/prompts.ts';
import { changesContext, paletteContext } from '../palette/paletteContext.ts';
import type { FlowContext } from './flowContext.ts';

/** Evaluates the conditions of the Command Palette for the lists that the editor does not draw. */

/** The values of context keys, by their full name. */
export type ContextKeys = Readonly<Record<string, boolean>>;

/** Returns the context keys that every host can determine. */
export function contextKeys({ model, clock, poller, netbox, host }: FlowContext): ContextKeys {
  return {
    ...paletteContext(model, clock.now()),
    ...changesContext(poller.snapshots),
    'proxbox.hasConnections': model.connections.length > 0,
    'proxbox.has.realConnection': model.connections.some(({ kind }) => kind !== 'demo'),
    'proxbox.hasNetBox': netbox.snapshots.length > 0,
    isWorkspaceTrusted: host.settings.isTrusted(),
  };
}

/** Returns the commands whose condition is met. A term that is not one of `keys` or its negation is false. */
export function listedCommands(commands: readonly DeclaredCommand[], keys: ContextKeys): DeclaredCommand[] {
  const isTrue = (term: string): boolean =>
    term.startsWith('!') ? keys[term.slice(1)] === false : keys[term] === true;
  return commands.filter(({ when }) => when === '' || when.split(' && ').every(isTrue));
}

/** Returns the commands that the search finds: those of the palette of any fleet, and a guest's More Actions. */
export function searchCommands(commands: readonly DeclaredCommand[], keys: ContextKeys): SearchCommand[] {
  const guestActions = moreGuestActions
    .flatMap(({ items }) => items)
    .filter(({ when }) => when.every((flag) => keys[flag]))
    .map(({ id }) => `proxbox.${id}`);
  return [
    ...listedCommands(commands, { ...keys, 'proxbox.has.singleHost': false }).filter(
      ({ id }) => id !== 'proxbox.view.search',
    ),
    ...commands
      .filter(({ id }) => guestActions.includes(id))
      .map((command) => ({ ...command, needsGuest: true })),
  ];
}
