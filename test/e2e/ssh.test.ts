import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { findSshd } from '../../scripts/lib/sshd.mjs';
import { type Simulator, startSimulator } from '../../src/simulator/simulator.ts';
import { sshMessages } from '../../src/ui/ssh/sshMessages.ts';
import { messagePattern } from '../support/messagePattern.ts';
import { type SshServer, startSshServer } from '../support/plugin/sshServer.ts';
import { publicKey } from '../support/publicKey.ts';
import { cleanUpAfterFailure } from './support/afterFailure.ts';
import { connectNodes } from './support/connectNodes.ts';
import { waitForTerminalText } from './support/waitForTerminalText.ts';
import { launchWorkbench, type Workbench } from './support/workbench.ts';

describe('the SSH terminal, with a real OpenSSH server', function () {
  this.timeout(300_000);
  let folder: string;
  let server: SshServer;
  let simulator: Simulator;
  let workbench: Workbench;
  const file = (name: string): string => path.join(folder, name);

  before(async () => {
    folder = mkdtempSync(path.join(tmpdir(), 'proxbox-ssh-'));
    server = await startSshServer();
    writeFileSync(file('key'), server.privateKey, { mode: 0o600 });
    // Every host leads to loopback, so that no mistake can dial a simulated address.
    const config = [
      'HostName 127.0.0.1',
      `Port ${server.port}`,
      `IdentityFile ${file('key')}`,
      'IdentityAgent none',
      `UserKnownHostsFile ${file('known_hosts')}`,
    ];
    writeFileSync(file('config'), `${config.join('\n')}\n`);
    simulator = await startSimulator({ clusters: ['lab'], noActivity: true });
    // Without its loopback addresses, the cluster counts as real.
    for (const node of simulator.world.cluster('lab').world.nodes.values()) Object.assign(node, { ip: '' });
    workbench = await launchWorkbench({
      settings: {
        'remote.SSH.configFile': file('config'),
        'remote.SSH.path': path.join(findSshd() ?? '', 'usr/bin/ssh'),
      },
    });
    await workbench.openViewContainer('Proxbox');
    await connectNodes(workbench, simulator, 'lab');
  });
  cleanUpAfterFailure(() => workbench);
  after(async () => {
    await Promise.all([workbench?.close(), simulator?.close(), server?.stop()]);
    rmSync(folder, { recursive: true });
  });

  async function openTerminal(): Promise<void> {
    await workbench.runCommand('Proxbox: Open SSH Terminal');
    await workbench.quickInput().getByPlaceholder(sshMessages.selectSubject()).waitFor();
    await workbench.choose(/netbox/, 'netbox');
  }
  async function type(line: string): Promise<void> {
    await workbench.page.locator('.terminal-wrapper .xterm-helper-textarea').last().focus();
    await workbench.page.keyboard.type(`${line}\n`);
  }

  it("asks about a new host key, and logs in with the user's configuration", async () => {
    await openTerminal();
    await workbench.quickInput().getByText(sshMessages.enterOther()).waitFor();
    await workbench.saveForReview('ssh-destinations');
    await workbench.choose(messagePattern(sshMessages.enterOther));
    await workbench.fillInputBox(
      messagePattern(sshMessages.destinationPrompt),
      `${server.username}@127.0.0.1:${server.port}`,
    );
    await waitForTerminalText(workbench, /continue connecting/);
    await type('yes');
    await waitForTerminalText(workbench, /Permanently added/);
    await type('echo "logged in as $USER"');
    await waitForTerminalText(workbench, new RegExp(`logged in as ${server.username}`));
    await workbench.saveForReview('ssh-terminal');
    await type('exit');
  });

  it('refuses a changed host key at the remembered destination, and can show why', async () => {
    server.setOutputs({});
    writeFileSync(file('known_hosts'), `[127.0.0.1]:${server.port} ${publicKey}\n`);
    await workbench.setTheme('light');
    await openTerminal();
    await workbench.waitForNotification(messagePattern(sshMessages.failed));
    await workbench.saveForReview('ssh-failed');
    await workbench.page.getByRole('button', { name: sshMessages.diagnose() }).click();
    await workbench.page.locator('.view-line', { hasText: /IDENTIFICATION\sHAS\sCHANGED/ }).waitFor();
    await workbench.saveForReview('ssh-diagnosis');
    assert.deepEqual(server.commands(), []);
  });
});
