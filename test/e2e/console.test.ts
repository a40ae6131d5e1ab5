import assert from 'node:assert/strict';
import type { Frame } from 'playwright-core';
import { waitUntil } from '../../scripts/lib/processes.ts';
import { launchWorkbench, type ThemeName, themes, type Workbench } from './support/workbench.ts';

const demo = { id: 'demo', name: 'Demo', kind: 'demo', enabled: true };
/** Longest wait for something that takes a round of reading, milliseconds. */
const roundMs = 45_000;

/** The page's text once it holds what is expected. */
async function textWith(frame: Frame, expected: RegExp): Promise<string> {
  let text = '';
  await waitUntil(
    `the page to show ${expected}`,
    async () => {
      text = (await frame.locator('body').textContent()) ?? '';
      if (!expected.test(text)) throw new Error(`It shows: ${text.replaceAll(/\s+/g, ' ').slice(0, 3_000)}`);
      return true;
    },
    roundMs,
  );
  return text;
}

describe('the console in a workbench', function () {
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
    waitUntil(`the status bar to show ${expected}`, async () => expected.test(await statusText()), roundMs);

  it('shows the simulated clusters with their quorum in tree and status bar', async () => {
    const tree = workbench.tree('Clusters');
    await tree.waitForRow('prod', (row) => /^rule "lonely" infeasible .*quorate 5\/5/.test(row.description));
    await tree.waitForRow('lab', (row) => row.description.includes('quorate 3/3 · can lose 1'));
    await tree.waitForRow('edge-01', (row) => row.description.includes('standalone'));
    await waitForStatus(/^rule "lonely" infeasible · .* · prod · demo$/);
    // A redraw during the first readings can undo an expansion.
    await waitUntil(
      'the HA rules of prod and the HA groups of lab',
      async () => {
        await tree.expand('lab');
        await tree.expand('prod');
        const labels = await tree.labels();
        return labels.includes('HA Rules') && labels.includes('HA Groups');
      },
      120_000,
    );
  });

  it('gives every row words for screen readers', async () => {
    for (const row of await workbench.tree('Clusters').rows()) assert.match(row.ariaLabel, /, /, row.label);
  });

  it('opens the HA status page of a cluster', async () => {
    await workbench.tree('Clusters').click('prod');
    const frame = await workbench.webviewFrame('HA status: prod');
    const text = await textWith(frame, /quorate 5\/5/);
    for (const expected of ['master px-02', 'armed', 'px-05', 'keep apart', 'infeasible'])
      assert.ok(text.includes(expected), expected);
  });

  it('has the menu of its kind on a row of the page', async () => {
    const frame = await workbench.webviewFrame('HA status: prod');
    const row = frame.locator('#resources tbody tr[data-id*="/vm:"]', { hasText: 'px-01' }).first();
    const entries = workbench.page.locator('.monaco-menu .action-label');
    // This entry depends on the user's permissions and on workspace trust, which may be known later than the rows.
    await waitUntil(
      'the menu to offer turning on writes',
      async () => {
        await row.click({ button: 'right' });
        await entries.first().waitFor();
        if ((await entries.filter({ hasText: 'Turn On Writes…' }).count()) > 0) return true;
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
      'Explain Placement',
      'Timeline',
      'Turn On Writes…',
      'High Availability',
      'Shut Down…',
      'Reboot…',
      'Stop…',
      'Reset…',
      'Pause…',
      'Migrate…',
      'Reveal in Tree',
      'Reveal Node',
      'Take Snapshot…',
      'Compare Snapshots…',
      'Roll Back to Snapshot…',
      'Delete Snapshot…',
      'Back Up Now…',
      'Clone…',
      'Change Cores, Memory or Disks…',
      'Move Disk…',
      'Copy ID',
      'Copy Name',
      'Copy as Markdown',
      'Copy Details as JSON',
    ]);
    await workbench.screenshot('page-menu');
    await entries.filter({ hasText: 'Reveal Node' }).click();
    const tree = workbench.tree('Clusters');
    await tree.waitForRow('px-01', (node) => node.selected);
  });

  it('groups guests as chosen in the menu of the view, the choice ticked', async () => {
    const tree = workbench.tree('Clusters');
    await workbench.runCommand('Proxbox: Group Guests By…');
    await workbench.choose(/State/, 'State');
    await tree.expand('Guests');
    await tree.waitForRow('running', (row) => /guests?$/.test(row.description));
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
    await inMenu('the chosen grouping to be ticked', async () => {
      assert.deepEqual(
        (await entry('✓').allInnerTexts()).map((text) => text.trim()),
        ['✓ State'],
      );
      await workbench.screenshot('group-by');
    });
    await inMenu('None to be chosen', async () => {
      // The editor ignores a button release just after a menu has opened.
      await entry(/^None$/).click({ timeout: 10_000, delay: 300 });
      await waitUntil('the groups to go', async () => !(await tree.labels()).includes('running'), 20_000);
    });
    await tree.collapse('Guests');
  });

  for (const theme of Object.keys(themes) as ThemeName[]) {
    it(`can be read in ${theme}`, async () => {
      await workbench.setTheme(theme);
      await workbench.screenshot(`console-${theme}`);
      const frame = await workbench.webviewFrame('HA status: prod');
      const { text, background } = (await frame.evaluate(
        '({ text: getComputedStyle(document.querySelector("h1")).color, background: getComputedStyle(document.body).backgroundColor })',
      )) as { text: string; background: string };
      assert.notEqual(text, background);
    });
  }

  it('shows in the status bar that the alarm about a rule is acknowledged', async () => {
    await workbench.runCommand('Proxbox: Acknowledge');
    await waitForStatus(/acknowledged · rule "lonely" infeasible/);
    await workbench.screenshot('acknowledged');
  });

  it('shows a pulled plug in tree, status bar and HA page, and its return, also of the node that was asked', async () => {
    await workbench.setTheme('dark');
    await workbench.runCommand('Proxbox: Pull the Plug…');
    await workbench.choose(/px-01/, 'px-01');
    const tree = workbench.tree('Clusters');
    await tree.waitForRow('px-01', (row) => row.description.startsWith('lost'));
    await waitForStatus(/px-01 lost \d+ (s|min)[^·]* · \d+ guests? down · prod/);
    const frame = await workbench.webviewFrame('HA status: prod');
    await textWith(frame, /px-01 lost \d+ (s|min)[^·]* · \d+ guests? down/);
    await workbench.screenshot('plug-pulled');
    await workbench.runCommand('Proxbox: Restore Power…');
    await workbench.choose(/px-01/, 'px-01');
    // A node boots, its LRM reports and the next round of the manager counts it: that takes most of a minute.
    await waitUntil(
      'px-01 to be back',
      async () => {
        const rows = (await tree.rows()).filter((row) => row.label === 'px-01');
        return rows.length > 0 && rows.every((row) => !/lost|has not seen it/.test(row.description));
      },
      150_000,
    );
  });

  it('tells afterwards what happened, on the timeline of the cluster', async () => {
    await workbench.tree('Clusters').chooseInContextMenu('prod', 'Timeline');
    const frame = await workbench.webviewFrame('Timeline prod, last hour');
    // A guest that was locked by its backup is not started with its node.
    await textWith(frame, /node px-01.*online again, lost \d+ (s|min)[^·]* · 1 of \d+ guests still down/s);
    const strip = (name: string): Promise<string | null> =>
      frame.locator(`svg[role=img][aria-label^="${name}"]`).getAttribute('aria-label');
    assert.match((await strip('px-01:')) ?? '', /lost until .*, then online/);
    // It has no HA, so nothing but its node says that it was down.
    assert.match((await strip('1070 monitoring:')) ?? '', /down with px-01 until .*, then running on px-/);
    await workbench.screenshot('timeline');
  });

  it('keeps the filter of a page that was left for another', async () => {
    const problems = (frame: Frame) => frame.getByRole('button', { name: /^Problems \d/ });
    const frame = await workbench.webviewFrame('Timeline prod, last hour');
    await problems(frame).click();
    await frame.getByLabel('Filter Events').fill('px-01');
    await workbench.tree('Clusters').click('prod');
    await workbench.webviewFrame('HA status: prod');
    await workbench.page.locator('.tab', { hasText: 'Timeline prod' }).click();
    const again = await workbench.webviewFrame('Timeline prod, last hour');
    await problems(again).waitFor({ timeout: roundMs });
    assert.equal(await problems(again).getAttribute('aria-pressed'), 'true');
    assert.equal(await again.getByLabel('Filter Events').inputValue(), 'px-01');
  });

  it('opens a guest found by searching', async () => {
    await workbench.runCommand('Proxbox: Search Everything…');
    await workbench.choose(/db-01/, 'is:ha cluster:lab db-01');
    const frame = await workbench.webviewFrame('103 db-01 on lab');
    const text = await textWith(frame, /scsi0|virtio0/);
    assert.match(text, /Max restart/);
    await workbench.screenshot('guest');
  });

  it('shows one message that names the field for a connection that makes no sense, and keeps the others', async () => {
    workbench.setSettings({
      'proxbox.connections': [
        demo,
        { id: 'odd', name: 'Odd', kind: 'aggregator', host: 'https://x', port: 1 },
      ],
    });
    await waitUntil(
      'a notice about the connection',
      async () =>
        (await workbench.notifications()).some((text) => /Connection odd cannot be used: host/.test(text)),
      roundMs,
    );
    await workbench.tree('Clusters').waitForRow('prod');
  });

  it('keeps what it knew when another server is not reached, and marks then what is simulated', async () => {
    const tree = workbench.tree('Clusters');
    // Rows below the edge of the view are not drawn.
    for (const name of ['prod', 'lab']) await tree.collapse(name);
    workbench.setSettings({
      'proxbox.connections': [
        demo,
        { id: 'gone', name: 'Gone', kind: 'aggregator', host: '127.0.0.1', port: 9, useHttps: false },
      ],
    });
    await tree.waitForRow('Gone');
    await tree.waitForRow('prod (demo)');
    await tree.waitForRow('lab (demo)', (row) => row.description.includes('quorate'));
    await workbench.screenshot('server-gone');
  });
});
