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
import { createIntentPort } from './intentPorts.ts';
import { KeptRuns } from './keptRuns.ts';
import type { OpenIntent } from './openIntent.ts';

/** How long after the last keystroke a document is read, milliseconds. */
const readDelayMs = 250;

/** The sessions of all intent documents. */
export class OpenIntents implements Disposable {
  readonly #services: Services;
  readonly #runs: KeptRuns;
  readonly #showRun: (open: OpenIntent) => Promise<void>;
  readonly #owned = new DisposableStore();
  readonly #sessions = new Map<string, OpenIntent>();
  readonly #timers = new Map<string, Disposable>();
  /** Documents whose plan or run is shown, so that their sessions are kept. */
  readonly #shown = new Set<string>();
  readonly #changed = new Emitter<OpenIntent>();

  /** A document's faults, plan or run read differently now. */
  readonly onDidChange: Event<OpenIntent> = this.#changed.event;

  /** @param showRun Opens the page of a run that went on during a reload: the editor may have forgotten its tab. */
  constructor(services: Services, showRun: (open: OpenIntent) => Promise<void>) {
    this.#services = services;
    this.#showRun = showRun;
    this.#runs = new KeptRuns(services);
  }

  /** Takes up the documents that are open in the editor, and from now on those that are opened. */
  follow(): void {
    const keep = (registration: vscode.Disposable): void => {
      this.#owned.add(toDisposable(() => registration.dispose()));
    };
    keep(vscode.workspace.onDidOpenTextDocument((document) => this.#opened(document)));
    keep(vscode.workspace.onDidChangeTextDocument(({ document }) => this.#edited(document)));
    keep(vscode.workspace.onDidCloseTextDocument((document) => this.#closed(document)));
    keep(
      vscode.workspace.onDidGrantWorkspaceTrust(() => {
        for (const open of this.#sessions.values()) this.#changed.fire(open);
      }),
    );
    for (const document of vscode.workspace.textDocuments) this.#opened(document);
  }

  dispose(): void {
    for (const timer of this.#timers.values()) timer.dispose();
    for (const { session } of this.#sessions.values()) session.dispose();
    this.#owned.dispose();
    this.#changed.dispose();
  }

  get sessions(): readonly OpenIntent[] {
    return [...this.#sessions.values()];
  }

  /** The session of a document with its text as it is now; `null` for a file that is no intent document. */
  sessionOf(document: vscode.TextDocument): OpenIntent | null {
    const open = this.#opened(document);
    if (open === null) return null;
    this.#timers.get(document.uri.toString())?.dispose();
    open.session.setText(document.getText());
    return open;
  }

  /**
   * Opens a document that is not saved yet. Nothing of an earlier one at that address is taken over.
   *
   * @param connectionId through which its cluster was chosen; another connection may have one of the same name
   */
  async openNew(uri: vscode.Uri, text: string, connectionId: string | undefined): Promise<void> {
    this.#runs.forget(uri.toString());
    const document = await vscode.workspace.openTextDocument(uri);
    const editor = await vscode.window.showTextDocument(document);
    await editor.edit((edit) => edit.insert(new vscode.Position(0, 0), text));
    if (connectionId !== undefined) this.sessionOf(document)?.session.chooseConnection(connectionId);
  }

  find(about: string): OpenIntent | undefined {
    return this.#sessions.get(about);
  }

  /** What the page of a plan or run is made of. Its document is read, for no editor may show it. */
  async planSources(about: string): Promise<PlanSources> {
    if (!this.#sessions.has(about) && !about.startsWith('run:'))
      try {
        this.sessionOf(await vscode.workspace.openTextDocument(vscode.Uri.parse(about, true)));
      } catch {
        // It is gone, so there is no page about it.
      }
    return {
      document: (address) => this.#show(address),
      port: (connectionId) => createIntentPort(this.#services, connectionId),
    };
  }

  isShown({ uri }: OpenIntent): boolean {
    return this.#shown.has(uri.toString());
  }

  #show(about: string): PlannedDocument | null {
    const open = this.#sessions.get(about);
    if (open === undefined) return null;
    this.#shown.add(about);
    return {
      session: open.session,
      compare: (index) => openComparison(open, index),
      goTo: (index) => goToChange(open, index),
      release: () => {
        this.#shown.delete(about);
        this.#release(about);
      },
    };
  }

  #opened(document: vscode.TextDocument): OpenIntent | null {
    const language = intentLanguageOf(document.uri.path);
    if (language === null || document.uri.scheme === 'git') return null;
    const about = document.uri.toString();
    const known = this.#sessions.get(about);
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
    const open: OpenIntent = { uri: document.uri, session };
    this.#sessions.set(about, open);
    session.onDidChange(() => {
      this.#runs.note(open);
      this.#changed.fire(open);
    });
    session.setText(document.getText());
    this.#runs
      .bringBack(open)
      .then((wasGoing) => (wasGoing && !this.isShown(open) ? this.#showRun(open) : undefined))
      .catch((error: unknown) =>
        this.#services.logger.warn('the page of a run could not be opened', { error }),
      );
    return open;
  }

  /** Lets a session go that nobody looks at any more. */
  #release(about: string): void {
    const open = this.#sessions.get(about);
    if (open === undefined || this.#shown.has(about)) return;
    const isDocumentOpen = vscode.workspace.textDocuments.some(({ uri }) => uri.toString() === about);
    const { follower } = open.session;
    if (isDocumentOpen || (follower !== null && !follower.isOver)) return;
    this.#sessions.delete(about);
    this.#changed.fire(open);
    open.session.dispose();
  }

  #edited(document: vscode.TextDocument): void {
    const about = document.uri.toString();
    const open = this.#sessions.get(about);
    if (open === undefined) return;
    this.#timers.get(about)?.dispose();
    this.#timers.set(
      about,
      systemClock.setTimeout(() => {
        if (!document.isClosed) open.session.setText(document.getText());
      }, readDelayMs),
    );
  }

  #closed(document: vscode.TextDocument): void {
    const about = document.uri.toString();
    this.#timers.get(about)?.dispose();
    this.#timers.delete(about);
    this.#release(about);
  }
}
