import type { IntentSession } from '../../ui/plans/intentSession.ts';
import { aboutRun, type RunAddress } from '../../ui/plans/planPage.ts';
import type { ConsolePages } from '../webviews/consolePages.ts';
import type { OpenIntent } from './openIntent.ts';
import type { OpenIntents } from './openIntents.ts';

const type = 'proxbox.plan';

/** Opens and looks up the pages of plans and runs. There is one page per document or run. */
export class PlanPages {
  readonly #pages: ConsolePages;
  readonly #documents: OpenIntents;

  constructor(pages: ConsolePages, documents: OpenIntents) {
    this.#pages = pages;
    this.#documents = documents;
  }

  /** Returns the document whose plan or run page is the active editor. */
  activeDocument(): OpenIntent['uri'] | undefined {
    const about = this.#pages.activeAbout(type);
    return about === undefined ? undefined : this.#documents.find(about)?.uri;
  }

  isVisible({ uri }: OpenIntent): boolean {
    return this.#pages.isVisible(type, uri.toString());
  }

  /** Opens the plan page next to its document. */
  async openPlan({ uri }: OpenIntent): Promise<void> {
    await this.#pages.open(type, uri.toString(), { isBeside: true });
  }

  /** Opens a run, on its document's plan page if there is one. */
  async openRun(address: RunAddress): Promise<void> {
    const isOfRun = ({ follower }: IntentSession): boolean => follower?.uuid === address.runUuid;
    const own = this.#documents.sessions.find(({ session }) => isOfRun(session));
    await (own === undefined ? this.#pages.open(type, aboutRun(address)) : this.openPlan(own));
  }
}
