import type { FromPage, ToPage } from '../src/contract/page.ts';
import type { PageAction } from '../src/contract/panels.ts';
import { webviewMessages } from './webviewMessages.ts';

/** Messaging between a page and the extension host, and the page's persisted state. */

/** The state that survives a reload: the page key and the table layouts, but never data. */
interface PageMemory {
  readonly about: string;
  readonly layout: Readonly<Record<string, unknown>>;
}

const host = acquireVsCodeApi<PageMemory>();
let memory: PageMemory = { about: '', layout: host.getState()?.layout ?? {} };

/** Sends a message to the extension. */
export function send(message: FromPage): void {
  host.postMessage(message);
}

/** Requests an action from the extension. */
export function act(action: PageAction): void {
  send({ type: 'action', action });
}

/** Returns a table's saved layout. The caller must validate it, because another version may have written it. */
export function loadLayout(id: string): unknown {
  return memory.layout[id];
}

/** Saves a table's layout. */
export function keepLayout(id: string, layout: unknown): void {
  remember({ ...memory, layout: { ...memory.layout, [id]: layout } });
}

function remember(next: PageMemory): void {
  memory = next;
  host.setState(next);
}

/**
 * Passes each update from the extension to `show`. Updates come from the same release and are not validated. If
 * rendering fails, the error is reported and the previous content stays, with a warning that it is out of date.
 */
export function listen(show: (message: ToPage) => void): void {
  window.addEventListener('message', ({ data }: MessageEvent<ToPage | null>) => {
    if (data?.type !== 'show') return;
    remember({ ...memory, about: data.about });
    try {
      show(data);
      noteOld(false);
    } catch (error) {
      send({ type: 'undrawn', why: String(error).slice(0, 400) });
      noteOld(true);
    }
  });
  send({ type: 'ready' });
}

/** Shows or removes the warning that the page is out of date. */
function noteOld(isOld: boolean): void {
  document.getElementById('old')?.remove();
  if (!isOld) return;
  const notice = document.createElement('p');
  notice.id = 'old';
  notice.className = 'banner edge-unknown';
  notice.setAttribute('role', 'alert');
  notice.textContent = webviewMessages.renderFailed();
  document.body.prepend(notice);
}
