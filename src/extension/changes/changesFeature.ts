import * as vscode from 'vscode';
import { type Disposable, DisposableStore, toDisposable } from '../../base/lifecycle.ts';
import { loadOnce } from '../../base/loadOnce.ts';
import { journalScheme, requestComparisonScheme, snapshotScheme, taskLogScheme } from '../documentSchemes.ts';
import type { Services } from '../services.ts';

/**
 * Registers the documents for approvals and activity, and loads their views when the first connection is live or a
 * command or page needs them.
 */
export class ChangesFeature implements Disposable {
  readonly #services: Services;
  readonly #disposables = new DisposableStore();
  /** Signals that an audit journal, task log or snapshot document must be fetched again. */
  readonly #changed = new vscode.EventEmitter<vscode.Uri>();
  readonly load = loadOnce(async () => {
    const { ChangeViews } = await import('./changeViews.ts');
    return this.#disposables.add(new ChangeViews(this.#services));
  });

  constructor(services: Services) {
    this.#services = services;
    const register = (registration: vscode.Disposable): void => {
      this.#disposables.add(toDisposable(() => registration.dispose()));
    };
    const liveConnectionListener = this.#disposables.add(
      services.model.onDidChange(() => {
        if (!this.#hasLiveConnection()) return;
        liveConnectionListener.dispose();
        void this.load().catch((error: unknown) =>
          services.logger.error('Failed to load the Approvals and Activity views', { error }),
        );
      }),
    );
    register(
      vscode.workspace.registerTextDocumentContentProvider(requestComparisonScheme, {
        provideTextDocumentContent: async (uri) => (await this.load()).comparisons.text(uri),
      }),
    );
    register(this.#changed);
    register(
      vscode.workspace.registerTextDocumentContentProvider(journalScheme, {
        onDidChange: this.#changed.event,
        provideTextDocumentContent: async (uri) =>
          (await import('./journalDocument.ts')).readJournal(services, uri),
      }),
    );
    register(
      vscode.workspace.registerTextDocumentContentProvider(taskLogScheme, {
        onDidChange: this.#changed.event,
        provideTextDocumentContent: async (uri) =>
          (await import('./taskLogDocument.ts')).readTaskLog(services, uri),
      }),
    );
    register(
      vscode.workspace.registerTextDocumentContentProvider(snapshotScheme, {
        onDidChange: this.#changed.event,
        provideTextDocumentContent: async (uri) =>
          (await import('../snapshots/snapshotDocument.ts')).readSnapshotDocument(services, uri),
      }),
    );
  }

  /** Reloads an open audit journal, task log or snapshot document. */
  refreshDocument(uri: vscode.Uri): void {
    this.#changed.fire(uri);
  }

  dispose(): void {
    this.#disposables.dispose();
  }

  #hasLiveConnection(): boolean {
    return [...this.#services.registry.active.values()].some(
      ({ connection }) => connection.state.kind === 'live' && connection.capabilities?.fleet === true,
    );
  }
}
