import { DisposableStore } from '../../../base/lifecycle.ts';
import type { DocumentGuest } from '../../../contract/intent/intentDocument.ts';
import type { ClusterEntry } from '../../../domain/fleet/fleetModel.ts';
import { draftText, draftTextForSaving } from '../../../ui/drafts/draftDocument.ts';
import { draftMessages } from '../../../ui/drafts/draftMessages.ts';
import type { PlanAction } from '../../../ui/plans/planPage.ts';
import { showError } from '../../dialogs.ts';
import type { IntentDocument } from '../../intent/intentDocument.ts';
import type { IntentWorkbench } from '../../intent/intentWorkbench.ts';
import { unusedUri } from '../intent/newDocument.ts';

/** An in-memory intent document that a command such as Edit Tags builds for one cluster. It has a plan page. */
export class Draft {
  readonly workbench: IntentWorkbench;
  readonly document: IntentDocument;
  readonly title: string;
  readonly #entry: ClusterEntry;
  #password: string | undefined;

  /**
   * @param title the command's title, such as "Edit Tags"
   * @param actions additional buttons for the plan page
   */
  constructor(
    workbench: IntentWorkbench,
    entry: ClusterEntry,
    title: string,
    actions: readonly PlanAction[] = [],
  ) {
    this.workbench = workbench;
    this.title = title;
    this.#entry = entry;
    this.document = workbench.documents.openDraft(title, entry.connection.id, {
      actions: [...actions, { name: 'save', label: draftMessages.saveAsDocument(), run: () => this.save() }],
      addSecrets: (diff) =>
        this.#password === undefined
          ? diff
          : { ...diff, payload: { ...diff.payload, password: this.#password } },
    });
  }

  /**
   * Replaces the changes and plans them. Errors are stored in the session.
   *
   * @param password the root password of a new container
   */
  async plan(guests: readonly DocumentGuest[], password?: string): Promise<void> {
    this.#password = password;
    this.document.session.setText(draftText(this.#entry.record.key, guests));
    await this.document.session.createPlan();
  }

  /** Opens the changes as an untitled intent document. */
  async save(): Promise<void> {
    const { document } = this.document.session.parsed;
    if (document === null) return;
    const { documents } = this.workbench;
    const text = draftTextForSaving(document, this.#password !== undefined);
    if (text === null) void showError(draftMessages.secretInNotes());
    else await documents.openNew(await unusedUri(documents), text, this.#entry.connection.id);
  }

  showPlan(): Promise<void> {
    return this.workbench.pages.openPlan(this.document);
  }
}

/** Keeps drafts alive while `body` runs. After that, a draft lasts as long as its page or its run. */
export async function withDrafts<T>(drafts: readonly Draft[], body: () => Promise<T>): Promise<T> {
  const references = new DisposableStore();
  for (const draft of drafts) references.add(draft.workbench.documents.retain(draft.document));
  try {
    return await body();
  } finally {
    references.dispose();
  }
}
