import * as vscode from 'vscode';
import { type Disposable, DisposableStore, toDisposable } from '../../base/lifecycle.ts';
import { virtualDocumentMessages } from '../../ui/flows/commandMessages.ts';
import { type DriftDocument, driftDocument } from '../../ui/netbox/driftDocument.ts';
import type { NetBoxSnapshot } from '../../ui/netbox/netboxPoller.ts';
import { hostOf } from '../../ui/netbox/netboxRows.ts';
import { netboxScheme } from '../documentSchemes.ts';

/** Publishes the differences between NetBox and Proxmox in the Problems panel, as diagnostics of a read-only document. */
export class DriftDiagnostics implements Disposable {
  readonly #labelOf: (connectionId: string, subject: string) => string;
  readonly #disposables = new DisposableStore();
  readonly #collection = vscode.languages.createDiagnosticCollection('proxbox-netbox');
  readonly #changed = new vscode.EventEmitter<vscode.Uri>();
  readonly #documents = new Map<string, DriftDocument>();

  constructor(labelOf: (connectionId: string, subject: string) => string) {
    this.#labelOf = labelOf;
    const provider = vscode.workspace.registerTextDocumentContentProvider(netboxScheme, {
      onDidChange: this.#changed.event,
      provideTextDocumentContent: ({ query }) =>
        this.#documents.get(query)?.text ?? `# ${virtualDocumentMessages.netboxNotCompared()}\n`,
    });
    for (const part of [this.#collection, this.#changed, provider])
      this.#disposables.add(toDisposable(() => part.dispose()));
  }

  /** Updates the diagnostics. A connection without a current comparison keeps its previous ones. */
  show(snapshots: readonly NetBoxSnapshot[]): void {
    for (const connectionId of [...this.#documents.keys()])
      if (!snapshots.some((snapshot) => snapshot.connectionId === connectionId))
        this.#set(connectionId, null);
    for (const snapshot of snapshots) {
      const { connectionId, driftReport } = snapshot;
      if (driftReport === null) continue;
      const document = driftDocument(hostOf(snapshot), driftReport, (subject) =>
        this.#labelOf(connectionId, subject),
      );
      if (document.text !== this.#documents.get(connectionId)?.text) this.#set(connectionId, document);
    }
  }

  dispose(): void {
    this.#disposables.dispose();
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
