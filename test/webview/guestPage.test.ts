import assert from 'node:assert/strict';
import { operationButton } from '../../src/domain/text/operationButtons.ts';
import { explanationMessages } from '../../src/ha/prediction/explanationMessages.ts';
import { guestTabs } from '../../src/ui/guest/guestContent.ts';
import { guestPageMessages as messages } from '../../src/ui/guest/guestPageMessages.ts';
import { hardwareMessages } from '../../src/ui/hardware/hardwareMessages.ts';
import { commonMessages } from '../../src/ui/text/commonMessages.ts';
import { builtAtMs } from '../support/fleetBuilders.ts';
import { type GuestPageSetup, openGuestFixture } from '../support/guestPageFixture.ts';
import { messagePattern } from '../support/messagePattern.ts';
import { assertLayoutAndAccessibility } from './support/layoutChecks.ts';
import { openPage, type PageHarness, type ThemeName, themes } from './support/pageHarness.ts';

describe('guest page in a browser', () => {
  let shown: PageHarness;
  before(async () => {
    shown = await openPage();
  });
  after(() => shown.close());
  beforeEach(() => shown.page.setViewportSize({ width: 1090, height: 800 }));
  afterEach(() => assert.deepEqual(shown.errors, []));

  const show = async (tab: string, setup: GuestPageSetup = {}) =>
    shown.show(await (await openGuestFixture(setup)).select(tab), builtAtMs);
  const text = (selector = 'main') => shown.page.locator(selector).innerText();
  const lastAction = async () => ((await shown.sent()).at(-1) as { action: unknown }).action;

  it('draws four charts, and lists their gaps as missing data', async () => {
    await show('summary');
    assert.equal(await shown.page.locator('#load canvas').count(), 4);
    await shown.page.getByText(messages.chartData()).click();
    assert.match(await text('#loadTable table'), messagePattern(commonMessages.unknown));
  });

  it('releases a chart that is no longer shown, and does not redraw it for a new theme', async () => {
    await show('summary');
    const chart = await shown.page.locator('line-chart').first().elementHandle();
    await show('hardware');
    await shown.page.evaluate(`document.body.classList.add('other-theme')`);
    assert.equal((await chart?.$$('canvas'))?.length, 0);
  });

  it('shows the values of a chart under the pointer', async () => {
    await show('summary');
    await shown.page.locator('#load .u-over').nth(2).hover();
    const tooltip = shown.page.locator('.chart-tooltip:visible');
    assert.match(await tooltip.innerText(), new RegExp(`${messages.networkOut()}: [\\d.]+ [KM]iB/s`));
    await shown.page.mouse.move(0, 0);
    await tooltip.waitFor({ state: 'detached' });
  });

  it('runs an operation from the header', async () => {
    await show('summary');
    const { label, action } = operationButton('shutdown', ['guest:demo.prod/101']);
    await shown.page.getByRole('button', { name: label }).click();
    assert.deepEqual(await lastAction(), action);
  });

  it("opens the guest's context menu with More", async () => {
    await show('summary');
    await shown.page.evaluate(
      "addEventListener('contextmenu', ({ target }) => { window.menuContext = target.dataset.vscodeContext; })",
    );
    await shown.page.getByRole('button', { name: messages.more() }).click();
    assert.equal(await shown.page.evaluate('JSON.parse(menuContext).rowId'), 'guest:demo.prod/101');
  });

  it("links to the guest's node and rule without changing the scroll position", async () => {
    await show('summary');
    await shown.page.getByRole('link', { name: 'pve1', exact: true }).click();
    assert.deepEqual(await lastAction(), { kind: 'open', id: 'node:demo.prod/pve1' });
    await shown.page.setViewportSize({ width: 1090, height: 200 });
    await shown.page.getByRole('link', { name: 'db-apart' }).click();
    assert.ok((await shown.page.evaluate(() => window.scrollY)) > 0);
    assert.deepEqual(await lastAction(), { kind: 'open', id: 'cluster:demo.prod', tab: 'ha' });
  });

  it('distinguishes a guest without HA from one whose HA status is unknown', async () => {
    await show('summary', { guest: { haManaged: 'notManaged' }, hasResource: false });
    assert.match(await text(), messagePattern(messages.unmanaged, { node: 'pve1' }));
    await show('summary', { guest: { haManaged: 'unknown' }, hasResource: false });
    assert.match(await text(), messagePattern(messages.managementUnknownExplanation));
  });

  it('passes its guest to the context menu, unless the guest is unknown', async () => {
    const context = () => shown.page.locator('body').getAttribute('data-vscode-context');
    await show('summary');
    const { rowId, webviewSection, hasNode } = JSON.parse((await context()) ?? '');
    assert.deepEqual([rowId, webviewSection, hasNode], ['guest:demo.prod/101', 'guest', true]);
    await show('summary', { guest: { id: 'guest:prod/7', vmid: 7 }, detail: { guest: null } });
    assert.equal(await context(), null);
  });

  it('shows notes and settings as text', async () => {
    await show('summary');
    assert.match(await text('#facts'), /<img src=x/);
    await show('hardware');
    await shown.page.getByText(hardwareMessages.allSettings()).click();
    assert.match(await text('#settings'), /<img src=x/);
    assert.equal(await shown.page.evaluate('window.hacked'), undefined);
  });

  it('explains the placement on the HA tab', async () => {
    await show('ha');
    assert.match(await text('#facts'), messagePattern(messages.maxRestart));
    assert.match(
      await text('#placement'),
      messagePattern(explanationMessages.alreadyRunning, { guest: /VM 101.*?/, node: 'pve1' }),
    );
  });

  it('names the person who started a task', async () => {
    await show('tasks');
    assert.match(await text('#tasks'), /mira/);
  });

  for (const theme of Object.keys(themes) as ThemeName[])
    it(`has an accessible summary in ${theme} at every width`, async () => {
      const guest = { name: `größe-変更-${'x'.repeat(50)}`, tags: ['database', 'tier-1'], lock: 'backup' };
      await show('summary', { guest, isWritable: false });
      await assertLayoutAndAccessibility(shown, 'guest', theme);
    });

  for (const tab of guestTabs.slice(1))
    it(`has an accessible ${tab} tab at every width`, async () => {
      await show(tab);
      await assertLayoutAndAccessibility(shown, `guest-${tab}`, 'light');
    });
});
