import type { Disposable } from '../../base/lifecycle.ts';
import type { PageInput } from '../../contract/pages/page.ts';
import { historyPageKey } from '../history/historyFilter.ts';
import { openHistoryPage } from '../history/historyPage.ts';
import { bannerBlock } from '../pages/blocks.ts';
import type { ContentBlock, PageController, PageServices } from '../pages/pageController.ts';
import { historyViews } from './guestContent.ts';

/** Embeds the history of one guest as a tab of the guest page. */

/** The inputs that the tab supports. The others would select a different cluster or guest. */
const inputNames = ['person', 'range', 'from', 'to', 'more', 'run'];

/** The History page of one guest, embedded as a tab. It polls only while the tab is visible. */
export class GuestHistory implements Disposable {
  readonly #page: PageController | null;
  readonly #subscription: Disposable | undefined;
  #isVisible = false;

  constructor(services: PageServices, clusterId: string, vmid: number, onChange: () => void) {
    this.#page = openHistoryPage(historyPageKey(clusterId, vmid), services);
    this.#subscription = this.#page?.onDidChange(onChange);
  }

  /** Returns the error banners, time range, strip charts and events, without the filters of the full page. */
  blocks(nowMs: number): ContentBlock[] {
    if (this.#page === null) return [];
    const { choices = [], banners, blocks } = this.#page.build(nowMs);
    return [
      // The guest page already shows the alarms.
      ...banners.filter(({ id }) => id.startsWith('timeline:')).map(bannerBlock),
      {
        id: 'range',
        kind: 'buttons',
        choices: [historyViews('timeline'), ...choices.filter(({ name }) => inputNames.includes(name))],
        buttons: [],
      },
      ...blocks,
    ];
  }

  handles({ name }: PageInput): boolean {
    return inputNames.includes(name);
  }

  handle(input: PageInput): void | Promise<void> {
    return this.#page?.handle(input);
  }

  setVisible(isVisible: boolean): void {
    if (isVisible !== this.#isVisible) this.#page?.setVisible?.(isVisible);
    this.#isVisible = isVisible;
  }

  dispose(): void {
    this.#subscription?.dispose();
    this.#page?.dispose();
  }
}
