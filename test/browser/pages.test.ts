import assert from 'node:assert/strict';
import type { Route } from 'playwright-core';
import { startupMessages } from '../../src/web/startupMessages.ts';
import { cutOffTables } from '../support/cutOffTables.ts';
import { devices, type Site, screenFaults, startSite } from './consoleHarness.ts';
import { fillPages, pages } from './sitePages.ts';

describe('the pages of the browser console', () => {
  let site: Site;
  before(async () => {
    site = await startSite();
    await fillPages(site);
  });
  afterEach(() => site.closePages());
  after(() => site.stop());

  for (const [device, options] of Object.entries(devices))
    for (const colorScheme of ['light', 'dark'] as const)
      it(`open from their URLs, fit and are accessible on a ${device} in the ${colorScheme} theme`, async () => {
        const page = await site.visitAs('administrator', '', { ...options, colorScheme });
        const faults: string[] = [];
        for (const [type, [address, loaded]] of Object.entries(pages)) {
          await page.goto(site.url(address));
          await page.locator(`main ${loaded}`).first().waitFor();
          assert.equal(new URL(page.url()).pathname, new URL(site.url(address)).pathname);
          faults.push(...(await screenFaults(page, `${colorScheme}-${type}`)));
        }
        assert.deepEqual(faults, []);
      }).timeout(400_000);

  it('cut off no table in a window of 1280 px, with the room of the browser or of the editor', async () => {
    const page = await site.visitAs('administrator', '', devices.desktop);
    const faults: string[] = [];
    async function check(name: string): Promise<void> {
      // At 1218 px, a page has room for as much text as in the editor at 1280 px.
      for (const width of [1280, 1218]) {
        await page.setViewportSize({ width, height: 800 });
        faults.push(...(await cutOffTables(page)).map((table) => `${name} at ${width}: ${table}`));
      }
    }
    for (const [type, [address, loaded]] of Object.entries(pages)) {
      await page.goto(site.url(address));
      await page.locator(`main ${loaded}`).first().waitFor();
      await check(type);
      for (const tab of (await page.getByRole('tab').all()).slice(1)) {
        await tab.click();
        await tab.and(page.getByRole('tab', { selected: true })).waitFor();
        await check(`${type} ${await tab.innerText()}`);
      }
    }
    assert.deepEqual(faults, []);
  }).timeout(400_000);

  it('open History from the addresses of the pages that it replaced', async () => {
    const page = await site.visitAs('administrator', '', devices.desktop);
    for (const [address, result] of [
      ['timeline', ''],
      ['activity', ''],
      ['failed-tasks', 'failed'],
    ] as const) {
      await page.goto(site.url(address));
      assert.equal(await page.locator('main select[name=result]').inputValue(), result);
    }
  });

  it('have a button for the menu of a row on a touch screen', async () => {
    const page = await site.visitAs('administrator', 'guests', devices.phone);
    await page.locator('tr[data-id] .row-menu').first().tap();
    await page.getByRole('dialog').getByRole('option').first().waitFor();
  });

  for (const [failure, respond] of Object.entries({
    'cannot be loaded': (route: Route) => route.abort(),
    'is too new for the browser': (route: Route) =>
      route.fulfill({ contentType: 'text/javascript', body: 'new syntax here' }),
  }))
    it(`show a message if the script ${failure}`, async () => {
      const page = await site.newPage();
      await page.route('**/main.js', respond);
      await page.goto(site.url(''));
      await page.getByRole('alert').getByText(startupMessages.title()).waitFor();
    });
});
