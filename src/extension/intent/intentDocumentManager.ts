import { randomUUID } from 'node:crypto';
import path from 'node:path';
import * as vscode from 'vscode';
import { systemClock } from '../../base/clock.ts';
import { Emitter, type Event } from '../../base/event.ts';
import { type Disposable, DisposableStore, toDisposable } from '../../base/lifecycle.ts';
import { intentLanguageOf } from '../../ui/documents/intentFile.ts';
import { IntentSession } from '../../ui/plans/intentSession.ts';
import type { PlannedDocument, PlanSources } from '../../ui/plans/planPage.ts';
import type { Services } from '../services.ts';
import { goToChange, openComparison } from './comparison.ts';
import { DocumentRunStore } from './documentRunStore.ts';
import type { IntentDocument } from './intentDocument.ts';
import { createIntentPort } from './intentPorts.ts';

/** Tracks the open intent documents and owns their sessions. */

/** Delay between the last keystroke and parsing the document. */
const readDelayMs = 250;

/** Creates a session for each intent document, and disposes it when it is no longer needed. */
export class IntentDocumentManager implements Disposable {
  readonly #services: Services;
  readonly #runs: DocumentRunStore;
  readonly #showRun: (open: IntentDocument) => Promise<void>;
  readonly #disposables = new DisposableStore();
  readonly #sessions = new Map<string, IntentDocument>();
  readonly #timers = new Map<string, Disposable>();
  /** Documents that have an open plan or run page, whose sessions must be kept. */
  readonly #shown = new Set<string>();
  readonly #changed = new Emitter<IntentDocument>();

  /** Fires when a document's diagnostics, plan or run change. */
  readonly onDidChange: Event<IntentDocument> = this.#changed.event;

  /** @param showRun opens the page of a run that continued during a reload, because VS Code may not restore its tab. */
  constructor(services: Services, showRun: (open: IntentDocument) => Promise<void>) {
    this.#services = services;
    this.#showRun = showRun;
    this.#runs = new DocumentRunStore(services);
  }

  /** Starts tracking the open documents and any that are opened later. */
  startTracking(): void {
    const register = (registration: vscode.Disposable): void => {
      this.#disposables.add(toDisposable(() => registration.dispose()));
    };
    register(vscode.workspace.onDidOpenTextDocument((document) => this.#opened(document)));
    register(vscode.workspace.onDidChangeTextDocument(({ document }) => this.#edited(document)));
    register(vscode.workspace.onDidCloseTextDocument((document) => this.#closed(document)));
    register(
      vscode.workspace.onDidGrantWorkspaceTrust(() => {
        for (const open of this.#sessions.values()) this.#changed.fire(open);
      }),
    );
    for (const document of vscode.workspace.textDocuments) this.#opened(document);
  }

  dispose(): void {
    for (const timer of this.#timers.values()) timer.dispose();
    for (const { session } of this.#sessions.values()) session.dispose();
    this.#disposables.dispose();
    this.#changed.dispose();
  }

  get sessions(): readonly IntentDocument[] {
    return [...this.#sessions.values()];
  }

  /** Returns a document's session, updated with its current text, or `null` if it is not an intent document. */
  sessionOf(document: vscode.TextDocument): IntentDocument | null {
    const open = this.#opened(document);
    if (open === null) return null;
    this.#timers.get(document.uri.toString())?.dispose();
    open.session.setText(document.getText());
    return open;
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
    if (connectionId !== undefined) this.sessionOf(document)?.session.chooseConnection(connectionId);
  }

  find(documentKey: string): IntentDocument | undefined {
    return this.#sessions.get(documentKey);
  }

  /**
   * Returns the data sources for a plan or run page. Loads the document first, because it may not be open in an
   * editor.
   */
  async planSources(documentKey: string): Promise<PlanSources> {
    if (!this.#sessions.has(documentKey) && !documentKey.startsWith('run:'))
      try {
        this.sessionOf(await vscode.workspace.openTextDocument(vscode.Uri.parse(documentKey, true)));
      } catch {
        // The document no longer exists, so it gets no page.
      }
    return {
      document: (address) => this.#show(address),
      port: (connectionId) => createIntentPort(this.#services, connectionId),
    };
  }

  isShown({ uri }: IntentDocument): boolean {
    return this.#shown.has(uri.toString());
  }

  #show(documentKey: string): PlannedDocument | null {
    const open = this.#sessions.get(documentKey);
    if (open === undefined) return null;
    this.#shown.add(documentKey);
    return {
      session: open.session,
      compare: (index) => openComparison(open, index),
      revealChange: (index) => goToChange(open, index),
      release: () => {
        this.#shown.delete(documentKey);
        this.#release(documentKey);
      },
    };
  }

  #opened(document: vscode.TextDocument): IntentDocument | null {
    const language = intentLanguageOf(document.uri.path);
    if (language === null || document.uri.scheme === 'git') return null;
    const documentKey = document.uri.toString();
    const known = this.#sessions.get(documentKey);
    if (known !== undefined) return known;
    const session = new IntentSession({
      fileName: path.posix.basename(document.uri.path),
      language,
      model: this.#services.model,
      clock: systemClock,
      portOf: (connectionId) => createIntentPort(this.#services, connectionId),
      isTrusted: () => vscode.workspace.isTrusted,
      newUuid: randomUUID,
    });
    const open: IntentDocument = { uri: document.uri, session };
    this.#sessions.set(documentKey, open);
    session.onDidChange(() => {
      this.#runs.record(open);
      this.#changed.fire(open);
    });
    session.setText(document.getText());
    this.#runs
      .restore(open)
      .then((wasRunning) => (wasRunning && !this.isShown(open) ? this.#showRun(open) : undefined))
      .catch((error: unknown) => this.#services.logger.warn('Failed to open the page of a run', { error }));
    return open;
  }

  /** Disposes a session that has no editor, no page and no run in progress. */
  #release(documentKey: string): void {
    const open = this.#sessions.get(documentKey);
    if (open === undefined || this.#shown.has(documentKey)) return;
    const isDocumentOpen = vscode.workspace.textDocuments.some(({ uri }) => uri.toString() === documentKey);
    const { follower } = open.session;
    if (isDocumentOpen || (follower !== null && !follower.isFinished)) return;
    this.#sessions.delete(documentKey);
    this.#changed.fire(open);
    open.session.dispose();
  }

  #edited(document: vscode.TextDocument): void {
    const documentKey = document.uri.toString();
    const open = this.#sessions.get(documentKey);
    if (open === undefined) return;
    this.#timers.get(documentKey)?.dispose();
    this.#timers.set(
      documentKey,
      systemClock.setTimeout(() => {
        if (!document.isClosed) open.session.setText(document.getText());
      }, readDelayMs),
    );
  }

  #closed(document: vscode.TextDocument): void {
    const documentKey = document.uri.toString();
    this.#timers.get(documentKey)?.dispose();
    this.#timers.delete(documentKey);
    this.#release(documentKey);
  }
}
