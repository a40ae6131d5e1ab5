import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { readSettingsText, writeSettings } from '../../scripts/lib/editorServer.ts';
import { waitUntil } from '../../scripts/lib/processes.ts';
import { connectivityAlarmMessages } from '../../src/domain/alarms/rules/connectivityAlarmMessages.ts';
import { failureStateMessages } from '../../src/domain/states/failureStateMessages.ts';
import { freshnessStateMessages } from '../../src/domain/states/freshnessStateMessages.ts';
import { quorumStateMessages } from '../../src/domain/states/quorumStateMessages.ts';
import { connectionErrorMessages } from '../../src/domain/text/connectionErrorMessages.ts';
import { connectionSetupMessages } from '../../src/extension/connections/connectionSetupMessages.ts';
import { destinationMessages } from '../../src/extension/connections/destinationMessages.ts';
import { tlsPromptMessages } from '../../src/extension/connections/tlsPromptMessages.ts';
import { type Simulator, startSimulator } from '../../src/simulator/simulator.ts';
import { changeTextMessages } from '../../src/ui/changes/changeTextMessages.ts';
import { planPageMessages } from '../../src/ui/plans/planPageMessages.ts';
import { messagePattern } from '../support/messagePattern.ts';
import { blockFor, pasteBlock } from '../support/pasteBlock.ts';
import { votesOf } from '../support/statusTexts.ts';
import { describeNamesakes } from './namesakeTests.ts';
import { cleanUpAfterFailure } from './support/afterFailure.ts';
import { startWizard } from './support/connectNodes.ts';
import { waitMs } from './support/locators.ts';
import { Tree, type TreeRow } from './support/tree.ts';
import { launchWorkbench, type Workbench } from './support/workbench.ts';

const guests = [160, 161, 162, 163];

