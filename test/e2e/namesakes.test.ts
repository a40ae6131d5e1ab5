import assert from 'node:assert/strict';
import { writesPhrase } from '../../src/contract/intent/settings.ts';
import { type Simulator, startSimulator } from '../../src/simulator/simulator.ts';
import { connectNodes } from './support/connectNodes.ts';
import { launchWorkbench, type Workbench } from './support/workbench.ts';

const waitMs = 90_000;

describe('the demo beside a real cluster of the same name', function () {
  this.timeout(300_000);
  let simulator: Simulator;
  let workbench: Workbench;

  before(async () => {
    simulator = await startSimulator({ clusters: ['lab'], calm: true, ownAddresses: true });
    workbench = await launchWorkbench({
      settings: { 'proxbox.connections': [{ id: 'demo', name: 'Demo', kind: 'demo', enabled: true }] },
    });
    await workbench.openViewContainer('Proxbox');
    await connectNodes(workbench, simulator, 'lab', { row: 'lab (demo)' });
    await workbench.tree('Clusters').waitForRow('lab', ({ description }) => description.includes('quorate'));
  });
  after(async () => {
    await workbench.close();
    await simulator.close();
  });

  it('gets the document that was begun for it, and is named in plan, question and run', async () => {
    await workbench.runCommand('Proxbox: Turn On Writes…');
    await workbench.choose(/lab \(demo\)/);
    await workbench.answerBox(/Turn On Writes on Demo/, writesPhrase);
    await workbench.notice(/writes to lab \(demo\) are on/);
    await planNew(/lab \(demo\)/, 'lab (demo)');
    await workbench.runCommand('Proxbox: Apply…');
    const dialog = workbench.page.locator('.monaco-dialog-box', { hasText: 'Apply 1 change to lab (demo)?' });
    await dialog.getByText('Apply 1 Change', { exact: true }).click({ timeout: waitMs });
    const run = await workbench.webviewFrame('Run: new.proxbox-intent.yaml → lab (demo)');
    await run
      .getByText(/Applied: 1 of 1/)
      .first()
      .waitFor({ timeout: waitMs });
    assert.ok(!simulator.world.cluster('lab').world.guests.has(100));
  });

  it('leaves neither its run nor its cluster to the next new document', async () => {
    await workbench.runCommand('View: Close All Editors');
    await workbench.page.getByRole('button', { name: "Don't Save" }).click({ timeout: waitMs });
    await planNew(/lab\s*quorate/, 'lab');
  });

  async function planNew(row: RegExp, cluster: string): Promise<void> {
    await workbench.runCommand('Proxbox: New Intent Document');
    await workbench.choose(row);
    const lenses = workbench.page.locator('.codelens-decoration', { hasText: 'not planned' });
    await lenses.waitFor({ timeout: waitMs });
    await workbench.runCommand('Proxbox: Plan');
    await workbench.webviewFrame(`Plan: new.proxbox-intent.yaml → ${cluster}`);
    await workbench.page
      .locator('.codelens-decoration', { hasText: '1 create' })
      .waitFor({ timeout: waitMs });
  }
});
