import { type ConfirmationBlock, confirmationInputs } from '../../contract/pages/changePreview.ts';
import type { PageInput } from '../../contract/pages/page.ts';
import { BasePage } from '../pages/basePage.ts';
import type { PageContent, PageController } from '../pages/pageController.ts';
import type { Review } from '../preview/review.ts';

const keyPrefix = 'confirm:';

/** Returns whether a page key is that of a confirmation. Such a page does not outlive its window. */
export function isConfirmationKey(pageKey: string): boolean {
  return pageKey.startsWith(keyPrefix);
}

/** Closing the page cancels its change. */
class ConfirmationPage extends BasePage implements PageController {
  readonly pageKey: string;
  readonly answer: Promise<boolean>;
  readonly #review: Review;
  readonly #block: ConfirmationBlock;
  #resolve: (isConfirmed: boolean) => void = () => undefined;

  constructor(pageKey: string, review: Review, block: ConfirmationBlock) {
    super();
    this.pageKey = pageKey;
    this.#review = review;
    this.#block = block;
    this.answer = new Promise((resolve) => {
      this.#resolve = resolve;
    });
  }

  build(): PageContent {
    const { title, subtitle = '', preview } = this.#review;
    return {
      tab: title,
      title,
      subtitle,
      state: '',
      buttons: [],
      banners: [],
      summary: preview.headline?.text ?? '',
      blocks: [{ id: 'confirmation', ...this.#block }],
    };
  }

  handle({ name, value }: PageInput): void {
    if (name === confirmationInputs.cancel) this.#resolve(false);
    if (name === confirmationInputs.confirm && this.#block.typed?.accepted.includes(value) !== false)
      this.#resolve(true);
  }

  override dispose(): void {
    this.#resolve(false);
    super.dispose();
  }
}

interface Tabs {
  open(pageKey: string): Promise<unknown>;
  close(pageKey: string): void;
}

/** The confirmations that wait for an answer on a page of their own. */
export class ConfirmationPages {
  readonly #waiting = new Map<string, ConfirmationPage>();
  readonly #tabs: Tabs;
  readonly #newUuid: () => string;

  constructor(tabs: Tabs, newUuid: () => string) {
    this.#tabs = tabs;
    this.#newUuid = newUuid;
  }

  /** Opens a page, and closes it once the user has answered. */
  async confirm(review: Review, block: ConfirmationBlock): Promise<boolean> {
    const page = new ConfirmationPage(keyPrefix + this.#newUuid(), review, block);
    this.#waiting.set(page.pageKey, page);
    try {
      await this.#tabs.open(page.pageKey);
      return await page.answer;
    } finally {
      this.#waiting.delete(page.pageKey);
      this.#tabs.close(page.pageKey);
    }
  }

  /** Returns `null` if no confirmation waits under this key, as after a reload. */
  pageOf(pageKey: string): PageController | null {
    return this.#waiting.get(pageKey) ?? null;
  }
}
