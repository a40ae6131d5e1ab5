import { strict as assert } from 'node:assert';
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

  it('accepts the risks with the name of the node', async () => {
    const bootTime = () => simulated.simulator.world.cluster('duo').world.nodes.get(node)?.bootedAtMs;
    const reboot = (typed: string) => runCommand('proxbox.node.reboot', `node:risk.duo/${node}`, { typed });
    const before = bootTime();
    await reboot('duo-n01');
    assert.equal(bootTime(), before);
    const result = await reboot(node);
    assert.notEqual(bootTime(), before, result.join());
  });
});
