import { randomUUID } from 'node:crypto';
import * as vscode from 'vscode';
import { type Disposable, DisposableStore } from '../../base/lifecycle.ts';
import { guestEdits } from '../../ui/drafts/editActions.ts';
import { editMessages as messages } from '../../ui/drafts/editMessages.ts';
import type { EditableText } from '../../ui/host/host.ts';
import { UserFacingError } from '../../ui/host/userFacingError.ts';
import { notesScheme } from '../documentSchemes.ts';
import { NotesFiles } from './notesFiles.ts';

/** Notes that are open in an editor. */
interface OpenNotes {
  readonly uri: vscode.Uri;
  readonly key: string;
  readonly editable: EditableText;
}

/** Opens notes as Markdown documents, and applies them when the user saves. */
export class NotesEditor implements Disposable {
  readonly #files = new NotesFiles();
  readonly #open = new Map<string, OpenNotes>();
  readonly #disposables = new DisposableStore();

  constructor() {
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
  async open(key: string, load: () => Promise<EditableText | null>): Promise<void> {
    for (const { uri } of this.#open.values())
      if (tabsOf(uri).length === 0) {
        this.#open.delete(uri.toString());
        this.#files.delete(uri);
      }
    let uri = [...this.#open.values()].find((notes) => notes.key === key)?.uri;
    if (uri === undefined) {
      const editable = await load();
      if (editable === null) return;
      uri = this.#createFile(editable.name, editable.text);
      this.#open.set(uri.toString(), { uri, key, editable });
    }
    await vscode.window.showTextDocument(uri, { preview: false });
  }

  /** Applies the text of an open document. */
  async apply(uri: vscode.Uri): Promise<void> {
    const notes = this.#open.get(uri.toString());
    if (notes === undefined) throw new UserFacingError(messages.notesClosed());
    const document = await vscode.workspace.openTextDocument(uri);
    const { editable } = notes;
    await editable.apply(document.getText(), async (other, title) => {
      await vscode.commands.executeCommand('vscode.diff', this.#createFile(editable.name, other), uri, title);
    });
  }

  #createFile(title: string, text: string): vscode.Uri {
    const name = title.replaceAll('/', ' ');
    const uri = vscode.Uri.from({ scheme: notesScheme, path: `/${name}.md`, query: randomUUID() });
    this.#files.create(uri, text === '' ? '' : `${text}\n`);
    return uri;
  }

  #lenses(uri: vscode.Uri): vscode.CodeLens[] {
    const editable = this.#open.get(uri.toString())?.editable;
    if (editable === undefined) return [];
    return [
      new vscode.CodeLens(new vscode.Range(0, 0, 0, 0), {
        title: editable.applyLabel,
        tooltip: editable.applyTooltip,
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
