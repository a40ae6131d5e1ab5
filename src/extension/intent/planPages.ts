import type { IntentSession } from '../../ui/plans/intentSession.ts';
import { aboutRun, type RunAddress } from '../../ui/plans/planPage.ts';
import type { ConsolePages } from '../webviews/consolePages.ts';
import type { OpenIntent } from './openIntent.ts';
import type { OpenIntents } from './openIntents.ts';

const type = 'proxbox.plan';

/** Pages of plans and runs, one per document or run. */
export class PlanPages {
  readonly #pages: ConsolePages;
  readonly #documents: OpenIntents;

  constructor(pages: ConsolePages, documents: OpenIntents) {
    this.#pages = pages;
    this.#documents = documents;
  }

  /** The document whose plan or run is the active editor. */
  activeDocument(): OpenIntent['uri'] | undefined {
    const about = this.#pages.activeAbout(type);
    return about === undefined ? undefined : this.#documents.find(about)?.uri;
  }

  isVisible({ uri }: OpenIntent): boolean {
    return this.#pages.isVisible(type, uri.toString());
  }

  /** The plan of a document, beside it. */
  async openPlan({ uri }: OpenIntent): Promise<void> {
    await this.#pages.open(type, uri.toString(), { isBeside: true });
  }

  /** A run: on the page of its document where there is one. */
  async openRun(address: RunAddress): Promise<void> {
    const isOfRun = ({ follower }: IntentSession): boolean => follower?.uuid === address.runUuid;
    const own = this.#documents.sessions.find(({ session }) => isOfRun(session));
    await (own === undefined ? this.#pages.open(type, aboutRun(address)) : this.openPlan(own));
  }
}
