import assert from 'node:assert/strict';
import { webMessages } from '../../src/web/webMessages.ts';
import { eventually } from '../service/harness.ts';
import { devices, type Site, startSite } from './consoleHarness.ts';

describe("the browser console's frame", () => {
  let site: Site;
  before(async () => {
    site = await startSite();
  });
  afterEach(() => site.closePages());
  after(() => site.stop());

  it('opens a link in a new tab with Ctrl, and returns to the tab that was selected', async () => {
    const page = await site.visitAs('administrator', 'guests');
    const link = page.locator('tr[data-id$="lab/101"] th a');
    const [opened] = await Promise.all([
      page.context().waitForEvent('page'),
      link.click({ modifiers: ['Control'] }),
    ]);
    await opened.waitForURL(site.url('guest?id=lab/101'));
    await opened.close();
    assert.equal(new URL(page.url()).pathname, '/ui/guests');

    await link.click();
    await page.getByRole('tab').nth(3).click();
    await page.waitForURL(site.url('guest?id=lab/101&tab=backups'));
    const sidebar = page.getByRole('navigation', { name: webMessages.pagesAndClusters() });
    await sidebar.getByRole('link', { name: 'prod' }).click();
    await page.locator('.map-node').first().waitFor();
    assert.match(await sidebar.locator('[aria-current]').innerText(), /prod/);
    await page.goBack();
    await page.locator('[role="tab"][aria-selected="true"]:nth-child(4)').waitFor();
  });

  it('shows the state of guests on a phone, with problems first', async () => {
    const page = await site.visitAs('administrator', '', devices.phone);
    const tabs = page.getByRole('navigation', { name: webMessages.mainPages() });
    await tabs.getByRole('link').nth(2).tap();
    const status = page.locator('tr[data-id].edge-warn[data-index="0"] [data-column="status"]');
    const { x, width } = (await status.boundingBox()) ?? assert.fail();
    assert.ok(x + width <= devices.phone.viewport.width);
    await tabs.getByRole('button', { name: webMessages.more() }).tap();
    await page
      .getByRole('navigation', { name: webMessages.pagesAndClusters() })
      .getByRole('link', { name: 'lab' })
      .tap();
    await page.locator('.map-node').first().waitFor();
  });

  it('loads the code of other pages before the user opens one', async () => {
    const page = await site.visitAs('administrator', '');
    const findFile = `performance.getEntriesByType('resource').find(({ name }) => name.includes('deferredCode'))?.name`;
    const url = await eventually(() => page.evaluate(findFile), Boolean);
    // This waits for the files that it imports.
    await page.evaluate(`import(${JSON.stringify(url)}).then(() => null)`);
    await page.route('**/ui/**', (route) => route.abort());
    await page.locator('.sidebar a[href$="guests"]').click();
    await page.locator('tr[data-id$="lab/101"]').waitFor();
  });

  it('keeps the Overview, and says why, if the code of other pages cannot be loaded', async () => {
    const page = await site.visitAs('administrator', '');
    await page.route(/deferredCode/, (route) => route.abort());
    await page.reload();
    await page.locator('.sidebar a[href$="guests"]').click();
    await page.getByText(webMessages.loadFailed()).waitFor();
    await page.locator('#clusters tbody tr').first().waitFor();
  });

  it('stays on the page that was chosen last while the code of other pages is loading', async () => {
    const page = await site.visitAs('administrator', '');
    let release = (): void => undefined;
    const released = new Promise<void>((resolve) => {
      release = resolve;
    });
    await page.route(/deferredCode/, (route) => released.then(() => route.continue()));
    await page.reload();
    await page.locator('.sidebar a[href$="guests"]').click();
    await page.locator('.sidebar a').first().click();
    await page.keyboard.press('F1');
    await page.keyboard.press('F1');
    release();
    await page.getByRole('dialog').getByRole('option').first().waitFor();
    assert.deepEqual([page.url(), await page.locator('dialog').count()], [site.url(''), 1]);
  });

  it('keeps what is typed while the list of commands is loading', async () => {
    const page = await site.visitAs('operator', 'guests');
    let release = (): void => undefined;
    const released = new Promise<void>((resolve) => {
      release = resolve;
    });
    await page.route(/deferredCode/, (route) => released.then(() => route.continue()));
    await page.reload();
    await page.locator('.sidebar a').first().waitFor();
    await page.keyboard.press('F1');
    await page.keyboard.type('Start ');
    release();
    await page.getByRole('dialog').getByRole('option').first().waitFor();
    await page.keyboard.type('Guest');
    assert.equal(await page.getByRole('dialog').getByRole('combobox').inputValue(), 'Start Guest');
    await page.getByRole('option', { name: 'Start Guest', selected: true }).waitFor();
  });
});
