import { mountPage } from '../../webview/pageView.ts';
import { Emitter } from '../base/event.ts';
import type { PageHead } from '../contract/pages/page.ts';
import type { PageAction } from '../contract/pages/pageElements.ts';
import { buildPage } from '../ui/flows/buildPage.ts';
import type { FlowContext } from '../ui/flows/flowContext.ts';
import { PageSession } from '../ui/flows/pageSession.ts';
import { UserFacingError } from '../ui/host/userFacingError.ts';
import { openOverviewPage } from '../ui/overview/overviewPage.ts';
import { tabInput } from '../ui/pages/blocks.ts';
import type { PageController } from '../ui/pages/pageController.ts';
import { addressOfAction } from './actionAddress.ts';
import { loadDeferredCode } from './loadDeferredCode.ts';
import { formatAddress, type PageAddress, parseAddress } from './pageAddress.ts';
import { loadPreference, savePreference } from './preferences.ts';
import { webMessages } from './webMessages.ts';

type CreatePage = (context: FlowContext, type: PageAddress['type'], pageKey: string) => PageController | null;

const createOverview: CreatePage = (...args) => buildPage(openOverviewPage, ...args);

/** Shows one page at a time, and keeps the address bar and the browser's history in step with it. */
export class Router {
  readonly #root: HTMLElement;
  readonly #context: FlowContext;
  readonly #changed = new Emitter<void>();
  /** Fires when the address has changed. */
  readonly onDidChange = this.#changed.event;
  #current: { type: PageAddress['type']; page: PageController; session: PageSession } | null = null;
  #navigationCount = 0;

  constructor(root: HTMLElement, context: FlowContext) {
    this.#root = root;
    this.#context = context;
    window.addEventListener('popstate', () => void this.openLocation());
    // A hidden tab closes its stream, which saves a phone's battery and one of the browser's six connections.
    document.addEventListener('visibilitychange', () => this.redraw());
  }

  get address(): PageAddress | null {
    return this.#current && { type: this.#current.type, pageKey: this.#current.page.pageKey };
  }

  /** Shows the page that the address bar names, or else the Overview. */
  async openLocation(): Promise<void> {
    const address = parseAddress(new URL(location.href));
    const createPage = await this.#prepare(address?.type ?? 'proxbox.overview');
    if (createPage === null) return;
    if (address !== null && this.#show(createPage, address, 'replaceState') !== null) return;
    this.#show(createOverview, { type: 'proxbox.overview', pageKey: '' }, 'replaceState');
    void this.#context.host.notify('warning', webMessages.pageNotFound());
  }

  /** Opens a page, by default as a new entry of the history, unless it is already shown. */
  async open(
    address: PageAddress,
    method: 'pushState' | 'replaceState' = 'pushState',
  ): Promise<Pick<PageController, 'handle'>> {
    const createPage = await this.#prepare(address.type);
    if (createPage === null) return { handle: () => undefined };
    const current = this.#current;
    if (current?.type === address.type && current.page.pageKey === address.pageKey) {
      current.page.navigateTo?.(address.pageKey);
      return current.page;
    }
    const page = this.#show(createPage, address, method);
    if (page === null) throw new UserFacingError(webMessages.pageNotFound());
    window.scrollTo(0, 0);
    this.#root.focus({ preventScroll: true });
    return page;
  }

  redraw(): void {
    this.#current?.session.updateVisibility();
    this.#current?.session.receive({ type: 'ready' });
  }

  /** Loads the code of a page. Returns `null` if the user has gone elsewhere in the meantime. */
  async #prepare(type: PageAddress['type']): Promise<CreatePage | null> {
    const navigation = ++this.#navigationCount;
    const createPage = type === 'proxbox.overview' ? createOverview : (await loadDeferredCode()).createPage;
    return navigation === this.#navigationCount ? createPage : null;
  }

  #show(
    createPage: CreatePage,
    { type, pageKey, tab }: PageAddress,
    method: 'pushState' | 'replaceState',
  ): PageController | null {
    const page = createPage(this.#context, type, pageKey);
    if (page === null) return null;
    this.#current?.session.dispose();
    history[method](null, '', formatAddress({ type, pageKey, tab }));
    if (tab !== undefined) void page.handle({ kind: 'input', name: tabInput, value: tab });
    let shown: PageAddress = { type, pageKey: page.pageKey, tab };
    const container = document.createElement('div');
    this.#root.replaceChildren(container);
    const show = mountPage(container, {
      // The renderer can send a message while it draws, and must not be entered again.
      post: (message) =>
        queueMicrotask(() => {
          if (this.#current?.session === session) session.receive(message);
        }),
      loadLayout: (id) => loadPreference(`layout.${type}.${id}`),
      saveLayout: (id, layout) => savePreference(`layout.${type}.${id}`, layout),
      supports: isSupported,
      addressOf: (action) => {
        const address = addressOfAction(this.#context.model, action);
        return address && formatAddress(address);
      },
    });
    const session = new PageSession(this.#context, page, {
      type,
      isVisible: () => !document.hidden,
      setTitle: () => undefined,
      hasOwnNavigation: true,
      post: (message) => {
        const next = {
          type,
          pageKey: message.pageKey,
          tab: message.head === null ? shown.tab : tabOf(type, message.head),
        };
        if (next.pageKey !== shown.pageKey || next.tab !== shown.tab) {
          history.replaceState(null, '', formatAddress(next));
          this.#changed.fire();
        }
        shown = next;
        show(message);
      },
    });
    this.#current = { type, page, session };
    session.receive({ type: 'ready' });
    this.#changed.fire();
    return page;
  }
}

/** The cluster page has its tab in its key. */
function tabOf(type: PageAddress['type'], { tabs }: PageHead): string | undefined {
  return type === 'proxbox.haStatus'
    ? undefined
    : tabs?.options.slice(1).find(({ isSelected }) => isSelected)?.value;
}

/** The console has no tree, and its connection has no settings. */
function isSupported({ kind }: PageAction): boolean {
  return kind !== 'reveal' && kind !== 'connection';
}
