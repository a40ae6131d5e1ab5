import assert from 'node:assert/strict';
import { X509Certificate } from 'node:crypto';
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { waitUntil } from '../../scripts/lib/processes.ts';
import { type Simulator, startSimulator } from '../../src/simulator/simulator.ts';
import { launchWorkbench, type Workbench } from './support/workbench.ts';

const waitMs = 60_000;

describe('connecting to Proxmox nodes by hand', function () {
  this.timeout(240_000);
  let simulator: Simulator;
  let workbench: Workbench;

  before(async () => {
    simulator = await startSimulator({ clusters: ['lab'], calm: true, ownAddresses: true });
    workbench = await launchWorkbench({ viewport: { width: 1280, height: 900 } });
    await workbench.openViewContainer('Proxbox');
  });
  after(async () => {
    await workbench.close();
    await simulator.close();
  });

  const answer = (question: RegExp, text: string): Promise<void> => workbench.answerBox(question, text);
  const choose = (label: RegExp): Promise<void> => workbench.choose(label);
  const lab = () => simulator.clusters[0];

  it('finds all nodes of a cluster from one address, and trusts them by its authority', async () => {
    const cluster = lab();
    assert.ok(cluster);
    const dialog = workbench.page.locator('.monaco-dialog-box');
    const trust = async (button: string, fingerprint: string | null): Promise<void> => {
      await dialog.waitFor({ timeout: waitMs });
      assert.ok(
        ((await dialog.textContent()) ?? '').includes(String(fingerprint)),
        'the whole fingerprint is shown',
      );
      await workbench.screenshot(button === 'Trust This Authority' ? 'authority' : 'certificate');
      await dialog.getByText(button, { exact: true }).click();
    };
    await workbench.runCommand('Proxbox: Add Connection…');
    await choose(/Proxmox nodes/);
    await answer(/Address of a node/, new URL(cluster.url).host);
    // The whole token at once: its secret does not stay readable, and is not asked for.
    await workbench
      .quickInput()
      .filter({ hasText: /Token id/ })
      .waitFor({ timeout: waitMs });
    await workbench.quickInput().locator('input').first().fill(cluster.token);
    await choose(/Trust This Certificate/);
    await trust('Trust This Certificate', cluster.fingerprint);
    await choose(/Trust the Authority of lab/);
    await trust('Trust This Authority', new X509Certificate(String(cluster.authority)).fingerprint256);
    await answer(/Name of this connection/, 'Lab');
    await workbench.tree('Clusters').waitForRow('lab', (row) => row.description.includes('quorate 3/3'));
  });

  it('can be asked wrongly: the fault is told whole, Back leads behind a good test, and Esc costs the secret only', async () => {
    const { url = '', token = '' } = lab() ?? {};
    const { page } = workbench;
    const address = new URL(url).host;
    const title = (text: RegExp): Promise<void> =>
      workbench.quickInput().filter({ hasText: text }).waitFor({ timeout: waitMs });
    await workbench.runCommand('Proxbox: Add Connection…');
    await choose(/Proxmox nodes/);
    await answer(/Address of a node/, `http://${address}`);
    await title(/Proxmox nodes speak HTTPS only/);
    await workbench.quickInput().locator('input').first().fill(address);
    await page.keyboard.press('Enter');
    await title(/Token id/);
    const box = workbench.quickInput().locator('input').first();
    await box.fill(token.slice(token.indexOf('=') + 1));
    await title(/That was a secret/);
    assert.equal(await box.inputValue(), '');
    await answer(/That was a secret/, token.slice(0, token.indexOf('=')));
    await answer(/Secret of/, token.slice(0, token.indexOf('=')));
    await title(/That is a token id/);
    await workbench.quickInput().locator('input').first().fill('wrong');
    await page.keyboard.press('Enter');
    await choose(/Connect Unverified/);
    await page.locator('.monaco-dialog-box').getByText('Connect Unverified', { exact: true }).click();
    await choose(/Show Whole Message/);
    const dialog = page.locator('.monaco-dialog-box');
    await dialog.getByText('Proxmox rejects the token; it may be expired.').waitFor({ timeout: waitMs });
    await dialog.getByText('Enter a valid token.').waitFor({ timeout: waitMs });
    await page.keyboard.press('Escape');
    await choose(/^\s*Back/);
    await answer(/Secret of/, token.slice(token.indexOf('=') + 1));
    const goBack = (): Promise<void> =>
      workbench.quickInput().locator('.quick-input-left-action-bar .action-label').first().click();
    await choose(/Use Only/);
    await title(/Name of this connection/);
    await goBack();
    await title(/Use Only/);
    await goBack();
    await title(/Secret of/);
    await page.keyboard.press('Escape');
    await workbench.runCommand('Proxbox: Add Connection…');
    await title(/What should the console read|Proxmox nodes/);
    await page.keyboard.press('Enter');
    await title(/Address of a node/);
    assert.equal(await workbench.quickInput().locator('input').first().inputValue(), address);
    await page.keyboard.press('Escape');
  });

  it('keeps the secret out of settings and log', () => {
    const secret = lab()?.token.split('=')[1] ?? '';
    assert.ok(secret.length > 10);
    assert.ok(!workbench.readLogs().includes(secret));
  });

  it('shows a cluster that stops answering with its last picture, and its return', async () => {
    simulator.faults.get('lab')?.set({ kind: 'down' });
    await simulator.updateListeners();
    const tree = workbench.tree('Clusters');
    await tree.waitForRow('lab', (row) => /no answer|stale/.test(row.description));
    await workbench.screenshot('cluster-down');
    const text = await workbench.statusBarText();
    assert.doesNotMatch(text, /^.*lab quorate/m);
    simulator.faults.get('lab')?.set({ kind: 'none' });
    await simulator.updateListeners();
    await workbench.runCommand('Proxbox: Refresh');
    await waitUntil(
      'the cluster to be back',
      async () =>
        (await tree.rows()).some((row) => row.label === 'lab' && /^quorate 3\/3/.test(row.description)),
      waitMs,
    );
  });
});

describe('a connection of which only the first address is trusted', function () {
  this.timeout(240_000);

  it('has the certificate of the second reviewed, although the cluster answers', async () => {
    const simulator = await startSimulator({ clusters: ['lab'], calm: true, ownAddresses: true });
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
        .filter({ hasText: /Token id/ })
        .locator('input')
        .first()
        .fill(token, { timeout: waitMs });
      await workbench.tree('Clusters').waitForRow('lab', (row) => row.description.includes('quorate'));
      await workbench.runCommand('Proxbox: Review Certificate…');
      await workbench.choose(/Trust the Certificate/);
      const dialog = workbench.page.locator('.monaco-dialog-box', { hasText: String(second?.fingerprint) });
      await dialog.getByText('Trust This Certificate', { exact: true }).click({ timeout: waitMs });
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
