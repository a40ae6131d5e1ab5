// Takes the screenshots of the README, the guide and the Marketplace page from the demo in a real workbench.

import { copyFileSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Frame } from 'playwright-core';
import { haStepMessages } from '../src/aggregator/changes/workflows/operations/haStepMessages.ts';
import { operations } from '../src/contract/operate/operations.ts';
import { recoveryMessages } from '../src/domain/alarms/rules/recoveryMessages.ts';
import { fixMessages } from '../src/domain/fixes/fixMessages.ts';
import { quorumStateMessages } from '../src/domain/states/quorumStateMessages.ts';
import { rollingTitle } from '../src/domain/text/rollingLabels.ts';
import { alarmViewMessages } from '../src/ui/alarms/alarmViewMessages.ts';
import { requestPageMessages } from '../src/ui/approvals/requestPageMessages.ts';
import { destroyRequestMessages } from '../src/ui/changes/destroyRequestMessages.ts';
import { clusterPageMessages } from '../src/ui/cluster/clusterPageMessages.ts';
import { demoTourMessages } from '../src/ui/demo/demoTourMessages.ts';
import { formMessages } from '../src/ui/forms/formMessages.ts';
import { guestTableMessages } from '../src/ui/guestTable/guestTableMessages.ts';
import { overviewMessages } from '../src/ui/overview/overviewMessages.ts';
import { predictionPageMessages } from '../src/ui/prediction/predictionPageMessages.ts';
import { recoveryViewMessages } from '../src/ui/recovery/recoveryViewMessages.ts';
import { commonMessages } from '../src/ui/text/commonMessages.ts';
import { waitForText } from '../test/e2e/support/pages.ts';
import { launchWorkbench } from '../test/e2e/support/workbench.ts';
import { messagePattern } from '../test/support/messagePattern.ts';
import { type AnimationFrame, animatedPng } from './lib/animatedPng.ts';
import { oneNodePicture } from './lib/oneNodePicture.ts';
import { phonePicture } from './lib/phonePicture.ts';

const folder = fileURLToPath(new URL('../docs/images/', import.meta.url));
mkdirSync(folder, { recursive: true });

const tempDir = mkdtempSync(path.join(tmpdir(), 'proxbox-pictures-'));
// The title bar shows the name of this folder.
const workspace = path.join(tempDir, 'infrastructure');
mkdirSync(workspace);
const workbench = await launchWorkbench({
  hasAllBuiltIns: true,
  folder: workspace,
  viewport: { width: 1440, height: 810 },
});
try {
  await workbench.runCommand('Proxbox: Try the Demo');
  const tree = workbench.tree('Clusters');
  await tree.waitForRow('lab', (row) => row.description.includes(quorumStateMessages.quorate()));
  const overview = await showOverview();
  await overview.locator('#attention tbody tr').first().waitFor();
  await overview.locator('#attention').getByText(commonMessages.checking()).waitFor({ state: 'detached' });
  // Backups, Ceph and the predictions arrive later than the clusters.
  await overview.locator('#clusters .codicon-question').first().waitFor({ state: 'detached' });
  await overview.locator('#clusters').getByText(commonMessages.yes()).nth(1).waitFor();
  await overview
    .getByText(messagePattern(alarmViewMessages.notCheckedCount))
    .waitFor({ state: 'detached', timeout: 120_000 });
  await save('console');
  await showTopCpu();
  await save('guests');
  await reviewRequest();
  await save('deletion-request');
  await previewRollingUpdate();
  await save('rolling-update');
  await planRecoveryDrill();
  await save('recover-guests');
  await recordFailure();
} finally {
  await workbench.close();
  rmSync(tempDir, { recursive: true });
}
writeFileSync(`${folder}one-node.png`, await oneNodePicture());
writeFileSync(`${folder}phone.png`, await phonePicture());

async function save(name: string): Promise<void> {
  // Move the pointer away, so that no tooltip covers the page.
  await workbench.page.mouse.move(2, 400);
  copyFileSync(await workbench.screenshot(`picture-${name}`), `${folder}${name}.png`);
}

async function showOverview(): Promise<Frame> {
  await workbench.runCommand('View: Close All Editors');
  await workbench.runCommand('Proxbox: Show Overview');
  return workbench.webviewFrame(overviewMessages.title());
}

async function showTopCpu(): Promise<void> {
  await workbench.runCommand('Proxbox: Show Guests');
  const frame = await workbench.webviewFrame(commonMessages.guests());
  await frame.getByText(guestTableMessages.presetTopCpu(), { exact: true }).click();
  await frame.locator('th[aria-sort="descending"]').waitFor();
  await frame.getByText(guestTableMessages.pending()).first().waitFor({ state: 'detached' });
}

async function previewRollingUpdate(): Promise<void> {
  await workbench.runCommand('View: Close All Editors');
  await workbench.runCommand('Proxbox: Start Rolling Update…');
  await workbench.choose(/lab/);
  await workbench.choose(/Update, and reboot if needed/);
  await (await workbench.webviewFrame(rollingTitle('update', 'lab'))).locator('tbody tr').first().waitFor();
}

