import { Emitter } from '../../base/event.ts';
import type { Disposable } from '../../base/lifecycle.ts';
import { toDisposable } from '../../base/lifecycle.ts';
import type { IntentApi } from '../changes/intentApi.ts';
import type { TextSource } from '../host/textSource.ts';
import type { IntentSessionOptions } from '../plans/intentSession.ts';
import { IntentSession } from '../plans/intentSession.ts';
import { planDiff } from '../plans/planDiff.ts';
import type { OpenIntentDocument, PlanAction, PlanSources, RunAddress } from '../plans/planPage.ts';
import { runPageKey } from '../plans/planPage.ts';
import { createOperationsApi } from './createOperationsApi.ts';
import type { FlowServices } from './flowServices.ts';

/** An intent document or a draft, with its plan and run. */
export interface PlanDocument {
  /** The key of its plan page. */
  readonly key: string;
  readonly fileName: string;
  readonly session: IntentSession;
  /** Additional buttons for the plan page. */
  readonly actions?: readonly PlanAction[];
  /** Reveals the line of a change. Absent for a draft, which has no editor. */
  readonly revealChange?: (index: number) => Promise<void>;
}

const draftPrefix = 'proxbox-draft:';

/** Returns whether a value is the key of a draft: a document that a command such as Edit Tags built in memory. */
export function isDraftKey(value: unknown): value is `${typeof draftPrefix}${string}` {
  return typeof value === 'string' && value.startsWith(draftPrefix);
}

/** Owns the sessions of intent documents and drafts. A session lasts while it is retained, or has a page or a run. */
export class PlanRegistry implements PlanSources, Disposable {
  readonly #services: FlowServices;
  readonly #documents = new Map<string, PlanDocument>();
  readonly #keysWithPage = new Set<string>();
  readonly #retainCounts = new Map<string, number>();
  readonly #removed = new Emitter<string>();
  /** Fires with a document's key just before its session is disposed. */
  readonly onDidRemove = this.#removed.event;

  constructor(services: FlowServices) {
    this.#services = services;
  }

  get all(): readonly PlanDocument[] {
    return [...this.#documents.values()];
  }

  find(key: string): PlanDocument | undefined {
    return this.#documents.get(key);
  }

  /** Creates the session of a document. The caller must {@link retain} it. */
  open(
    description: Omit<PlanDocument, 'session'>,
    options: Pick<IntentSessionOptions, 'language' | 'completeDiff'>,
  ): PlanDocument {
    const { model, clock, host, newUuid } = this.#services;
    const session = new IntentSession({
      ...options,
      fileName: description.fileName,
      hasEditor: description.revealChange !== undefined,
      model,
      clock,
      newUuid,
      getIntentApi: (connectionId) => this.getIntentApi(connectionId),
      isTrusted: host.settings.isTrusted,
    });
    const document = { ...description, session };
    this.#documents.set(document.key, document);
    return document;
  }

  /** Creates an empty draft. The caller must {@link retain} it. */
  openDraft(
    title: string,
    connectionId: string,
    { actions, completeDiff }: Pick<PlanDocument, 'actions'> & Pick<IntentSessionOptions, 'completeDiff'>,
  ): PlanDocument {
    const key = `${draftPrefix}/${this.#services.newUuid()}`;
    const document = this.open({ key, fileName: title, actions }, { language: 'yaml', completeDiff });
    document.session.chooseConnection(connectionId);
    return document;
  }

  /** Keeps a session until the result is disposed. */
  retain({ key }: PlanDocument): Disposable {
    this.#retainCounts.set(key, (this.#retainCounts.get(key) ?? 0) + 1);
    return toDisposable(() => {
      const count = (this.#retainCounts.get(key) ?? 1) - 1;
      if (count > 0) this.#retainCounts.set(key, count);
      else this.#retainCounts.delete(key);
      this.#removeIfUnused(key);
    });
  }

  hasOpenPage({ key }: PlanDocument): boolean {
    return this.#keysWithPage.has(key);
  }

  isVisible({ key }: PlanDocument): boolean {
    return this.#services.host.isPageVisible('proxbox.plan', key);
  }

  /** Opens the plan page, next to its document if that has an editor. */
  async openPage({ key }: PlanDocument): Promise<void> {
    await this.#services.host.openPage('proxbox.plan', key, { shouldOpenBeside: !isDraftKey(key) });
  }

  /** Opens a run, on its document's plan page if there is one. */
  async openRun(address: RunAddress): Promise<void> {
    const document = this.all.find(({ session }) => session.follower?.uuid === address.runUuid);
    await (document === undefined
      ? this.#services.host.openPage('proxbox.plan', runPageKey(address))
      : this.openPage(document));
  }

  /** Recreates the ready plans of a connection whose pages are open. Call it when the aggregator's settings change. */
  async replanOpen(connectionId: string): Promise<void> {
    const ready = this.all.filter(
      ({ key, session }) =>
        this.#keysWithPage.has(key) &&
        session.status().kind === 'ready' &&
        session.plannedCluster()?.connection.id === connectionId,
    );
    await Promise.all(ready.map(({ session }) => session.createPlan()));
  }

  getIntentApi(connectionId: string): IntentApi | null {
    return createOperationsApi(this.#services, connectionId);
  }

  document(key: string): OpenIntentDocument | null {
    const document = this.find(key);
    if (document === undefined) return null;
    this.#keysWithPage.add(key);
    return {
      session: document.session,
      actions: document.actions ?? [],
      openDiff: (index) => this.#compare(document, index),
      revealChange: async (index) => document.revealChange?.(index),
      release: () => {
        this.#keysWithPage.delete(key);
        this.#removeIfUnused(key);
      },
    };
  }

  dispose(): void {
    for (const { session } of this.all) session.dispose();
    this.#removed.dispose();
  }

  async #compare({ session }: PlanDocument, index: number): Promise<void> {
    const verdict = session.verdict(index);
    if (verdict === undefined) return;
    const { title, before, after } = planDiff(
      verdict,
      session.plannedClusterName() ?? '',
      session.entries[index],
    );
    const side = (name: string, content: string): TextSource => ({
      kind: 'text',
      name: `${verdict.vmid ?? index} ${name}.conf`,
      content,
    });
    await this.#services.host.compareText(side('now', before), side('after', after), title);
  }

  #removeIfUnused(key: string): void {
    const session = this.find(key)?.session;
    const isUsed =
      this.#keysWithPage.has(key) || this.#retainCounts.has(key) || session?.follower?.isFinished === false;
    if (session === undefined || isUsed) return;
    this.#documents.delete(key);
    this.#removed.fire(key);
    session.dispose();
  }
}
