import { strict as assert } from 'node:assert';
import { operationCommandMessages } from '../../src/ui/flows/operations/operationCommandMessages.ts';
import { access, setConnections } from './support/access.ts';
import { enableWriteAccess, runCommand } from './support/scriptedCommands.ts';
import { connectSimulator, type SimulatorConnection, showSimulator } from './support/simulatorConnection.ts';

describe('rebooting a node that quorum and Ceph need', function () {
  this.timeout(120_000);
  const node = 'duo-n02';
  let simulated: SimulatorConnection;

  before(async () => {
    await access();
    simulated = await connectSimulator('risk', { clusters: ['duo'], nodes: 2, guests: 2, ha: 0, speed: 50 });
    await showSimulator(simulated);
    await enableWriteAccess('cluster:risk.duo');
  });
  after(async () => {
    await setConnections([]);
    await simulated.simulator.close();
  });

  it('takes an acceptance of the risks besides the name of the node', async () => {
    const bootTime = () => simulated.simulator.world.cluster('duo').world.nodes.get(node)?.bootedAtMs;
    const reboot = (...buttons: string[]) =>
      runCommand('proxbox.node.reboot', `node:risk.duo/${node}`, { typed: node, buttons });
    const before = bootTime();
    const shown = await reboot();
    assert.ok(
      shown.some((text) => text.includes(operationCommandMessages.powerOffUnsafe({ node }))),
      shown.join(),
    );
    assert.equal(bootTime(), before);
    const result = await reboot(operationCommandMessages.acceptRisks({ count: 2 }));
    assert.notEqual(bootTime(), before, result.join());
  });
});
