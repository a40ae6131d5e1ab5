import * as z from 'zod';
import { DisposableStore } from '../base/lifecycle.ts';
import { parseJson } from '../base/parseJson.ts';
import { waitWithTimeout } from '../base/waitWithTimeout.ts';
import { type CommandId, sharedCommandIds } from '../contract/commandIds.ts';
import type { FlowContext } from '../ui/flows/flowContext.ts';
import { type ContextKeys, contextKeys, listedCommands } from '../ui/flows/offeredCommands.ts';
import { menuSubject } from '../ui/flows/row/menuSubject.ts';
import type { DeclaredCommand } from '../ui/host/declaredCommands.ts';
import { menuFlags } from '../ui/host/menus/menuConditions.ts';
import { type MenuEntry, pageMenu } from '../ui/host/menus/pageMenu.ts';
import type { PickItem } from '../ui/host/prompts.ts';
import { startTypeAhead } from './dialogs/typeAhead.ts';
import { loadDeferredCode } from './loadDeferredCode.ts';
import { webMessages } from './webMessages.ts';

/** The command list and the menus of rows, from the same declarations as the editor's. */

/** The build fills this in from the extension's manifest. `when` is the condition of the Command Palette. */
declare const manifestCommands: Readonly<Record<string, { readonly title: string; readonly when: string }>>;

type CommandItem = PickItem & { readonly command?: CommandId };

/** These commands open an intent document for editing, or run a program. */
const editorCommands = [
  'proxbox.intent.newDocument',
  'proxbox.guest.change',
  'proxbox.row.openSsh',
  'proxbox.row.openRemoteWindow',
];

/** The commands that the browser offers. */
export const browserCommands: readonly DeclaredCommand[] = sharedCommandIds.flatMap((id) => {
  const declared = manifestCommands[id];
  return declared === undefined || editorCommands.includes(id) ? [] : { id, ...declared };
});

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
  const [keys] = await Promise.all([loadContextKeys(context), loadDeferredCode()]);
  const items = listedCommands(browserCommands, keys)
    .flatMap(({ id }) => commandItem(id))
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
  const [keys] = await Promise.all([loadContextKeys(context), loadDeferredCode()]);
  const entries = pageMenu(
    { ...row, isSimulated: false },
    menuFlags.filter((flag) => keys[flag]),
  );
  const subject = menuSubject(context, row.rowId);
  await pickCommand(context, webMessages.actions({ subject }), flatten(entries), row);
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

async function loadContextKeys(context: FlowContext): Promise<ContextKeys> {
  const { clock, poller } = context;
  if (poller.snapshots.length === 0) {
    // The first poll starts only when the stream is connected, which can be after the page has appeared.
    const listeners = new DisposableStore();
    const polled = new Promise<void>((resolve) =>
      listeners.add(poller.onDidChange(() => poller.snapshots.length > 0 && resolve())),
    );
    await waitWithTimeout(polled, clock, firstPollTimeoutMs);
    listeners.dispose();
  }
  return contextKeys(context);
}

function commandItem(command: string): CommandItem | [] {
  const declared = browserCommands.find(({ id }) => id === command);
  return declared === undefined ? [] : { label: declared.title, command: declared.id };
}

/** Lists each submenu under a heading, after the top-level commands. One list is easier to filter and to touch. */
function flatten(entries: readonly MenuEntry[]): CommandItem[] {
  return [
    ...entries.flatMap((entry) => ('command' in entry ? commandItem(entry.command) : [])),
    ...entries.flatMap((entry) =>
      'entries' in entry ? [{ label: entry.label, isSeparator: true }, ...flatten(entry.entries)] : [],
    ),
  ];
}
