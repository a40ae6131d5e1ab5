import assert from 'node:assert/strict';
import { globSync, readFileSync } from 'node:fs';
import path from 'node:path';
import type { Page } from 'playwright-core';
import { ownMarker, waitUntil } from '../../scripts/lib/processes.ts';
import { findMarkedProcesses } from '../../scripts/lib/processMarker.mjs';
import { guestAlarmMessages } from '../../src/domain/alarms/rules/guestAlarmMessages.ts';
import { guestStateMessages } from '../../src/domain/states/guestStateMessages.ts';
import { turnMs } from '../../src/extension/sharing/popUpClaims.ts';
import { type Simulator, startSimulator } from '../../src/simulator/simulator.ts';
import { treeMessages } from '../../src/ui/tree/treeMessages.ts';
import { vmTitle } from '../support/guestLabels.ts';
import { putGuest } from '../support/putGuest.ts';
import { downPart } from '../support/statusTexts.ts';
import { StoppableClock } from '../support/stoppableClock.ts';
import { cleanUpAfterFailure } from './support/afterFailure.ts';
import { connectNodes } from './support/connectNodes.ts';
import { queryStore, storageFiles } from './support/extensionStorage.ts';
import { waitMs } from './support/locators.ts';
import { withSubject } from './support/textPatterns.ts';
import { launchWorkbench, type Workbench } from './support/workbench.ts';

/** Returns the processes of this test whose command line contains a text. */
function processesWith(text: string): number[] {
  return findMarkedProcesses(ownMarker).filter((pid) => {
    try {
      return readFileSync(`/proc/${pid}/cmdline`, 'utf8').includes(text);
    } catch {
      // The process has exited in the meantime.
      return false;
    }
  });
}

const aggregators = (): number[] => processesWith('dist/aggregator.js');
const waitForWindows = (count: number) =>
  waitUntil(`${count} windows`, () => processesWith('--type=extensionHost').length === count, waitMs);

/** Playwright gives every page the focus all the time. */
const setFocus = (page: Page, hasFocus: boolean) =>
  page.evaluate(
    `document.hasFocus = () => ${hasFocus}; document.dispatchEvent(new Event('visibilitychange'))`,
  );

const statusOf = (page: Page) => page.locator('.statusbar-item[id*="proxbox.quorum"]');

describe('a direct connection in two windows', function () {
  this.timeout(300_000);
  const clock = new StoppableClock();
  let simulator: Simulator;
  let workbench: Workbench;
  let second: Page;
  const lab = () => simulator.world.cluster('lab').world;
  const guest = (vmid: number) => lab().guests.get(vmid) ?? assert.fail();

  /** Returns the lines of each window's output channel. */
  const logs = (): string[][] =>
    globSync(path.join(workbench.dataDir, 'data/logs/*/exthost*/*/Proxbox.log'))
      .sort()
      .map((file) => readFileSync(file, 'utf8').split('\n'));

  before(async () => {
    simulator = await startSimulator({
      clusters: ['lab'],
      healthy: true,
      noActivity: true,
      speed: 10,
      clock,
    });
    for (const vmid of [4_000, 4_001, 4_002]) putGuest(lab(), { vmid, node: 'pve1' });
    putGuest(lab(), { vmid: 4_003, node: 'pve1', status: 'stopped' });
    workbench = await launchWorkbench({ viewport: { width: 1300, height: 1300 } });
    await workbench.openViewContainer('Proxbox');
    await connectNodes(workbench, simulator, 'lab');
    await workbench.turnOnWrites('lab');
  });
  cleanUpAfterFailure(() => workbench);
  after(async () => {
    await workbench?.close();
    await simulator?.close();
  });

  it('has one aggregator, and shows one provisional text in the new window', async () => {
    const [pid] = await waitUntil(
      'one aggregator',
      () => (aggregators().length === 1 ? aggregators() : null),
      waitMs,
    );
    second = await workbench.page.context().newPage();
    await second.addInitScript(`window.statusTexts = new Set();
      new MutationObserver(() => {
        const text = document.querySelector('.statusbar-item[id*="proxbox.quorum"]')?.textContent;
        if (text) window.statusTexts.add(text);
      }).observe(document, { subtree: true, childList: true, characterData: true })`);
    await second.goto(workbench.url);
    await statusOf(second).filter({ hasText: '3/3' }).waitFor();
    const texts = await second.evaluate<string[]>('[...window.statusTexts]');
    assert.ok(texts.findIndex((text) => text.includes('3/3')) <= 1, texts.join('\n'));
    assert.deepEqual(aggregators(), [pid]);
  });

  it('shows an event only in the window that last had the focus', async () => {
    const pages = [workbench.page, second];
    const focusTimes = () => storageFiles(workbench, 'focus/*').map((file) => readFileSync(file, 'utf8'));
    for (const [index, page] of pages.entries()) {
      const before = focusTimes().join();
      for (const each of pages) await setFocus(each, false);
      await setFocus(page, true);
      await waitUntil('the window to get the focus', () => focusTimes().join() !== before, waitMs);
      const vmid = 4_000 + index;
      const paused = withSubject(vmTitle(vmid, `g-${vmid}`), guestAlarmMessages.ioError());
      Object.assign(guest(vmid), { status: 'io-error' });
      await page.locator('.notifications-toasts .notification-list-item', { hasText: paused }).waitFor();
      // Nothing signals that the other window has declined, so its turn has to pass.
      const declinedAtMs = performance.now() + 2 * turnMs;
      await waitUntil("the other window's turn", () => performance.now() > declinedAtMs, waitMs);
      const counts = logs().map((lines) => lines.filter((line) => paused.test(line)).length);
      assert.deepEqual(counts, index === 0 ? [1, 0] : [0, 1]);
      guest(vmid).status = 'running';
      for (const each of pages) await statusOf(each).and(each.locator(':not(.error-kind)')).waitFor();
    }
  });

  it('gets one new aggregator for both windows after it is killed', async () => {
    const [killed] = aggregators();
    assert.ok(killed !== undefined);
    process.kill(killed, 'SIGKILL');
    Object.assign(guest(4_002), { status: 'io-error' });
    for (const page of [workbench.page, second])
      await statusOf(page)
        .filter({ hasText: new RegExp(downPart(1)) })
        .waitFor();
    assert.equal(aggregators().length, 1);
    assert.notEqual(aggregators()[0], killed);
    guest(4_002).status = 'running';
  });

  // This test closes both windows, so it comes last.
  it('finishes a run after its window and the last one have closed, and then ends its aggregator', async () => {
    const running = aggregators();
    const clusters = workbench.tree('Clusters');
    for (const row of ['lab', treeMessages.nodes(), 'pve1']) await clusters.expand(row);
    const row = vmTitle(4_003, 'g-4003');
    await clusters.waitForRow(row, ({ ariaLabel }) => ariaLabel.includes(guestStateMessages.stopped()));
    await clock.stopDuringTask(simulator, 'qmstart', () => clusters.chooseInContextMenu(row, 'Start Guest'));
    for (const [index, page] of [workbench.page, second].entries()) {
      await page.goto('about:blank');
      await waitForWindows(1 - index);
      assert.deepEqual(aggregators(), running);
    }
    clock.resume();
    await waitUntil('the aggregator to end', () => aggregators().length === 0, waitMs);
    assert.deepEqual(queryStore(workbench, 'select overall from intent_runs'), ['succeeded']);
    assert.equal(guest(4_003).status, 'running');
  });
});
