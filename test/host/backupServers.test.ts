import assert from 'node:assert/strict';
import * as vscode from 'vscode';
import type { TestApi } from '../../src/extension/extension.ts';
import { backupServersSecretId } from '../../src/extension/storage/connectionSecrets.ts';
import { backupServerSetupMessages as messages } from '../../src/ui/flows/backupServers/backupServerSetupMessages.ts';
import { useLocalBackupServer } from '../support/localBackupStorages.ts';
import { access, eventually, withStubbedPrompt } from './support/access.ts';
import { connectSimulator, type SimulatorConnection, showSimulator } from './support/simulatorConnection.ts';

describe('Add Backup Server on a direct connection', () => {
  let parts: TestApi;
  let simulated: SimulatorConnection;
  const stored = async () => (await parts.services.secrets.read(backupServersSecretId('solo'))).state;

  before(async () => {
    parts = await access();
    simulated = await connectSimulator('solo', { clusters: ['prod'], backupServers: true });
    useLocalBackupServer(simulated.simulator);
    await showSimulator(simulated);
  });
  after(async () => {
    await parts.services.registry.remove('solo');
    await simulated.simulator.close();
  });

  it('suggests the server that the cluster uses, and then lists it in the tree', async () => {
    const { url, server } = simulated.simulator.backupServers[0] ?? assert.fail();
    const answers = ['main', server.token];
    await withStubbedPrompt(
      'showQuickPick',
      (items) => (items as vscode.QuickPickItem[]).find(({ label }) => label === url),
      () =>
        withStubbedPrompt(
          'showInputBox',
          () => answers.shift(),
          () =>
            withStubbedPrompt(
              'showWarningMessage',
              (question, ...rest) => {
                assert.equal(question, messages.createToken({ url }));
                return rest.find((button) => JSON.stringify(button).includes(messages.enterToken()));
              },
              async () => vscode.commands.executeCommand('proxbox.backupServer.add'),
            ),
        ),
    );
    assert.equal(await stored(), 'found');
    await eventually(
      'the cluster to use the server',
      () => parts.services.model.cluster('cluster:solo.prod')?.backups?.servers,
    );
    const { view } = await parts.backupServers.load();
    const row = await eventually('the datastores to be listed', async () => {
      await vscode.commands.executeCommand('proxbox.backupServers.focus');
      return view.getChildren().find(({ children }) => children.length > 0);
    });
    assert.equal(row.label, 'main');
    assert.equal(row.children[0]?.children.length, 3);
  });

  it('forgets the servers when the connection is removed', async () => {
    await parts.services.registry.remove('solo');
    assert.equal(await stored(), 'absent');
  });
});
