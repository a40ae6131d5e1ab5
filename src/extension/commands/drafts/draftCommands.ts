import * as vscode from 'vscode';
import type { DisposableStore } from '../../../base/lifecycle.ts';
import { loadOnce } from '../../../base/loadOnce.ts';
import { guestEdits } from '../../../ui/drafts/editActions.ts';
import { editMessages } from '../../../ui/drafts/editMessages.ts';
import type { ChangesFeature } from '../../changes/changesFeature.ts';
import { notesScheme } from '../../documentSchemes.ts';
import type { IntentFeature } from '../../intent/intentFeature.ts';
import type { Services } from '../../services.ts';
import { guestIdFor, pickGuest } from '../chooseGuests.ts';
import type { CommandHandler, CommandId } from '../commandRegistry.ts';

/** Returns the handlers of the commands that create and edit guests. Their modules are loaded on first use. */
export function draftCommands(
  services: Services,
  { changes, intent }: { readonly changes: ChangesFeature; readonly intent: IntentFeature },
  disposables: DisposableStore,
): (readonly [CommandId, CommandHandler])[] {
  const load = () => Promise.all([changes.load(), intent.load()]);
  const loadNotesEditor = loadOnce(async () =>
    disposables.add(new (await import('./notesEditor.ts')).NotesEditor(await intent.load())),
  );
  const chooseGuest = async (argument: unknown): Promise<string | undefined> =>
    guestIdFor(services, argument) ?? pickGuest(services, 'is:guest', editMessages.selectGuest());
  const create =
    (kind: 'qemu' | 'lxc'): CommandHandler =>
    async (argument) =>
      (await import('./createGuest.ts')).createGuest(...(await load()), kind, argument);
  const editTags: CommandHandler = async (argument, selection) => {
    const selected = (Array.isArray(selection) ? selection : []).flatMap(
      (row) => guestIdFor(services, row) ?? [],
    );
    const ids = selected.length > 0 ? selected : [(await chooseGuest(argument)) ?? []].flat();
    await (await import('./editTags.ts')).editTags(...(await load()), [...new Set(ids)]);
  };
  // The notes editor runs this command with its document URI to apply the changes.
  const editNotes: CommandHandler = async (argument) => {
    if (argument instanceof vscode.Uri && argument.scheme === notesScheme)
      return (await loadNotesEditor()).apply(argument);
    const id = await chooseGuest(argument);
    if (id !== undefined) await (await loadNotesEditor()).open(await changes.load(), id);
  };
  return [
    ['proxbox.guest.createVm', create('qemu')],
    ['proxbox.guest.createContainer', create('lxc')],
    [guestEdits.tags.command, editTags],
    [guestEdits.notes.command, editNotes],
    ...(['name', 'onboot', 'cpu', 'memory', 'disk'] as const).map((setting): [CommandId, CommandHandler] => [
      guestEdits[setting].command,
      async (argument) => {
        const id = await chooseGuest(argument);
        const disk =
          typeof argument === 'object' && argument !== null && 'disk' in argument ? argument.disk : undefined;
        if (id !== undefined)
          await (await import('./editSetting.ts')).editSetting(...(await load()), setting, id, disk);
      },
    ]),
  ];
}
