import assert from 'node:assert/strict';
import { launchBrowser } from '../../scripts/lib/browser.ts';
import { accessMessages } from '../../src/ui/access/accessMessages.ts';
import { rightsMessages } from '../../src/ui/access/rightsMessages.ts';
import { intentCommandMessages } from '../../src/ui/flows/intent/intentCommandMessages.ts';
import { people, startIntentService } from '../service/intentHarness.ts';
import { blockFor, pasteBlock } from '../support/pasteBlock.ts';
import { answer, choose, screenFaults } from './consoleHarness.ts';

describe('the Access page of the browser console', () => {
  it("leads from a script's token and key to full access, and stays signed in when that key is rotated", async () => {
    const service = await startIntentService({
      access: 'watch',
      config: { apiKeys: [{ actor: 'mira', key: people.mira, permissions: ['view', 'admin'] }] },
    });
    const browser = await launchBrowser();
    try {
      const page = await browser.newPage({
        viewport: { width: 1280, height: 1200 },
        permissions: ['clipboard-read', 'clipboard-write'],
      });
      page.setDefaultTimeout(60_000);
      const button = (name: string) => page.getByRole('button', { name, exact: true });
      const clipboard = async () => String(await page.evaluate('navigator.clipboard.readText()'));
      await page.goto(`${service.urls[0]}/ui/access`);
      await page.locator('input[type=password]').fill(people.mira);
      await page.keyboard.press('Enter');
      await button(rightsMessages.allowAll()).waitFor();
      assert.deepEqual(await screenFaults(page, 'access-watch'), []);

      await button(rightsMessages.allowAll()).click();
      await button(intentCommandMessages.copyCommands()).click();
      await page.getByText(intentCommandMessages.commandsCopied()).waitFor();
      assert.deepEqual(await screenFaults(page, 'access-grant'), []);
      await pasteBlock(service.simulator, 'lab', blockFor('watch') + (await clipboard()));
      await button(intentCommandMessages.checkAgain()).click();
      await choose(page, intentCommandMessages.keepApprovals());
      await answer(page, 'lab');
      await button(accessMessages.copyKey()).click();
      await button(rightsMessages.allowAll()).waitFor({ state: 'detached' });

      await page.getByText(accessMessages.rotate()).click();
      await button(accessMessages.rotateButton()).click();
      await button(accessMessages.copyKey()).waitFor();
      assert.deepEqual(await screenFaults(page, 'access-key'), []);
      const resumed = page.waitForResponse((response) => response.url().includes('/stream') && response.ok());
      await button(accessMessages.copyKey()).click();
      await resumed;
    } finally {
      await browser.close();
      await service.stop();
    }
  });
});
