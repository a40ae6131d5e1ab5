import type { ActionButton, PageAction } from '../src/contract/pages/pageElements.ts';
import type { PageToHostMessage } from '../src/contract/pages/pageProtocol.ts';

/** The renderer's access to the program that shows the page. */
export interface PageBridge {
  post(message: PageToHostMessage): void;
  loadLayout(id: string): unknown;
  saveLayout(id: string, layout: unknown): void;
  /** Buttons for other actions are left out. */
  supports(action: PageAction): boolean;
  /** Present if pages have URLs. Returns `null` for an action that opens no page. */
  addressOf?(action: PageAction): string | null;
}

let bridge: PageBridge;

/** Must be called before anything is rendered. */
export function setBridge(next: PageBridge): void {
  bridge = next;
}

/** Sends a message to the host. */
export function send(message: PageToHostMessage): void {
  bridge.post(message);
}

/** Requests an action from the host. */
export function sendAction(action: PageAction): void {
  send({ type: 'action', action });
}

/** Returns whether the host can run a button's action. */
export function isSupported({ action }: ActionButton): boolean {
  return bridge.supports(action);
}

/** Returns the URL that an action opens, or `null`. */
export function addressOf(action: PageAction): string | null {
  return bridge.addressOf?.(action) ?? null;
}

/** Returns a table's saved layout. The caller must validate it, because another version may have written it. */
export function loadLayout(id: string): unknown {
  return bridge.loadLayout(id);
}

/** Saves a table's layout. */
export function saveLayout(id: string, layout: unknown): void {
  bridge.saveLayout(id, layout);
}
