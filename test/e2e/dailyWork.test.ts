import assert from 'node:assert/strict';
import { type Simulator, startSimulator } from '../../src/simulator/simulator.ts';
import { guestPageMessages } from '../../src/ui/guest/guestPageMessages.ts';
import { overviewMessages } from '../../src/ui/overview/overviewMessages.ts';
import { searchMessages } from '../../src/ui/search/searchMessages.ts';
import { homeNodeSpec } from '../support/homeNode.ts';
import { cleanUpAfterFailure } from './support/afterFailure.ts';
import { connectNodes } from './support/connectNodes.ts';
import { closeMenus } from './support/contextMenu.ts';
import { launchWorkbench, type Workbench } from './support/workbench.ts';

describe('daily work on one host', function () {
  this.timeout(300_000);
  let simulator: Simulator;
  let workbench: Workbench;

  before(async () => {
    const spec = homeNodeSpec();
    const guests = spec.guests.map((guest) =>
      guest.name === 'wiki' ? { ...guest, name: 'backup-nginx' } : guest,
    );
    simulator = await startSimulator({
      specs: [{ ...spec, guests, release: '9.2' }],
      healthy: true,
      noActivity: true,
      perNodeAddresses: true,
    });
    workbench = await launchWorkbench({ viewport: { width: 1440, height: 900 } });
    await workbench.openViewContainer('Proxbox');
    await connectNodes(workbench, simulator, 'home', { row: 'edge-01' });
    await workbench.turnOnWrites('edge-01');
    await workbench.runCommand('Notifications: Clear All Notifications');
  });
  cleanUpAfterFailure(() => workbench);
  after(async () => {
    await workbench.close();
    await simulator.close();
  });

  const tree = () => workbench.tree('Clusters');
  const rowOf = async (name: string): Promise<string> =>
    (await tree().labels()).find((label) => label.startsWith(name)) ?? assert.fail(name);

  async function cancelConfirmation(hasText: RegExp): Promise<void> {
    await workbench.page
      .locator('.monaco-dialog-box', { hasText })
      .getByRole('button', { name: 'Cancel' })
      .click();
  }

  it('preselects no guest on the Overview', async () => {
    await workbench.runCommand('Proxbox: Reboot Guest…');
    await workbench.quickInput().locator('.focused', { hasText: searchMessages.choose() }).waitFor();
    await workbench.page.keyboard.press('Enter');
    await workbench.saveForReview('daily-picker');
    await workbench.choose(/pihole/);
    await cancelConfirmation(/Reboot.*pihole/);
  });

  it('shuts a guest down from its row in the tree, after a confirmation', async () => {
    const row = tree().row(await rowOf('pihole'));
    await row.hover();
    await row.getByRole('button', { name: 'Open Console' }).waitFor();
    await workbench.saveForReview('daily-overview-dark');
    await row.getByRole('button', { name: 'Shut Down Guest…' }).click();
    await cancelConfirmation(/Shut down.*pihole/i);
  });

  it('opens a task log from the Overview', async () => {
    await workbench.setTheme('light');
    const frame = await workbench.webviewFrame(overviewMessages.title());
    const link = frame.locator('#recentTasks tbody td a').first();
    await link.scrollIntoViewIfNeeded();
    await workbench.saveForReview('daily-overview-light');
    await link.click();
    await workbench.page
      .locator('.view-line', { hasText: /TASK|INFO/ })
      .first()
      .waitFor();
  });

  it("has the tree's menu on the guest's page, and applies commands to that guest", async () => {
    const title = await rowOf('pihole');
    const inTree = await tree().openContextMenu(title);
    await closeMenus(workbench.page);
    await tree().open(title, title);
    const frame = await workbench.webviewFrame(
      await workbench.page.locator('.tab.active .label-name').innerText(),
    );
    await frame.getByRole('button', { name: guestPageMessages.more(), exact: true }).click();
    const entries = workbench.page.locator('.monaco-menu .action-label');
    await entries.first().waitFor();
    await workbench.saveForReview('daily-guest-menu');
    assert.deepEqual(
      (await entries.allInnerTexts()).filter((label) => label !== ''),
      inTree,
    );
    await closeMenus(workbench.page);
    await workbench.runCommand('Proxbox: Reboot Guest…');
    await cancelConfirmation(/Reboot.*pihole/);
  });

  it('applies a command to several guests that are selected in the tree', async () => {
    await tree()
      .row(await rowOf('nginx'))
      .locator('.label-name')
      .click({ modifiers: ['Control'], position: { x: 5, y: 5 } });
    await workbench.runCommand('Proxbox: Reboot Guest…');
    await cancelConfirmation(/(?=.*nginx).*pihole/s);
  });

  it('confirms a typed action for the guest with exactly that name', async () => {
    await workbench.runCommand('Proxbox: Search Everything…');
    await workbench
      .quickInput()
      .getByPlaceholder(/reboot/)
      .fill('reboot nginx');
    await workbench
      .quickInput()
      .locator('.focused', { hasText: /Reboot.* nginx/ })
      .waitFor();
    assert.match(await workbench.quickInput().locator('[data-index="0"]').innerText(), /Reboot.* nginx/);
    await workbench.page.keyboard.press('Enter');
    await cancelConfirmation(/Reboot(?!.*backup-nginx).*nginx/);
  });

  it("returns the keyboard to the guest table after a row's menu", async () => {
    await workbench.runCommand('Proxbox: Search Everything…');
    await workbench.choose(/Show Guests/, 'show guests');
    const frame = await workbench.webviewFrame('Guests');
    await frame.getByRole('searchbox').click();
    await workbench.page.keyboard.press('ArrowDown');
    const focusedTable = frame.locator('table:focus');
    await focusedTable.waitFor();
    await workbench.page.keyboard.press('m');
    await workbench.page.locator('.monaco-menu .action-label').first().waitFor();
    // The editor polls a page's focus every 250 ms. If the menu closes before the next poll, the page might not get the
    // focus back. This timer runs in the same frame as the poll, so it fires after the poll on a busy machine too.
    await frame.parentFrame()?.evaluate('new Promise((resolve) => setTimeout(resolve, 300))');
    await closeMenus(workbench.page);
    await focusedTable.waitFor();
  });

  it('keeps the arrow keys in the tree after a click has opened a page', async () => {
    const focused = tree().pane.locator('.monaco-list:focus .monaco-list-row.focused');
    for (const name of ['pihole', 'gitea']) {
      const title = await rowOf(name);
      await tree().open(title, title);
      const frame = await workbench.webviewFrame(
        await workbench.page.locator('.tab.active .label-name').innerText(),
      );
      await frame.locator('h1', { hasText: name }).waitFor();
      await workbench.page.keyboard.press('ArrowUp');
      await focused.filter({ hasNotText: title }).waitFor();
    }
    await workbench.saveForReview('daily-tree-focus');
  });

  it("asks for the guest while another guest's terminal is in use", async () => {
    const row = tree().row(await rowOf('gitea'));
    await row.hover();
    await row.getByRole('button', { name: 'Open Console' }).click();
    const terminal = workbench.page.locator('.terminal-wrapper.active .xterm');
    await terminal.waitFor();
    const title = await rowOf('jellyfin');
    await tree().open(title, title);
    await workbench.runCommand('Proxbox: Reboot Guest…');
    await cancelConfirmation(/Reboot.*jellyfin/);
    await terminal.click();
    await workbench.page.keyboard.type('root');
    await workbench.runCommand('Proxbox: Reboot Guest…');
    await workbench.quickInput().locator('.focused', { hasText: searchMessages.choose() }).waitFor();
  });
});
