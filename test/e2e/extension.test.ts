import assert from 'node:assert/strict';
import type { Frame } from 'playwright-core';
import { waitUntil } from '../../scripts/lib/processes.ts';
import { nodeAlarmMessages } from '../../src/domain/alarms/nodeAlarmMessages.ts';
import { guestStateMessages } from '../../src/domain/states/guestStateMessages.ts';
import { haStackStateMessages } from '../../src/domain/states/haStackStateMessages.ts';
import { nodeStateMessages } from '../../src/domain/states/nodeStateMessages.ts';
import { placementStateMessages } from '../../src/domain/states/placementStateMessages.ts';
import { quorumStateMessages } from '../../src/domain/states/quorumStateMessages.ts';
import { labelMessages } from '../../src/domain/text/labelMessages.ts';
import { settingProblemMessages } from '../../src/extension/settings/settingProblemMessages.ts';
import { clusterPageMessages } from '../../src/ui/cluster/clusterPageMessages.ts';
import { guestPageMessages } from '../../src/ui/guest/guestPageMessages.ts';
import { statusBarMessages } from '../../src/ui/quorum/statusBarMessages.ts';
import { silenceUiMessages } from '../../src/ui/silences/silenceUiMessages.ts';
import { alarmStatusMessages } from '../../src/ui/text/alarmStatusMessages.ts';
import { commonMessages } from '../../src/ui/text/commonMessages.ts';
import { recordedStateMessages } from '../../src/ui/timeline/recordedStateMessages.ts';
import { timelinePageMessages } from '../../src/ui/timeline/timelinePageMessages.ts';
import { treeMessages } from '../../src/ui/tree/treeMessages.ts';
import { webviewMessages } from '../../webview/webviewMessages.ts';
import { vmLabel } from '../support/expectedTexts.ts';
import { messagePattern } from '../support/messagePattern.ts';
import { withVotes } from '../unit/ui/expectedTexts.ts';
import {
  anyAge,
  anyCount,
  anyOf,
  guestsDown,
  inSequence,
  nodeOffline,
  withCluster,
  withImpact,
} from './support/textPatterns.ts';
import { launchWorkbench, type ThemeName, themes, type Workbench } from './support/workbench.ts';

const demo = { id: 'demo', name: 'Demo', kind: 'demo', enabled: true };
/** The timeout for anything that takes one polling cycle. */
const pollTimeoutMs = 45_000;
const haStatusTab = clusterPageMessages.tab({ cluster: 'prod' });
const timelineTab = timelinePageMessages.tab({
  subtitle: timelinePageMessages.subtitle({ scope: 'prod', range: timelinePageMessages.lastHour() }),
});
const prodQuorum = withVotes(quorumStateMessages.quorate(), 5, 5);

/** Waits until the page's text matches a pattern, and returns the text. */
async function waitForText(frame: Frame, expected: RegExp): Promise<string> {
  let text = '';
  await waitUntil(
    `the page to show ${expected}`,
    async () => {
      text = (await frame.locator('body').textContent()) ?? '';
      if (!expected.test(text)) throw new Error(`It shows: ${text.replaceAll(/\s+/g, ' ').slice(0, 3_000)}`);
      return true;
    },
    pollTimeoutMs,
  );
  return text;
}

