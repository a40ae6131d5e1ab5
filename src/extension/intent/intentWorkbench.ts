import * as vscode from 'vscode';
import { type Disposable, DisposableStore } from '../../base/lifecycle.ts';
import type { SchemaNode } from '../../ui/documents/documentSchema.ts';
import type { PlanRegistry } from '../../ui/flows/planRegistry.ts';
import type { Services } from '../services.ts';
import { IntentDiagnostics } from './intentDiagnostics.ts';
import { IntentDocumentManager } from './intentDocumentManager.ts';
import { registerIntentLanguage } from './intentLanguage.ts';

/** Combines the editor features for intent documents: sessions, diagnostics and language support. */
export class IntentWorkbench implements Disposable {
  readonly documents: IntentDocumentManager;

  readonly #disposables = new DisposableStore();

  static async create(services: Services, plans: PlanRegistry): Promise<IntentWorkbench> {
    const file = vscode.Uri.joinPath(services.extensionUri, 'schemas', 'proxbox-intent.schema.json');
    const bytes = await vscode.workspace.fs.readFile(file);
    const schema: SchemaNode = JSON.parse(new TextDecoder().decode(bytes));
    return new IntentWorkbench(services, plans, schema);
  }

  private constructor(services: Services, plans: PlanRegistry, schema: SchemaNode) {
    this.documents = this.#disposables.add(new IntentDocumentManager(services, plans));

    this.#disposables.add(new IntentDiagnostics(this.documents));
    this.#disposables.add(registerIntentLanguage(this.documents, schema, services.model));
    // Start last, so that all listeners receive the first event for each document.
    this.documents.startTracking();
  }

  dispose(): void {
    this.#disposables.dispose();
  }
}
