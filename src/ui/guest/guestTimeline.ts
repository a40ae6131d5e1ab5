import type { Disposable } from '../../base/lifecycle.ts';
import type { PageInput } from '../../contract/page.ts';
import { bannerBlock } from '../pages/blocks.ts';
import type { ContentBlock, PageController, PageServices } from '../pages/pageController.ts';
import { openTimelinePage, timelinePageKey } from '../timeline/timelinePage.ts';

/** Embeds the timeline of one guest as a tab of the guest page. */

/** The timeline inputs that the tab supports. The others would select a different cluster or guest. */
const inputNames = ['range', 'more'];

/** The timeline page of one guest, embedded as a tab. It polls only while the tab is visible. */
export class GuestTimeline implements Disposable {
  readonly #page: PageController | null;
  readonly #subscription: Disposable | undefined;
  #isVisible = false;

  constructor(services: PageServices, clusterId: string, vmid: number, onChange: () => void) {
    this.#page = openTimelinePage(timelinePageKey(clusterId, vmid), services);
    this.#subscription = this.#page?.onDidChange(onChange);
  }

  /** Returns the error banners, time range, strip charts and events, without the filters of the full page. */
  blocks(nowMs: number): ContentBlock[] {
    if (this.#page === null) return [];
    const { choices = [], banners, blocks } = this.#page.build(nowMs);
    return [
      // The guest page already shows the alarms.
      ...banners.filter(({ id }) => id.startsWith('timeline:')).map(bannerBlock),
      ...choices
        .filter(({ name }) => inputNames.includes(name))
        .map((block) => ({ ...block, id: block.name })),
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
