import assert from 'node:assert/strict';
import { text } from 'node:stream/consumers';
import type { Route } from 'playwright-core';
import { signInErrorMessages } from '../../src/contract/access/signInErrorMessages.ts';
import { activityMessages } from '../../src/ui/activity/activityMessages.ts';
import { alarmViewMessages } from '../../src/ui/alarms/alarmViewMessages.ts';
import { approvalViewMessages } from '../../src/ui/approvals/approvalViewMessages.ts';
import { historyPageMessages } from '../../src/ui/history/historyPageMessages.ts';
import { webMessages } from '../../src/web/webMessages.ts';
import { until } from '../service/harness.ts';
import { people } from '../service/intentHarness.ts';
import { messagePattern } from '../support/messagePattern.ts';
import {
  answer,
  choose,
  devices,
  runFromMenu,
  type Site,
  screenFaults,
  startSite,
} from './consoleHarness.ts';

const markup = '<img src=x id=injected> $(bug) **b**';

describe('the browser console', () => {
  let site: Site;
  before(async () => {
    site = await startSite();
  });
  afterEach(() => site.closePages());
  after(() => site.stop());
  const read = async (route: string) => JSON.parse((await site.service.request('mira', 'GET', route)).text);
  const guest = (vmid: number) => site.service.simulator.world.cluster('lab').world.guests.get(vmid);

  it('signs in with a key, stays on the linked page, keeps no key, and signs out', async () => {
    const page = await site.visit('guest?id=lab/101', devices.phone);
    const field = page.getByLabel(webMessages.apiKey());
    await field.fill('wrong');
    await field.press('Enter');
    await page.getByText(webMessages.keyRejected()).waitFor();
    assert.deepEqual(await screenFaults(page, 'sign-in'), []);
    await field.fill(` "${people.mira}" `);
    await field.press('Enter');
    await page.getByRole('heading', { name: 'web-1' }).waitFor();
    assert.ok(!JSON.stringify(await page.context().storageState()).includes(people.mira));
    assert.equal(await page.evaluate('document.cookie'), '');
    await page.getByRole('button', { name: webMessages.account() }).tap();
    await choose(page, webMessages.signOut());
    await field.waitFor();
  });

  it('refuses a user in no mapped group', async () => {
    site.provider.users.set('visitor', { groups: ['sales'] });
    const page = await site.visitAs('visitor', 'alarms');
    await page.getByText(signInErrorMessages.noRole()).waitFor();
    assert.equal(page.url(), site.url('alarms'));
  });

  it('removes its data when the session is revoked', async () => {
    const page = await site.visitAs('viewer', 'guests');
    await page.locator('tr[data-id]').first().waitFor();
    const { sessions } = await read('/auth/sessions');
    await site.service.request('mira', 'DELETE', `/auth/sessions/${sessions[0].id}`);
    await page.getByLabel(webMessages.apiKey()).waitFor();
    assert.equal(await page.locator('tr').count(), 0);
  });

  it('searches, and follows the history of the browser', async () => {
    const page = await site.visitAs('viewer', 'no-such-page');
    await page.getByText(webMessages.pageNotFound()).waitFor();
    await page.keyboard.press('Control+k');
    await page.keyboard.type('web-1 cluster:lab');
    await page.getByRole('option', { name: 'web-1' }).first().waitFor();
    assert.deepEqual(await screenFaults(page, 'search'), []);
    await page.keyboard.press('Enter');
    await page.waitForURL(site.url('guest?id=lab/101'));
    await page.goBack();
    await page.locator('#clusters').waitFor();
  });

  it("acknowledges an alarm with one tap after its link, which changes nothing, and later shows the alarm's end", async () => {
    const paused = guest(110);
    assert.ok(paused);
    paused.status = 'io-error';
    const page = await site.visitAs('operator', await site.linkOf('guestHalted'), devices.phone);
    const acknowledgement = async () =>
      (await read('/fleet/alarms?cluster=lab')).alarms.find(
        ({ kind }: { kind: string }) => kind === 'guestHalted',
      ).acknowledgement;
    const button = page.getByRole('button', { name: alarmViewMessages.acknowledgeNow() });
    await button.waitFor();
    assert.equal(await acknowledgement(), null);
    await button.tap();
    await button.waitFor({ state: 'detached' });
    assert.match((await acknowledgement()).by, /operator/);
    paused.status = 'running';
    await page.locator('#history').getByText(alarmViewMessages.ended(), { exact: true }).waitFor();
    assert.deepEqual(await screenFaults(page, 'ended-alarm'), []);
  });

  it('lets a second person approve a deletion from its link, and shows markup as text', async () => {
    const requester = await site.visitAs('administrator', 'guest?id=lab/150');
    await runFromMenu(requester, 'Delete Guest');
    await answer(requester, markup);
    await requester.waitForURL(site.url('request?id=1'));
    assert.equal(await requester.getByRole('button', { name: /^Approve/, disabled: false }).count(), 0);

    const page = await site.visitAs('approver', await site.linkOf('approvalWaiting'), devices.phone);
    await page.getByText(markup).first().waitFor();
    assert.equal(await page.locator('#injected').count(), 0);
    await page.getByRole('button', { name: /^Approve/ }).tap();
    await answer(page, '151');
    await page.locator('[aria-invalid=true]').waitFor();
    assert.deepEqual(await screenFaults(page, 'confirmation'), []);
    assert.equal((await read('/intent/deletion-requests/1')).state, 'pending');
    await page.emulateMedia({ colorScheme: 'dark' });
    assert.deepEqual(await screenFaults(page, 'confirmation-dark'), []);
    await answer(page, 'scratch');
    await page.locator('.toast.info').waitFor();
    assert.equal((await read('/intent/deletion-requests/1')).state, 'approved');
    assert.ok(guest(150));
    await requester
      .locator('.toast', { hasText: messagePattern(approvalViewMessages.yourRequestApproved, { id: 1 }) })
      .waitFor();
    assert.equal(await site.linkOf('approvalUpdated'), site.url('request?id=1'));
  });

  it('remembers that notifications are off, and still shows what went wrong', async () => {
    const page = await site.visitAs('operator', 'guest?id=lab/110');
    const openMenu = () => page.getByRole('button', { name: webMessages.account() }).click();
    await openMenu();
    await page.getByText(webMessages.turnNotificationsOff()).click();
    await page.locator('dialog').waitFor({ state: 'detached' });
    await page.goto(site.url('missing'));
    await page.locator('.toast.warning').getByRole('button', { name: webMessages.close() }).click();
    assert.equal(await page.locator('.toast').count(), 0);
    await openMenu();
    await page.getByText(webMessages.turnNotificationsOn()).click();
  });

  it('runs an operation only after its confirmation', async () => {
    const page = await site.visitAs('operator', 'guest?id=lab/110');
    await runFromMenu(page, /^Stop/);
    await page.locator('dialog .primary').waitFor();
    assert.deepEqual(await screenFaults(page, 'question'), []);
    await page.keyboard.press('Enter');
    await runFromMenu(page, /^Stop/);
    assert.equal(guest(110)?.status, 'running');
    await page.locator('dialog .primary').click();
    await until(() => guest(110)?.status === 'stopped');
  });

  it('edits notes, restores them after Escape, and downloads an export', async () => {
    const page = await site.visitAs('operator', 'guest?id=lab/101');
    await runFromMenu(page, 'Edit Notes');
    await page.locator('textarea').fill(markup);
    await page.keyboard.press('Escape');
    await page.getByRole('button', { name: webMessages.continueEditing() }).click();
    await page.locator('dialog .primary').click();
    await until(() => String(guest(101)?.config.get('description')).includes('injected'));
    await page.goto(site.url('guests'));
    await page.locator('tr[data-id]').first().waitFor();
    await page.getByRole('link', { name: historyPageMessages.title(), exact: true }).click();
    await page.getByRole('button', { name: historyPageMessages.journal() }).click();
    await page.getByRole('menuitem', { name: activityMessages.exportJournal() }).click();
    const [download] = await Promise.all([page.waitForEvent('download'), choose(page, '.csv')]);
    assert.match(await text(await download.createReadStream()), /operator/);
  });

  it('keeps a terminal and a screen open while the page changes', async () => {
    const page = await site.visitAs('operator', 'guest?id=lab/201');
    await runFromMenu(page, 'Open Console');
    await page.locator('.xterm').getByText('login:').waitFor();
    await page.keyboard.type('root\n');
    await page.locator('.xterm').getByText('Password:').waitFor();
    assert.deepEqual(await screenFaults(page, 'terminal'), []);
    await page.getByRole('button', { name: webMessages.search() }).click();
    await page.keyboard.type('web-1 cluster:lab\n');
    await page.waitForURL(site.url('guest?id=lab/101'));
    await runFromMenu(page, 'Open Console');
    await page.getByRole('button', { name: 'Ctrl+Alt+Del' }).click();
    assert.deepEqual(await screenFaults(page, 'screen'), []);
    await page.locator('.dock-bar .control').first().click();
    await page.locator('.xterm').getByText('Password:').waitFor();
  });

  it('resizes a console, and asks before a reload closes it', async () => {
    const page = await site.visitAs('administrator', 'guest?id=lab/101');
    await page
      .locator('.head-actions')
      .getByRole('button', { name: /Console/ })
      .click();
    const height = async () => ((await page.locator('.dock').boundingBox()) ?? assert.fail()).height;
    const initial = await height();
    await page.getByRole('separator', { name: webMessages.resizeConsoles() }).press('ArrowUp');
    assert.ok((await height()) > initial);
    await page.getByRole('button', { name: webMessages.maximizeConsoles() }).click();
    assert.equal(await height(), devices.desktop.viewport.height);

    const asked = page.waitForEvent('dialog').then(async (dialog) => {
      await dialog.dismiss();
      return dialog.type();
    });
    await page.evaluate('setTimeout(() => location.reload())');
    assert.equal(await asked, 'beforeunload');
    assert.equal(await page.locator('.dock').count(), 1);
  });

  it('marks its data as stale after a sleep, until it has loaded everything again', async () => {
    const page = await site.visitAs('viewer', '', devices.phone);
    await page.locator('#clusters tbody tr').first().waitFor();
    const held: Route[] = [];
    await page.route('**/fleet/stream', (route) => void held.push(route));
    await page.evaluate('{ const { now } = Date; Date.now = () => now() + 40_000; }; undefined');
    await page.locator('.stale .stale-notice').waitFor();
    assert.deepEqual(await screenFaults(page, 'stale'), []);
    await until(() => held.length > 0);
    assert.equal(held[0]?.request().headers()['last-event-id'], undefined);
    await page.unrouteAll();
    await page.locator('.stale-notice').waitFor({ state: 'detached' });
  });

  it('serves only its own files, and forbids framing', async () => {
    const { headers } = await fetch(site.url('../ui'));
    assert.match(headers.get('content-security-policy') ?? '', /default-src 'none'.*frame-ancestors 'none'/);
    for (const name of ['..%2Faggregator.js', 'main.js.map', 'missing.js'])
      assert.equal((await fetch(site.url(name))).status, 404, name);
    const etag = (await fetch(site.url('main.css'), { method: 'HEAD' })).headers.get('etag') ?? '';
    assert.equal((await fetch(site.url('main.css'), { headers: { 'if-none-match': etag } })).status, 304);
  });
});
