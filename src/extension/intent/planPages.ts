import type { IntentSession } from '../../ui/plans/intentSession.ts';
import { type RunAddress, runPageKey } from '../../ui/plans/planPage.ts';
import type { PageManager } from '../webviews/pageManager.ts';
import type { IntentDocument } from './intentDocument.ts';
import type { IntentDocumentManager } from './intentDocumentManager.ts';

const planPageType = 'proxbox.plan';

/** Opens and looks up the pages of plans and runs. There is one page per document or run. */
export class PlanPages {
  readonly #pages: PageManager;
  readonly #documents: IntentDocumentManager;

  constructor(pages: PageManager, documents: IntentDocumentManager) {
    this.#pages = pages;
    this.#documents = documents;
  }

  /** Returns the document whose plan or run page is the active editor. */
  activeDocument(): IntentDocument['uri'] | undefined {
    const documentKey = this.#pages.activePageKey(planPageType);
    return documentKey === undefined ? undefined : this.#documents.find(documentKey)?.uri;
  }

  isVisible({ uri }: IntentDocument): boolean {
    return this.#pages.isVisible(planPageType, uri.toString());
  }

  /** Opens the plan page, next to its document if that has an editor. */
  async openPlan({ uri, draft }: IntentDocument): Promise<void> {
    await this.#pages.open(planPageType, uri.toString(), { shouldOpenBeside: draft === undefined });
  }

  /** Opens a run, on its document's plan page if there is one. */
  async openRun(address: RunAddress): Promise<void> {
    const isFollowingRun = ({ follower }: IntentSession): boolean => follower?.uuid === address.runUuid;
    const document = this.#documents.all.find(({ session }) => isFollowingRun(session));
    await (document === undefined
      ? this.#pages.open(planPageType, runPageKey(address))
      : this.openPlan(document));
  }
}
