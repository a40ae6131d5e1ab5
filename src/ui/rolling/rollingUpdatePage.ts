import type { PageInput } from '../../contract/pages/page.ts';
import { BasePage } from '../pages/basePage.ts';
import type { PageContent, PageController, PageServices } from '../pages/pageController.ts';
import { PreviewPage } from './previewPage.ts';
import { ProgressPage } from './progressPage.ts';
import { type PreviewAddress, parseRollingPageKey } from './rollingPageKey.ts';
import type { RollingUpdateHost } from './rollingUpdateHost.ts';

/** Opens the preview of a rolling update, or the progress of a run. Returns `null` if the key is invalid. */
export function openRollingUpdatePage(
  pageKey: string,
  services: PageServices,
  host: RollingUpdateHost,
): PageController | null {
  const address = parseRollingPageKey(pageKey);
  if (address === null) return null;
  return 'runUuid' in address
    ? new ProgressPage(address, services, host)
    : new RollingUpdatePage(address, services, host);
}

/** Shows a preview, and replaces it with the progress of the run once that has started. */
class RollingUpdatePage extends BasePage implements PageController {
  #page: PageController;
  #isVisible = false;

  constructor(address: PreviewAddress, services: PageServices, host: RollingUpdateHost) {
    super();
    this.#page = this.#attach(
      new PreviewPage(address, services, host, (run) => {
        this.#page.dispose();
        this.#page = this.#attach(new ProgressPage(run, services, host));
        this.#page.setVisible?.(this.#isVisible);
        this.changed.fire();
      }),
    );
  }

  get pageKey(): string {
    return this.#page.pageKey;
  }

  build(nowMs: number): PageContent {
    return this.#page.build(nowMs);
  }

  handle(input: PageInput): void | Promise<void> {
    return this.#page.handle(input);
  }

  setVisible(isVisible: boolean): void {
    this.#isVisible = isVisible;
    this.#page.setVisible?.(isVisible);
  }

  override dispose(): void {
    this.#isVisible = false;
    super.dispose();
  }

  #attach(page: PageController): PageController {
    this.disposables.add(page.onDidChange(() => this.changed.fire()));
    return this.disposables.add(page);
  }
}
