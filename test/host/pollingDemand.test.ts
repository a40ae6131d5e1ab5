import { strict as assert } from 'node:assert';
import * as vscode from 'vscode';
import type { TestApi } from '../../src/extension/extension.ts';
import { access, eventually, setConnections } from './support/access.ts';
import { connectSimulator, type SimulatorConnection } from './support/simulatorConnection.ts';

describe('polling', () => {
  let simulated: SimulatorConnection;
  const setStatusBar = (enabled: boolean | undefined): Thenable<void> =>
    vscode.workspace
      .getConfiguration('proxbox')
      .update('statusBar.enabled', enabled, vscode.ConfigurationTarget.Global);
  let parts: TestApi;
  const stateKind = (): string | undefined =>
    parts.services.registry.active.get('quiet')?.connection.state.kind;
  const requests = (): number => simulated.simulator.requests.get('lab')?.counts.total ?? -1;

  before(async () => {
    parts = await access();
    simulated = await connectSimulator('quiet');
    await vscode.commands.executeCommand('workbench.view.explorer');
    await setStatusBar(false);
  });
  after(async () => {
    await setStatusBar(undefined);
    await setConnections(undefined);
    await simulated.simulator.close();
  });

  it('does not start until a visible view needs data', async () => {
    const { treeView, quorumItem } = parts;
    await setConnections([simulated.setting]);
    assert.equal(treeView.view.visible, false);
    assert.equal(quorumItem.visibleItem, null);
    assert.equal(stateKind(), 'idle');
    assert.equal(requests(), 0);
  });

  it('starts when the tree is shown', async () => {
    await vscode.commands.executeCommand('proxbox.clusters.focus');
    const { services } = parts;
    await eventually('a request', () => (requests() > 0 ? true : undefined));
    await eventually('the cluster to be shown', () => services.model.clusters()[0]);
  });

  it('pauses when the tree is hidden, and resumes for the status bar item', async () => {
    const { quorumItem } = parts;
    await vscode.commands.executeCommand('workbench.view.explorer');
    const waitFor = (expected: string): Promise<true> =>
      eventually(
        `the connection to be ${expected}`,
        () => (stateKind() === expected ? true : undefined),
        stateKind,
      );
    await waitFor('idle');
    await setStatusBar(true);
    await waitFor('live');
    assert.ok(quorumItem.visibleItem);
  });

  it('does not replace the command of the status bar item, which would drop clicks', async () => {
    const { quorumItem } = parts;
    const { command, tooltip } = quorumItem.visibleItem ?? {};
    assert.ok(command);
    await vscode.commands.executeCommand('proxbox.view.refresh');
    await eventually('the item to be rendered again', () =>
      quorumItem.visibleItem?.tooltip === tooltip ? undefined : true,
    );
    assert.equal(quorumItem.visibleItem?.command, command);
  });
});
