import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { rootDir } from '../../scripts/lib/base.mjs';
import { launchBrowser } from '../../scripts/lib/browser.ts';
import { startOwned, waitUntil } from '../../scripts/lib/processes.ts';
import { quorumStateMessages } from '../../src/domain/states/quorumStateMessages.ts';
import { Tree } from './support/workbench.ts';

const waitMs = 90_000;

describe('npm start', function () {
  this.timeout(240_000);

  it('opens the Overview and the tree of a healthy demo, and shows no port notification', async () => {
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
      await page.goto(url);
      await page.locator('.tab', { hasText: 'Overview' }).waitFor({ timeout: waitMs });
      const tree = new Tree(page, 'Clusters');
      await tree.waitForRow('lab', ({ description }) => description.includes(quorumStateMessages.quorate()));
      const labels = await tree.openContextMenu('lab');
      assert.ok(labels.includes('Open Cluster') && labels.includes('Demo'), labels.join(', '));
      assert.equal(await tree.pane.locator('.codicon-warning, .codicon-error').count(), 0);
      await page.keyboard.press('Escape');
      const shown = await page.locator('.part.statusbar, .notifications-toasts').allInnerTexts();
      assert.doesNotMatch(shown.join(' '), /forwarded/i);
      const ports = page.locator('.statusbar-item[id*="forwardedPorts"] [aria-label]').first();
      assert.match((await ports.getAttribute('aria-label')) ?? '', /^No Ports Forwarded/);
    } finally {
      await browser.close();
      await program.stop();
      rmSync(dataDir, { recursive: true, force: true });
    }
  });
});
