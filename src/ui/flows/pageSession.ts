import type { Disposable } from '../../base/lifecycle.ts';
import { DisposableStore } from '../../base/lifecycle.ts';
import { ToggledSubscription } from '../../base/toggledSubscription.ts';
import { withNameFirst } from '../../contract/guestName.ts';
import { editorTabInput, navigationInput } from '../../contract/pages/navigationInputs.ts';
import type { PageHead } from '../../contract/pages/page.ts';
import type { PageAction } from '../../contract/pages/pageElements.ts';
import { pageToHostSchema } from '../../contract/pages/pageProtocol.ts';
import { hostMessages } from '../host/hostMessages.ts';
import type { PageController } from '../pages/pageController.ts';
import { PageDiffer } from '../pages/pageDiffer.ts';
import type { PageWatcher } from '../pages/pageUpdates.ts';
import { watchPage } from '../pages/pageUpdates.ts';
import { withNamesFirst } from '../text/namesFirst.ts';
import type { FlowContext } from './flowContext.ts';
import { navigate, navigationRow } from './navigation.ts';
import { runPageAction } from './pageAction.ts';

/** The place where a host draws a page. */
export interface PageSurface {
  /** Identifies the page in the log. */
  readonly type: string;
  /** Whether the host shows the links to the main pages, so that the page needs no navigation row. */
  readonly hasOwnNavigation?: boolean;
  isVisible(): boolean;
  setTitle(title: string): void;
  post(message: NonNullable<ReturnType<PageDiffer['computeUpdate']>>): void;
  /** Present if navigation reuses the surface. */
  readonly editorTab?: { state(): PageHead['editorTab']; handle(control: string): Promise<void> };
}

/**
 * The message loop between a page's controller and its renderer. It sends incremental updates while the page is
 * visible, nothing while it is hidden, and the full content when the renderer reports that it is ready.
 */
export class PageSession implements Disposable {
  readonly #context: FlowContext;
  readonly #page: PageController;
  readonly #surface: PageSurface;
  readonly #disposables = new DisposableStore();
  readonly #differ = new PageDiffer();
  readonly #dataLease: ToggledSubscription;
  readonly #watcher: PageWatcher;
  /** Whether the renderer is listening for messages. */
  #isReady = false;

  constructor(context: FlowContext, page: PageController, surface: PageSurface) {
    this.#context = context;
    this.#page = this.#disposables.add(page);
    this.#surface = surface;
    this.#dataLease = this.#disposables.add(new ToggledSubscription(context.acquireData));
    this.#watcher = this.#disposables.add(
      watchPage(
        page,
        context.model,
        () => this.#send(),
        () => surface.isVisible(),
      ),
    );
    // The navigation row counts the pending requests.
    this.#disposables.add(context.poller.onDidChange(() => this.#watcher.requestUpdate()));
    this.updateVisibility();
    // The first update is the slowest to compute, so its caches are filled while the renderer loads.
    this.#watcher.requestUpdate();
  }

  /** Call it when the page is shown or hidden. After being hidden, the renderer must send `ready` again. */
  updateVisibility(): void {
    const isVisible = this.#surface.isVisible();
    if (!isVisible) this.#isReady = false;
    this.#dataLease.set(isVisible);
    this.#page.setVisible?.(isVisible);
  }

  /** Validates and handles a message from the renderer. */
  receive(message: unknown): void {
    const { logger, host } = this.#context;
    const viewType = this.#surface.type;
    const parsed = pageToHostSchema.safeParse(message).data;
    switch (parsed?.type) {
      case undefined:
        logger.warn(`Ignored an invalid message from the ${viewType} page`);
        return;
      case 'ready':
        this.#isReady = true;
        this.#differ.reset();
        this.#send();
        return;
      case 'more':
        this.#watcher.requestUpdate();
        return;
      case 'renderFailed':
        logger.warn('A page failed to render', { viewType, reason: parsed.reason });
        return;
      case 'action':
        void this.#handleAction(parsed.action).catch((error: unknown) => {
          logger.error(`An action of the ${viewType} page failed`, { error });
          void host.notify('error', error instanceof Error ? error.message : hostMessages.unexpectedError());
        });
    }
  }

  dispose(): void {
    this.#disposables.dispose();
  }

  #send(): void {
    if (!this.#surface.isVisible()) return;
    const nowMs = this.#context.clock.now();
    const navigation = this.#surface.hasOwnNavigation ? [] : navigationRow(this.#context, this.#surface.type);
    const content = { ...this.#page.build(nowMs), navigation, editorTab: this.#surface.editorTab?.state() };
    if (this.#surface.hasOwnNavigation)
      content.menus &&= content.menus.filter((menu) => !menu.isInNavigation);
    this.#surface.setTitle(withNameFirst(content.tab));
    const message = this.#differ.computeUpdate(this.#page.pageKey, content, nowMs);
    if (message !== null && this.#isReady) this.#surface.post(withNamesFirst(message, this.#isGuest));
  }

  /** A page also shows notes and comments, in which "VM 100 (old)" must stay as it is. */
  readonly #isGuest = (vmid: number, name: string): boolean => {
    const { model } = this.#context;
    return model.clusterIds().some((id) => model.guest(model.guestId(id, vmid))?.name === name);
  };

  async #handleAction(action: PageAction): Promise<void> {
    if (action.kind !== 'input') return runPageAction(this.#context, action);
    if (action.name === editorTabInput) {
      await this.#surface.editorTab?.handle(action.value);
      if (!this.#disposables.isDisposed) this.#watcher.requestUpdate();
      return;
    }
    await (action.name === navigationInput
      ? navigate(this.#context, action.value)
      : this.#page.handle(action));
  }
}
