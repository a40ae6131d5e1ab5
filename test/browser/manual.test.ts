import assert from 'node:assert/strict';
import { launchBrowser } from '../../scripts/lib/browser.ts';
import { webMessages } from '../../src/web/webMessages.ts';
import { eventually } from '../service/harness.ts';
import { startIntentService } from '../service/intentHarness.ts';
import { devices, screenFaults } from './consoleHarness.ts';

describe('the manual in the browser', () => {
  it('opens without a key, fits a phone, and serves no other files', async () => {
    const service = await startIntentService();
    const browser = await launchBrowser();
    try {
      const page = await browser.newPage({ ...devices.phone, colorScheme: 'dark' });
      await page.goto(`${service.urls[0]}/ui/`);
      await page.getByRole('link', { name: webMessages.openManual() }).click();
      await page.locator('a[href="guide/recovery.html"]').first().click();
      await page.waitForURL(/recovery/);
      await eventually(() => page.evaluate('document.images[0]?.naturalWidth > 0'), Boolean);
      assert.deepEqual(await screenFaults(page, 'manual'), []);
      for (const path of ['manual', 'manual/'])
        assert.equal((await fetch(`${service.urls[0]}/ui/${path}`)).status, 200, path);
      for (const name of ['guide/absent.html', '..%2Faggregator.js'])
        assert.equal((await fetch(`${service.urls[0]}/ui/manual/${name}`)).status, 404, name);
    } finally {
      await browser.close();
      await service.stop();
    }
  });
});
