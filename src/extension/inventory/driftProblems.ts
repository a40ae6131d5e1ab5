import * as vscode from 'vscode';
import { type Disposable, DisposableStore, toDisposable } from '../../base/lifecycle.ts';
import { type DriftDocument, driftDocument } from '../../ui/netbox/driftDocument.ts';
import type { NetBoxPicture } from '../../ui/netbox/netboxPoller.ts';
import { hostOf } from '../../ui/netbox/netboxRows.ts';
import { netboxScheme } from '../documentSchemes.ts';

/** Shows what differs in NetBox among the editor's problems, each at its line of a document of the whole difference. */
export class DriftProblems implements Disposable {
  readonly #labelOf: (connectionId: string, subject: string) => string;
  readonly #owned = new DisposableStore();
  readonly #collection = vscode.languages.createDiagnosticCollection('proxbox-netbox');
  readonly #changed = new vscode.EventEmitter<vscode.Uri>();
  readonly #documents = new Map<string, DriftDocument>();

  constructor(labelOf: (connectionId: string, subject: string) => string) {
    this.#labelOf = labelOf;
    const provider = vscode.workspace.registerTextDocumentContentProvider(netboxScheme, {
      onDidChange: this.#changed.event,
      provideTextDocumentContent: ({ query }) =>
        this.#documents.get(query)?.text ?? '# NetBox was not compared with Proxmox yet.\n',
    });
    for (const part of [this.#collection, this.#changed, provider])
      this.#owned.add(toDisposable(() => part.dispose()));
  }

  /** What cannot be read now is no finding, and stays as it was last. */
  show(pictures: readonly NetBoxPicture[]): void {
    for (const connectionId of [...this.#documents.keys()])
      if (!pictures.some((picture) => picture.connectionId === connectionId)) this.#set(connectionId, null);
    for (const picture of pictures) {
      const { connectionId, difference } = picture;
      if (difference === null) continue;
      const document = driftDocument(hostOf(picture), difference, (subject) =>
        this.#labelOf(connectionId, subject),
      );
      if (document.text !== this.#documents.get(connectionId)?.text) this.#set(connectionId, document);
    }
  }

  dispose(): void {
    this.#owned.dispose();
  }

  #set(connectionId: string, document: DriftDocument | null): void {
    const uri = vscode.Uri.from({
      scheme: netboxScheme,
      path: `/NetBox ${connectionId}`,
      query: connectionId,
    });
    if (document === null) this.#documents.delete(connectionId);
    else this.#documents.set(connectionId, document);
    this.#changed.fire(uri);
    this.#collection.set(
      uri,
      (document?.problems ?? []).map(({ line, message }) => {
        const diagnostic = new vscode.Diagnostic(
          new vscode.Range(line, 2, line, 200),
          message,
          vscode.DiagnosticSeverity.Information,
        );
        diagnostic.source = 'NetBox';
        return diagnostic;
      }),
    );
  }
}
