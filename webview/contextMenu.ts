/** Opens the host's context menu below an element, as a right click on it would. */
export function openContextMenu(element: EventTarget | null): void {
  if (!(element instanceof Element)) return;
  // The browser console leaves the menu of selected text to the browser.
  getSelection()?.removeAllRanges();
  restoreFocusOnReturn();
  const { left: clientX, bottom: clientY } = element.getBoundingClientRect();
  element.dispatchEvent(new MouseEvent('contextmenu', { bubbles: true, cancelable: true, clientX, clientY }));
}

/** After its menu has closed, the editor focuses the page, but not the element that had the focus. */
function restoreFocusOnReturn(): void {
  const previous = document.activeElement;
  const restore = (): void => {
    if (previous instanceof HTMLElement && document.activeElement === document.body)
      previous.focus({ preventScroll: true });
  };
  window.addEventListener('focus', restore, { once: true });
}

/** Handles the click on a button that opens the menu of its row or page. */
export function onMenuButtonClick(event: MouseEvent): void {
  event.stopPropagation();
  openContextMenu(event.currentTarget);
}
