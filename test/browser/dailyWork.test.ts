import assert from 'node:assert/strict';
import type { Page } from 'playwright-core';
import { guestPageMessages } from '../../src/ui/guest/guestPageMessages.ts';
import { historyPageMessages } from '../../src/ui/history/historyPageMessages.ts';
import { searchMessages } from '../../src/ui/search/searchMessages.ts';
import { keyHelpMessages } from '../../webview/keyHelpMessages.ts';
import { choose, devices, type Site, screenFaults, startSite } from './consoleHarness.ts';

const confirmation = (page: Page, name: RegExp) => page.getByRole('dialog', { name }).waitFor();

async function readMenu(page: Page): Promise<string[]> {
  const entries = page.getByRole('dialog').getByRole('option');
  await entries.first().waitFor();
  const labels = await entries.allInnerTexts();
  await page.keyboard.press('Escape');
  await page.locator('dialog').waitFor({ state: 'detached' });
  return labels.map((label) => label.trim());
}

describe('daily work in the browser', () => {
  let site: Site;
  before(async () => {
    site = await startSite();
  });
  afterEach(() => site.closePages());
  after(() => site.stop());

  it('reaches a guest and its one menu from the keyboard, and applies commands to it', async () => {
    const page = await site.visitAs('operator', 'guests');
    await page.locator('tr[data-id]').first().waitFor();
    await page.keyboard.press('/');
    await page.keyboard.type('cluster:lab ci-runner-1');
    await page.locator('table[aria-rowcount="2"]').waitFor();
    await page.keyboard.press('ArrowDown');
    await page.keyboard.press('m');
    const inTable = await readMenu(page);
    await page.keyboard.press('Enter');
    await page.locator('h1', { hasText: /^ci-runner-1/ }).waitFor();
    await page.getByRole('main').getByRole('button', { name: guestPageMessages.more(), exact: true }).click();
    assert.deepEqual(await readMenu(page), inTable);
    assert.match(inTable.slice(0, 6).join(), /Console.*Shut Down.*Reboot.*Snapshot.*Back Up/);
    await page.keyboard.press('F1');
    await choose(page, 'Reboot Guest…');
    await confirmation(page, /Reboot.*ci-runner-1/);
  });

  it('picks no guest when Enter is repeated', async () => {
    const page = await site.visitAs('operator', 'guests');
    await page.keyboard.press('F1');
    await choose(page, 'Reboot Guest…');
    await page.getByRole('option', { name: searchMessages.choose(), selected: true }).waitFor();
    await page.keyboard.press('Enter');
    await page.keyboard.type('cluster:lab ci-runner-1');
    await page.keyboard.press('Enter');
    await confirmation(page, /Reboot.*ci-runner-1/);
  });

  it('confirms the power button of a row for that guest, whatever is selected', async () => {
    const page = await site.visitAs('operator', 'guests');
    await page.locator('tr[data-id$="lab/101"] input').click();
    await page
      .locator('tr[data-id$="lab/110"]')
      .getByRole('button', { name: /Shut Down/ })
      .click();
    await confirmation(page, /Shut down.*ci-runner-1/i);
  });

  for (const colorScheme of ['light', 'dark'] as const)
    it(`has accessible shortcuts, typed actions and history in the ${colorScheme} theme`, async () => {
      const page = await site.visitAs('operator', 'guests', { ...devices.desktop, colorScheme });
      const check = async (name: string) =>
        assert.deepEqual(await screenFaults(page, `daily-${name}-${colorScheme}`), []);
      await page.locator('tr[data-id]').first().waitFor();
      await check('guests');
      await page.keyboard.press('?');
      await page.getByRole('dialog', { name: keyHelpMessages.title() }).waitFor();
      await check('keys');
      await page.keyboard.press('Escape');
      await page.locator('dialog').waitFor({ state: 'detached' });
      await page.keyboard.press('Control+k');
      await page.keyboard.type('reboot web-1');
      await check('search');
      // Two clusters have a guest with this name.
      await page.getByRole('option', { name: searchMessages.choose(), selected: true }).waitFor();
      await page.keyboard.press('ArrowDown');
      await page.keyboard.press('Enter');
      await confirmation(page, /Reboot.*web-1/);
      await page.keyboard.press('Escape');
      await page.locator('tr[data-id$="lab/101"] th a').click();
      await page.getByRole('tab', { name: guestPageMessages.timeline() }).click();
      await page.locator('select[name="tab"]').selectOption('tasks');
      await page.waitForURL(/tab=tasks/);
      await check('guest');
      await page.goto(site.url('alarms'));
      await page.locator('.row-actions > a').first().waitFor();
      await check('alarms');
      await page.getByRole('link', { name: historyPageMessages.title(), exact: true }).click();
      const tabs = {
        tasks: historyPageMessages.tasks(),
        allRuns: historyPageMessages.runsTab(),
        filters: historyPageMessages.alarmsTab(),
      };
      for (const [block, name] of Object.entries(tabs)) {
        await page.getByRole('tab', { name }).click();
        await page.locator(`#${block}`).waitFor();
        await check(block);
      }
    });
});
