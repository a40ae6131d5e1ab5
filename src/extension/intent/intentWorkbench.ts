import * as vscode from 'vscode';
import { type Disposable, DisposableStore } from '../../base/lifecycle.ts';
import type { SchemaNode } from '../../ui/documents/documentSchema.ts';
import type { Services } from '../services.ts';
import type { PageManager } from '../webviews/pageManager.ts';
import { IntentDiagnostics } from './intentDiagnostics.ts';
import { IntentDocumentManager } from './intentDocumentManager.ts';
import { registerIntentLanguage } from './intentLanguage.ts';
import { comparisonText } from './planComparison.ts';
import { PlanPages } from './planPages.ts';

/** Combines the editor features for intent documents: sessions, plan pages, diagnostics and language support. */
export class IntentWorkbench implements Disposable {
  readonly documents: IntentDocumentManager;
  readonly pages: PlanPages;
  readonly #disposables = new DisposableStore();

  static async create(services: Services, pages: PageManager): Promise<IntentWorkbench> {
    const file = vscode.Uri.joinPath(services.extensionUri, 'schemas', 'proxbox-intent.schema.json');
    const bytes = await vscode.workspace.fs.readFile(file);
    const schema: SchemaNode = JSON.parse(new TextDecoder().decode(bytes));
    return new IntentWorkbench(services, pages, schema);
  }

  private constructor(services: Services, pages: PageManager, schema: SchemaNode) {
    this.documents = this.#disposables.add(
      new IntentDocumentManager(services, (intentDocument) => this.pages.openPlan(intentDocument)),
    );
    this.pages = new PlanPages(pages, this.documents);
    this.#disposables.add(new IntentDiagnostics(this.documents));
    this.#disposables.add(registerIntentLanguage(this.documents, schema, services.model));
    // Start last, so that all listeners receive the first event for each document.
    this.documents.startTracking();
  }

  dispose(): void {
    this.#disposables.dispose();
  }

  /** Recreates the ready plans of a connection whose pages are open. Call it when the aggregator's settings change. */
  async replanVisible(connectionId: string): Promise<void> {
    const readyDocuments = this.documents.all.filter(
      (intentDocument) =>
        intentDocument.session.status().kind === 'ready' &&
        intentDocument.session.plannedCluster()?.connection.id === connectionId &&
        this.documents.hasOpenPage(intentDocument),
    );
    await Promise.all(readyDocuments.map(({ session }) => session.createPlan()));
  }

  comparisonText(uri: vscode.Uri): string {
    return comparisonText(this.documents, uri);
  }
}
