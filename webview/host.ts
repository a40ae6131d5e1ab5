import type { HostToPageMessage, PageToHostMessage } from '../src/contract/page.ts';
import type { PageAction } from '../src/contract/pageElements.ts';
import { webviewMessages } from './webviewMessages.ts';

/** Messaging between a page and the extension host, and the page's persisted state. */

/** The state that survives a reload: the page key and the table layouts, but never data. */
interface PersistedState {
  /** The page key, under the name that released versions stored. */
  readonly about: string;
  readonly layout: Readonly<Record<string, unknown>>;
}

const host = acquireVsCodeApi<PersistedState>();
let state: PersistedState = { about: '', layout: host.getState()?.layout ?? {} };

/** Sends a message to the extension. */
export function send(message: PageToHostMessage): void {
  host.postMessage(message);
}

/** Requests an action from the extension. */
export function sendAction(action: PageAction): void {
  send({ type: 'action', action });
}

/** Returns a table's saved layout. The caller must validate it, because another version may have written it. */
export function loadLayout(id: string): unknown {
  return state.layout[id];
}

/** Saves a table's layout. */
export function saveLayout(id: string, layout: unknown): void {
  saveState({ ...state, layout: { ...state.layout, [id]: layout } });
}

function saveState(next: PersistedState): void {
  state = next;
  host.setState(next);
}

/**
 * Passes each update from the extension to `show`. Updates come from the same release and are not validated. If
 * rendering fails, the error is reported and the previous content stays, with a warning that it is out of date.
 */
export function listen(show: (message: HostToPageMessage) => void): void {
  window.addEventListener('message', ({ data }: MessageEvent<HostToPageMessage | null>) => {
    if (data?.type !== 'show') return;
    saveState({ ...state, about: data.pageKey });
    try {
      show(data);
      setStaleWarning(false);
    } catch (error) {
      send({ type: 'renderFailed', reason: String(error).slice(0, 400) });
      setStaleWarning(true);
    }
  });
  send({ type: 'ready' });
}

/** Shows or removes the warning that the page is out of date. */
function setStaleWarning(isStale: boolean): void {
  document.getElementById('stale-warning')?.remove();
  if (!isStale) return;
  const warning = document.createElement('p');
  warning.id = 'stale-warning';
  warning.className = 'banner edge-unknown';
  warning.setAttribute('role', 'alert');
  warning.textContent = webviewMessages.renderFailed();
  document.body.prepend(warning);
}