async function planRecoveryDrill(): Promise<void> {
  await workbench.runCommand('View: Close All Editors');
  await workbench.runCommand('Proxbox: Recover Guests…');
  await workbench.choose(/lab/);
  const form = await workbench.webviewFrame(`${recoveryViewMessages.title()}: lab`);
  await form.getByLabel(recoveryViewMessages.lost(), { exact: true }).selectOption({ label: 'pve2' });
  await form.getByLabel(recoveryViewMessages.drill()).check();
  await waitForText(form, messagePattern(recoveryViewMessages.drillButton));
  await form.getByText(formMessages.checking()).first().waitFor({ state: 'detached' });
}

/** Predicts the failure of a node, fixes its problem, and powers it off. The failover takes two minutes, like a real one. */
async function recordFailure(): Promise<void> {
  const tree = workbench.tree('Clusters');
  await tree.collapse('lab');
  await tree.expand('prod');
  await tree.expand('px-04');
  const frames: AnimationFrame[] = [];
  const record = async (caption: string, seconds: number): Promise<void> => {
    await workbench.runCommand('Notifications: Clear All Notifications');
    frames.push({ png: await captionedScreenshot(caption), seconds });
  };
  const showMap = async (): Promise<Frame> => {
    const tab = clusterPageMessages.tab({ cluster: 'prod' });
    await workbench.runCommand('View: Close All Editors');
    await tree.open('prod', tab);
    return workbench.webviewFrame(tab);
  };
  await workbench.turnOnWrites('prod');
  await (await showMap()).getByRole('button', { name: /\(px-04\)/ }).click();
  const subtitle = predictionPageMessages.failureSubtitle({ nodes: 'px-04', count: 1, cluster: 'prod' });
  const prediction = await workbench.webviewFrame(`${predictionPageMessages.whatIfTitle()}: ${subtitle}`);
  const fix = prediction.locator('#fixes').getByText(fixMessages.moveAndManage());
  await fix.waitFor();
  await record('1. What if px-04 fails? ci-runner-1 would stay down.', 5);
  await save('what-if');

  await fix.click();
  await workbench.choose(/ceph-vm/);
  const confirm = workbench.page
    .locator('.monaco-dialog-box')
    .getByRole('button', { name: operations.move_disk.title });
  await confirm.waitFor();
  // The dialog blocks the command that clears notifications.
  frames.push({
    png: await captionedScreenshot('2. The fix moves its disk to Ceph and adds it to HA.'),
    seconds: 4,
  });
  await confirm.click();
  await workbench.waitForNotification(messagePattern(haStepMessages.added), 120_000);
  await waitForText(prediction, messagePattern(predictionPageMessages.allRestart));
  await record('3. Now no guest would stay down.', 4);

  const alarms = (await showOverview()).locator('#attention');
  await tree.chooseInContextMenu('px-04', 'Demo > Pull the Plug');
  const outage = alarms.locator('tbody tr', { hasText: 'px-04 offline' });
  await outage.locator('[aria-expanded="false"]').first().click();
  await waitForText(alarms, messagePattern(recoveryMessages.willRestartAt));
  await workbench.waitForNotification(/px-04/);
  await save('node-lost');
  const map = (await showMap()).locator('.map');
  await map.locator('.arriving').first().waitFor();
  await record('4. px-04 loses power.', 4);
  await map.locator('.arriving').first().waitFor({ state: 'detached', timeout: 240_000 });
  for (const hasText of ['shop-app', 'payment-gw', 'ci-runner-1'])
    await map
      .locator('.map-node:not(.edge-fail) .edge-ok', { hasText })
      .first()
      .waitFor({ state: 'attached', timeout: 60_000 });
  await record('5. Two minutes later, all four guests are running again.', 5);
  writeFileSync(`${folder}what-if-then-failure.png`, animatedPng(frames));
}

async function captionedScreenshot(caption: string): Promise<Buffer> {
  const { page } = workbench;
  const style =
    'position:fixed;inset:0 0 auto;z-index:9999;height:35px;font:600 20px/35px sans-serif;text-align:center;color:#fff;background:#0b5cbd';
  await page.mouse.move(2, 400);
  await page.evaluate(
    `document.body.append(Object.assign(document.createElement('div'), ${JSON.stringify({ id: 'caption', textContent: caption, style })}))`,
  );
  const png = await page.screenshot();
  await page.evaluate("document.getElementById('caption').remove()");
  return png;
}

async function reviewRequest(): Promise<void> {
  await (await showOverview()).getByText(demoTourMessages.request()).click();
  const request = await workbench.webviewFrame(destroyRequestMessages.title({ id: 1 }));
  await request.getByText(requestPageMessages.unchanged()).first().waitFor();
  await workbench.runCommand('Notifications: Clear All Notifications');
}
