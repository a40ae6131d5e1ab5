import path from 'node:path';
import * as vscode from 'vscode';
import { systemClock } from '../../base/clock.ts';
import { Emitter, type Event } from '../../base/event.ts';
import { type Disposable, DisposableStore, toDisposable } from '../../base/lifecycle.ts';
import { intentLanguageOf } from '../../ui/documents/intentFile.ts';
import type { PlanRegistry } from '../../ui/flows/planRegistry.ts';
import type { IntentSessionOptions } from '../../ui/plans/intentSession.ts';
import type { Services } from '../services.ts';
import { DocumentRunStore } from './documentRunStore.ts';
import type { IntentDocument } from './intentDocument.ts';
import { goToChange } from './intentDocument.ts';

/** Delay between the last keystroke and parsing the document. */
const parseDelayMs = 250;

/** Keeps the session of each open intent document in sync with its text. */
export class IntentDocumentManager implements Disposable {
  readonly #services: Services;
  readonly #runs: DocumentRunStore;
  readonly #plans: PlanRegistry;
  readonly #disposables = new DisposableStore();
  readonly #documents = new Map<string, IntentDocument>();
  readonly #timers = new Map<string, Disposable>();
  /** Retains the sessions of the documents that are open. */
  readonly #references = new Map<string, Disposable>();
  readonly #changed = new Emitter<IntentDocument>();

  /** Fires when a document's diagnostics, plan or run change. */
  readonly onDidChange: Event<IntentDocument> = this.#changed.event;

  constructor(services: Services, plans: PlanRegistry) {
    this.#services = services;
    this.#plans = plans;
    this.#disposables.add(
      plans.onDidRemove((key) => {
        const removed = this.#documents.get(key);
        this.#documents.delete(key);
        if (removed !== undefined) this.#changed.fire(removed);
      }),
    );
    this.#runs = new DocumentRunStore(services);
  }

  /** Starts tracking the open documents and any that are opened later. */
  startTracking(): void {
    const register = (registration: vscode.Disposable): void => {
      this.#disposables.add(toDisposable(() => registration.dispose()));
    };
    register(vscode.workspace.onDidOpenTextDocument((document) => this.#ensureSession(document)));
    register(vscode.workspace.onDidChangeTextDocument(({ document }) => this.#handleEdit(document)));
    register(vscode.workspace.onDidCloseTextDocument((document) => this.#handleClose(document)));
    register(
      vscode.workspace.onDidGrantWorkspaceTrust(() => {
        for (const intentDocument of this.#documents.values()) this.#changed.fire(intentDocument);
      }),
    );
    register(vscode.window.onDidChangeVisibleTextEditors(() => this.#watchVisibleDocuments()));
    for (const document of vscode.workspace.textDocuments) this.#ensureSession(document);
    this.#watchVisibleDocuments();
  }

  #watchVisibleDocuments(): void {
    const visible = new Set(vscode.window.visibleTextEditors.map(({ document }) => document.uri.toString()));
    for (const [key, { session }] of this.#documents) session.drift.setEnabled(visible.has(key));
  }

  dispose(): void {
    for (const timer of this.#timers.values()) timer.dispose();

    this.#disposables.dispose();
    this.#changed.dispose();
  }

  get all(): readonly IntentDocument[] {
    return [...this.#documents.values()];
  }

  /** Returns a document's session, updated with its current text, or `null` if it is not an intent document. */
  intentDocumentFor(document: vscode.TextDocument): IntentDocument | null {
    const intentDocument = this.#ensureSession(document);
    if (intentDocument === null) return null;
    this.#timers.get(document.uri.toString())?.dispose();
    intentDocument.session.setText(document.getText());
    return intentDocument;
  }

  /**
   * Opens an untitled document, and discards any run stored for an earlier document with the same URI.
   *
   * @param connectionId the connection of the selected cluster, because another connection may have a cluster with the same name.
   */
  async openNew(uri: vscode.Uri, text: string, connectionId: string | undefined): Promise<string> {
    this.#runs.forget(uri.toString());
    const document = await vscode.workspace.openTextDocument(uri);
    // An edit through the editor would fail if a page opened over it in the meantime.
    const edit = new vscode.WorkspaceEdit();
    edit.insert(document.uri, new vscode.Position(0, 0), text);
    await vscode.workspace.applyEdit(edit);
    if (connectionId !== undefined) this.intentDocumentFor(document)?.session.chooseConnection(connectionId);
    await vscode.window.showTextDocument(document);
    return document.uri.toString();
  }

  find(documentKey: string): IntentDocument | undefined {
    return this.#documents.get(documentKey);
  }

  /** Creates the session for a restored plan page, whose document may not be open in an editor. */
  async load(documentKey: string): Promise<void> {
    if (this.#documents.has(documentKey)) return;
    try {
      this.intentDocumentFor(await vscode.workspace.openTextDocument(vscode.Uri.parse(documentKey, true)));
    } catch {
      // The document no longer exists, so it gets no page.
    }
  }

  #ensureSession(document: vscode.TextDocument): IntentDocument | null {
    const language = intentLanguageOf(document.uri.path);
    if (language === null || document.uri.scheme === 'git') return null;
    const documentKey = document.uri.toString();
    const intentDocument = this.#documents.get(documentKey) ?? this.#open(document, language);
    if (!this.#references.has(documentKey))
      this.#references.set(documentKey, this.#plans.retain(intentDocument));
    return intentDocument;
  }

  #open(document: vscode.TextDocument, language: IntentSessionOptions['language']): IntentDocument {
    const { uri } = document;
    const description = {
      key: uri.toString(),
      fileName: path.posix.basename(uri.path),
      revealChange: (index: number) => goToChange(intentDocument, index),
    };
    const intentDocument: IntentDocument = { ...this.#plans.open(description, { language }), uri };
    const { key, session } = intentDocument;
    this.#documents.set(key, intentDocument);
    session.onDidChange(() => {
      this.#runs.record(intentDocument);
      this.#changed.fire(intentDocument);
    });
    session.setText(document.getText());
    // VS Code may not restore the tab of a run that continued during a reload.
    this.#runs
      .restore(intentDocument)
      .then((wasRunning) =>
        wasRunning && !this.#plans.hasOpenPage(intentDocument)
          ? this.#plans.openPage(intentDocument)
          : undefined,
      )
      .catch((error: unknown) => this.#services.logger.warn('Failed to open the page of a run', { error }));
    return intentDocument;
  }

  #handleEdit(document: vscode.TextDocument): void {
    const documentKey = document.uri.toString();
    const intentDocument = this.#documents.get(documentKey);
    if (intentDocument === undefined) return;
    this.#timers.get(documentKey)?.dispose();
    this.#timers.set(
      documentKey,
      systemClock.setTimeout(() => {
        if (!document.isClosed) intentDocument.session.setText(document.getText());
      }, parseDelayMs),
    );
  }

  #handleClose(document: vscode.TextDocument): void {
    const documentKey = document.uri.toString();
    this.#timers.get(documentKey)?.dispose();
    this.#timers.delete(documentKey);
    // A change of language also fires this event.
    if (vscode.workspace.textDocuments.some(({ uri }) => uri.toString() === documentKey)) return;
    this.#references.get(documentKey)?.dispose();
    this.#references.delete(documentKey);
  }
}
