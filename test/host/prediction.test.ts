import { strict as assert } from 'node:assert';
import * as vscode from 'vscode';
import { guestPageMessages } from '../../src/ui/guest/guestPageMessages.ts';
import { nodePageMessages } from '../../src/ui/node/nodePageMessages.ts';
import { predictionPageMessages } from '../../src/ui/prediction/predictionPageMessages.ts';
import { access, closePages, eventually, openTabs, setConnections } from './support/access.ts';
import { connectSimulator, type SimulatorConnection, showSimulator } from './support/simulatorConnection.ts';

describe('predictions in a real extension host', () => {
  let simulated: SimulatorConnection;
  const tabs = (): string[] => openTabs().map(({ label }) => label);
  const waitForTab = (label: string): Promise<true> =>
    eventually(`the tab "${label}"`, () => (tabs().includes(label) ? true : undefined), tabs);

  before(async () => {
    simulated = await connectSimulator('foresight');
    await showSimulator(simulated);
  });
  afterEach(() => closePages());
  after(async () => {
    await setConnections(undefined);
    await simulated.simulator.close();
  });

  it('open the maintenance check from a node row', async () => {
    await vscode.commands.executeCommand('proxbox.node.maintenanceReadiness', 'node:foresight.lab/pve3');
    await waitForTab(
      `${predictionPageMessages.maintenanceTitle()}: ${predictionPageMessages.maintenanceSubtitle({ node: 'pve3', cluster: 'lab' })}`,
    );
  });

  it('are summarized on the node page, which opens once per node', async () => {
    await vscode.commands.executeCommand('proxbox.openNode', 'node:foresight.lab/pve3');
    const tab = nodePageMessages.tab({ node: 'pve3', cluster: 'lab' });
    await waitForTab(tab);
    await vscode.commands.executeCommand('proxbox.openNode', 'node:foresight.lab/pve3', 'disks');
    assert.equal(tabs().filter((label) => label === tab).length, 1);
  });

  it('explain a placement on the guest page, and reuse the page if it is open', async () => {
    const { services } = await access();
    const resource = services.model.resource('ha:foresight.lab/vm:104');
    assert.ok(resource);
    await vscode.commands.executeCommand('proxbox.guest.explainPlacement', 'ha:foresight.lab/vm:104');
    const tab = guestPageMessages.tab({ guest: `${resource.name} (VM 104)`, cluster: 'lab' });
    await waitForTab(tab);
    await vscode.commands.executeCommand('proxbox.guest.explainPlacement', 'guest:foresight.lab/104');
    assert.equal(tabs().filter((label) => label === tab).length, 1);
  });
});
