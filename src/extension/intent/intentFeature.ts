import * as vscode from 'vscode';
import { type Disposable, DisposableStore, toDisposable } from '../../base/lifecycle.ts';
import { loadOnce } from '../../base/loadOnce.ts';
import type { PlanRegistry } from '../../ui/flows/planRegistry.ts';
import type { Services } from '../services.ts';

const intentFile = /\.proxbox-intent\.(ya?ml|json)$/i;

/**
 * Loads the support for intent documents on demand: when one is opened, a command needs it, or VS Code restores a
 * plan page.
 */
export class IntentFeature implements Disposable {
  readonly #services: Services;
  readonly #loadPlans: () => Promise<PlanRegistry>;
  readonly #disposables = new DisposableStore();
  readonly load = loadOnce(async () => {
    const { IntentWorkbench } = await import('./intentWorkbench.ts');
    return this.#disposables.add(await IntentWorkbench.create(this.#services, await this.#loadPlans()));
  });

  constructor(services: Services, loadPlans: () => Promise<PlanRegistry>) {
    this.#services = services;
    this.#loadPlans = loadPlans;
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

    for (const document of vscode.workspace.textDocuments) loadIfIntentDocument(document);
  }

  dispose(): void {
    this.#disposables.dispose();
  }
}
