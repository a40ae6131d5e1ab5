import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { rootDir } from '../../scripts/lib/base.mjs';
import { launchBrowser, stopAnimations } from '../../scripts/lib/browser.ts';
import { startOwned, waitUntil } from '../../scripts/lib/processes.ts';
import { quorumStateMessages } from '../../src/domain/states/quorumStateMessages.ts';
import { demoTourMessages } from '../../src/ui/demo/demoTourMessages.ts';
import { overviewMessages } from '../../src/ui/overview/overviewMessages.ts';
import { messagePattern } from '../support/messagePattern.ts';
import { closeMenus } from './support/contextMenu.ts';
import { waitMs } from './support/locators.ts';
import { waitForText, webviewFrame } from './support/pages.ts';
import { guestsDown } from './support/textPatterns.ts';
import { Tree } from './support/tree.ts';

describe('npm start', function () {
  this.timeout(300_000);

  it('opens on a healthy demo without a port notification, and stages a failure with one click', async () => {
    const dataDir = mkdtempSync(path.join(tmpdir(), 'proxbox-start-'));
    const program = startOwned(process.execPath, [
      path.join(rootDir, 'scripts', 'startConsole.ts'),
      '--json',
      `--data-dir=${dataDir}`,
    ]);
    const browser = await launchBrowser();
    try {
      const url = await waitUntil(
        'the URL of the editor',
        () => /"url":"([^"]+)"/.exec(program.output())?.[1],
        waitMs,
      );
      const page = await browser.newPage({ viewport: { width: 1280, height: 900 } });
      page.setDefaultTimeout(waitMs);
      await stopAnimations(page.context());
      await page.goto(url);
      const overview = await webviewFrame(page, overviewMessages.title());
      // One guest has no backup yet, so that the tutorial's filter has a result.
      await waitForText(
        overview.locator('#totals'),
        messagePattern(overviewMessages.awaitingBackup, { count: '1' }),
      );
      const tree = new Tree(page, 'Clusters');
      await tree.waitForRow('lab', ({ description }) => description.includes(quorumStateMessages.quorate()));
      for (const row of ['prefer-pve1', 'web-1 (VM 101)']) await tree.waitForRow(row);
      await tree.collapse('lab');
      const labels = await tree.openContextMenu('lab', 'Go To');
      assert.ok(labels.includes('Show History') && !labels.includes('Open in Proxmox'), labels.join(', '));
      await closeMenus(page);
      // prod has the warning about a storage that will fill.
      const otherRows = tree.pane.locator('.monaco-list-row', { hasNotText: 'prod' });
      assert.equal(await otherRows.locator('.codicon-warning').count(), 0);
      assert.equal(await tree.pane.locator('.codicon-error').count(), 0);
      const shown = await page.locator('.part.statusbar, .notifications-toasts').allInnerTexts();
      assert.doesNotMatch(shown.join(' '), /forwarded/i);
      const ports = page.locator('.statusbar-item[id*="forwardedPorts"] [aria-label]').first();
      assert.match((await ports.getAttribute('aria-label')) ?? '', /^No Ports Forwarded/);

      await overview.getByText(demoTourMessages.failure()).click();
      await waitForText(overview.locator('#attention'), guestsDown);
      await page.locator('.statusbar-item.error-kind[id*="proxbox.quorum"]').waitFor();
      await tree.row('prod').locator('.codicon-error').waitFor();
      assert.deepEqual(await tree.labels(), ['prod', 'edge-01', 'lab']);

      const { consoleUrl, demoKeys } = JSON.parse(/^\{"ready".*/m.exec(program.output())?.[0] ?? '');
      await page.goto(consoleUrl);
      await page.locator('input[type=password]').fill(demoKeys[0].apiKey);
      await page.keyboard.press('Enter');
      await waitForText(page.locator('#attention'), guestsDown);
    } finally {
      await browser.close();
      await program.stop();
      rmSync(dataDir, { recursive: true, force: true });
    }
  });
});
