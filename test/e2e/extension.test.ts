import assert from 'node:assert/strict';
import type { Frame } from 'playwright-core';
import { waitUntil } from '../../scripts/lib/processes.ts';
import { alarmStatusMessages } from '../../src/domain/alarms/alarmMessages.ts';
import { guestStateMessages } from '../../src/domain/states/guestStateMessages.ts';
import { haStackStateMessages } from '../../src/domain/states/haStackStateMessages.ts';
import { nodeStateMessages } from '../../src/domain/states/nodeStateMessages.ts';
import { placementStateMessages } from '../../src/domain/states/placementStateMessages.ts';
import { quorumStateMessages } from '../../src/domain/states/quorumStateMessages.ts';
import { stateMessages } from '../../src/domain/states/stateMessages.ts';
import { labelMessages } from '../../src/domain/text/labelMessages.ts';
import { settingProblemMessages } from '../../src/extension/settings/settingMessages.ts';
import { alarmViewMessages } from '../../src/ui/alarms/alarmViewMessages.ts';
import { clusterPageMessages } from '../../src/ui/cluster/clusterPageMessages.ts';
import { guestPageMessages } from '../../src/ui/guest/guestPageMessages.ts';
import { failoverMessages } from '../../src/ui/haStatus/failoverMessages.ts';
import { historyPageMessages } from '../../src/ui/history/historyPageMessages.ts';
import { recordedStateMessages } from '../../src/ui/history/recordedStateMessages.ts';
import { nodePageMessages } from '../../src/ui/node/nodePageMessages.ts';
import { overviewMessages } from '../../src/ui/overview/overviewMessages.ts';
import { statusBarMessages } from '../../src/ui/quorum/statusBarMessages.ts';
import { silenceUiMessages } from '../../src/ui/silences/silenceUiMessages.ts';
import { commonMessages } from '../../src/ui/text/commonMessages.ts';
import { treeMessages } from '../../src/ui/tree/treeMessages.ts';
import { webviewMessages } from '../../webview/webviewMessages.ts';
import { messagePattern } from '../support/messagePattern.ts';
import { offlinePart, votesOf } from '../support/statusTexts.ts';
import { visibleWords } from '../support/visibleWords.ts';
import { testConsoles } from './consoleTests.ts';
import { cleanUpAfterFailure } from './support/afterFailure.ts';
import { ContextMenu, closeMenus } from './support/contextMenu.ts';
import { attemptOptions, waitMs } from './support/locators.ts';
import { waitForText } from './support/pages.ts';
import { anyAge, anyCount, guestsDown, inSequence, nodeOffline, withImpact } from './support/textPatterns.ts';
import { launchWorkbench, type ThemeName, themes, type Workbench } from './support/workbench.ts';

const demo = { id: 'demo', name: 'Demo', kind: 'demo', enabled: true };
const clusterTab = clusterPageMessages.tab({ cluster: 'prod' });
const timelineTab = historyPageMessages.tab({
  subtitle: historyPageMessages.subtitle({ scope: 'prod', range: historyPageMessages.lastDay() }),
});
const prodQuorum = quorumStateMessages.margin({ count: 2 });

