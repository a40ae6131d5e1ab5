import { strict as assert } from 'node:assert';
import * as vscode from 'vscode';
import { access, extensionId, setConnections } from './support/access.ts';

describe('the extension in a real extension host', () => {
  it('is present and activates', async () => {
    await access();
    assert.equal(vscode.extensions.getExtension(extensionId)?.isActive, true);
  });

  it('registers exactly the commands in package.json', async () => {
    await access();
    const manifest = vscode.extensions.getExtension(extensionId)?.packageJSON as
      | { contributes: { commands: { command: string }[] } }
      | undefined;
    const contributed = manifest?.contributes.commands.map(({ command }) => command).sort();
    // VS Code adds a few commands for each view, such as proxbox.clusters.focus.
    const ofViews =
      /^proxbox\.((clusters|backupServers|deletions|activity)\.|netbox\.(focus|resetViewLocation)$)/;
    const registered = (await vscode.commands.getCommands(true))
      .filter((command) => command.startsWith('proxbox.') && !ofViews.test(command))
      .sort();
    assert.deepEqual(registered, contributed);
    const { commands: handlers } = await (await access()).host.load();
    assert.deepEqual([...handlers.keys()].sort(), contributed);
  });

  it('hides the status bar item while there is no connection', async () => {
    const { quorumItem, services } = await access();
    await setConnections(undefined);
    assert.deepEqual(services.registry.settings, []);
    assert.equal(quorumItem.visibleItem, null);
  });

  it('runs commands without errors while there is no connection', async () => {
    for (const command of ['proxbox.view.refresh', 'proxbox.view.clearFilter', 'proxbox.row.revealInTree'])
      await vscode.commands.executeCommand(command);
    await vscode.commands.executeCommand('proxbox.row.revealInTree', 'node:nowhere.none/pve1');
    await vscode.commands.executeCommand('proxbox.row.copyId', { id: 'guest:nowhere.none/1' });
  });
});
