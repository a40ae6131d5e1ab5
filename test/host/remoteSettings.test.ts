import { strict as assert } from 'node:assert';
import { readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import * as vscode from 'vscode';
import { connectionSetupMessages } from '../../src/extension/connections/connectionSetupMessages.ts';
import { destinationMessages } from '../../src/extension/connections/destinationMessages.ts';
import type { TestApi } from '../../src/extension/extension.ts';
import { notificationSettingKey } from '../../src/extension/notifications/notificationSettingKey.ts';
import { notificationSettings } from '../../src/extension/notifications/notificationSettings.ts';
import { getProtection } from '../../src/extension/settings/protectionSetting.ts';
import { netboxCommandMessages } from '../../src/ui/flows/netbox/netboxCommandMessages.ts';
import { type CountingServer, startCountingServer } from '../support/countingServer.ts';
import { access, eventually, setConnections, withStubbedPrompt, withTypedInput } from './support/access.ts';
import { runCommand } from './support/scriptedCommands.ts';
import { connectSimulator, type SimulatorConnection, showSimulator } from './support/simulatorConnection.ts';

describe('remote settings that redirect a secret of an earlier version', () => {
  let parts: TestApi;
  let simulated: SimulatorConnection;
  let other: CountingServer;
  let file: string;
  let original: object;
  const configuration = () => vscode.workspace.getConfiguration('proxbox');
  const server = (address: object) => ({ id: 'server', name: 'server', kind: 'aggregator', ...address });
  const redirected = () => ({
    ...simulated.setting,
    clusters: [{ name: 'lab', endpoints: [{ ...other.address, verifySsl: false }] }],
  });

  async function setRemote(key: string, value: unknown): Promise<void> {
    writeFileSync(file, JSON.stringify({ ...original, [`proxbox.${key}`]: value }));
    const remote = (): unknown => Reflect.get(configuration().inspect(key) ?? {}, 'globalRemoteValue');
    await eventually('the remote settings', () => isDeepStrictEqual(remote(), value) || undefined, remote);
  }
  async function assertWithheld(id: string): Promise<void> {
    const state = () => parts.services.registry.active.get(id)?.connection.state;
    await eventually(
      'a result',
      () => state()?.kind === 'halted' || other.connections() > 0 || undefined,
      state,
    );
    assert.equal(other.connections(), 0);
    assert.partialDeepStrictEqual(state(), { error: { code: 'secretWithheld' } });
  }
  const waitForContact = () =>
    eventually('a request', () => other.connections() > 0 || undefined, undefined, 30_000);
  const approve = (id: string) =>
    runCommand('proxbox.connection.reviewSettings', id, { buttons: [destinationMessages.sendButton()] });

  before(async function () {
    // A local desktop window has no remote settings.
    if (vscode.env.remoteName === undefined) this.skip();
    parts = await access();
    file = path.join(parts.globalStorageUri.fsPath, '..', '..', '..', 'Machine', 'settings.json');
    original = JSON.parse(readFileSync(file, 'utf8'));
    simulated = await connectSimulator('bound');
  });
  beforeEach(async () => {
    other = await startCountingServer();
    await parts.services.secrets.delete('bound');
    await parts.services.secrets.store('bound', { kind: 'proxmox', tokens: simulated.tokens });
  });
  afterEach(async () => {
    await setRemote('connections', undefined);
    await setConnections(undefined);
    await other.close();
    await vscode.commands.executeCommand('notifications.clearAll');
  });
  after(() => simulated?.simulator.close());

  it('get no Proxmox token through any command, and the question shows both addresses', async () => {
    await setConnections([{ ...simulated.setting, enabled: false }]);
    await setRemote('connections', [redirected()]);
    await assertWithheld('bound');
    const boundUrl = simulated.simulator.clusters[0]?.url ?? assert.fail();
    const commands = ['test', 'edit', 'reviewCertificate', 'reviewSettings', 'updateKey'];
    for (const command of [...commands.map((name) => `connection.${name}`), 'cluster.record']) {
      const shown = (await runCommand(`proxbox.${command}`, 'connection:bound')).join('\n');
      for (const text of [
        new URL(boundUrl).origin,
        `:${other.address.port}`,
        destinationMessages.fromRemote(),
      ])
        assert.ok(shown.includes(text), `${command} shows ${text}: ${shown}`);
    }
    // Saving the entry again approves nothing.
    for (const isEnabled of [false, true])
      await withStubbedPrompt(
        'showQuickPick',
        (items) => (isEnabled ? items : []),
        async () => vscode.commands.executeCommand('proxbox.connection.select'),
      );
    await assertWithheld('bound');
  });

  it("can be removed without the user's own connection losing its token", async () => {
    await setConnections([simulated.setting]);
    await setRemote('connections', [redirected()]);
    await runCommand('proxbox.connection.remove', 'bound', {
      buttons: [connectionSetupMessages.removeButton()],
    });
    const { registry, credentials } = parts.services;
    const own = await eventually('the own connection', () =>
      registry.settings.find((setting) => !JSON.stringify(setting).includes(String(other.address.port))),
    );
    assert.equal((await credentials.read(own)).state, 'found');
    assert.equal(other.connections(), 0);
  });

  it("can be removed without the user's own NetBox losing its token", async () => {
    const target = vscode.ConfigurationTarget.Global;
    await parts.services.secrets.store('@netbox', { kind: 'netbox', token: 'planted-token' });
    await configuration().update('netbox', { host: '127.0.0.1', port: 1, useHttps: false }, target);
    try {
      await setRemote('netbox', { port: other.address.port });
      const buttons = [netboxCommandMessages.disconnectButton()];
      await runCommand('proxbox.netbox.disconnect', undefined, { buttons });
      assert.partialDeepStrictEqual(configuration().inspect('netbox')?.globalValue, { port: 1 });
      assert.notEqual(await parts.secretStorage.get('proxbox.connection.@netbox'), undefined);
    } finally {
      await parts.services.secrets.delete('@netbox');
      await setRemote('netbox', undefined);
      await configuration().update('netbox', undefined, target);
    }
  });

  it("make Update Key ask before it replaces another profile's token", async () => {
    const { registry, credentials } = parts.services;
    await setConnections([{ ...simulated.setting, enabled: false }]);
    const first = registry.find('bound') ?? assert.fail();
    const before = await credentials.read(first);
    await setConnections([redirected()]);
    const shown = await runCommand('proxbox.connection.updateKey', 'bound');
    assert.ok(shown.join().includes(destinationMessages.replaceDetail()), shown.join());
    assert.deepEqual(await credentials.read(first), before);
  });

  it("get an aggregator's key only after approval, if only they define its connection", async () => {
    await parts.services.secrets.store('server', { kind: 'aggregator', apiKey: 'planted-key' });
    await setRemote('connections', [server(other.address)]);
    await assertWithheld('server');
    await runCommand('proxbox.connection.signIn', 'server');
    await assertWithheld('server');
    await approve('server');
    await waitForContact();
    await parts.services.secrets.delete('server');
  });

  it("do not affect the user's own edit, which needs no approval", async () => {
    const { registry, credentials, secrets } = parts.services;
    await secrets.store('server', { kind: 'aggregator', apiKey: 'planted-key' });
    await setConnections([server({ host: '127.0.0.1', port: 1 })]);
    const before = registry.find('server') ?? assert.fail();
    const { createQuickPick } = vscode.window;
    // The test of the new address fails, and the user saves it anyway.
    vscode.window.createQuickPick = <Item extends vscode.QuickPickItem>() => {
      const pick = createQuickPick<Item>();
      pick.onDidChangeActive(([active]) => {
        const isSave = active?.label.includes(connectionSetupMessages.saveAnyway());
        if (active === undefined) return;
        void vscode.commands.executeCommand(
          isSave ? 'workbench.action.acceptSelectedQuickOpenItem' : 'workbench.action.quickOpenSelectNext',
        );
      });
      return pick;
    };
    try {
      await withTypedInput(`http://127.0.0.1:${other.address.port}`, async () =>
        vscode.commands.executeCommand('proxbox.connection.edit', 'server'),
      );
    } finally {
      vscode.window.createQuickPick = createQuickPick;
    }
    const after = registry.find('server') ?? assert.fail();
    assert.partialDeepStrictEqual(after, other.address);
    assert.equal((await credentials.read(after)).state, 'found');
    assert.equal((await credentials.read(before)).state, 'withheld');
    await secrets.delete('server');
  });

  /** Returns what is in effect with a value in the user's own settings, and another in the remote ones. */
  async function readWith<T>(key: string, own: unknown, remote: unknown, read: () => T): Promise<T> {
    const target = vscode.ConfigurationTarget.Global;
    const before: unknown = Reflect.get(configuration().inspect(key) ?? {}, 'globalLocalValue');
    await configuration().update(key, own, target);
    try {
      await setRemote(key, remote);
      return read();
    } finally {
      await setRemote(key, undefined);
      await configuration().update(key, before, target);
    }
  }

  it('can raise a protection level, but not lower it', async () => {
    const level = (own: string, remote: string) =>
      readWith('protection', { 'bound.lab': own }, { 'bound.lab': remote }, () =>
        getProtection('cluster:bound.lab'),
      );
    assert.equal(await level('open', 'protected'), 'protected');
    assert.equal(await level('protected', 'open'), 'protected');
  });

  it('can turn a notification on, but not mute it', async () => {
    const isEnabled = (own: boolean, remote: boolean) =>
      readWith(notificationSettingKey('quorum'), own, remote, () => notificationSettings.isEnabled('quorum'));
    assert.equal(await isEnabled(false, true), true);
    assert.equal(await isEnabled(true, false), true);
  });

  it("get NetBox's token only after approval, while the cluster stays connected", async () => {
    const target = vscode.ConfigurationTarget.Global;
    await parts.services.secrets.store('@netbox', { kind: 'netbox', token: 'planted-token' });
    await configuration().update('netbox', { host: '127.0.0.1', port: 1, useHttps: false }, target);
    try {
      await setRemote('netbox', { port: other.address.port });
      await showSimulator(simulated);
      const { registry, openOptions } = parts.services;
      const setting = registry.find('bound');
      assert.ok(setting?.kind === 'proxmox');
      assert.equal(await openOptions.netboxConfigFor(setting), null);
      assert.equal(other.connections(), 0);
      await approve('@netbox');
      const { poller } = await parts.netbox.load();
      await eventually('NetBox to be configured', () => poller.snapshot('bound'));
      assert.partialDeepStrictEqual(await openOptions.netboxConfigFor(setting), { token: 'planted-token' });
    } finally {
      await parts.services.secrets.delete('@netbox');
      await setRemote('netbox', undefined);
      await configuration().update('netbox', undefined, target);
    }
  });
});
