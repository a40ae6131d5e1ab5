import { strict as assert } from 'node:assert';
import * as vscode from 'vscode';
import type { TestApi } from '../../src/extension/extension.ts';
import type { NetBoxViews } from '../../src/extension/netbox/netboxViews.ts';
import { netboxCommandMessages } from '../../src/ui/flows/netbox/netboxCommandMessages.ts';
import { netboxFactMessages, netboxViewMessages } from '../../src/ui/netbox/netboxViewMessages.ts';
import { inOrder } from '../support/expectedTexts.ts';
import { messagePattern } from '../support/messagePattern.ts';
import { type NetBoxUnderTest, startStandIn } from '../support/netbox/netboxUnderTest.ts';
import {
  access,
  closePages,
  eventually,
  openTabs,
  setConnections,
  withStubbedPrompt,
  withTypedInput,
} from './support/access.ts';
import { connectSimulator, type SimulatorConnection, showSimulator } from './support/simulatorConnection.ts';

const vms = '/virtualization/virtual-machines/';
const guest = 'guest:kept.lab/101';

describe('NetBox in a real extension host', () => {
  let parts: TestApi;
  let simulated: SimulatorConnection;
  let netbox: NetBoxUnderTest;
  let views: NetBoxViews;

  const snapshot = () => views.poller.snapshot('kept');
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
    // The same text is typed into every input box, so store the real token afterward.
    await withTypedInput(netbox.url, async () => vscode.commands.executeCommand('proxbox.netbox.connect'));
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
    await parts.services.secrets.delete('@netbox');
    await setConnections(undefined);
    await simulated.simulator.close();
    await netbox.stop();
  });

  it('is compared when its view opens, and lists the differences without writing', async () => {
    await eventually(
      'the server to report its NetBox',
      () => snapshot(),
      () => views.poller.snapshots,
    );
    await vscode.commands.executeCommand('proxbox.netbox.focus');
    const difference = await eventually(
      'a comparison',
      () => snapshot()?.driftReport ?? undefined,
      () => snapshot(),
    );
    assert.ok(difference.changes.some(({ subject }) => subject === 'vm:lab/101'));
    const [server] = views.view.getChildren();
    const [lab] = server?.children ?? [];
    assert.match(lab?.description ?? '', messagePattern(netboxViewMessages.differences, { count: /^\d+/ }));
    assert.ok(
      lab?.children.some(
        ({ label, description }) =>
          label.endsWith('(VM 101)') && description === netboxViewMessages.missingInNetBox(),
      ),
    );
    await vscode.commands.executeCommand('proxbox.netbox.open', server);
    await eventually('the differences page', () =>
      openTabs().some(({ label }) => label === 'NetBox') ? true : undefined,
    );
    await closePages();
    assert.equal(writes(), 0);
  });

  it('receives only the selected guest, after a confirmation that names it', async () => {
    const row = `netbox/kept/vm:lab/101`;
    const promptArgs: unknown[] = [];
    await withStubbedPrompt(
      'showWarningMessage',
      (...args) => {
        promptArgs.push(...args);
        return undefined;
      },
      () => vscode.commands.executeCommand('proxbox.netbox.update', { id: row }) as Promise<unknown>,
    );
    assert.match(
      JSON.stringify(promptArgs),
      inOrder(messagePattern(netboxCommandMessages.updateQuestion, { count: 1 }), 'web-1 (VM 101)'),
    );
    assert.equal(writes(), 0);
    await withStubbedPrompt(
      'showWarningMessage',
      () => netboxCommandMessages.updateButton(),
      () => vscode.commands.executeCommand('proxbox.netbox.update', { id: row }) as Promise<unknown>,
    );
    const object = await eventually(
      'the guest to be known in NetBox',
      () => parts.services.model.netbox(guest)?.object ?? undefined,
      () => snapshot()?.state,
    );
    assert.equal(object.site, 'Proxmox Default Site - lab');
    assert.deepEqual(
      (await netbox.all(vms)).map(({ name }) => name),
      ['web-1'],
    );
    assert.match(
      (await parts.services.tree.tooltip(guest)).markdown,
      inOrder(`${netboxFactMessages.site()}: Proxmox Default Site`),
    );
  });

  /** Compares again, runs a command, confirms its dialog and waits for the update. Resolves to the dialog's text. */
  const runAndConfirm = async (command: string, button: string): Promise<string> => {
    const target = { connectionId: 'kept', subjects: [] };
    const isIdle = () => (snapshot()?.driftReport == null || snapshot()?.isComparing ? undefined : true);
    await eventually('the comparison after the last update', isIdle, snapshot);
    await vscode.commands.executeCommand('proxbox.netbox.compare', target);
    const before = snapshot()?.state.lastUpdate?.run;
    let question = '';
    await withStubbedPrompt(
      'showWarningMessage',
      (...args) => {
        question = JSON.stringify(args);
        return button;
      },
      () => vscode.commands.executeCommand(command, target) as Promise<unknown>,
    );
    const hasEnded = () => (snapshot()?.state.lastUpdate?.run === before ? undefined : true);
    await eventually('the update', hasEnded, () => [question, snapshot()?.state]);
    return question;
  };

  it('adopts a manually created VM after a confirmation that names it', async () => {
    const cluster = (await netbox.getByName('/virtualization/clusters/', 'lab')).id;
    const id = await netbox.put(vms, { name: 'scratch', cluster, description: 'ours' });
    assert.match(
      await runAndConfirm('proxbox.netbox.adopt', netboxCommandMessages.adoptButton({ count: 1 })),
      messagePattern(netboxCommandMessages.adoptOneQuestion, { object: 'scratch' }),
    );
    const machine = await netbox.getByName(vms, 'scratch');
    assert.deepEqual([machine.id, machine.description], [id, 'ours']);
    assert.equal(parts.services.model.netbox('guest:kept.lab/150')?.object?.netboxId, id);
  });

  it('marks the VM of a deleted guest, and deletes it after a second confirmation', async () => {
    simulated.simulator.world.clusters.get('lab')?.world.guests.delete(150);
    const marking = await runAndConfirm('proxbox.netbox.sweep', netboxCommandMessages.markButton());
    assert.match(marking, inOrder(netboxCommandMessages.markQuestion({ count: 1 }), 'scratch (VMID 150)'));
    assert.match(JSON.stringify((await netbox.getByName(vms, 'scratch')).status), /decommissioning/);
    assert.match(
      await runAndConfirm('proxbox.netbox.sweep', netboxCommandMessages.deleteButton()),
      messagePattern(netboxCommandMessages.deleteQuestion, { count: 1 }),
    );
    assert.deepEqual(
      (await netbox.all(vms)).map(({ name }) => name),
      ['web-1'],
    );
  });
});
