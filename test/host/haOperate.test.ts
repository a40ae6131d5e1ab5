import { strict as assert } from 'node:assert';
import * as vscode from 'vscode';
import { writesPhrase } from '../../src/contract/intent/settings.ts';
import type { TestAccess } from '../../src/extension/extension.ts';
import { access, answering, eventually, setConnections, typing } from './support/access.ts';
import { command } from './support/operator.ts';
import { connectSimulator, type Simulated, showSimulator } from './support/simulated.ts';

describe('orders from rows and alarms in a real extension host', () => {
  let parts: TestAccess;
  let simulated: Simulated;

  before(async () => {
    parts = await access();
    simulated = await connectSimulator('ha', { speed: 200 });
    await showSimulator(simulated);
    await answering(
      'showInformationMessage',
      () => undefined,
      () =>
        typing(writesPhrase, async () => {
          await vscode.commands.executeCommand('proxbox.intent.turnOnWrites', 'cluster:ha.lab');
        }),
    );
  });
  after(async () => {
    await setConnections([]);
    await simulated.simulator.close();
  });

  const world = () => {
    const found = simulated.simulator.world.clusters.get('lab')?.world;
    assert.ok(found);
    return found;
  };
  const admin = async (route: string, body: object): Promise<void> => {
    const { url, token } = simulated.simulator.admin;
    const reply = await fetch(`${url}/clusters/lab${route}`, {
      method: 'POST',
      headers: { authorization: `Bearer ${token}` },
      body: JSON.stringify(body),
    });
    assert.ok(reply.ok, await reply.text());
  };
  const run = (name: string, id: string, picks: readonly string[], button: string | null) =>
    command(name, id, { picks, buttons: button === null ? [] : [button] });

  it('adds a guest without a question, and asks before it leaves', async () => {
    const added = await run('proxbox.ha.add', 'guest:ha.lab/150', ['No group'], null);
    assert.deepEqual(added, ['vm 150 scratch: HA manages it now.\n']);
    await eventually('the guest to be managed', () =>
      parts.services.model.guest('guest:ha.lab/150')?.haManaged === 'managed' ? true : undefined,
    );
    const removed = await run('proxbox.ha.remove', 'guest:ha.lab/150', [], 'Remove from HA');
    assert.match(removed[0] ?? '', /^Remove from HA vm 150 scratch on .*\nWhen its node fails/);
    assert.equal(removed[1], 'vm 150 scratch: HA leaves it alone now.\n');
  });

  it('creates a group after saying what comes of it', async () => {
    const said = await run(
      'proxbox.ha.createGroup',
      'cluster:ha.lab',
      ['pve2|pve3', 'Only on nodes'],
      'Create',
    );
    assert.match(said[0] ?? '', /^Create HA Group on-pve2 on .*\nNothing moves\./);
    assert.equal(said[1], 'group on-pve2: Created.\n');
    assert.ok(world().store.groups.has('on-pve2'));
  });

  it('moves a disk of one of the guests that lie on a full storage', async () => {
    const guests = ['guest:ha.lab/110', 'guest:ha.lab/111'];
    const picks = ['vm 111 ci-runner-2', 'nas'];
    const said = await command('proxbox.guest.moveDisk', guests, { picks });
    assert.deepEqual(said, ['vm 111 ci-runner-2: Disk scsi0 moved to nas.\n']);
    const diskOf = (vmid: number) => world().guests.get(vmid)?.config.get('scsi0')?.split(':')[0];
    assert.deepEqual([diskOf(110), diskOf(111)], ['local-zfs', 'nas']);
  });

  it('says why HA gave up on a guest, and recovers it', async () => {
    const id = 'ha:ha.lab/vm:104';
    const state = () => parts.services.model.resource(id)?.state;
    await admin('/tasks/fault', { kind: 'fail', type: 'qmstart', vmid: 104, error: 'no such dongle' });
    await run('proxbox.ha.setState', id, ['stopped'], 'Set Requested State');
    await run('proxbox.ha.setState', id, ['started'], null);
    await eventually('the error', () => (state() === 'error' ? true : undefined), state);
    await admin('/tasks/faults/clear', {});
    const said = await run('proxbox.ha.recover', id, [], 'Recover');
    assert.match(said[0] ?? '', /HA gave up on it on pve3: qmstart at \d\d:\d\d failed, no such dongle/);
    assert.equal(said[1], 'vm 104 cad-licence: HA has it started.\n');
    assert.equal(world().guests.get(104)?.status, 'running');
  });

  it('asks once on a double click, and leaves a guest alone that was recovered while it asked', async () => {
    const id = 'ha:ha.lab/vm:101';
    const force = async (crmState: 'error' | 'started'): Promise<void> => {
      simulated.simulator.world.command('lab', (behaviour, nowMs) =>
        behaviour.setHaResource('vm:101', { crmState }, nowMs),
      );
      await eventually(crmState, () => parts.services.model.resource(id)?.state === crmState || undefined);
    };
    await force('error');
    const said: unknown[] = [];
    let ended = 0;
    const answer = async (text: unknown): Promise<string> => {
      said.push(text);
      await eventually('the second click to end or to ask', () => ended > 0 || said.length > 1 || undefined);
      await force('started');
      return 'Recover';
    };
    const click = async (): Promise<void> => {
      await vscode.commands.executeCommand('proxbox.ha.recover', id);
      ended += 1;
    };
    await answering('showWarningMessage', answer, () =>
      answering(
        'showErrorMessage',
        (text) => void said.push(text),
        () => Promise.all([click(), click()]),
      ),
    );
    assert.deepEqual(said, [
      'Recover vm 101 web-1?',
      'vm 101 web-1: no longer in error, so nothing was done.',
    ]);
  });
});
