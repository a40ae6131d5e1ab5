import type { Disposable } from '../../base/lifecycle.ts';

/** Keeps what the user types until a dialog has the focus, and then enters it in the dialog's field. */
export function startTypeAhead(): Disposable {
  const listeners = new AbortController();
  const options = { capture: true, signal: listeners.signal };
  let text = '';
  const keep = (event: KeyboardEvent): void => {
    if (event.key.length !== 1 || event.ctrlKey || event.metaKey || event.altKey) return;
    text += event.key;
    event.preventDefault();
    event.stopPropagation();
  };
  const enter = ({ target }: FocusEvent): void => {
    if (!(target instanceof Element) || target.closest('dialog') === null) return;
    listeners.abort();
    if (text === '' || !(target instanceof HTMLInputElement)) return;
    target.value = text;
    // The dialog gets its items just after it has opened.
    queueMicrotask(() => target.dispatchEvent(new Event('input')));
  };
  document.addEventListener('keydown', keep, options);
  document.addEventListener('focusin', enter, options);
  return { dispose: () => listeners.abort() };
}
