import * as vscode from 'vscode';
import { type Disposable, DisposableStore, toDisposable } from '../../base/lifecycle.ts';
import { loadOnce } from '../../base/loadOnce.ts';
import { deletionScheme, journalScheme, snapshotScheme, taskLogScheme } from '../documentSchemes.ts';
import type { Services } from '../services.ts';

/**
 * Registers the documents for approvals and activity, and loads their views when the first connection is live or a
 * command or page needs them.
 */
export class WriteFeature implements Disposable {
  readonly #services: Services;
  readonly #owned = new DisposableStore();
  /** Signals that an audit journal, task log or snapshot document must be fetched again. */
  readonly #changed = new vscode.EventEmitter<vscode.Uri>();
  readonly load = loadOnce(async () => {
    const { WriteViews } = await import('./writeViews.ts');
    return this.#owned.add(new WriteViews(this.#services));
  });

  constructor(services: Services) {
    this.#services = services;
    const keep = (registration: vscode.Disposable): void => {
      this.#owned.add(toDisposable(() => registration.dispose()));
    };
    const firstAnswer = this.#owned.add(
      services.model.onDidChange(() => {
        if (!this.#isAnswered()) return;
        firstAnswer.dispose();
        void this.load().catch((error: unknown) =>
          services.logger.error('Failed to load the Approvals and Activity views', { error }),
        );
      }),
    );
    keep(
      vscode.workspace.registerTextDocumentContentProvider(deletionScheme, {
        provideTextDocumentContent: async (uri) => (await this.load()).comparisons.text(uri),
      }),
    );
    keep(this.#changed);
    keep(
      vscode.workspace.registerTextDocumentContentProvider(journalScheme, {
        onDidChange: this.#changed.event,
        provideTextDocumentContent: async (uri) =>
          (await import('./journalDocument.ts')).readJournal(services, uri),
      }),
    );
    keep(
      vscode.workspace.registerTextDocumentContentProvider(taskLogScheme, {
        onDidChange: this.#changed.event,
        provideTextDocumentContent: async (uri) =>
          (await import('./taskLogDocument.ts')).readTaskLog(services, uri),
      }),
    );
    keep(
      vscode.workspace.registerTextDocumentContentProvider(snapshotScheme, {
        onDidChange: this.#changed.event,
        provideTextDocumentContent: async (uri) =>
          (await import('../snapshots/snapshotDocument.ts')).readSnapshotDocument(services, uri),
      }),
    );
  }

  /** Reloads an open audit journal, task log or snapshot document. */
  renew(uri: vscode.Uri): void {
    this.#changed.fire(uri);
  }

  dispose(): void {
    this.#owned.dispose();
  }

  #isAnswered(): boolean {
    return [...this.#services.registry.active.values()].some(
      ({ connection }) => connection.state.kind === 'live' && connection.capabilities?.fleet === true,
    );
  }
}