describe('the extension in a workbench', function () {
  this.timeout(300_000);
  let workbench: Workbench;

  before(async () => {
    workbench = await launchWorkbench({
      settings: { 'proxbox.connections': [demo] },
      viewport: { width: 1280, height: 1100 },
    });
    await workbench.openViewContainer('Proxbox');
  });
  cleanUpAfterFailure(() => workbench);
  after(() => workbench.close());

  const statusText = async (): Promise<string> =>
    (await workbench.statusBarItems()).find((item) => item.id.includes('proxbox.quorum'))?.text ?? '';
  const waitForStatus = (expected: RegExp): Promise<unknown> =>
    waitUntil(`the status bar to show ${expected}`, async () => expected.test(await statusText()), waitMs);

  it('shows the simulated clusters with their quorum in tree and status bar', async () => {
    const tree = workbench.tree('Clusters');
    await tree.waitForRow('prod', ({ description }) =>
      description.includes(treeMessages.nodesOnline({ online: 5, total: 5 })),
    );
    await tree.waitForRow('lab', (row) => row.description.includes(quorumStateMessages.quorate()));
    await tree.waitForRow('edge-01', (row) => row.description.includes(quorumStateMessages.standalone()));
    await waitForStatus(messagePattern(statusBarMessages.demo));
    // The activity bar's tooltip would cover a row.
    await workbench.page.mouse.move(800, 2);
    for (const label of [treeMessages.haResources(), treeMessages.haGroups()]) await tree.collapse(label);
    // A redraw during the first polls can undo an expansion.
    await waitUntil(
      'the HA rules of prod and the HA groups of lab',
      async () => {
        await tree.expand('lab');
        await tree.expand('prod');
        const labels = await tree.labels();
        return labels.includes(treeMessages.haRules()) && labels.includes(treeMessages.haGroups());
      },
      120_000,
    );
  });

  it('gives every row an accessible label', async () => {
    for (const row of await workbench.tree('Clusters').rows()) assert.match(row.ariaLabel, /, /, row.label);
  });

  it('opens the page of a cluster, with its HA status on a tab', async () => {
    await workbench.tree('Clusters').open('prod', clusterTab);
    const frame = await workbench.webviewFrame(clusterTab);
    await frame.locator('.map-node', { hasText: 'px-05' }).waitFor();
    await frame.getByRole('tab', { name: clusterPageMessages.ha(), exact: true }).click();
    const text = await waitForText(frame, new RegExp(prodQuorum));
    for (const expected of [
      haStackStateMessages.master({ node: 'px-02' }),
      haStackStateMessages.armed(),
      'px-05',
      placementStateMessages.keepSeparate(),
    ])
      assert.ok(text.includes(expected), expected);
  });

  it("shows a resource's context menu on its table row", async () => {
    const frame = await workbench.webviewFrame(clusterTab);
    const row = frame.locator('#resources tbody tr[data-id*="/vm:"]', { hasText: 'px-01' }).first();
    const menu = new ContextMenu(workbench.page, row);
    // This entry depends on the user's permissions and on workspace trust, which may be known later than the rows.
    const labels = await waitUntil(
      'the menu to offer write access',
      async () => {
        await closeMenus(workbench.page);
        const entries = await menu.open();
        return entries.includes('Enable Write Access…') ? entries : undefined;
      },
      waitMs,
    );
    assert.deepEqual(labels, [
      'Open Console',
      'Shut Down Guest…',
      'Reboot Guest…',
      'Stop Guest…',
      'Take Snapshot…',
      'Back Up Guest…',
      'Open Guest',
      'Open SSH Terminal',
      'Enable Write Access…',
      'Migrate Guest…',
      'Clone Guest…',
      'Set Requested HA State…',
      'Roll Back to Snapshot…',
      'Restore Backup…',
      'Delete Guest…',
      'Show History',
      'More Actions…',
    ]);
    await workbench.saveForReview('page-menu');
    await menu.choose('More Actions…');
    await workbench.choose(/Reveal Node/, 'Reveal Node');
    const tree = workbench.tree('Clusters');
    await tree.waitForRow('px-01', (node) => node.selected);
  });

  it('groups guests as selected in the view menu, and checks the selected item', async () => {
    const tree = workbench.tree('Clusters');

    const entry = (hasText: string | RegExp) =>
      workbench.page.locator('.monaco-menu .action-label', { hasText });
    // The editor closes an open menu when it redraws the view's title.
    const inMenu = (what: string, act: () => Promise<void>): Promise<unknown> =>
      waitUntil(
        what,
        async () => {
          await workbench.page.keyboard.press('Escape');
          await workbench.page.keyboard.press('Escape');

          await tree.pane.locator('.pane-header').hover(attemptOptions);
          await tree.pane.locator('.pane-header .codicon-toolbar-more').first().click(attemptOptions);
          await entry('Group Guests By').hover(attemptOptions);
          await entry('✓').waitFor(attemptOptions);
          await act();
          return true;
        },
        90_000,
      );
    await inMenu('the grouping by state', async () => {
      await entry(/State$/).click({ ...attemptOptions, delay: 300 });
      await waitUntil(
        'the list of guests',
        async () => (await tree.labels()).includes(treeMessages.guests()),
        20_000,
      );
    });
    await tree.expand(treeMessages.guests());
    await tree.waitForRow(guestStateMessages.running(), (row) =>
      messagePattern(commonMessages.guestCount, { count: anyCount }).test(row.description),
    );
    await workbench.saveForReview('guests-by-state');
    await inMenu('the selected grouping to be checked', async () => {
      assert.deepEqual(
        (await entry('✓').allInnerTexts()).map((text) => text.trim()),
        ['✓ State'],
      );
      await workbench.saveForReview('group-by');
    });
    await inMenu('the default to be selected', async () => {
      // The editor ignores a button release just after a menu has opened.
      await entry(/^Automatic/).click({ ...attemptOptions, delay: 300 });
      await waitUntil(
        'the groups to disappear',
        async () => !(await tree.labels()).includes(guestStateMessages.running()),
        20_000,
      );
    });
  });

  for (const theme of Object.keys(themes) as ThemeName[]) {
    it(`is readable in the ${theme} theme`, async () => {
      await workbench.setTheme(theme);
      await workbench.saveForReview(`console-${theme}`);
      const frame = await workbench.webviewFrame(clusterTab);
      const { text, background } = (await frame.evaluate(
        '({ text: getComputedStyle(document.querySelector("h1")).color, background: getComputedStyle(document.body).backgroundColor })',
      )) as { text: string; background: string };
      assert.notEqual(text, background);
    });
  }

  it('shows the failure of the connected node in the tree, the status bar and the cluster page', async () => {
    await workbench.setTheme('dark');
    await workbench.runCommand('Proxbox: Pull the Plug');
    await workbench.choose(/px-01/, 'px-01');
    const tree = workbench.tree('Clusters');
    await tree.waitForRow('px-01', (row) => row.description.startsWith(nodeStateMessages.offline()));
    const outage = withImpact(nodeOffline('px-01'), guestsDown);
    await waitForStatus(new RegExp(`${votesOf('prod', 4, 5)} · ${offlinePart('px-01')} · \\d`));
    const frame = await workbench.webviewFrame(clusterTab);
    await waitForText(frame, inSequence(outage, messagePattern(stateMessages.checkPowerAndNetwork)));
    const size = workbench.page.viewportSize() ?? assert.fail();
    await workbench.page.setViewportSize({ width: 1366, height: 768 });
    await frame.getByRole('tab', { name: new RegExp(`^${clusterPageMessages.ha()}`) }).click();
    const fourthGuest = frame
      .getByRole('table', { name: failoverMessages.title() })
      .locator('tbody tr')
      .nth(3);
    await fourthGuest.waitFor();
    await frame.evaluate('scrollTo(0, 0)');
    await workbench.saveForReview('plug-pulled');
    const box = (await fourthGuest.boundingBox()) ?? assert.fail();
    const statusBar = (await workbench.page.locator('.part.statusbar').boundingBox()) ?? assert.fail();
    assert.ok(box.y + box.height <= statusBar.y, 'the fourth guest is visible without scrolling');
    const words = await visibleWords(frame, '#app');
    assert.ok(words.length <= 200, `${words.length} words: ${words.join(' ')}`);
    await workbench.page.setViewportSize(size);
  });

  it('keeps the outage red after it is acknowledged with a comment, and lists the acknowledgment', async () => {
    const comment = 'Power supply is ordered';
    const acknowledged = messagePattern(alarmStatusMessages.acknowledgedCount, { count: 1 });
    const background = () =>
      workbench.page.evaluate('document.querySelector(".statusbar-item[id*=\'proxbox.quorum\']").className');
    assert.match(String(await background()), /error-kind/);
    await workbench.runCommand('Proxbox: Silence…');
    await workbench.choose(/prod: px-01/);
    await workbench.choose(messagePattern(silenceUiMessages.occurrenceScope));
    await workbench.choose(messagePattern(silenceUiMessages.hours, { count: 4 }));
    await workbench.fillInputBox(messagePattern(silenceUiMessages.commentPrompt), comment);
    // The visible text omits the acknowledgment if other alarms take its space.
    await workbench.page.locator('.part.statusbar').getByLabel(acknowledged).first().waitFor();
    await waitForStatus(new RegExp(offlinePart('px-01')));
    assert.match(String(await background()), /error-kind/);
    await workbench.page.locator('.statusbar-item[id*="proxbox.quorum"]').click();
    await waitForText(await workbench.webviewFrame(alarmViewMessages.title()), new RegExp(comment));
    await workbench.runCommand('Proxbox: End Silence…');
    await workbench.quickInput().locator('.monaco-list-row', { hasText: comment }).waitFor();
    await workbench.saveForReview('acknowledged');
    await workbench.page.keyboard.press('Escape');
  });

  it('shows the return of the node', async () => {
    const tree = workbench.tree('Clusters');
    await workbench.runCommand('Proxbox: Restore Power');
    await workbench.choose(/px-01/, 'px-01');
    // It takes most of a minute for the node to boot, for its LRM to report, and for the manager to detect it.
    await waitUntil(
      'px-01 to be back',
      async () => {
        const row = (await tree.rows()).find(({ label }) => label === 'px-01');
        // An online node shows no state, only its guests.
        return (
          messagePattern(commonMessages.guestCount, { count: anyCount }).exec(row?.description ?? '')
            ?.index === 0
        );
      },
      240_000,
    );
  });

  it("shows the outage on the cluster's timeline afterward", async () => {
    await workbench.tree('Clusters').chooseInContextMenu('prod', 'Go To > Show History');
    const frame = await workbench.webviewFrame(timelineTab);
    const change = messagePattern(historyPageMessages.afterOffline, {
      change: historyPageMessages.repeatedState({ state: recordedStateMessages.online() }),
      duration: anyAge,
    });
    await waitForText(
      frame,
      inSequence(/px-01/, messagePattern(historyPageMessages.guestsRecovered, { change, count: 5 })),
    );
    const strip = (name: string): Promise<string | null> =>
      frame.locator(`svg[role=img][aria-label^="${name}"]`).getAttribute('aria-label');
    const stateChange = (from: string, to: string): RegExp =>
      inSequence(
        messagePattern(historyPageMessages.stateUntil, { state: from }),
        messagePattern(historyPageMessages.finalState, { state: to }),
      );
    assert.match(
      (await strip('px-01:')) ?? '',
      stateChange(recordedStateMessages.offline(), recordedStateMessages.online()),
    );
    await frame.locator('strip-chart > a').click();
    // This guest has no HA, so only its node's state shows that it was down.
    assert.match(
      (await strip('backup-proxy (VM 1062):')) ?? '',
      stateChange(
        recordedStateMessages.downNodeOffline({ node: 'px-01' }),
        recordedStateMessages.onNode({ state: guestStateMessages.running(), node: 'px-' }),
      ),
    );
    await workbench.saveForReview('timeline');
  });

  it("keeps a page's tab and filter after Keep Open", async () => {
    const problems = (frame: Frame) =>
      frame.getByRole('button', { name: messagePattern(webviewMessages.problemsTab, { count: anyCount }) });
    const filterLabel = webviewMessages.filterTable({ table: historyPageMessages.eventsTitle() });
    const frame = await workbench.webviewFrame(timelineTab);
    await problems(frame).click();
    await frame.getByLabel(filterLabel).fill('px-01');
    await frame.getByRole('button', { name: webviewMessages.keepOpen() }).click();
    await frame.locator('.page-nav [aria-pressed=true]').waitFor();
    await workbench.tree('Clusters').open('prod', clusterTab);
    await workbench.webviewFrame(clusterTab);
    await workbench.page.locator('.tab', { hasText: timelineTab }).click();
    const again = await workbench.webviewFrame(timelineTab);
    await problems(again).waitFor();
    assert.equal(await problems(again).getAttribute('aria-pressed'), 'true');
    assert.equal(await again.getByLabel(filterLabel).inputValue(), 'px-01');
  });

  it('opens a guest found by searching', async () => {
    await workbench.runCommand('Proxbox: Search Everything…');
    await workbench.choose(/db-01/, 'is:ha cluster:lab db-01');
    const frame = await workbench.webviewFrame(
      guestPageMessages.tab({ guest: 'db-01 (VM 103)', cluster: 'lab' }),
    );
    await waitForText(frame, messagePattern(guestPageMessages.maxRelocate));
    await workbench.saveForReview('guest');
    await frame.getByRole('tab', { name: guestPageMessages.hardwareTitle() }).click();
    await waitForText(frame, /scsi0|virtio0/);
  });

  it('lists the guests of a node in the tree, and opens the page of the node', async () => {
    const tree = workbench.tree('Clusters');
    await tree.collapse('prod');
    await tree.expand('pve2');
    await tree.waitForRow('ci-runner-1 (VM 110)', ({ description }) =>
      description.includes(guestStateMessages.running()),
    );
    const nodeTab = nodePageMessages.tab({ node: 'pve2', cluster: 'lab' });
    await tree.open('pve2', nodeTab);
    const frame = await workbench.webviewFrame(nodeTab);
    await frame.getByRole('tab', { name: nodePageMessages.disksTab() }).click();
    await waitForText(frame, /\/dev\/\w+/);
    await workbench.saveForReview('node-disks');
  });

  it('goes back to the previous page in the same tab', async () => {
    const frame = await workbench.webviewFrame(nodePageMessages.tab({ node: 'pve2', cluster: 'lab' }));
    await frame.getByRole('button', { name: webviewMessages.back(), exact: true }).dispatchEvent('click');
    await workbench.webviewFrame(guestPageMessages.tab({ guest: 'db-01 (VM 103)', cluster: 'lab' }));
    assert.equal(await workbench.page.locator('.tabs-container .tab').count(), 2);
  });

  it('opens the Overview, the guest table and the search with their key bindings', async () => {
    const { page } = workbench;
    const press = async (key: string): Promise<void> => {
      // A page takes the focus while it loads, which would interrupt the chord.
      await workbench.runCommand('View: Close All Editors');
      await page.locator('.tab').first().waitFor({ state: 'detached' });
      await page.keyboard.press('Control+Alt+p');
      await page.keyboard.press(key);
    };
    await press('o');
    await waitForText(await workbench.webviewFrame(overviewMessages.title()), /edge-01/);
    await press('g');
    await waitForText(await workbench.webviewFrame(commonMessages.guests()), /db-01/);
    await workbench.saveForReview('guests');
    await press('s');
    await workbench.choose(/pve3/, 'is:node pve3');
    await workbench.webviewFrame(nodePageMessages.tab({ node: 'pve3', cluster: 'lab' }));
  });

  testConsoles(() => workbench);

  it('names the invalid field of a connection and keeps the other connections', async () => {
    workbench.setSettings({
      'proxbox.connections': [
        demo,
        { id: 'odd', name: 'Odd', kind: 'aggregator', host: 'https://x', port: 1 },
      ],
    });
    await waitUntil(
      'a notification about the connection',
      async () =>
        (await workbench.notifications()).some((text) =>
          messagePattern(settingProblemMessages.invalidConnection, { name: 'odd', reason: /.*host.*/ }).test(
            text,
          ),
        ),
      waitMs,
    );
    await workbench.tree('Clusters').waitForRow('prod');
  });

  it('keeps its clusters when another server is unreachable, and marks them as simulated', async () => {
    const tree = workbench.tree('Clusters');
    // The editor does not render rows below the bottom of the view.
    for (const name of ['prod', 'lab']) await tree.collapse(name);
    workbench.setSettings({
      'proxbox.connections': [
        demo,
        { id: 'gone', name: 'Gone', kind: 'aggregator', host: '127.0.0.1', port: 9, useHttps: false },
      ],
    });
    await tree.waitForRow('Gone');
    await tree.waitForRow(`prod (${labelMessages.demoCluster()})`);
    await tree.waitForRow(`lab (${labelMessages.demoCluster()})`, (row) =>
      row.description.includes(quorumStateMessages.quorate()),
    );
    await workbench.saveForReview('server-gone');
  });
});
