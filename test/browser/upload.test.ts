import assert from 'node:assert/strict';
import { createHash, randomBytes } from 'node:crypto';
import { uploadMessages } from '../../src/aggregator/changes/workflows/uploads/uploadMessages.ts';
import { uploadPromptMessages as messages } from '../../src/ui/flows/uploads/uploadPromptMessages.ts';
import { webMessages } from '../../src/web/webMessages.ts';
import { choose, runFromMenu, type Site, screenFaults, startSite } from './consoleHarness.ts';

describe('an upload in the browser console', () => {
  let site: Site;
  before(async () => {
    site = await startSite();
  });
  afterEach(() => site.closePages());
  after(() => site.stop());

  it('can be canceled, and then stores the unchanged file', async () => {
    const buffer = randomBytes(3_000_000);
    const page = await site.visitAs('operator', 'node?id=lab/pve1');
    const start = async (): Promise<void> => {
      const [chooser] = await Promise.all([
        page.waitForEvent('filechooser'),
        runFromMenu(page, messages.title()),
      ]);
      await chooser.setFiles({ name: 'my disc.iso', mimeType: 'application/octet-stream', buffer });
      await choose(page, 'nas');
      const button = page.getByRole('button', { name: messages.upload(), exact: true });
      await button.waitFor();
      assert.deepEqual(await screenFaults(page, 'upload-confirmation'), []);
      await button.click();
    };
    const laterPart = /offset=\d{7}/;
    await page.route(laterPart, (route) => route.abort());
    await Promise.all([page.waitForRequest(laterPart), start()]);
    assert.deepEqual(await screenFaults(page, 'upload-progress'), []);
    await page.getByRole('button', { name: webMessages.cancel() }).click();
    await page.getByText(uploadMessages.canceled()).waitFor();

    await page.unroute(laterPart);
    await page.emulateMedia({ colorScheme: 'dark' });
    await start();
    await page.getByText(createHash('sha256').update(buffer).digest('hex')).waitFor();
    assert.deepEqual(await screenFaults(page, 'upload-result'), []);
    assert.ok(site.service.simulator.world.cluster('lab').world.volumes.find('pve1', 'nas:iso/my_disc.iso'));
  });
});
