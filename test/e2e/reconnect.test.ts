import assert from 'node:assert/strict';
import { waitUntil } from '../../scripts/lib/processes.ts';
import { guestRecoveryMessages } from '../../src/aggregator/changes/workflows/recovery/guestRecoveryMessages.ts';
import { reconnectMessages } from '../../src/contract/config/reconnectMessages.ts';
import { connectionSetupMessages } from '../../src/extension/connections/connectionSetupMessages.ts';
import { tlsPromptMessages } from '../../src/extension/connections/tlsPromptMessages.ts';
import { type Simulator, startSimulator } from '../../src/simulator/simulator.ts';
import { reinstall } from '../../src/simulator/world/disasters.ts';
import { guestTableMessages } from '../../src/ui/guestTable/guestTableMessages.ts';
import { overviewMessages } from '../../src/ui/overview/overviewMessages.ts';
import { recoveryViewMessages } from '../../src/ui/recovery/recoveryViewMessages.ts';
import { homeNodeSpec } from '../support/homeNode.ts';
import { messagePattern } from '../support/messagePattern.ts';
import { blockFor, pasteBlock } from '../support/pasteBlock.ts';
import { cleanUpAfterFailure } from './support/afterFailure.ts';
import { connectNodes } from './support/connectNodes.ts';
import { queryStore } from './support/extensionStorage.ts';
import { waitForText } from './support/pages.ts';
import { launchWorkbench, type Workbench } from './support/workbench.ts';

describe('a reinstalled host in the editor', function () {
  this.timeout(400_000);
  let simulator: Simulator;
  let workbench: Workbench;
  const startHost = (port: number) =>
    startSimulator({
      specs: [homeNodeSpec()],
      port,
      adminPort: 0,
      healthy: true,
      noActivity: true,
      unauthorizedDelayMs: 0,
    });

  before(async () => {
    simulator = await startHost(0);
    workbench = await launchWorkbench({ viewport: { width: 1440, height: 900 } });
    await workbench.openViewContainer('Proxbox');
  });
  cleanUpAfterFailure(() => workbench);
  after(async () => {
    await workbench.close();
    await simulator.close();
  });

  it('leads from its alarm to the recovery of the saved guests', async () => {
    await connectNodes(workbench, simulator, 'home', { row: 'edge-01' });
    const overview = await workbench.webviewFrame(overviewMessages.title());
    await overview.locator('tr[data-id$="/218"] [data-column=disk] .meter').waitFor();
    await overview.getByText(guestTableMessages.notLoadedCell()).first().waitFor({ state: 'detached' });
    // The page can be complete before the guests are saved.
    await waitUntil(
      'the guests to be saved',
      () => queryStore(workbench, 'select subject from backup_inventories').includes('cluster:edge-01'),
      150_000,
    );
    const { port } = new URL(simulator.clusters[0]?.url ?? '');
    const backups = simulator.world.cluster('home').world.volumes.listByStorage('', 'pbs');
    await simulator.close();
    simulator = await startHost(Number(port));
    const { world } = simulator.world.cluster('home');
    reinstall(world);
    for (const volume of [...world.volumes.all]) world.volumes.free(volume);
    for (const volume of backups) world.volumes.put(volume);
    const [host = assert.fail()] = simulator.clusters;

    await overview.getByText(reconnectMessages.button()).first().click({ timeout: 120_000 });
    const dialog = workbench.page.locator('.monaco-dialog-box');
    await dialog.getByText(String(host.fingerprint)).waitFor();
    await workbench.saveForReview('reconnect-certificate');
    await dialog.getByText(tlsPromptMessages.trustCertificateButton(), { exact: true }).click();
    await workbench.choose(new RegExp(`${reconnectMessages.full()}.*${connectionSetupMessages.withLogs()}`));
    await workbench.page.getByText(messagePattern(guestRecoveryMessages.addStorages)).first().waitFor();
    await workbench.saveForReview('reconnect-token');
    const output = workbench.quickInput().locator('input[type=password]');
    await output.fill(await pasteBlock(simulator, 'home', blockFor('full', true)));
    await output.press('Enter');

    const form = await workbench.webviewFrame(`${recoveryViewMessages.title()}: edge-01`);
    await form.locator('.form-submit[aria-disabled=false]').waitFor();
    await workbench.saveForReview('reconnect-recovery');
    await form.getByText(recoveryViewMessages.selectNone()).click();
    await waitForText(form, messagePattern(recoveryViewMessages.nothingLost));
    await form.getByRole('checkbox').first().click();
    await form.getByRole('button', { name: recoveryViewMessages.recoverButton({ count: 1 }) }).waitFor();
    await form.getByLabel(recoveryViewMessages.formerJobs()).click();
    await workbench.saveForReview('reconnect-options');
  });
});
