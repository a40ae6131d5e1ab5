import { waitUntil } from '../../../scripts/lib/processes.ts';
import { waitMs } from './locators.ts';
import type { Workbench } from './workbench.ts';

/**
 * Waits until the most recently opened terminal shows a text. Requires `terminal.integrated.gpuAcceleration` to be
 * off.
 */
export async function waitForTerminalText({ page }: Workbench, expected: RegExp): Promise<void> {
  const rows = page.locator('.terminal-wrapper .xterm-rows').last();
  await waitUntil(
    `the terminal to show ${expected}`,
    async () => {
      const text = ((await rows.textContent()) ?? '').replaceAll('\u00a0', ' ');
      if (!expected.test(text)) throw new Error(text.slice(-300));
      return true;
    },
    waitMs,
  );
}
