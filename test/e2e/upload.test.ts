import { createHash, randomBytes } from 'node:crypto';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { waitUntil } from '../../scripts/lib/processes.ts';
import { uploadPromptMessages as messages } from '../../src/ui/flows/uploads/uploadPromptMessages.ts';
import { attemptOptions, waitMs } from './support/locators.ts';
import { launchWorkbench, type Workbench } from './support/workbench.ts';

describe('an upload from the Explorer', () => {
  const content = randomBytes(3_000_000);
  let workbench: Workbench;
  let folder: string;
  before(async () => {
    folder = mkdtempSync(path.join(tmpdir(), 'proxbox-upload-e2e-'));
    writeFileSync(path.join(folder, 'rescue.iso'), content);
    const demo = { id: 'demo', name: 'Demo', kind: 'demo', enabled: true };
    workbench = await launchWorkbench({
      settings: { 'proxbox.connections': [demo], 'security.workspace.trust.enabled': false },
      folder,
    });
  });
  after(async () => {
    await workbench.close();
    rmSync(folder, { recursive: true, force: true });
  });

  it('works before any view of the extension was opened', async () => {
    const { page } = workbench;
    // The Explorer appears before the editor has read the extension's menus.
    await waitUntil(
      'the menu entry',
      async () => {
        await page.keyboard.press('Escape');
        await page.getByRole('treeitem', { name: 'rescue.iso' }).click({ button: 'right' });
        await page.getByRole('menuitem', { name: messages.title() }).hover(attemptOptions);
        return true;
      },
      waitMs,
    );
    await workbench.saveForReview('upload-menu');
    await page.keyboard.press('Enter');
    await workbench.choose(/lab/);
    await workbench.choose(/nas/);
    const button = page.getByRole('button', { name: messages.upload(), exact: true });
    await button.waitFor();
    await workbench.saveForReview('upload-confirmation');
    await button.click();
    await workbench.waitForNotification(new RegExp(createHash('sha256').update(content).digest('hex')));
    await workbench.saveForReview('upload-result');
  });
});
