import * as vscode from 'vscode';
import { systemClock } from '../../base/clock.ts';
import { editMessages } from '../../ui/drafts/editMessages.ts';

/** An in-memory file system for the guest notes that are being edited. */

interface NotesFile {
  readonly content: Uint8Array;
  readonly writtenAtMs: number;
}

/** Holds the notes that are open in an editor, in memory. Writing a file sends nothing to Proxmox. */
export class NotesFiles implements vscode.FileSystemProvider {
  readonly #files = new Map<string, NotesFile>();
  /** Never fires, because only the editor changes a file. */
  readonly onDidChangeFile = new vscode.EventEmitter<vscode.FileChangeEvent[]>().event;

  create(uri: vscode.Uri, text: string): void {
    this.#files.set(uri.toString(), {
      content: new TextEncoder().encode(text),
      writtenAtMs: systemClock.now(),
    });
  }

  stat(uri: vscode.Uri): vscode.FileStat {
    const { content, writtenAtMs } = this.#find(uri);
    return { type: vscode.FileType.File, ctime: 0, mtime: writtenAtMs, size: content.length };
  }

  readFile(uri: vscode.Uri): Uint8Array {
    return this.#find(uri).content;
  }

  writeFile(uri: vscode.Uri, content: Uint8Array): void {
    // VS Code expects the modification time to increase with each write.
    const writtenAtMs = Math.max(systemClock.now(), this.#find(uri).writtenAtMs + 1);
    this.#files.set(uri.toString(), { content, writtenAtMs });
  }

  delete(uri: vscode.Uri): void {
    this.#files.delete(uri.toString());
  }

  watch(): vscode.Disposable {
    return new vscode.Disposable(() => undefined);
  }

  readDirectory(): [] {
    return [];
  }

  createDirectory(): void {
    throw vscode.FileSystemError.NoPermissions(editMessages.notesClosed());
  }

  rename(uri: vscode.Uri): void {
    throw vscode.FileSystemError.NoPermissions(uri);
  }

  #find(uri: vscode.Uri): NotesFile {
    const file = this.#files.get(uri.toString());
    if (file === undefined) throw vscode.FileSystemError.FileNotFound(editMessages.notesClosed());
    return file;
  }
}
