import { parseFormPageKey } from '../forms/formRequest.ts';
import { menuFlags } from '../host/menus/menuConditions.ts';
import { commandsOf, moreActionsOf, pageMenu } from '../host/menus/pageMenu.ts';
import { menuTags } from '../operations/hiddenOperations.ts';
import { knownRecordId } from './commandArguments.ts';
import type { Flow, FlowContext } from './flowContext.ts';

/** Determines what a command applies to when it has no argument, as in the Command Palette. */

/** These commands lead away from the current guest or node. */
const navigationCommands: ReadonlySet<string> = new Set([
  'proxbox.guest.open',
  'proxbox.openNode',
  'proxbox.showAlarms',
  'proxbox.showGuests',
  'proxbox.showUpdates',
  'proxbox.cluster.timeline',
]);

/** Returns the guests that are selected in a table, or else those or the nodes in the tree, or else the open one. */
export function currentIds({ model, host, selections }: FlowContext): readonly string[] {
  const isSubject = (id: string): boolean =>
    /^(guest|ha|node):/.test(id) && knownRecordId(model, id) !== null;
  const inTable = selections.active().filter(isSubject);
  if (inTable.length > 0) return inTable;
  const page =
    host.activePageKey('proxbox.guest') ??
    host.activePageKey('proxbox.node') ??
    parseFormPageKey(host.activePageKey('proxbox.plan') ?? '')?.subject;
  const inTree = host.treeSelection?.().filter(isSubject) ?? [];
  const shown = inTree.length > 0 ? inTree : [page ?? ''].filter(isSubject);
  const inConsole = host.activeConsoleId?.() ?? '';
  if (!isSubject(inConsole) || shown.length > 1) return shown;
  // With one guest's console beside another's page, the user could mean either.
  return shown.every((id) => id === inConsole) ? [inConsole] : [];
}

/** Returns the current guest or node, unless there are several. */
export function currentId(context: FlowContext): string | undefined {
  const [id, other] = currentIds(context);
  return other === undefined ? id : undefined;
}

/** Returns a command's argument, or else the current guest or node. `null` is a row that the host has lost. */
export function argumentOrCurrent(context: FlowContext, argument: unknown): unknown {
  return argument === undefined ? currentId(context) : argument;
}

/** Makes the current guest or node the default argument of the commands in its menu. */
export function withCurrentRecord<Id extends string>(table: Record<Id, Flow>): Record<Id, Flow> {
  const entries = Object.entries<Flow>(table).map(([command, flow]): [string, Flow] => [
    command,
    (context, argument, selection) =>
      flow(context, argument === undefined ? defaultArgument(context, command) : argument, selection),
  ]);
  return Object.fromEntries(entries) as Record<Id, Flow>;
}

function defaultArgument(context: FlowContext, command: string): string | undefined {
  const id = navigationCommands.has(command) ? undefined : currentId(context);
  if (id === undefined) return undefined;
  const webviewSection = id.slice(0, id.indexOf(':'));
  const isGuest = webviewSection !== 'node';
  const row = {
    webviewSection,
    menuTags: menuTags(context.model, id),
    hasGuest: isGuest,
    hasNode: isGuest,
    isSimulated: false,
  };
  const offered = [
    ...commandsOf(pageMenu(row, menuFlags)),
    ...moreActionsOf(row, menuFlags).flatMap(({ commands }) => commands),
  ];
  return offered.includes(command) ? id : undefined;
}
