import { strict as assert } from 'node:assert';
import * as vscode from 'vscode';
import type { TestAccess } from '../../src/extension/extension.ts';
import type { NetBoxViews } from '../../src/extension/inventory/netboxViews.ts';
import { type NetBoxUnderTest, startStandIn } from '../support/netbox/netboxUnderTest.ts';
import {
  access,
  answering,
  closePages,
  eventually,
  openTabs,
  setConnections,
  typing,
} from './support/access.ts';
import { connectSimulator, type Simulated, showSimulator } from './support/simulated.ts';

const vms = '/virtualization/virtual-machines/';
const guest = 'guest:kept.lab/101';

describe('NetBox in a real extension host', () => {
  let parts: TestAccess;
  let simulated: Simulated;
  let netbox: NetBoxUnderTest;
  let views: NetBoxViews;

  const picture = () => views.desk.picture('kept');
  const writes = (): number =>
    netbox.standIn?.requests.filter(({ method }) => method !== 'GET').length ?? Number.NaN;

  before(async () => {
    parts = await access();
    netbox = await startStandIn();
    simulated = await connectSimulator('kept');
    const former = {
      host: 'former.example.net',
      fingerprint: 'AA:'.repeat(31).concat('AA'),
      sites: { other: 'berlin' },
    };
    await vscode.workspace
      .getConfiguration('proxbox')
      .update('netbox', former, vscode.ConfigurationTarget.Global);
    // The same text is typed into every box, so the token is put right afterwards.
    await typing(netbox.url, async () => vscode.commands.executeCommand('proxbox.netbox.connect'));
    await parts.services.secrets.store('@netbox', { kind: 'netbox', token: netbox.token });
    const { hostname, port } = new URL(netbox.url);
    assert.deepEqual(vscode.workspace.getConfiguration('proxbox').inspect('netbox')?.globalValue, {
      host: hostname,
      port: Number(port),
      path: '',
      useHttps: false,
      verifySsl: true,
      sites: { other: 'berlin' },
    });
    await showSimulator(simulated);
    views = await parts.netbox.load();
  });
  after(async () => {
    await vscode.workspace
      .getConfiguration('proxbox')
      .update('netbox', undefined, vscode.ConfigurationTarget.Global);
    await parts.services.secrets.forget('@netbox');
    await setConnections(undefined);
    await simulated.simulator.close();
    await netbox.stop();
  });

  it('is compared when its view is opened, and what differs is named without writing', async () => {
    await eventually(
      'the server to tell of its NetBox',
      () => picture(),
      () => views.desk.pictures,
    );
    await vscode.commands.executeCommand('proxbox.netbox.focus');
    const difference = await eventually(
      'a comparison',
      () => picture()?.difference ?? undefined,
      () => picture(),
    );
    assert.ok(difference.changes.some(({ subject }) => subject === 'vm:lab/101'));
    const [server] = views.view.getChildren();
    const [lab] = server?.children ?? [];
    assert.match(lab?.description ?? '', /^\d+ differ$/);
    assert.ok(
      lab?.children.some(({ label, description }) => /^101 /.test(label) && description === 'not in NetBox'),
    );
    await vscode.commands.executeCommand('proxbox.netbox.open', server);
    await eventually('the page of the difference', () =>
      openTabs().some(({ label }) => label === 'NetBox') ? true : undefined,
    );
    await closePages();
    assert.equal(writes(), 0);
  });

  it('gets the selected guest alone, after a question that names it', async () => {
    const row = `netbox/kept/vm:lab/101`;
    const asked: unknown[] = [];
    await answering(
      'showWarningMessage',
      (...args) => {
        asked.push(...args);
        return undefined;
      },
      () => vscode.commands.executeCommand('proxbox.netbox.update', { id: row }) as Promise<unknown>,
    );
    assert.match(JSON.stringify(asked), /Write 1 object to NetBox .*101 web-1/);
    assert.equal(writes(), 0);
    await answering(
      'showWarningMessage',
      () => 'Update NetBox',
      () => vscode.commands.executeCommand('proxbox.netbox.update', { id: row }) as Promise<unknown>,
    );
    const object = await eventually(
      'the guest to be known in NetBox',
      () => parts.services.model.netbox(guest)?.object ?? undefined,
      () => picture()?.state,
    );
    assert.equal(object.site, 'Proxmox Default Site - lab');
    assert.deepEqual(
      (await netbox.all(vms)).map(({ name }) => name),
      ['web-1'],
    );
    assert.match(parts.services.tree.tooltip(guest).markdown, /Site: Proxmox Default Site/);
  });

  /** Compares anew, runs a command, agrees to its question, and waits for the update. Resolves with the question. */
  const agreeTo = async (command: string, button: string): Promise<string> => {
    const target = { connectionId: 'kept', subjects: [] };
    const isAtRest = () => (picture()?.difference == null || picture()?.isComparing ? undefined : true);
    await eventually('the comparison after the last update', isAtRest, picture);
    await vscode.commands.executeCommand('proxbox.netbox.compare', target);
    const before = picture()?.state.lastUpdate?.run;
    let question = '';
    await answering(
      'showWarningMessage',
      (...args) => {
        question = JSON.stringify(args);
        return button;
      },
      () => vscode.commands.executeCommand(command, target) as Promise<unknown>,
    );
    const hasEnded = () => (picture()?.state.lastUpdate?.run === before ? undefined : true);
    await eventually('the update', hasEnded, () => [question, picture()?.state]);
    return question;
  };

  it('adopts a machine that people entered, after a question that names it', async () => {
    const cluster = (await netbox.named('/virtualization/clusters/', 'lab')).id;
    const id = await netbox.put(vms, { name: 'scratch', cluster, description: 'ours' });
    assert.match(await agreeTo('proxbox.netbox.adopt', 'It Is the Same'), /Is scratch in NetBox the one/);
    const machine = await netbox.named(vms, 'scratch');
    assert.deepEqual([machine.id, machine.description], [id, 'ours']);
    assert.equal(parts.services.model.netbox('guest:kept.lab/150')?.object?.netboxId, id);
  });

  it('marks the machine of a guest that is gone, and deletes it after a second question', async () => {
    simulated.simulator.world.clusters.get('lab')?.world.guests.delete(150);
    const marking = await agreeTo('proxbox.netbox.sweep', 'Mark as Decommissioning');
    assert.match(marking, /Mark 1 virtual machine .*150 scratch/);
    assert.match(JSON.stringify((await netbox.named(vms, 'scratch')).status), /decommissioning/);
    assert.match(await agreeTo('proxbox.netbox.sweep', 'Delete from NetBox'), /Delete 1 virtual machine/);
    assert.deepEqual(
      (await netbox.all(vms)).map(({ name }) => name),
      ['web-1'],
    );
  });
});
