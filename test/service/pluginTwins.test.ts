import assert from 'node:assert/strict';
import { type Simulator, startSimulator } from '../../src/simulator/simulator.ts';
import { labSpec } from '../../src/simulator/world/defaultWorld/lab.ts';
import { configFor } from './harness.ts';
import { PluginSetting } from './pluginHarness.ts';

// No key for credentials: what is not a cluster of the configuration is refused, and nobody connects to its address.
describe('an endpoint of the plugin that names a node by its private address', () => {
  let setting: PluginSetting;
  let twin: Simulator | undefined;

  beforeEach(async () => {
    setting = await PluginSetting.start();
  });
  afterEach(async () => {
    await setting.stop();
    await twin?.close();
    twin = undefined;
  });

  const byAddress = () => ({ ...setting.endpoint('lab', 1), ip_address: labSpec().nodes[1]?.ip });

  it('stands for the one cluster that has this node', async () => {
    const { plugin } = await setting.open(['lab', 'edge']);
    assert.equal((await plugin.call('POST', '/proxmox/endpoints', byAddress())).status, 200);
    const { body } = await plugin.call('GET', '/proxmox/version?proxmox_endpoint_ids=1');
    assert.deepEqual((body as object[]).flatMap(Object.keys), ['lab']);
  });

  it('stands for none where another site has the same addresses', async () => {
    twin = await startSimulator({
      specs: [{ ...labSpec(), name: 'twin' }],
      host: '127.0.0.2',
      port: setting.endpoint('lab', 1).port,
      adminPort: 0,
      calm: true,
    });
    const { clusters } = configFor([...setting.simulator.clusters, ...twin.clusters]);
    const { plugin } = await setting.open([], { clusters });
    const { status, body } = await plugin.call('POST', '/proxmox/endpoints', byAddress());
    assert.equal(status, 422);
    assert.match(JSON.stringify(body), /has no cluster at 192\.0\.2\.12/);
    assert.equal((await plugin.call('POST', '/proxmox/endpoints', setting.endpoint('lab', 1))).status, 200);
  });
});
