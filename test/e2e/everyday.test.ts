import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { quorumStateMessages } from '../../src/domain/states/quorumStateMessages.ts';
import { type Simulator, startSimulator } from '../../src/simulator/simulator.ts';
import { changeTextMessages } from '../../src/ui/changes/changeTextMessages.ts';
import { planPageMessages } from '../../src/ui/plans/planPageMessages.ts';
import { cleanUpAfterFailure } from './support/afterFailure.ts';
import { connectNodes } from './support/connectNodes.ts';
import { Tree } from './support/tree.ts';
import { launchWorkbench, type Workbench } from './support/workbench.ts';

const guests = [160, 161, 162, 163];

describe('a workbench that is reloaded', function () {
  this.timeout(300_000);
  let folder: string;
  let simulator: Simulator;
  let workbench: Workbench;

  before(async () => {
    folder = mkdtempSync(path.join(tmpdir(), 'proxbox-everyday-'));
    mkdirSync(path.join(folder, 'shop'));
    const creates = guests.map(
      (vmid) => `  - op: create
    kind: qemu
    vmid: ${vmid}
    node: pve1
    name: web-${vmid}
    cores: 1
    memory_mib: 1024
    storage: nas
    disk_gb: 8`,
    );
    writeFileSync(
      path.join(folder, 'shop', 'shop.proxbox-intent.yaml'),
      `version: 1\ncluster: lab\nguests:\n${creates.join('\n')}\n`,
    );
    simulator = await startSimulator({ clusters: ['lab'], noActivity: true, perNodeAddresses: true });
    // Slow down the third guest, so that it is still being created during the reload.
    simulator.world
      .cluster('lab')
      .workers.faults.add({ kind: 'slow', type: 'qmcreate', vmid: Number(guests[2]), factor: 8 });
    workbench = await launchWorkbench({
      folder: path.join(folder, 'shop'),
      viewport: { width: 1280, height: 900 },
    });
    await workbench.openViewContainer('Proxbox');
    await connectNodes(workbench, simulator, 'lab');
  });
  cleanUpAfterFailure(() => workbench);
  after(async () => {
    await workbench.close();
    await simulator.close();
    rmSync(folder, { recursive: true, force: true });
  });

  const isQuorate = ({ description }: { readonly description: string }): boolean =>
    description.includes(quorumStateMessages.quorate());

  it('keeps the credentials of its connections after a reload and in a second tab', async () => {
    await workbench.tree('Clusters').waitForRow('lab', isQuorate);
    await workbench.page.reload();
    await workbench.tree('Clusters').waitForRow('lab', isQuorate);
    const second = await workbench.page.context().newPage();
    await second.goto(workbench.url);
    await second.locator('.part.activitybar .action-label[aria-label^="Proxbox"]').first().click();
    await new Tree(second, 'Clusters').waitForRow('lab', isQuorate);
    await second.close();
  });

  it('resumes following a run after a reload', async () => {
    const { page } = workbench;
    const applyButton = changeTextMessages.applyButton({ count: 4 });
    await workbench.openFile('shop.proxbox-intent.yaml');
    await workbench.turnOnWrites('lab');
    await page.locator('.tab', { hasText: 'shop.proxbox-intent.yaml' }).first().click();
    await workbench.runCommand('Proxbox: Plan Changes');
    const planned = await workbench.webviewFrame(
      `${planPageMessages.planTitle()}: shop.proxbox-intent.yaml → lab`,
    );
    await planned.getByText(applyButton).first().waitFor();
    await workbench.runCommand('Proxbox: Apply Plan…');
    await page.locator('.monaco-dialog-box').getByText(applyButton, { exact: true }).click();
    const title = `${planPageMessages.runTitle()}: shop.proxbox-intent.yaml → lab`;
    const running = await workbench.webviewFrame(title);
    await running
      .getByText(planPageMessages.progress({ done: 2, total: 4 }))
      .first()
      .waitFor();
    await page.reload();
    const frame = await workbench.webviewFrame(title);
    await frame
      .getByText(planPageMessages.resultApplied({ succeeded: 4, total: 4 }))
      .first()
      .waitFor();
    await workbench.screenshot('run-after-reload');
    const { world } = simulator.world.cluster('lab');
    assert.ok(guests.every((vmid) => world.guests.has(vmid)));
  });
});
