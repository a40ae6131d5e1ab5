import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { launchBrowser } from '../../scripts/lib/browser.ts';
import { waitUntil } from '../../scripts/lib/processes.ts';
import { changeTextMessages } from '../../src/ui/changes/changeTextMessages.ts';
import { demoTourMessages } from '../../src/ui/demo/demoTourMessages.ts';
import { startProgram } from '../support/processes.ts';
import { waitMs } from './support/locators.ts';

describe('npm start -- --browser', function () {
  this.timeout(300_000);

  it('opens only the browser console, with the tour, and leaves nothing running', async () => {
    const dataDir = mkdtempSync(path.join(tmpdir(), 'proxbox-start-'));
    const program = await startProgram(
      'scripts/start.mjs',
      ['--browser', '--json', `--data-dir=${dataDir}`],
      {
        deadlineMs: 200_000,
      },
    );
    const browser = await launchBrowser();
    try {
      const { url, demoKeys } = program.ready as { url: string; demoKeys: [{ apiKey: string }] };
      const page = await browser.newPage();
      page.setDefaultTimeout(waitMs);
      await page.goto(new URL(url).origin);
      await page.locator('input[type=password]').fill(demoKeys[0].apiKey);
      await page.keyboard.press('Enter');
      await page.getByText('edge-01').first().waitFor();
      await page.getByText(demoTourMessages.plan()).click();
      await page.getByText(changeTextMessages.applyButton({ count: 3 })).waitFor();
      await page.goBack();
      await page.getByText(demoTourMessages.request()).click();
      await page.getByText(demoTourMessages.requestReason()).first().waitFor();
      program.process.child.kill('SIGINT');
      await waitUntil('the demo to stop', () => program.process.survivors().length === 0, waitMs);
    } finally {
      await browser.close();
      await program.stop();
      rmSync(dataDir, { recursive: true, force: true });
    }
  });
});
