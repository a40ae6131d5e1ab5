import type { HostToPageMessage } from '../src/contract/page.ts';
import { mountPage } from './pageView.ts';

/** Entry point of the editor's webview for pages. */

/** The state that survives a reload: the page key and the table layouts, but never data. */
interface PersistedState {
  /** The page key, under the name that released versions stored. */
  readonly about: string;
  readonly layout: Readonly<Record<string, unknown>>;
}

const host = acquireVsCodeApi<PersistedState>();
let state: PersistedState = { about: '', layout: host.getState()?.layout ?? {} };

function saveState(next: PersistedState): void {
  state = next;
  host.setState(next);
}

const show = mountPage(document.getElementById('app') ?? document.body, {
  post: (message) => host.postMessage(message),
  loadLayout: (id) => state.layout[id],
  saveLayout: (id, layout) => saveState({ ...state, layout: { ...state.layout, [id]: layout } }),
  supports: () => true,
});
window.addEventListener('message', ({ data }: MessageEvent<HostToPageMessage | null>) => {
  if (data?.type !== 'show') return;
  saveState({ ...state, about: data.pageKey });
  show(data);
});
host.postMessage({ type: 'ready' });
