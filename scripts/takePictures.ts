// Takes the screenshots of the README and the Marketplace page from the demo in a real workbench.

import { copyFileSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { recoveryMessages } from '../src/domain/alarms/recoveryMessages.ts';
import { nodeStateMessages } from '../src/domain/states/nodeStateMessages.ts';
import { quorumStateMessages } from '../src/domain/states/quorumStateMessages.ts';
import { approvalViewMessages } from '../src/ui/approvals/approvalViewMessages.ts';
import { requestPageMessages } from '../src/ui/approvals/requestPageMessages.ts';
import { changeTextMessages } from '../src/ui/changes/changeTextMessages.ts';
import { destroyRequestMessages } from '../src/ui/changes/destroyRequestMessages.ts';
import { planPageMessages } from '../src/ui/plans/planPageMessages.ts';
import { launchWorkbench } from '../test/e2e/support/workbench.ts';
import { messagePattern } from '../test/support/messagePattern.ts';

const folder = fileURLToPath(new URL('../docs/', import.meta.url));
mkdirSync(folder, { recursive: true });

const workspace = mkdtempSync(path.join(tmpdir(), 'proxbox-pictures-'));
writeFileSync(
  path.join(workspace, 'shop.proxbox-intent.yaml'),
  `version: 1
cluster: lab
guests:
  - op: delete
    kind: qemu
    vmid: 105
    node: pve2
    reason: the auditors have their copy
`,
);
const workbench = await launchWorkbench({
  folder: workspace,
  settings: { 'proxbox.connections': [{ id: 'demo', name: 'Demo', kind: 'demo', enabled: true }] },
  viewport: { width: 1280, height: 860 },
});
try {
  await workbench.openViewContainer('Proxbox');
  const tree = workbench.tree('Clusters');
  await tree.waitForRow('prod', (row) => row.description.includes(quorumStateMessages.quorate()));
  await tree.expand('prod');
  await tree.expand('px-04');
  await showOverview();
  copyFileSync(await workbench.screenshot('picture-good'), `${folder}console.png`);
  await requestDeletion();
  copyFileSync(await workbench.screenshot('picture-deletion'), `${folder}deletion-request.png`);
  const overview = await showOverview();
  await workbench.runCommand('Proxbox: Pull the Plug…');
  await workbench.quickInput().locator('input').first().fill('px-04');
  await workbench.page.keyboard.press('Enter');
  // Move the pointer away, so that no tab tooltip covers the page.
  await workbench.page.mouse.move(640, 850);
  await tree.waitForRow('px-04', (row) => row.description.startsWith(nodeStateMessages.offline()));
  await overview.getByText(messagePattern(recoveryMessages.willRestartAt)).first().waitFor();
  copyFileSync(await workbench.screenshot('picture-plug'), `${folder}node-lost.png`);
} finally {
  await workbench.close();
  rmSync(workspace, { recursive: true });
}

/** Opens the Overview and waits for its rows. */
async function showOverview() {
  await workbench.runCommand('Proxbox: Show Overview');
  const frame = await workbench.webviewFrame('Overview');
  await frame.getByText('edge-01').first().waitFor();
  return frame;
}

/** Requests a deletion as one user and opens the request as the other. */
async function requestDeletion(): Promise<void> {
  const { page } = workbench;
  const answer = async (title: RegExp, text: string): Promise<void> => {
    await workbench.quickInput().filter({ hasText: title }).waitFor();
    await workbench.quickInput().locator('input').first().fill(text);
    await page.keyboard.press('Enter');
  };
  const choose = (label: string): Promise<void> =>
    workbench.quickInput().locator('.monaco-list-row', { hasText: label }).first().click();
  await workbench.runCommand('View: Close All Editors');
  await workbench.runCommand('Proxbox: Enable Write Access…');
  await choose('lab');
  await answer(messagePattern(changeTextMessages.enableWritesTitle), 'lab');
  await page.keyboard.press('Control+P');
  await workbench.quickInput().locator('input').first().fill('shop.proxbox-intent');
  await choose('shop.proxbox-intent.yaml');
  await page.locator('.codelens-decoration').first().waitFor();
  await workbench.runCommand('Proxbox: Plan Changes');
  const plan = await workbench.webviewFrame(
    `${planPageMessages.planTitle()}: shop.proxbox-intent.yaml → lab`,
  );
  await plan
    .getByText(changeTextMessages.applyButton({ count: 1 }))
    .first()
    .waitFor();
  await workbench.runCommand('Proxbox: Apply Plan…');
  await page
    .locator('.monaco-dialog-box')
    .getByText(changeTextMessages.applyButton({ count: 1 }), { exact: true })
    .click();
  await workbench.tree('Approvals').waitForRow('105 old-wiki');
  await workbench.runCommand('View: Close All Editors');
  await workbench.runCommand('Proxbox: Switch Identity…');
  await choose('tom');
  await workbench.tree('Approvals').waitForRow(approvalViewMessages.groupMine());
  await workbench.tree('Approvals').click('105 old-wiki');
  const request = await workbench.webviewFrame(destroyRequestMessages.title({ id: 1 }));
  await request.getByText(requestPageMessages.unchanged()).first().waitFor();
  await workbench.runCommand('Notifications: Clear All Notifications');
}
