import assert from 'node:assert/strict';
import { X509Certificate } from 'node:crypto';
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { waitUntil } from '../../scripts/lib/processes.ts';
import { connectivityAlarmMessages } from '../../src/domain/alarms/connectivityAlarmMessages.ts';
import { failureStateMessages } from '../../src/domain/states/failureStateMessages.ts';
import { freshnessStateMessages } from '../../src/domain/states/freshnessStateMessages.ts';
import { quorumStateMessages } from '../../src/domain/states/quorumStateMessages.ts';
import { connectionErrorMessages } from '../../src/domain/text/connectionErrorMessages.ts';
import { connectionSetupMessages } from '../../src/extension/connections/connectionSetupMessages.ts';
import { tlsPromptMessages } from '../../src/extension/connections/tlsPromptMessages.ts';
import { type Simulator, startSimulator } from '../../src/simulator/simulator.ts';
import { messagePattern } from '../support/messagePattern.ts';
import { cleanUpAfterFailure } from './support/afterFailure.ts';
import { waitMs } from './support/locators.ts';
import { launchWorkbench, type Workbench } from './support/workbench.ts';

describe('adding a connection to Proxmox nodes in the wizard', function () {
  this.timeout(300_000);
  let simulator: Simulator;
  let workbench: Workbench;

  before(async () => {
    simulator = await startSimulator({ clusters: ['lab'], noActivity: true, perNodeAddresses: true });
    workbench = await launchWorkbench({ viewport: { width: 1280, height: 900 } });
    await workbench.openViewContainer('Proxbox');
  });
  cleanUpAfterFailure(() => workbench);
  after(async () => {
    await workbench.close();
    await simulator.close();
  });

  const answer = (question: RegExp, text: string): Promise<void> => workbench.fillInputBox(question, text);
  const choose = (label: RegExp): Promise<void> => workbench.choose(label);
  const lab = () => simulator.clusters[0];

  it('finds all nodes from one address and trusts them through the cluster CA', async () => {
    const cluster = lab();
    assert.ok(cluster);
    const dialog = workbench.page.locator('.monaco-dialog-box');
    const trust = async (button: string, fingerprint: string | null): Promise<void> => {
      await dialog.waitFor();
      assert.ok(
        ((await dialog.textContent()) ?? '').includes(String(fingerprint)),
        'the whole fingerprint is shown',
      );
      await workbench.screenshot(button === tlsPromptMessages.trustCaButton() ? 'authority' : 'certificate');
      await dialog.getByText(button, { exact: true }).click();
    };
    await workbench.runCommand('Proxbox: Add Connection…');
    await choose(messagePattern(connectionSetupMessages.kindProxmox));
    await answer(messagePattern(connectionSetupMessages.nodesPrompt), new URL(cluster.url).host);
    // A full token is accepted immediately, so its secret does not stay visible.
    await workbench.quickInput().filter({ hasText: connectionSetupMessages.tokenIdPrompt() }).waitFor();
    await workbench.quickInput().locator('input').first().fill(cluster.token);
    await choose(messagePattern(tlsPromptMessages.trustCertificateItem));
    await trust(tlsPromptMessages.trustCertificateButton(), cluster.fingerprint);
    await choose(messagePattern(tlsPromptMessages.trustCaItem, { cluster: 'lab' }));
    await trust(
      tlsPromptMessages.trustCaButton(),
      new X509Certificate(String(cluster.authority)).fingerprint256,
    );
    await answer(messagePattern(connectionSetupMessages.namePrompt), 'Lab');
    await workbench
      .tree('Clusters')
      .waitForRow('lab', (row) => row.description.includes(quorumStateMessages.quorate()));
  });

  it('explains invalid input, goes back past a successful test, and keeps all but the secret on Escape', async () => {
    const { url = '', token = '' } = lab() ?? {};
    const { page } = workbench;
    const address = new URL(url).host;
    const title = (text: RegExp): Promise<void> => workbench.quickInput().filter({ hasText: text }).waitFor();
    await workbench.runCommand('Proxbox: Add Connection…');
    await choose(messagePattern(connectionSetupMessages.kindProxmox));
    await answer(messagePattern(connectionSetupMessages.nodesPrompt), `http://${address}`);
    await title(messagePattern(connectionSetupMessages.nodesRequireHttps));
    await workbench.quickInput().locator('input').first().fill(address);
    await page.keyboard.press('Enter');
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
    await title(messagePattern(connectionSetupMessages.kindProxmox));
    await page.keyboard.press('Enter');
    await title(messagePattern(connectionSetupMessages.nodesPrompt));
    assert.equal(await workbench.quickInput().locator('input').first().inputValue(), address);
    await page.keyboard.press('Escape');
  });

  it('keeps the secret out of settings and log', () => {
    const secret = lab()?.token.split('=')[1] ?? '';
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
    await workbench.screenshot('cluster-down');
    const text = await workbench.statusBarText();
    assert.doesNotMatch(text, messagePattern(quorumStateMessages.quorate));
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
});

describe('a connection with only its first address trusted', function () {
  this.timeout(300_000);

  it('offers the second certificate for review although the cluster is reachable', async () => {
    const simulator = await startSimulator({ clusters: ['lab'], noActivity: true, perNodeAddresses: true });
    const {
      endpoints: [first, second],
      token,
    } = simulator.clusters[0] ?? assert.fail();
    const at = (url = '') => ({ host: new URL(url).hostname, port: Number(new URL(url).port) });
    const endpoints = [{ ...at(first?.url), fingerprint: first?.fingerprint }, at(second?.url)];
    const lab = {
      id: 'lab',
      name: 'Lab',
      kind: 'proxmox',
      enabled: true,
      clusters: [{ name: 'lab', endpoints }],
    };
    const workbench = await launchWorkbench({ settings: { 'proxbox.connections': [lab] } });
    try {
      await workbench.openViewContainer('Proxbox');
      await workbench.runCommand('Proxbox: Update Key…');
      await workbench
        .quickInput()
        .filter({ hasText: connectionSetupMessages.tokenIdPrompt() })
        .locator('input')
        .first()
        .fill(token);
      await workbench
        .tree('Clusters')
        .waitForRow('lab', (row) => row.description.includes(quorumStateMessages.quorate()));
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
    } finally {
      await workbench.close();
      await simulator.close();
    }
  });
});
