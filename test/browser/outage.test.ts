import assert from 'node:assert/strict';
import type { Page } from 'playwright-core';
import { haStackStateMessages } from '../../src/domain/states/haStackStateMessages.ts';
import { clusterPageMessages } from '../../src/ui/cluster/clusterPageMessages.ts';
import { failoverMessages } from '../../src/ui/haStatus/failoverMessages.ts';
import { visibleWords } from '../support/visibleWords.ts';
import { type Site, screenFaults, startSite } from './consoleHarness.ts';

const laptop = { width: 1366, height: 768 };

describe('the HA tab in the browser console', () => {
  let site: Site;
  before(async () => {
    site = await startSite([], 1);
  });
  afterEach(() => site.closePages());
  after(() => site.stop());

  async function faultsInBothThemes(page: Page, name: string): Promise<string[]> {
    const faults: string[] = [];
    for (const colorScheme of ['light', 'dark'] as const) {
      await page.emulateMedia({ colorScheme });
      faults.push(...(await screenFaults(page, `${colorScheme}-${name}`)));
    }
    return faults;
  }

  async function assertBrief(page: Page): Promise<void> {
    const words = await visibleWords(page, 'main');
    assert.ok(words.length <= 200, `${words.length} words: ${words.join(' ')}`);
    const box = await page.locator('main table.stackable tbody tr').nth(3).boundingBox();
    assert.ok(box !== null && box.y + box.height <= laptop.height, JSON.stringify(box));
  }

  it('shows an outage in 200 words, with the first four guests on a laptop screen', async () => {
    const page = await site.visitAs('administrator', 'cluster?id=cluster:server.prod', { viewport: laptop });
    const status = page.locator('.fleet-status');
    await page
      .locator('#resources tbody tr', { hasText: /px-0\d\s*px-0\d/ })
      .first()
      .waitFor();
    const faults = await faultsInBothThemes(page, 'ha-healthy');

    // px-02 is the HA master.
    await site.service.admin('/nodes/px-02/power', { on: false }, 'prod');
    await status.getByText(/prod 4\/5 · px-02 .* · \d+ /).waitFor();
    await page.getByText(haStackStateMessages.awaitingMaster()).first().waitFor();
    await page
      .locator('main table.stackable tbody tr', { hasText: /px-02\s*px-0\d/ })
      .first()
      .waitFor();
    await page
      .getByRole('tab', { name: new RegExp(`^${clusterPageMessages.ha()}`) })
      .locator('.codicon')
      .waitFor();
    faults.push(...(await faultsInBothThemes(page, 'ha-outage')));
    await assertBrief(page);

    for (const node of ['px-03', 'px-04'])
      await site.service.admin(`/nodes/${node}/power`, { on: false }, 'prod');
    await status.getByText('prod 2/5').waitFor();
    faults.push(...(await faultsInBothThemes(page, 'ha-no-quorum')));
    await assertBrief(page);

    await page.getByRole('heading', { name: failoverMessages.details() }).click();
    await page.locator('#nodes summary').click();
    await page.locator('#nodes tbody tr').nth(4).scrollIntoViewIfNeeded();
    faults.push(...(await faultsInBothThemes(page, 'ha-expanded')));
    assert.deepEqual(faults, []);
  }).timeout(300_000);
});
