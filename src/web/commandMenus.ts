import * as z from 'zod';
import { DisposableStore } from '../base/lifecycle.ts';
import { parseJson } from '../base/parseJson.ts';
import { waitWithTimeout } from '../base/waitWithTimeout.ts';
import type { SharedCommandId } from '../contract/commandIds.ts';
import type { Flow, FlowContext } from '../ui/flows/flowContext.ts';
import { menuSubject } from '../ui/flows/row/menuSubject.ts';
import { menuFlags } from '../ui/host/menus/menuConditions.ts';
import { type MenuEntry, pageMenu } from '../ui/host/menus/pageMenu.ts';
import type { PickItem } from '../ui/host/prompts.ts';
import { changesContext, paletteContext } from '../ui/palette/paletteContext.ts';
import { startTypeAhead } from './dialogs/typeAhead.ts';
import { loadDeferredCode } from './loadDeferredCode.ts';
import { webMessages } from './webMessages.ts';

/** The command list and the menus of rows, from the same declarations as the editor's. */

/** The build fills this in from the extension's manifest. `when` is the condition of the Command Palette. */
declare const manifestCommands: Readonly<Record<string, { readonly title: string; readonly when: string }>>;

type CommandTable = Readonly<Record<SharedCommandId, Flow>>;
type CommandItem = PickItem & { readonly command?: SharedCommandId };

/** These commands open an intent document for editing, or run a program. */
const editorCommands = [
  'proxbox.intent.newDocument',
  'proxbox.guest.change',
  'proxbox.row.openSsh',
  'proxbox.row.openRemoteWindow',
];

const firstPollTimeoutMs = 10_000;

const rowSchema = z.object({
  rowId: z.string(),
  webviewSection: z.string(),
  menuTags: z.string(),
  hasGuest: z.boolean(),
  hasNode: z.boolean(),
});

/** Lists the commands that have something to act on, and runs the chosen one. */
export async function showCommands(context: FlowContext): Promise<void> {
  // Right after a page load, the list opens late. The end of a typed name alone could match another command.
  const typeAhead = startTypeAhead();
  await listAndRun(context).finally(() => typeAhead.dispose());
}

async function listAndRun(context: FlowContext): Promise<void> {
  const [keys, { commandTable }] = await Promise.all([contextKeys(context), loadDeferredCode()]);
  const items = Object.entries(manifestCommands)
    .filter(([, { when }]) => when === '' || when.split(' && ').every((key) => keys[key]))
    .flatMap(([command]) => commandItem(commandTable, command))
    .sort((a, b) => a.label.localeCompare(b.label));
  await pickCommand(context, webMessages.commands(), items);
}

/** Opens the menu of the row that was right-clicked or long-pressed. Elsewhere, the browser shows its own menu. */
export async function showRowMenu(context: FlowContext, event: MouseEvent): Promise<void> {
  const element =
    event.target instanceof Element ? event.target.closest<HTMLElement>('[data-vscode-context]') : null;
  const row = rowSchema.safeParse(parseJson(element?.dataset.vscodeContext ?? '')).data;
  if (row === undefined || getSelection()?.isCollapsed === false) return;
  event.preventDefault();
  const [keys, { commandTable }] = await Promise.all([contextKeys(context), loadDeferredCode()]);
  const entries = pageMenu(
    { ...row, isSimulated: false },
    menuFlags.filter((flag) => keys[flag]),
  );
  const subject = menuSubject(context, row.rowId);
  await pickCommand(context, webMessages.actions({ subject }), flatten(commandTable, entries), row);
}

async function pickCommand(
  { host }: FlowContext,
  title: string,
  items: readonly CommandItem[],
  argument?: unknown,
): Promise<void> {
  // The user may have asked again while the commands were loading.
  if (document.querySelector('dialog[open]') !== null) return;
  const command = (await host.pick(items, { title }))?.command;
  if (command !== undefined) await host.runCommand(command, argument);
}

async function contextKeys({
  model,
  clock,
  poller,
  netbox,
}: FlowContext): Promise<Readonly<Record<string, boolean>>> {
  if (poller.snapshots.length === 0) {
    // The first poll starts only when the stream is connected, which can be after the page has appeared.
    const listeners = new DisposableStore();
    const polled = new Promise<void>((resolve) =>
      listeners.add(poller.onDidChange(() => poller.snapshots.length > 0 && resolve())),
    );
    await waitWithTimeout(polled, clock, firstPollTimeoutMs);
    listeners.dispose();
  }
  return {
    ...paletteContext(model, clock.now()),
    ...changesContext(poller.snapshots),
    'proxbox.hasConnections': true,
    'proxbox.hasNetBox': netbox.snapshots.length > 0,
    isWorkspaceTrusted: true,
  };
}

function isSharedCommand(table: CommandTable, command: string): command is SharedCommandId {
  return Object.hasOwn(table, command);
}

function commandItem(table: CommandTable, command: string): CommandItem | [] {
  const label = manifestCommands[command]?.title;
  return label === undefined || !isSharedCommand(table, command) || editorCommands.includes(command)
    ? []
    : { label, command };
}

/** Lists each submenu under a heading, after the top-level commands. One list is easier to filter and to touch. */
function flatten(table: CommandTable, entries: readonly MenuEntry[]): CommandItem[] {
  return [
    ...entries.flatMap((entry) => ('command' in entry ? commandItem(table, entry.command) : [])),
    ...entries.flatMap((entry) =>
      'entries' in entry ? [{ label: entry.label, isSeparator: true }, ...flatten(table, entry.entries)] : [],
    ),
  ];
}
