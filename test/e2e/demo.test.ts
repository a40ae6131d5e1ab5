import assert from 'node:assert/strict';
import { globSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { ownMarker, waitUntil } from '../../scripts/lib/processes.ts';
import { findMarkedProcesses } from '../../scripts/lib/processMarker.mjs';
import { quorumStateMessages } from '../../src/domain/states/quorumStateMessages.ts';
import { demoCommandMessages } from '../../src/extension/commands/demo/demoCommandMessages.ts';
import { requestPageMessages } from '../../src/ui/approvals/requestPageMessages.ts';
import { changeTextMessages } from '../../src/ui/changes/changeTextMessages.ts';
import { destroyRequestMessages } from '../../src/ui/changes/destroyRequestMessages.ts';
import { demoTourMessages } from '../../src/ui/demo/demoTourMessages.ts';
import { hostMessages } from '../../src/ui/host/hostMessages.ts';
import { overviewMessages } from '../../src/ui/overview/overviewMessages.ts';
import { planPageMessages } from '../../src/ui/plans/planPageMessages.ts';
import { inOrder } from '../support/expectedTexts.ts';
import { messagePattern } from '../support/messagePattern.ts';
import { cleanUpAfterFailure } from './support/afterFailure.ts';
import { waitMs } from './support/locators.ts';
import { hasSavedTab } from './support/savedTabs.ts';
import { anyCount } from './support/textPatterns.ts';
import type { TreeRow } from './support/tree.ts';
import { launchWorkbench, type Workbench } from './support/workbench.ts';

const guests = [160, 161, 162, 163, 164, 165];

/**
 * Whether the editor has backed up an unsaved document. It does so shortly after an edit, separately from saving the
 * tabs.
 */
function isBackedUp({ dataDir }: Workbench, text: string): boolean {
  return globSync(path.join(dataDir, 'data/User/Backups/*/untitled/*')).some((file) =>
    readFileSync(file, 'utf8').includes(text),
  );
}

/** Returns the names of the extension's child processes that this test has started. */
function runningProcesses(): string[] {
  return findMarkedProcesses(ownMarker)
    .flatMap((pid) => {
      try {
        return (
          /dist\/(demo|simulator|aggregator)\.js/.exec(readFileSync(`/proc/${pid}/cmdline`, 'utf8'))?.[1] ??
          []
        );
      } catch {
        // The process has exited in the meantime.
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
        `  - { op: create, kind: qemu, vmid: ${vmid}, node: pve1, name: web-${vmid}, cpu_type: host, memory_mib: 512, storage: nas, disk_gb: 8 }\n`,
    );
    writeFileSync(
      path.join(folder, 'shop.proxbox-intent.yaml'),
      `version: 1\ncluster: lab\nguests:\n${creates.join('')}`,
    );
    workbench = await launchWorkbench({ folder, viewport: { width: 1280, height: 900 } });
    await workbench.runCommand('Proxbox: Try the Demo');
    await workbench
      .tree('Clusters')
      .waitForRow('lab', ({ description }) => description.includes(quorumStateMessages.quorate()));
    await workbench.tree('Clusters').collapse('lab');
    // A restarted demo would have this node online again.
    await workbench.runCommand('Proxbox: Pull the Plug');
    await workbench.choose(/px-04/);
    await workbench.tree('Clusters').waitForRow('prod', hasOfflineNode);
  });
  cleanUpAfterFailure(() => workbench);
  after(async () => {
    await workbench.close();
    rmSync(folder, { recursive: true, force: true });
  });

  const hasOfflineNode = ({ description }: TreeRow): boolean => description.includes('px-04');

  it("leads from the tour's plan to a destroyed guest, and restores the reused tab", async () => {
    const { page } = workbench;
    const frame = await workbench.webviewFrame(overviewMessages.title());
    await frame.getByText(demoTourMessages.plan()).click();
    const plan = await workbench.webviewFrame(
      `${planPageMessages.planTitle()}: new.proxbox-intent.yaml → lab`,
    );
    await plan.getByRole('button', { name: changeTextMessages.applyButton({ count: 3 }) }).click();
    await workbench.confirmPlan('lab');
    await frame.getByRole('button', { name: requestPageMessages.switchAndApprove({ user: 'tom' }) }).click();
    await workbench.confirmOnPage(messagePattern(destroyRequestMessages.approveTitle), 'old-wiki');
    assert.equal(await page.locator('.editor-group-container').count(), 1);
    await frame.getByRole('button', { name: messagePattern(destroyRequestMessages.command) }).click();
    await workbench.confirmOnPage(messagePattern(destroyRequestMessages.command), 'old-wiki');
    // The editor saves its tabs only while it has the focus, which Chromium drops with the frame of a closed page.
    await frame.getByText(requestPageMessages.lostTitle(), { exact: true }).click();

    await waitUntil(
      'the editor to save its tabs',
      () => page.evaluate<boolean>(hasSavedTab('demo/2')),
      waitMs,
    );
    await page.reload();
    await workbench.webviewFrame(destroyRequestMessages.title({ id: 2 }));
    await workbench.runCommand('View: Close All Editors');
    await page.getByRole('button', { name: "Don't Save" }).click();
  });

  it('keeps a run, a powered-off node and the selected identity across a reload', async () => {
    const { page } = workbench;
    const applyButton = changeTextMessages.applyButton({ count: 6 });
    await workbench.runCommand('Proxbox: Switch Identity…');
    await workbench.choose(/tom/);
    await workbench.openFile('shop.proxbox-intent.yaml');
    await workbench.runCommand('Proxbox: Plan Changes');
    const planned = await workbench.webviewFrame(
      `${planPageMessages.planTitle()}: shop.proxbox-intent.yaml → lab`,
    );
    await planned.getByText(applyButton).first().waitFor();
    await waitUntil(
      'the editor to save its tabs',
      () => page.evaluate<boolean>(hasSavedTab('shop.proxbox')),
      waitMs,
    );
    await workbench.runCommand('Proxbox: Apply Plan…');
    await workbench.confirmPlan('lab');
    const title = `${planPageMessages.runTitle()}: shop.proxbox-intent.yaml → lab`;
    const running = await workbench.webviewFrame(title);
    await running
      .getByText(messagePattern(planPageMessages.progress, { done: anyCount, total: 6 }))
      .first()
      .waitFor();
    await page.reload();
    const frame = await workbench.webviewFrame(title);
    await frame
      .getByText(planPageMessages.resultApplied({ succeeded: 6, total: 6 }))
      .first()
      .waitFor();
    await workbench.tree('Clusters').waitForRow('prod', hasOfflineNode);
    await workbench.runCommand('Proxbox: Switch Identity…');
    await workbench.choose(new RegExp(`tom\\s*${inOrder(hostMessages.current()).source}`));
  });

  it('restores an unsaved document exactly once', async () => {
    const { page } = workbench;
    await workbench.runCommand('Proxbox: New Document');
    await workbench.choose(/lab/);
    await waitUntil(
      'the editor to save its tabs',
      () => page.evaluate<boolean>(hasSavedTab('new.proxbox')),
      waitMs,
    );
    await waitUntil('the editor to back up the document', () => isBackedUp(workbench, 'new-guest'), waitMs);
    await page.reload();
    await page.locator('.view-line', { hasText: 'new-guest' }).first().waitFor();
    await workbench.tree('Clusters').waitForRow('prod', hasOfflineNode);
    assert.equal(await page.locator('.tab', { hasText: 'new.proxbox-intent' }).count(), 1);
  });

  it('lists only the commands that apply to simulated clusters', async () => {
    const opening = await workbench.listCommands('Open');
    assert.ok(opening.includes('Open Node'), opening.join(', '));
    assert.ok(!(await workbench.listCommands('Manage')).includes('Manage in Proxmox…'));
    const connections = await workbench.listCommands('Connection');
    assert.ok(
      connections.includes('Add Connection…') && !connections.includes('Edit Connection…'),
      connections.join(', '),
    );
  });

  // This test removes the demo, so it comes last.
  it('is shared with a second browser tab, and stops all of its processes when it is removed', async () => {
    const second = await workbench.page.context().newPage();
    await second.goto(workbench.url);
    await second.locator('.statusbar-item[id*="proxbox.quorum"]', { hasText: 'px-04' }).waitFor();
    assert.deepEqual(runningProcesses(), ['aggregator', 'demo', 'simulator']);
    await workbench.page.bringToFront();
    await workbench.runCommand('Proxbox: Remove Demo…');
    await workbench.page
      .locator('.monaco-dialog-box')
      .getByText(demoCommandMessages.removeButton(), { exact: true })
      .click();
    for (const page of workbench.page.context().pages())
      await page
        .locator('.statusbar-item[id*="proxbox.quorum"]', { hasText: 'px-04' })
        .waitFor({ state: 'detached' });
    await waitUntil("the demo's processes to exit", () => runningProcesses().length === 0, 30_000);
  });
});
