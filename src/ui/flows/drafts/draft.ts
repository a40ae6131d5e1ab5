import { DisposableStore } from '../../../base/lifecycle.ts';
import { anyGuest } from '../../../contract/intent/guestPayload.ts';
import type { DocumentGuest } from '../../../contract/intent/intentDocument.ts';
import type { ClusterEntry } from '../../../domain/fleet/fleetModel.ts';
import { draftText, draftTextForSaving } from '../../drafts/draftDocument.ts';
import { draftMessages } from '../../drafts/draftMessages.ts';
import type { FlowContext } from '../flowContext.ts';
import { openNewDocument } from '../intent/newDocument.ts';
import type { PlanDocument } from '../planRegistry.ts';

/** An in-memory intent document that a command such as Edit Tags builds for one cluster. It has a plan page. */
export class Draft {
  readonly context: FlowContext;
  readonly document: PlanDocument;
  readonly title: string;
  readonly #entry: ClusterEntry;
  #password: string | undefined;

  /** @param title the command's title, such as "Edit Tags" */
  constructor(context: FlowContext, entry: ClusterEntry, title: string) {
    this.context = context;
    this.title = title;
    this.#entry = entry;
    this.document = context.plans.openDraft(title, entry.connection.id, {
      actions: [{ name: 'save', label: draftMessages.saveAsDocument(), run: () => this.save() }],
      completeDiff: (diff) => ({
        ...diff,
        payload: {
          // The user has selected the guest that has the VMID now.
          ...(diff.op === 'update' && { identity: anyGuest }),
          ...diff.payload,
          ...(this.#password !== undefined && { password: this.#password }),
        },
      }),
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
    const { host } = this.context;
    const text = draftTextForSaving(document, this.#password !== undefined);
    if (text === null) void host.notify('error', draftMessages.secretInNotes());
    else await openNewDocument(this.context, text, this.#entry.connection.id);
  }

  showPlan(): Promise<void> {
    return this.context.plans.openPage(this.document);
  }
}

/** Keeps drafts alive while `body` runs. After that, a draft lasts as long as its page or its run. */
export async function withDrafts<T>(drafts: readonly Draft[], body: () => Promise<T>): Promise<T> {
  const references = new DisposableStore();
  for (const draft of drafts) references.add(draft.context.plans.retain(draft.document));
  try {
    return await body();
  } finally {
    references.dispose();
  }
}
