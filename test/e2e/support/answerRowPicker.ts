import type { Workbench } from './workbench.ts';

/**
 * Selects a row again if a command asks for it. When the tree is redrawn while a context menu is open, the editor runs
 * the command without its row, and the command shows a picker instead. Returns a function that stops watching.
 */
export function answerRowPicker(workbench: Workbench, label: string): () => Promise<void> {
  const item = workbench.quickInput().locator('.label-name', { hasText: label }).first();
  let isWatching = true;
  const watching = (async () => {
    while (isWatching) {
      try {
        await item.waitFor({ timeout: 500 });
        await item.click({ timeout: 5_000 });
        return;
      } catch {
        // Usually no picker appears.
      }
    }
  })();
  return () => {
    isWatching = false;
    return watching;
  };
}
