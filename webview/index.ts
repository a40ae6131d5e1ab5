import type { HostToPageMessage } from '../src/contract/pages/pageProtocol.ts';
import { mountPage } from './pageView.ts';

/** Entry point of the editor's webview for pages. */

/** The state that survives a reload: the page's type and key, and the table layouts, but never data. */
interface PersistedState {
  /** The page key, under the name that released versions stored. */
  readonly about: string;
  readonly type?: string;
  readonly layout: Readonly<Record<string, unknown>>;
}

const host = acquireVsCodeApi<PersistedState>();
let state: PersistedState = { about: '', layout: {}, ...host.getState() };
let pageId: number | undefined;

function saveState(next: PersistedState): void {
  state = next;
  host.setState(next);
}

function mount(): (message: HostToPageMessage) => void {
  const root = document.createElement('div');
  document.getElementById('app')?.replaceChildren(root);
  return mountPage(root, {
    post: (message) => host.postMessage(pageId === undefined ? message : { ...message, pageId }),
    loadLayout: (id) => state.layout[id],
    saveLayout: (id, layout) => saveState({ ...state, layout: { ...state.layout, [id]: layout } }),
    supports: () => true,
  });
}

let show = mount();
window.addEventListener('message', ({ data }: MessageEvent<HostToPageMessage | null>) => {
  if (data?.type !== 'show') return;
  const { page, pageKey } = data;
  // The old page is removed and the new one is drawn in the same frame.
  if (pageId !== undefined && page?.id !== pageId) {
    show = mount();
    window.scrollTo(0, 0);
    state = { about: pageKey, layout: {} };
  }
  pageId = page?.id;
  saveState({ ...state, about: pageKey, ...(page && { type: page.type }) });
  show(data);
});
host.postMessage({ type: 'ready' });
