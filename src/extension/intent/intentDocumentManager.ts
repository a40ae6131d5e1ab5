import { randomUUID } from 'node:crypto';
import path from 'node:path';
import * as vscode from 'vscode';
import { systemClock } from '../../base/clock.ts';
import { Emitter, type Event } from '../../base/event.ts';
import { type Disposable, DisposableStore, toDisposable } from '../../base/lifecycle.ts';
import { intentLanguageOf } from '../../ui/documents/intentFile.ts';
import { IntentSession, type IntentSessionOptions } from '../../ui/plans/intentSession.ts';
import type { OpenIntentDocument, PlanSources } from '../../ui/plans/planPage.ts';
import { draftScheme } from '../documentSchemes.ts';
import type { Services } from '../services.ts';
import { createOperationsApi } from './createOperationsApi.ts';
import { DocumentRunStore } from './documentRunStore.ts';
import type { DraftOptions, IntentDocument } from './intentDocument.ts';
import { goToChange, openComparison } from './planComparison.ts';

/** Tracks the open intent documents and owns their sessions. */

/** Delay between the last keystroke and parsing the document. */
const parseDelayMs = 250;

/** Creates a session for each intent document, and disposes it when it is no longer needed. */
export class IntentDocumentManager implements Disposable {
  readonly #services: Services;
  readonly #runs: DocumentRunStore;
  readonly #showRun: (intentDocument: IntentDocument) => Promise<void>;
  readonly #disposables = new DisposableStore();
  readonly #documents = new Map<string, IntentDocument>();
  readonly #timers = new Map<string, Disposable>();
  /** Documents that have an open plan or run page, whose sessions must be kept. */
  readonly #keysWithPage = new Set<string>();
  /** The number of commands that are using each draft. */
  readonly #retainCounts = new Map<string, number>();
  readonly #changed = new Emitter<IntentDocument>();

  /** Fires when a document's diagnostics, plan or run change. */
  readonly onDidChange: Event<IntentDocument> = this.#changed.event;

  /** @param showRun opens the page of a run that continued during a reload, because VS Code may not restore its tab. */
  constructor(services: Services, showRun: (intentDocument: IntentDocument) => Promise<void>) {
    this.#services = services;
    this.#showRun = showRun;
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
    for (const document of vscode.workspace.textDocuments) this.#ensureSession(document);
  }

