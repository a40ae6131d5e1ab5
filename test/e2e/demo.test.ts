import assert from 'node:assert/strict';
import { globSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { findMarkedProcesses } from '../../scripts/lib/marked.mjs';
import { ownMarker, waitUntil } from '../../scripts/lib/processes.ts';
import { launchWorkbench, type TreeRow, type Workbench } from './support/workbench.ts';

const waitMs = 90_000;
const guests = [160, 161, 162, 163, 164, 165];

/** Run in the browser. The editor writes down its tabs every few seconds, and a reload brings back only those. */
const remembersTab = (part: string): string => `(async () => {
  const answer = (request) => new Promise((resolve) => { request.onsuccess = () => resolve(request.result); });
  for (const { name } of await indexedDB.databases()) {
    if (!name.startsWith('vscode-web-state-db')) continue;
    const database = await answer(indexedDB.open(name));
    const tabs = await answer(database.transaction('ItemTable').objectStore('ItemTable').get('memento/workbench.parts.editor'));
    database.close();
    if (tabs?.includes('${part}')) return true;
  }
  return false;
})()`;

/** The editor writes the text of a document that is not saved down apart from its tab, a moment after it was changed. */
function isBackedUp({ dataDir }: Workbench, text: string): boolean {
  return globSync(path.join(dataDir, 'data/User/Backups/*/untitled/*')).some((file) =>
    readFileSync(file, 'utf8').includes(text),
  );
}

/** Which of the extension's programs run below this test. */
function runningPrograms(): string[] {
  return findMarkedProcesses(ownMarker)
    .flatMap((pid) => {
      try {
        return (
          /dist\/(demo|simulator|aggregator)\.js/.exec(readFileSync(`/proc/${pid}/cmdline`, 'utf8'))?.[1] ??
          []
        );
      } catch {
        // It ended meanwhile.
        return [];
      }
    })
    .sort();
}

describe('the demo in a workbench', function () {
  this.timeout(300_000);
  let folder: string;
  let workbench: Workbench;

  before(async () => {
    folder = mkdtempSync(path.join(tmpdir(), 'proxbox-e2e-demo-'));
    const creates = guests.map(
      (vmid) =>
        `  - { op: create, kind: qemu, vmid: ${vmid}, node: pve1, name: web-${vmid}, cores: 1, memory_mib: 512, storage: nas, disk_gb: 8 }\n`,
    );
    writeFileSync(
      path.join(folder, 'shop.proxbox-intent.yaml'),
      `version: 1\ncluster: lab\nguests:\n${creates.join('')}`,
    );
    workbench = await launchWorkbench({ folder, viewport: { width: 1280, height: 900 } });
    await workbench.runCommand('Proxbox: Try the Demo');
    await workbench.tree('Clusters').waitForRow('lab', ({ description }) => description.includes('quorate'));
  });
  after(async () => {
    await workbench.close();
    rmSync(folder, { recursive: true, force: true });
  });

  const hasLostNode = ({ description }: TreeRow): boolean => description.includes('px-04');

  it('goes on with a run, a pulled plug and the chosen person while the page is loaded anew', async () => {
    const { page } = workbench;
    await workbench.runCommand('Proxbox: Pull the Plug…');
    await workbench.choose(/px-04/);
    await workbench.runCommand('Proxbox: Switch Identity…');
    await workbench.choose(/tom/);
    await workbench.turnOnWrites('lab');
    await workbench.openFile('shop.proxbox-intent.yaml');
    await workbench.runCommand('Proxbox: Plan');
    const planned = await workbench.webviewFrame('Plan: shop.proxbox-intent.yaml → lab');
    await planned.getByText('Apply 6 Changes').first().waitFor({ timeout: waitMs });
    await waitUntil(
      'the editor to remember its tabs',
      () => page.evaluate<boolean>(remembersTab('shop.proxbox')),
      waitMs,
    );
    await workbench.runCommand('Proxbox: Apply…');
    await page.locator('.monaco-dialog-box').getByText('Apply 6 Changes', { exact: true }).click();
    const title = 'Run: shop.proxbox-intent.yaml → lab';
    const begun = await workbench.webviewFrame(title);
    await begun
      .getByText(/[0-4] of 6/)
      .first()
      .waitFor({ timeout: waitMs });
    await page.reload({ timeout: waitMs });
    const frame = await workbench.webviewFrame(title);
    await frame
      .getByText(/Applied: 6 of 6/)
      .first()
      .waitFor({ timeout: waitMs });
    await workbench.tree('Clusters').waitForRow('prod', hasLostNode);
    await workbench.runCommand('Proxbox: Switch Identity…');
    await workbench.choose(/tom\s*now/);
  });

  it('brings a document that is not saved back once', async () => {
    const { page } = workbench;
    await workbench.runCommand('Proxbox: New Intent Document');
    await workbench.choose(/lab/);
    await waitUntil(
      'the editor to remember its tabs',
      () => page.evaluate<boolean>(remembersTab('new.proxbox')),
      waitMs,
    );
    await waitUntil('the editor to keep its text', () => isBackedUp(workbench, 'new-guest'), waitMs);
    await page.reload({ timeout: waitMs });
    await page.locator('.view-line', { hasText: 'new-guest' }).first().waitFor({ timeout: waitMs });
    await workbench.tree('Clusters').waitForRow('prod', hasLostNode);
    assert.equal(await page.locator('.tab', { hasText: 'new.proxbox-intent' }).count(), 1);
  });

  it('says why there is no Proxmox to open, and no certificate to review', async () => {
    await workbench.runCommand('Proxbox: Open in Proxmox');
    await workbench.choose(/pve1/, 'pve1');
    await workbench.notice(/This cluster is simulated, so there is no Proxmox to open/);
    await workbench.runCommand('Proxbox: Review Certificate…');
    await workbench.notice(/This applies to none of your connections/);
  });

  it('is the same one in a second tab', async () => {
    const second = await workbench.page.context().newPage();
    await second.goto(workbench.url, { timeout: waitMs });
    await second
      .locator('.statusbar-item[id*="proxbox.quorum"]', { hasText: 'px-04' })
      .waitFor({ timeout: waitMs });
    assert.deepEqual(runningPrograms(), ['aggregator', 'demo', 'simulator']);
  });

  it('leaves nothing running once it is removed, though a second tab is open', async () => {
    await workbench.page.bringToFront();
    await workbench.runCommand('Proxbox: Remove Demo');
    for (const page of workbench.page.context().pages())
      await page
        .locator('.statusbar-item[id*="proxbox.quorum"]', { hasText: 'px-04' })
        .waitFor({ state: 'detached', timeout: waitMs });
    await waitUntil('the programs of the demo to end', () => runningPrograms().length === 0, 30_000);
  });
});