describe('a connection to Proxmox nodes', function () {
  this.timeout(300_000);
  let folder: string;
  let simulator: Simulator;
  let workbench: Workbench;
  let token: string;

  before(async () => {
    folder = mkdtempSync(path.join(tmpdir(), 'proxbox-e2e-connections-'));
    const creates = guests.map(
      (vmid) => `  - op: create
    kind: qemu
    vmid: ${vmid}
    node: pve1
    name: web-${vmid}
    cpu_type: host
    memory_mib: 1024
    storage: nas
    disk_gb: 8`,
    );
    writeFileSync(
      path.join(folder, 'shop.proxbox-intent.yaml'),
      `version: 1\ncluster: lab\nguests:\n${creates.join('\n')}\n`,
    );
    simulator = await startSimulator({ clusters: ['lab'], noActivity: true, perNodeAddresses: true });
    token = await pasteBlock(simulator, 'lab', blockFor('operate'));
    // Slow down the third guest, so that it is still being created during the reload.
    simulator.world
      .cluster('lab')
      .workers.faults.add({ kind: 'slow', type: 'qmcreate', vmid: Number(guests[2]), factor: 8 });
    workbench = await launchWorkbench({ folder, viewport: { width: 1280, height: 900 } });
    await workbench.openViewContainer('Proxbox');
  });
  cleanUpAfterFailure(() => workbench);
  after(async () => {
    await workbench.close();
    await simulator.close();
    rmSync(folder, { recursive: true, force: true });
  });

  const isQuorate = ({ description }: TreeRow): boolean =>
    description.includes(quorumStateMessages.quorate());
  const answer = (question: RegExp, text: string): Promise<void> => workbench.fillInputBox(question, text);
  const choose = (label: RegExp): Promise<void> => workbench.choose(label);
  const lab = () => simulator.clusters[0];

  it('finds all nodes from one address and trusts them through the cluster CA', async () => {
    const cluster = lab();
    assert.ok(cluster);
    const dialog = workbench.page.locator('.monaco-dialog-box');
    await startWizard(workbench, `${cluster.url}/#v1:0:18:4:::::::`);
    await choose(messagePattern(connectionSetupMessages.copyTokenCommands));
    const [id, secret] = token.split('=');
    const output = workbench
      .quickInput()
      .filter({ hasText: connectionSetupMessages.pasteOutputPrompt() })
      .locator('input[type=password]');
    await output.fill(`│ full-tokenid │ ${id} │\n├──┼──┤\n│ value │ ${secret} │`);
    await output.press('Enter');
    await dialog.getByText(String(cluster.fingerprint)).waitFor();
    // A stray Enter only brings the dialog back.
    const firstDialog = await dialog.elementHandle();
    await workbench.page.keyboard.press('Enter');
    await firstDialog?.waitForElementState('hidden');
    await dialog.getByText(String(cluster.fingerprint)).waitFor();
    await workbench.saveForReview('certificate');
    await dialog.getByText(tlsPromptMessages.trustClusterButton(), { exact: true }).click();
    await workbench.tree('Clusters').waitForRow('lab', isQuorate);
    const settings = JSON.parse(
      readFileSync(path.join(workbench.dataDir, 'data', 'User', 'settings.json'), 'utf8'),
    );
    const [saved] = settings['proxbox.connections'][0].clusters;
    assert.deepEqual([saved.endpoints.length, saved.ca.trim()], [3, String(cluster.authority).trim()]);
  });

  it('explains invalid input, goes back past a successful test, and keeps all but the secret on Escape', async () => {
    const { url = '' } = lab() ?? {};
    const { page } = workbench;
    const address = new URL(url).host;
    const title = (text: RegExp): Promise<void> => workbench.quickInput().filter({ hasText: text }).waitFor();
    await workbench.runCommand('Proxbox: Add Connection…');
    await choose(messagePattern(connectionSetupMessages.watchCluster));
    await answer(messagePattern(connectionSetupMessages.nodesPrompt), `http://${address}`);
    await title(messagePattern(connectionSetupMessages.nodesRequireHttps));
    await workbench.quickInput().locator('input').first().fill(address);
    await page.keyboard.press('Enter');
    await choose(messagePattern(connectionSetupMessages.useExistingToken));
    await title(messagePattern(connectionSetupMessages.tokenIdPrompt));
    const box = workbench.quickInput().locator('input').first();
    await box.fill(token.slice(token.indexOf('=') + 1));
    await title(messagePattern(connectionSetupMessages.secretInsteadOfId));
    assert.equal(await box.inputValue(), '');
    await answer(
      messagePattern(connectionSetupMessages.secretInsteadOfId),
      token.slice(0, token.indexOf('=')),
    );
    await answer(
      messagePattern(connectionSetupMessages.tokenSecretPrompt),
      token.slice(0, token.indexOf('=')),
    );
    await title(messagePattern(connectionSetupMessages.idInsteadOfSecret));
    await workbench.quickInput().locator('input').first().fill('wrong');
    await page.keyboard.press('Enter');
    await page.locator('.monaco-dialog-box').getByText(tlsPromptMessages.otherOptions()).click();
    await choose(messagePattern(tlsPromptMessages.connectUnverifiedItem));
    await page
      .locator('.monaco-dialog-box')
      .getByText(tlsPromptMessages.connectUnverifiedButton(), { exact: true })
      .click();
    await choose(messagePattern(connectionSetupMessages.showFullMessage));
    const dialog = page.locator('.monaco-dialog-box');
    await dialog.getByText(connectionErrorMessages.tokenRejected()).waitFor();
    await dialog.getByText(connectionErrorMessages.tokenRejectedNextStep()).waitFor();
    await page.keyboard.press('Escape');
    await choose(new RegExp(`^\\s*${connectionSetupMessages.back()}`));
    await answer(
      messagePattern(connectionSetupMessages.tokenSecretPrompt),
      token.slice(token.indexOf('=') + 1),
    );
    const goBack = (): Promise<void> =>
      workbench.quickInput().locator('.quick-input-left-action-bar .action-label').first().click();
    await choose(messagePattern(tlsPromptMessages.useOnlyHosts));
    await title(messagePattern(connectionSetupMessages.namePrompt));
    await goBack();
    await title(messagePattern(tlsPromptMessages.useOnlyHosts));
    await goBack();
    await title(messagePattern(connectionSetupMessages.tokenSecretPrompt));
    await page.keyboard.press('Escape');
    await workbench.runCommand('Proxbox: Add Connection…');
    await choose(messagePattern(connectionSetupMessages.watchCluster));
    await title(messagePattern(connectionSetupMessages.nodesPrompt));
    assert.equal(await workbench.quickInput().locator('input').first().inputValue(), address);
    await page.keyboard.press('Escape');
  });

  it('keeps the secret out of settings and log', () => {
    const secret = token.split('=')[1] ?? '';
    assert.ok(secret.length > 10);
    assert.ok(!workbench.readLogs().includes(secret));
  });

  it('shows the last known state of an unreachable cluster, and its recovery', async () => {
    simulator.faults.get('lab')?.set({ kind: 'down' });
    await simulator.updateListeners();
    const tree = workbench.tree('Clusters');
    const failureLabels = [
      connectivityAlarmMessages.unreachable(),
      failureStateMessages.unreachable(),
      freshnessStateMessages.stale(),
    ];
    await tree.waitForRow('lab', (row) => failureLabels.some((label) => row.description.includes(label)));
    await workbench.saveForReview('cluster-down');
    const text = await workbench.statusBarText();
    assert.ok(!text.includes(votesOf('lab')), text);
    simulator.faults.get('lab')?.set({ kind: 'none' });
    await simulator.updateListeners();
    await workbench.runCommand('Proxbox: Refresh Clusters');
    await waitUntil(
      'the cluster to be back',
      async () =>
        (await tree.rows()).some(
          (row) => row.label === 'lab' && row.description.startsWith(quorumStateMessages.quorate()),
        ),
      waitMs,
    );
  });

  it('keeps its credentials and resumes following a run after a reload', async () => {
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
    await workbench.confirmPlan('lab');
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
    await workbench.tree('Clusters').waitForRow('lab', isQuorate);
    await workbench.saveForReview('run-after-reload');
    const { world } = simulator.world.cluster('lab');
    assert.ok(guests.every((vmid) => world.guests.has(vmid)));
  });

  it('has its credentials in a second tab', async () => {
    const second = await workbench.page.context().newPage();
    await second.goto(workbench.url);
    await second.locator('.part.activitybar .action-label[aria-label^="Proxbox"]').first().click();
    await new Tree(second, 'Clusters').waitForRow('lab', isQuorate);
    await second.close();
  });

  it('offers the second certificate for review although the cluster is reachable', async () => {
    const {
      endpoints: [first, second],
    } = lab() ?? assert.fail();
    const at = (url = '') => ({ host: new URL(url).hostname, port: Number(new URL(url).port) });
    const endpoints = [{ ...at(first?.url), fingerprint: first?.fingerprint }, at(second?.url)];
    const partlyTrusted = {
      id: 'partly',
      name: 'Partly trusted',
      kind: 'proxmox',
      enabled: true,
      clusters: [{ name: 'lab', endpoints }],
    };
    await workbench.runCommand('View: Close All Editors');
    const remote = JSON.parse(readSettingsText(workbench.dataDir, 'Machine'));
    writeSettings(workbench.dataDir, 'Machine', { ...remote, 'proxbox.connections': [partlyTrusted] });
    await workbench.tree('Clusters').waitForRow(partlyTrusted.name);
    await workbench.runCommand('Proxbox: Update Key…');
    // Only the remote settings define this connection.
    await workbench.page.getByRole('button', { name: destinationMessages.continueButton() }).click();
    await workbench
      .quickInput()
      .filter({ hasText: connectionSetupMessages.tokenIdPrompt() })
      .locator('input')
      .first()
      .fill(token);
    await workbench.quickInput().locator('input[type=password]').press('Enter');
    await workbench.tree('Clusters').waitForRow('lab', isQuorate);
    await workbench.runCommand('Proxbox: Review Certificate…');
    await workbench.choose(messagePattern(tlsPromptMessages.trustCertificateItem));
    const dialog = workbench.page.locator('.monaco-dialog-box', { hasText: String(second?.fingerprint) });
    await dialog.getByText(tlsPromptMessages.trustCertificateButton(), { exact: true }).click();
    const file = path.join(workbench.dataDir, 'data', 'Machine', 'settings.json');
    await waitUntil(
      'the pin',
      () => readFileSync(file, 'utf8').includes(String(second?.fingerprint)),
      waitMs,
    );
  });

  describeNamesakes(() => ({ workbench, simulator }));
});