  dispose(): void {
    for (const timer of this.#timers.values()) timer.dispose();
    for (const { session } of this.#documents.values()) session.dispose();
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
  async openNew(uri: vscode.Uri, text: string, connectionId: string | undefined): Promise<void> {
    this.#runs.forget(uri.toString());
    const document = await vscode.workspace.openTextDocument(uri);
    const editor = await vscode.window.showTextDocument(document);
    await editor.edit((edit) => edit.insert(new vscode.Position(0, 0), text));
    if (connectionId !== undefined) this.intentDocumentFor(document)?.session.chooseConnection(connectionId);
  }

  /** Creates an empty in-memory document for a command such as Edit Tags. The caller must {@link retain} it. */
  openDraft(title: string, connectionId: string, draft: DraftOptions): IntentDocument {
    const uri = vscode.Uri.from({ scheme: draftScheme, path: `/${randomUUID()}/${title}` });
    const session = this.#createSession({
      fileName: title,
      language: 'yaml',
      hasEditor: false,
      addSecrets: draft.addSecrets,
    });
    session.chooseConnection(connectionId);
    const intentDocument = { uri, session, draft };
    this.#documents.set(uri.toString(), intentDocument);
    return intentDocument;
  }

  /** Keeps a session that has no editor and no page until the result is disposed. */
  retain({ uri }: IntentDocument): Disposable {
    const documentKey = uri.toString();
    this.#retainCounts.set(documentKey, (this.#retainCounts.get(documentKey) ?? 0) + 1);
    return toDisposable(() => {
      const count = (this.#retainCounts.get(documentKey) ?? 1) - 1;
      if (count > 0) this.#retainCounts.set(documentKey, count);
      else this.#retainCounts.delete(documentKey);
      this.#release(documentKey);
    });
  }

  find(documentKey: string): IntentDocument | undefined {
    return this.#documents.get(documentKey);
  }

  /**
   * Returns the data sources for a plan or run page. Loads the document first, because it may not be open in an
   * editor.
   */
  async planSources(documentKey: string): Promise<PlanSources> {
    if (
      !this.#documents.has(documentKey) &&
      !['run', draftScheme].includes(documentKey.split(':', 1)[0] ?? '')
    )
      try {
        this.intentDocumentFor(await vscode.workspace.openTextDocument(vscode.Uri.parse(documentKey, true)));
      } catch {
        // The document no longer exists, so it gets no page.
      }
    return {
      document: (pageKey) => this.#acquireForPage(pageKey),
      getIntentApi: (connectionId) => createOperationsApi(this.#services, connectionId),
    };
  }

  hasOpenPage({ uri }: IntentDocument): boolean {
    return this.#keysWithPage.has(uri.toString());
  }

  #acquireForPage(documentKey: string): OpenIntentDocument | null {
    const intentDocument = this.#documents.get(documentKey);
    if (intentDocument === undefined) return null;
    this.#keysWithPage.add(documentKey);
    return {
      session: intentDocument.session,
      actions: intentDocument.draft?.actions ?? [],
      openDiff: (index) => openComparison(intentDocument, index),
      revealChange: (index) => goToChange(intentDocument, index),
      release: () => {
        this.#keysWithPage.delete(documentKey);
        this.#release(documentKey);
      },
    };
  }

  #ensureSession(document: vscode.TextDocument): IntentDocument | null {
    const language = intentLanguageOf(document.uri.path);
    if (language === null || document.uri.scheme === 'git') return null;
    const documentKey = document.uri.toString();
    const existing = this.#documents.get(documentKey);
    if (existing !== undefined) return existing;
    const session = this.#createSession({ fileName: path.posix.basename(document.uri.path), language });
    const intentDocument: IntentDocument = { uri: document.uri, session };
    this.#documents.set(documentKey, intentDocument);
    session.onDidChange(() => {
      this.#runs.record(intentDocument);
      this.#changed.fire(intentDocument);
    });
    session.setText(document.getText());
    this.#runs
      .restore(intentDocument)
      .then((wasRunning) =>
        wasRunning && !this.hasOpenPage(intentDocument) ? this.#showRun(intentDocument) : undefined,
      )
      .catch((error: unknown) => this.#services.logger.warn('Failed to open the page of a run', { error }));
    return intentDocument;
  }

  #createSession(
    options: Pick<IntentSessionOptions, 'fileName' | 'language' | 'hasEditor' | 'addSecrets'>,
  ): IntentSession {
    return new IntentSession({
      ...options,
      model: this.#services.model,
      clock: systemClock,
      getIntentApi: (connectionId) => createOperationsApi(this.#services, connectionId),
      isTrusted: () => vscode.workspace.isTrusted,
      newUuid: randomUUID,
    });
  }

  /** Disposes a session unless an editor, a page, a command or a run in progress still uses it. */
  #release(documentKey: string): void {
    const intentDocument = this.#documents.get(documentKey);
    if (
      intentDocument === undefined ||
      this.#keysWithPage.has(documentKey) ||
      this.#retainCounts.has(documentKey)
    )
      return;
    const isDocumentOpen = vscode.workspace.textDocuments.some(({ uri }) => uri.toString() === documentKey);
    const { follower } = intentDocument.session;
    if (isDocumentOpen || (follower !== null && !follower.isFinished)) return;
    this.#documents.delete(documentKey);
    this.#changed.fire(intentDocument);
    intentDocument.session.dispose();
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
    this.#release(documentKey);
  }
}
