import * as vscode from 'vscode';
import { type Disposable, DisposableStore, toDisposable } from '../../base/lifecycle.ts';
import { loadOnce } from '../../base/loadOnce.ts';
import { planScheme } from '../documentSchemes.ts';
import type { Services } from '../services.ts';
import type { PageManager } from '../webviews/pageManager.ts';

const intentFile = /\.proxbox-intent\.(ya?ml|json)$/i;

/**
 * Loads the support for intent documents on demand: when one is opened, a command needs it, or VS Code restores a
 * plan page or diff.
 */
export class IntentFeature implements Disposable {
  readonly #services: Services;
  readonly #pages: PageManager;
  readonly #disposables = new DisposableStore();
  readonly load = loadOnce(async () => {
    const { IntentWorkbench } = await import('./intentWorkbench.ts');
    return this.#disposables.add(await IntentWorkbench.create(this.#services, this.#pages));
  });

  constructor(services: Services, pages: PageManager) {
    this.#services = services;
    this.#pages = pages;
    const register = (registration: vscode.Disposable): void => {
      this.#disposables.add(toDisposable(() => registration.dispose()));
    };
    const loadIfIntentDocument = (document: vscode.TextDocument): void => {
      if (!intentFile.test(document.uri.path)) return;
      void this.load().catch((error: unknown) =>
        services.logger.error('Failed to load intent document support', { error }),
      );
    };
    register(vscode.workspace.onDidOpenTextDocument(loadIfIntentDocument));
    register(
      vscode.workspace.registerTextDocumentContentProvider(planScheme, {
        provideTextDocumentContent: async (uri) => (await this.load()).comparisonText(uri),
      }),
    );
    for (const document of vscode.workspace.textDocuments) loadIfIntentDocument(document);
  }

  dispose(): void {
    this.#disposables.dispose();
  }
}
