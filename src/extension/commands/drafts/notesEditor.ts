import { randomUUID } from 'node:crypto';
import * as vscode from 'vscode';
import { type Disposable, DisposableStore } from '../../../base/lifecycle.ts';
import { redactFreeText } from '../../../base/redactFreeText.ts';
import { maxNotesLength } from '../../../contract/intent/guestPayload.ts';
import { formatGuestLabel } from '../../../ui/changes/planText.ts';
import { guestEdits } from '../../../ui/drafts/editActions.ts';
import { editMessages as messages } from '../../../ui/drafts/editMessages.ts';
import { escapeIcons } from '../../../ui/text/markdown.ts';
import type { ChangeViews } from '../../changes/changeViews.ts';
import { notesScheme } from '../../documentSchemes.ts';
import type { IntentWorkbench } from '../../intent/intentWorkbench.ts';
import { UserFacingError } from '../commandRegistry.ts';
import { beginEdit, type EditedGuest, finishEdit, readSettings } from './editedGuest.ts';
import { NotesFiles } from './notesFiles.ts';

/** The Edit Notes command, which opens a guest's notes as a Markdown document. */

/** Notes that are open in an editor. */
interface OpenNotes {
  readonly uri: vscode.Uri;
  readonly edited: EditedGuest;
  /** The version of the notes that the user last saw, which is used to detect concurrent edits. */
  baseline: string;
}

/** Edit Notes: opens the notes of a guest as a Markdown document, and plans the change when the user saves it. */
export class NotesEditor implements Disposable {
  readonly #workbench: IntentWorkbench;
  readonly #files = new NotesFiles();
  readonly #open = new Map<string, OpenNotes>();
  readonly #disposables = new DisposableStore();

  constructor(workbench: IntentWorkbench) {
    this.#workbench = workbench;
    const registrations = [
      vscode.workspace.registerFileSystemProvider(notesScheme, this.#files, { isCaseSensitive: true }),
      vscode.languages.registerCodeLensProvider(
        { scheme: notesScheme },
        { provideCodeLenses: ({ uri }) => this.#lenses(uri) },
      ),
      vscode.workspace.onWillSaveTextDocument(({ document: { uri }, reason }) => {
        // Auto Save must not open a dialog while the user is typing.
        if (reason === vscode.TextDocumentSaveReason.Manual && this.#open.has(uri.toString()))
          void vscode.commands.executeCommand(guestEdits.notes.command, uri);
      }),
    ];
    for (const registration of registrations) this.#disposables.add(registration);
  }

  dispose(): void {
    this.#disposables.dispose();
  }

  /** Opens the notes of a guest, or reveals the editor that already has them. */
  async open(views: ChangeViews, guestId: string): Promise<void> {
    for (const [key, { uri }] of this.#open)
      if (tabsOf(uri).length === 0) {
        this.#open.delete(key);
        this.#files.delete(uri);
      }
    let uri = [...this.#open.values()].find(
      ({ edited }) => views.services.model.guestId(edited.entry.id, edited.guest.vmid) === guestId,
    )?.uri;
    if (uri === undefined) {
      const edited = await beginEdit(views, guestId, messages.notesTitle());
      if (edited === null) return;
      const { description } = edited.settings;
      uri = this.#createFile(edited, description);
      this.#open.set(uri.toString(), { uri, edited, baseline: description });
    }
    await vscode.window.showTextDocument(uri, { preview: false });
  }

  /** Plans and applies the text of an open document. If the notes were changed meanwhile, offers to compare them. */
  async apply(uri: vscode.Uri): Promise<void> {
    const notes = this.#open.get(uri.toString());
    if (notes === undefined) throw new UserFacingError(messages.notesClosed());
    const document = await vscode.workspace.openTextDocument(uri);
    const description = document.getText().replaceAll('\r\n', '\n').trimEnd();
    if (description.length > maxNotesLength)
      throw new UserFacingError(messages.notesTooLong({ length: description.length, max: maxNotesLength }));
    const { edited } = notes;
    const summary = [description === '' ? messages.notesRemoved() : messages.notesReplaced()];
    const result = await finishEdit(
      this.#workbench,
      edited,
      { description, expect: { description: notes.baseline } },
      (codes) =>
        codes.includes('changed_since_edit')
          ? { summary, reviseButton: messages.compareNotes() }
          : { summary },
    );
    if (result === 'revise') await this.#compare(notes);
    if (result === 'applied') notes.baseline = redactFreeText(description);
  }

  /** Shows the current notes next to the user's. They become the new baseline, so the next plan can overwrite them. */
  async #compare(notes: OpenNotes): Promise<void> {
    const { edited, uri } = notes;
    const { description } = await readSettings(edited.access, edited.guest);
    const title = messages.notesDiffTitle({ guest: formatGuestLabel(edited.guest) });
    await vscode.commands.executeCommand('vscode.diff', this.#createFile(edited, description), uri, title);
    notes.baseline = description;
  }

  #createFile({ guest }: EditedGuest, text: string): vscode.Uri {
    const name = messages.notesFile({ guest: formatGuestLabel(guest) }).replaceAll('/', ' ');
    const uri = vscode.Uri.from({ scheme: notesScheme, path: `/${name}.md`, query: randomUUID() });
    this.#files.create(uri, text === '' ? '' : `${text}\n`);
    return uri;
  }

  #lenses(uri: vscode.Uri): vscode.CodeLens[] {
    const guest = this.#open.get(uri.toString())?.edited.guest;
    if (guest === undefined) return [];
    return [
      new vscode.CodeLens(new vscode.Range(0, 0, 0, 0), {
        title: messages.applyNotes({ guest: escapeIcons(formatGuestLabel(guest)) }),
        tooltip: messages.applyNotesTooltip(),
        command: guestEdits.notes.command,
        arguments: [uri],
      }),
    ];
  }
}

function tabsOf(uri: vscode.Uri): vscode.Tab[] {
  return vscode.window.tabGroups.all
    .flatMap(({ tabs }) => tabs)
    .filter(({ input }) => {
      const shown =
        input instanceof vscode.TabInputTextDiff
          ? input.modified
          : input instanceof vscode.TabInputText
            ? input.uri
            : null;
      return shown?.toString() === uri.toString();
    });
}
