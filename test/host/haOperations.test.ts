import { strict as assert } from 'node:assert';
import * as vscode from 'vscode';
import { effectMessages } from '../../src/aggregator/changes/checks/findings/findingMessages.ts';
import { haStepMessages } from '../../src/aggregator/changes/workflows/operations/haStepMessages.ts';
import { guestOperationMessages } from '../../src/contract/operate/guest/guestOperationMessages.ts';
import { operations } from '../../src/contract/operate/operations.ts';
import type { TestApi } from '../../src/extension/extension.ts';
import { haCommandMessages } from '../../src/ui/flows/operations/haCommandMessages.ts';
import { haImpactMessages } from '../../src/ui/operations/haImpactMessages.ts';
import { inOrder, startsWith } from '../support/expectedTexts.ts';
import { vmTitle } from '../support/guestLabels.ts';
import { messagePattern } from '../support/messagePattern.ts';
import { access, eventually, setConnections, withStubbedPrompt } from './support/access.ts';
import { enableWriteAccess, runCommand } from './support/scriptedCommands.ts';
import { connectSimulator, type SimulatorConnection, showSimulator } from './support/simulatorConnection.ts';

describe('HA operations in a real extension host', () => {
  let parts: TestApi;
  let simulated: SimulatorConnection;

  before(async () => {
    parts = await access();
    simulated = await connectSimulator('ha', { speed: 200 });
    await showSimulator(simulated);
    await enableWriteAccess('cluster:ha.lab');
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
    runCommand(name, id, { picks, buttons: button === null ? [] : [button] });

  it('confirm adding a guest and removing it', async () => {
    const added = await run(
      'proxbox.ha.add',
      'guest:ha.lab/150',
      [haCommandMessages.noGroup()],
      operations.add_to_ha.title,
    );
    assert.deepEqual(added.slice(1), [`${vmTitle(150, 'scratch')}: ${haStepMessages.added()}\n`]);
    await eventually('the guest to be managed', () =>
      parts.services.model.guest('guest:ha.lab/150')?.haManaged === 'managed' ? true : undefined,
    );
    const { title } = operations.remove_from_ha;
    const removed = await run('proxbox.ha.remove', 'guest:ha.lab/150', [], title);
    assert.match(
      removed[0] ?? '',
      startsWith(
        messagePattern(haImpactMessages.confirmQuestion, {
          action: haImpactMessages.removeFromHa({ subject: vmTitle(150, 'scratch') }),
        }),
        effectMessages.leavesHa.finding().value,
      ),
    );
    assert.equal(removed[1], `${vmTitle(150, 'scratch')}: ${haStepMessages.removed()}\n`);
    await eventually(
      'the resource to be removed',
      () => parts.services.model.resource('ha:ha.lab/vm:150') === undefined || undefined,
    );
  });

  it('move a disk of one of the guests on a full storage', async () => {
    const guests = ['guest:ha.lab/110', 'guest:ha.lab/111'];
    const picks = ['ci-runner-2 (VM 111)', 'nas'];
    const shownMessages = await runCommand('proxbox.guest.moveDisk', guests, { picks });
    assert.deepEqual(shownMessages, [
      `${vmTitle(111, 'ci-runner-2')}: ${guestOperationMessages.diskMoved({ disk: 'scsi0', storage: 'nas' })}\n`,
    ]);
    const diskOf = (vmid: number) => world().guests.get(vmid)?.config.get('scsi0')?.split(':')[0];
    assert.deepEqual([diskOf(110), diskOf(111)], ['local-zfs', 'nas']);
  });

  it('show why a resource is in the error state, and recover it', async () => {
    const id = 'ha:ha.lab/vm:104';
    const state = () => parts.services.model.resource(id)?.state;
    await admin('/tasks/fault', { kind: 'fail', type: 'qmstart', vmid: 104, error: 'no such dongle' });
    await run('proxbox.ha.setState', id, ['stopped'], operations.set_ha_state.title);
    await run('proxbox.ha.setState', id, ['started'], null);
    await eventually('the error', () => (state() === 'error' ? true : undefined), state);
    await admin('/tasks/faults/clear', {});
    const shownMessages = await run('proxbox.ha.recover', id, [], haCommandMessages.recover());
    assert.match(
      shownMessages[0] ?? '',
      inOrder(
        messagePattern(haImpactMessages.inErrorOnNode, { node: 'pve3' }),
        messagePattern(haImpactMessages.taskFailedAt, {
          task: 'qmstart',
          time: /\d\d:\d\d/,
          status: 'no such dongle',
        }),
      ),
    );
    assert.equal(
      shownMessages[1],
      `${vmTitle(104, 'cad-licence')}: ${haStepMessages.stateSet({ state: 'started' })}\n`,
    );
    assert.equal(world().guests.get(104)?.status, 'running');
  });

  it('prompt once on a double click, and skip a guest that recovered while the dialog was open', async () => {
    const id = 'ha:ha.lab/vm:101';
    const force = async (crmState: 'error' | 'started'): Promise<void> => {
      simulated.simulator.world.command('lab', (behavior, nowMs) =>
        behavior.setHaResource('vm:101', { crmState }, nowMs),
      );
      await eventually(crmState, () => parts.services.model.resource(id)?.state === crmState || undefined);
    };
    await force('error');
    const shownMessages: unknown[] = [];
    let ended = 0;
    const answer = async (text: unknown): Promise<string> => {
      shownMessages.push(text);
      await eventually(
        'the second click to finish or to prompt',
        () => ended > 0 || shownMessages.length > 1 || undefined,
      );
      await force('started');
      return haCommandMessages.recover();
    };
    const click = async (): Promise<void> => {
      await vscode.commands.executeCommand('proxbox.ha.recover', id);
      ended += 1;
    };
    await withStubbedPrompt('showWarningMessage', answer, () =>
      withStubbedPrompt(
        'showErrorMessage',
        (text) => void shownMessages.push(text),
        () => Promise.all([click(), click()]),
      ),
    );
    assert.deepEqual(shownMessages, [
      haCommandMessages.recoverQuestion({ guests: vmTitle(101, 'web-1') }),
      haCommandMessages.alreadyRecovered({ guests: vmTitle(101, 'web-1') }),
    ]);
  });
});
