import assert from 'node:assert/strict';
import type { Frame } from 'playwright-core';
import { waitUntil } from '../../scripts/lib/processes.ts';
import { screenMessages } from '../../webview/screen/screenMessages.ts';
import { waitMs } from './support/locators.ts';
import { waitForTerminalText } from './support/waitForTerminalText.ts';
import type { Workbench } from './support/workbench.ts';

/** A script that counts the lit pixels of the screen inside the page. */
const countLitPixelsScript = `(() => {
  const canvas = document.querySelector('canvas');
  if (canvas === null || canvas.width === 0) return 0;
  const { data } = canvas.getContext('2d').getImageData(0, 0, canvas.width, canvas.height);
  let lit = 0;
  for (let at = 0; at < data.length; at += 4) if (data[at] > 128) lit += 1;
  return lit;
})()`;

/** Defines the console tests. They need a workbench with the demo, and turn on writes for its cluster `lab`. */
export function testConsoles(getWorkbench: () => Workbench): void {
  const openConsole = async (guest: string): Promise<void> => {
    const workbench = getWorkbench();
    await workbench.runCommand('Proxbox: Search Everything…');
    await workbench.choose(new RegExp(`Console.*${guest}`), `console cluster:lab ${guest}`);
  };
  const waitForText = (expected: RegExp): Promise<void> => waitForTerminalText(getWorkbench(), expected);
  const waitForLitPixels = async (frame: Frame, isExpected: (count: number) => boolean): Promise<number> => {
    let count = 0;
    await waitUntil(
      'the screen to change',
      async () => {
        count = Number(await frame.evaluate(countLitPixelsScript));
        if (!isExpected(count)) throw new Error(`${count} pixels are lit`);
        return true;
      },
      waitMs,
    );
    return count;
  };

  it("opens a container's terminal and sends it input and its size", async () => {
    const workbench = getWorkbench();
    await openConsole('dns');
    await waitForText(/dns login: /);
    await workbench.page.keyboard.type('root\n');
    await waitForText(/Password: /);
    await workbench.page.keyboard.type('secret\n');
    await waitForText(/root@dns:~# /);
    await workbench.page.keyboard.type('stty size\n');
    await waitForText(/stty size\s*[1-9]\d* [1-9]\d+\s*root@dns/);
    await workbench.saveForReview('console-terminal');
  });

  it("shows a VM's screen and sends it keystrokes", async () => {
    const workbench = getWorkbench();
    await openConsole('web-1');
    const frame = await workbench.webviewFrame('web-1 (VM 101) · lab');
    const first = await waitForLitPixels(frame, (count) => count > 500);
    await frame.locator('canvas').click();
    await workbench.page.keyboard.type('operator');
    const typed = await waitForLitPixels(frame, (count) => count > first);
    await workbench.saveForReview('console-screen');
    await frame.getByRole('button', { name: 'Ctrl+Alt+Del' }).click();
    await waitForLitPixels(frame, (count) => count !== typed);
    const fit = frame.getByRole('button', { name: screenMessages.fitToWindow() });
    const width = async (): Promise<number> => (await frame.locator('canvas').boundingBox())?.width ?? 0;
    const fitted = await width();
    await fit.click();
    assert.notEqual(await width(), fitted);
  });
}
