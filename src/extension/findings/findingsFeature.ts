import * as vscode from 'vscode';
import { Emitter } from '../../base/event.ts';
import { type Disposable, DisposableStore, toDisposable } from '../../base/lifecycle.ts';
import { loadOnce } from '../../base/loadOnce.ts';
import { ToggledSubscription } from '../../base/toggledSubscription.ts';
import { haDocumentScheme } from '../documentSchemes.ts';
import type { Services } from '../services.ts';

/**
 * Sets up the background checks of the HA configuration and the documents that show their findings. The checks are
 * loaded when the first cluster appears.
 */
export class FindingsFeature implements Disposable {
  readonly #services: Services;
  readonly #disposables = new DisposableStore();
  readonly #changed = this.#disposables.add(new Emitter<vscode.Uri>());
  readonly #dataLease: ToggledSubscription;
  readonly load = loadOnce(async () => {
    const { FindingDiagnostics } = await import('../monitoring.ts');
    return this.#disposables.add(new FindingDiagnostics(this.#services, (uri) => this.#changed.fire(uri)));
  });

  constructor(services: Services) {
    this.#services = services;
    this.#dataLease = this.#disposables.add(new ToggledSubscription(() => services.registry.acquireData()));
    const firstClusterListener = this.#disposables.add(
      services.model.onDidChange(() => {
        if (services.model.clusters().length === 0) return;
        firstClusterListener.dispose();
        void this.load().catch((error: unknown) =>
          services.logger.error('Failed to load the HA configuration checks', { error }),
        );
      }),
    );
    for (const registered of [
      vscode.workspace.registerTextDocumentContentProvider(haDocumentScheme, {
        onDidChange: this.#changed.event,
        provideTextDocumentContent: async (uri) => (await this.load()).textOf(uri),
      }),
      vscode.window.onDidChangeVisibleTextEditors((editors) => this.#updateDataLease(editors)),
    ])
      this.#disposables.add(toDisposable(() => registered.dispose()));
    this.#updateDataLease(vscode.window.visibleTextEditors);
  }

  dispose(): void {
    this.#disposables.dispose();
  }

  /** A visible document needs live data, like any other view. */
  #updateDataLease(editors: readonly vscode.TextEditor[]): void {
    this.#dataLease.set(editors.some(({ document }) => document.uri.scheme === haDocumentScheme));
  }
}
