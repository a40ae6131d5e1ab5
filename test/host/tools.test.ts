import { strict as assert } from 'node:assert';
import * as vscode from 'vscode';
import { effectiveState } from '../../src/domain/effective/effectiveState.ts';
import { access, eventually, setConnections } from './support/access.ts';
import { connectSimulator, type SimulatorConnection, showSimulator } from './support/simulatorConnection.ts';

describe('language model tools in a real extension host', () => {
  let simulated: SimulatorConnection;
  before(async () => {
    simulated = await connectSimulator('chat', { speed: 50 });
    await showSimulator(simulated);
  });
  after(async () => {
    await setConnections(undefined);
    await simulated.simulator.close();
  });

  async function invoke(name: string, input: object) {
    const {
      content: [part],
    } = await vscode.lm.invokeTool(`proxbox_${name}`, { input, toolInvocationToken: undefined });
    assert.ok(part instanceof vscode.LanguageModelTextPart);
    return JSON.parse(part.value);
  }

  it('report an outage on a direct connection as the views do', async () => {
    const { model } = (await access()).services;
    const { url, token } = simulated.simulator.admin;
    await fetch(`${url}/clusters/lab/nodes/pve3/power`, {
      method: 'POST',
      headers: { authorization: `Bearer ${token}` },
      body: '{"on":false}',
    });
    await eventually('the outage', () => effectiveState(model, 'guest:chat.lab/111') === 'down' || undefined);
    const { connections } = await invoke('search_guests', { cluster: 'lab', query: 'is:down !is:ha' });
    assert.deepEqual(
      connections[0].result.guests.map(({ vmid }: { vmid: number }) => vmid),
      [111, 250],
    );
  });

  it('list the connection whose query failed', async () => {
    const { connections, failedConnections } = await invoke('ok_to_stop', { cluster: 'lab', node: 'ghost' });
    assert.deepEqual([connections.length, failedConnections.length], [0, 1]);
  });
});