describe('the extension in a workbench', function () {
  this.timeout(240_000);
  let workbench: Workbench;

  before(async () => {
    workbench = await launchWorkbench({
      settings: { 'proxbox.connections': [demo] },
      viewport: { width: 1280, height: 1100 },
    });
    await workbench.openViewContainer('Proxbox');
  });
  after(() => workbench.close());

  const statusText = async (): Promise<string> =>
    (await workbench.statusBarItems()).find((item) => item.id.includes('proxbox.quorum'))?.text ?? '';
  const waitForStatus = (expected: RegExp): Promise<unknown> =>
    waitUntil(
      `the status bar to show ${expected}`,
      async () => expected.test(await statusText()),
      pollTimeoutMs,
    );

  it('shows the simulated clusters with their quorum in tree and status bar', async () => {
    const tree = workbench.tree('Clusters');
    await tree.waitForRow('prod', ({ description }) =>
      description.includes(treeMessages.nodesOnline({ online: 5, total: 5 })),
    );
    await tree.waitForRow('lab', (row) => row.description.includes(quorumStateMessages.quorate()));
    await tree.waitForRow('edge-01', (row) => row.description.includes(quorumStateMessages.standalone()));
    await waitForStatus(messagePattern(statusBarMessages.demo));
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
    await workbench.tree('Clusters').click('prod');
    const frame = await workbench.webviewFrame(haStatusTab);
    await frame.locator('#nodeList tbody tr', { hasText: 'px-05' }).waitFor();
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
    const frame = await workbench.webviewFrame(haStatusTab);
    const row = frame.locator('#resources tbody tr[data-id*="/vm:"]', { hasText: 'px-01' }).first();
    const entries = workbench.page.locator('.monaco-menu .action-label');
    // This entry depends on the user's permissions and on workspace trust, which may be known later than the rows.
    await waitUntil(
      'the menu to offer turning on writes',
      async () => {
        await row.click({ button: 'right' });
        await entries.first().waitFor();
        if ((await entries.filter({ hasText: 'Enable Write Access…' }).count()) > 0) return true;
        await workbench.page.keyboard.press('Escape');
        await entries.first().waitFor({ state: 'hidden' });
        return false;
      },
      120_000,
    );
    const labels = (await entries.allInnerTexts()).map((text) => text.trim()).filter((text) => text !== '');
    assert.deepEqual(labels, [
      'Open Guest',
      'Open Console',
      'Enable Write Access…',
      'Power',
      'Migrate Guest…',
      'Snapshots',
      'High Availability',
      'Manage',
      'Go To',
      'Copy',
    ]);
    await workbench.screenshot('page-menu');
    await entries.filter({ hasText: 'Go To' }).hover();
    await entries.filter({ hasText: 'Reveal Node' }).click({ delay: 300 });
    const tree = workbench.tree('Clusters');
    await tree.waitForRow('px-01', (node) => node.selected);
  });

  it('groups guests as selected in the view menu, and checks the selected item', async () => {
    const tree = workbench.tree('Clusters');
    await workbench.runCommand('Proxbox: Group Guests By…');
    await workbench.choose(messagePattern(commonMessages.state), commonMessages.state());
    await tree.expand(treeMessages.guests());
    await tree.waitForRow(guestStateMessages.running(), (row) =>
      messagePattern(commonMessages.guestCount, { count: anyCount }).test(row.description),
    );
    await workbench.screenshot('guests-by-state');
    const entry = (hasText: string | RegExp) =>
      workbench.page.locator('.monaco-menu .action-label', { hasText });
    // The editor closes an open menu when it redraws the view's title.
    const inMenu = (what: string, act: () => Promise<void>): Promise<unknown> =>
      waitUntil(
        what,
        async () => {
          await workbench.page.keyboard.press('Escape');
          await workbench.page.keyboard.press('Escape');
          await tree.pane.locator('.pane-header').hover();
          await tree.pane.locator('.pane-header .codicon-toolbar-more').click({ timeout: 10_000 });
          await entry('Group Guests By').hover({ timeout: 10_000 });
          await entry('✓').waitFor({ timeout: 10_000 });
          await act();
          return true;
        },
        90_000,
      );
    await inMenu('the selected grouping to be checked', async () => {
      assert.deepEqual(
        (await entry('✓').allInnerTexts()).map((text) => text.trim()),
        ['✓ State'],
      );
      await workbench.screenshot('group-by');
    });
    await inMenu('None to be selected', async () => {
      // The editor ignores a button release just after a menu has opened.
      await entry(/^None$/).click({ timeout: 10_000, delay: 300 });
      await waitUntil(
        'the groups to disappear',
        async () => !(await tree.labels()).includes(guestStateMessages.running()),
        20_000,
      );
    });
    await tree.collapse(treeMessages.guests());
  });

  for (const theme of Object.keys(themes) as ThemeName[]) {
    it(`is readable in the ${theme} theme`, async () => {
      await workbench.setTheme(theme);
      await workbench.screenshot(`console-${theme}`);
      const frame = await workbench.webviewFrame(haStatusTab);
      const { text, background } = (await frame.evaluate(
        '({ text: getComputedStyle(document.querySelector("h1")).color, background: getComputedStyle(document.body).backgroundColor })',
      )) as { text: string; background: string };
      assert.notEqual(text, background);
    });
  }

  it('shows the failure of the connected node in the tree, the status bar and the HA status page', async () => {
    await workbench.setTheme('dark');
    await workbench.runCommand('Proxbox: Pull the Plug…');
    await workbench.choose(/px-01/, 'px-01');
    const tree = workbench.tree('Clusters');
    await tree.waitForRow('px-01', (row) => row.description.startsWith(nodeStateMessages.offline()));
    const outage = withImpact(nodeOffline('px-01'), guestsDown);
    await waitForStatus(withCluster('prod', outage));
    const frame = await workbench.webviewFrame(haStatusTab);
    await waitForText(frame, outage);
    await workbench.screenshot('plug-pulled');
  });

  it('keeps the outage red after it is acknowledged with a comment, and lists the acknowledgment', async () => {
    const comment = 'Power supply is ordered';
    const acknowledged = messagePattern(alarmStatusMessages.acknowledgedCount, { count: 1 });
    const background = () =>
      workbench.page.evaluate('document.querySelector(".statusbar-item[id*=\'proxbox.quorum\']").className');
    const before = await background();
    assert.match(String(before), /error-kind/);
    await workbench.runCommand('Proxbox: Acknowledge Alarm…');
    await workbench.choose(/prod: px-01/);
    await workbench.choose(messagePattern(silenceUiMessages.hours, { count: 4 }));
    await workbench.fillInputBox(messagePattern(silenceUiMessages.commentPrompt), comment);
    await waitForStatus(inSequence(withCluster('prod', nodeOffline('px-01')), acknowledged));
    assert.equal(await background(), before);
    await waitForText(await workbench.webviewFrame(haStatusTab), new RegExp(comment));
    await workbench.runCommand('Proxbox: Manage Acknowledgments and Silences…');
    await workbench.quickInput().locator('.monaco-list-row', { hasText: comment }).waitFor();
    await workbench.screenshot('acknowledged');
    await workbench.page.keyboard.press('Escape');
  });

  it('shows the return of the node', async () => {
    const tree = workbench.tree('Clusters');
    await workbench.runCommand('Proxbox: Restore Power…');
    await workbench.choose(/px-01/, 'px-01');
    const notBack = anyOf(
      messagePattern(nodeStateMessages.offline),
      messagePattern(nodeStateMessages.rejoining),
      messagePattern(nodeAlarmMessages.offline),
      messagePattern(nodeAlarmMessages.rejoining),
    );
    // It takes most of a minute for the node to boot, for its LRM to report, and for the manager to detect it.
    await waitUntil(
      'px-01 to be back',
      async () => {
        const rows = (await tree.rows()).filter((row) => row.label === 'px-01');
        return rows.length > 0 && rows.every((row) => !notBack.test(row.description));
      },
      150_000,
    );
  });

  it("shows the outage on the cluster's timeline afterward", async () => {
    await workbench.tree('Clusters').chooseInContextMenu('prod', 'Timeline');
    const frame = await workbench.webviewFrame(timelineTab);
    // A guest that is locked by a backup does not start with its node.
    const change = messagePattern(timelinePageMessages.afterOffline, {
      change: timelinePageMessages.sameStateAgain({ state: recordedStateMessages.online() }),
      duration: anyAge,
    });
    await waitForText(
      frame,
      inSequence(
        /px-01/,
        messagePattern(timelinePageMessages.someGuestsDown, { change, count: 1, total: anyCount }),
      ),
    );
    const strip = (name: string): Promise<string | null> =>
      frame.locator(`svg[role=img][aria-label^="${name}"]`).getAttribute('aria-label');
    const stateChange = (from: string, to: string): RegExp =>
      inSequence(
        messagePattern(timelinePageMessages.stateUntil, { state: from }),
        messagePattern(timelinePageMessages.finalState, { state: to }),
      );
    assert.match(
      (await strip('px-01:')) ?? '',
      stateChange(recordedStateMessages.offline(), recordedStateMessages.online()),
    );
    // This guest has no HA, so only its node's state shows that it was down.
    assert.match(
      (await strip('1070 monitoring:')) ?? '',
      stateChange(
        recordedStateMessages.downWithNode({ node: 'px-01' }),
        recordedStateMessages.onNode({ state: guestStateMessages.running(), node: 'px-' }),
      ),
    );
    await workbench.screenshot('timeline');
  });

  it("keeps a page's filter after switching to another page and back", async () => {
    const problems = (frame: Frame) =>
      frame.getByRole('button', { name: messagePattern(webviewMessages.problemsTab, { count: anyCount }) });
    const filterLabel = webviewMessages.filterTable({ table: timelinePageMessages.eventsTitle() });
    const frame = await workbench.webviewFrame(timelineTab);
    await problems(frame).click();
    await frame.getByLabel(filterLabel).fill('px-01');
    await workbench.tree('Clusters').click('prod');
    await workbench.webviewFrame(haStatusTab);
    await workbench.page.locator('.tab', { hasText: timelineTab }).click();
    const again = await workbench.webviewFrame(timelineTab);
    await problems(again).waitFor({ timeout: pollTimeoutMs });
    assert.equal(await problems(again).getAttribute('aria-pressed'), 'true');
    assert.equal(await again.getByLabel(filterLabel).inputValue(), 'px-01');
  });

  it('opens a guest found by searching', async () => {
    await workbench.runCommand('Proxbox: Search Everything…');
    await workbench.choose(/db-01/, 'is:ha cluster:lab db-01');
    const frame = await workbench.webviewFrame(
      guestPageMessages.tab({ guest: vmLabel(103, 'db-01'), cluster: 'lab' }),
    );
    await waitForText(frame, messagePattern(guestPageMessages.maxAttempts));
    await workbench.screenshot('guest');
    await frame.getByRole('tab', { name: guestPageMessages.hardwareTitle() }).click();
    await waitForText(frame, /scsi0|virtio0/);
  });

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
      pollTimeoutMs,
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
    await workbench.screenshot('server-gone');
  });
});
