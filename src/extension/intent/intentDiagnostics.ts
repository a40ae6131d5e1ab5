import * as vscode from 'vscode';
import { type Disposable, toDisposable } from '../../base/lifecycle.ts';
import { intentLanguageOf } from '../../ui/documents/intentFile.ts';
import type { IntentDiagnostic } from '../../ui/documents/parseIntent.ts';
import type { IntentDocument } from './intentDocument.ts';
import type { IntentDocumentManager } from './intentDocumentManager.ts';

const severities = {
  error: vscode.DiagnosticSeverity.Error,
  warning: vscode.DiagnosticSeverity.Warning,
  information: vscode.DiagnosticSeverity.Information,
} as const;

/** Publishes the findings of each open intent document in the Problems panel. */
export class IntentDiagnostics implements Disposable {
  readonly #documents: IntentDocumentManager;
  readonly #collection = vscode.languages.createDiagnosticCollection('proxbox');
  readonly #subscription: Disposable;
  readonly #closeSubscription: Disposable;

  constructor(documents: IntentDocumentManager) {
    this.#documents = documents;
    this.#subscription = documents.onDidChange((intentDocument) => this.#publish(intentDocument));
    const closeListener = vscode.workspace.onDidCloseTextDocument(({ uri }) => this.#collection.delete(uri));
    this.#closeSubscription = toDisposable(() => closeListener.dispose());
  }

  dispose(): void {
    this.#subscription.dispose();
    this.#closeSubscription.dispose();
    this.#collection.dispose();
  }

  #publish({ uri, session }: IntentDocument): void {
    const document = vscode.workspace.textDocuments.find(
      (candidate) => candidate.uri.toString() === uri.toString(),
    );
    if (document === undefined || this.#documents.find(uri.toString()) === undefined) {
      this.#collection.delete(uri);
      return;
    }
    const hasNativeValidation = intentLanguageOf(uri.path) === 'json' && editorValidatesJson(document);
    this.#collection.set(
      uri,
      session
        .findings()
        // VS Code's JSON support already reports schema errors, using the bundled schema.
        .filter(({ origin }) => !hasNativeValidation || origin === 'semantic')
        .map((finding) => toDiagnostic(document, finding)),
    );
  }
}

function editorValidatesJson(document: vscode.TextDocument): boolean {
  return (
    (document.languageId === 'json' || document.languageId === 'jsonc') &&
    vscode.extensions.getExtension('vscode.json-language-features') !== undefined
  );
}

function toDiagnostic(document: vscode.TextDocument, finding: IntentDiagnostic): vscode.Diagnostic {
  const rangeOf = ({ start, end }: IntentDiagnostic['range']): vscode.Range =>
    new vscode.Range(document.positionAt(start), document.positionAt(end));
  const diagnostic = new vscode.Diagnostic(
    rangeOf(finding.range),
    finding.message,
    severities[finding.severity],
  );
  diagnostic.source = 'Proxbox';
  diagnostic.code = finding.code;
  if (finding.related !== undefined)
    diagnostic.relatedInformation = [
      new vscode.DiagnosticRelatedInformation(
        new vscode.Location(document.uri, rangeOf(finding.related.range)),
        finding.related.message,
      ),
    ];
  return diagnostic;
}
