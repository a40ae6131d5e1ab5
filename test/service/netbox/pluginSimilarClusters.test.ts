import assert from 'node:assert/strict';
import { pluginBackendMessages } from '../../../src/aggregator/plugin/pluginBackendMessages.ts';
import { type Simulator, startSimulator } from '../../../src/simulator/simulator.ts';
import { labSpec } from '../../../src/simulator/world/defaultWorld/lab.ts';
import { messagePattern } from '../../support/messagePattern.ts';
import { configFor } from '../harness.ts';
import { PluginFixture } from './pluginHarness.ts';

// Without an encryption key, an address that matches no configured cluster is rejected and never contacted.
describe("a plugin endpoint with a node's private address", () => {
  let fixture: PluginFixture;
  let lookalike: Simulator | undefined;

  beforeEach(async () => {
    fixture = await PluginFixture.start();
  });
  afterEach(async () => {
    await fixture.stop();
    await lookalike?.close();
    lookalike = undefined;
  });

  const byAddress = () => ({ ...fixture.endpoint('lab', 1), ip_address: labSpec().nodes[1]?.ip });

  it('matches the only cluster that has this node', async () => {
    const { plugin } = await fixture.open(['lab', 'edge']);
    assert.equal((await plugin.call('POST', '/proxmox/endpoints', byAddress())).status, 200);
    const { body } = await plugin.call('GET', '/proxmox/version?proxmox_endpoint_ids=1');
    assert.deepEqual((body as object[]).flatMap(Object.keys), ['lab']);
  });

  it('matches no cluster if another site has the same addresses', async () => {
    lookalike = await startSimulator({
      specs: [{ ...labSpec(), name: 'twin' }],
      host: '127.0.0.2',
      port: fixture.endpoint('lab', 1).port,
      adminPort: 0,
      noActivity: true,
    });
    const { clusters } = configFor([...fixture.simulator.clusters, ...lookalike.clusters]);
    const { plugin } = await fixture.open([], { clusters });
    const { status, body } = await plugin.call('POST', '/proxmox/endpoints', byAddress());
    assert.equal(status, 422);
    assert.match(
      JSON.stringify(body),
      messagePattern(pluginBackendMessages.clusterNotConfigured, { address: /127\.200\.0\.12:\d+/ }),
    );
    assert.equal((await plugin.call('POST', '/proxmox/endpoints', fixture.endpoint('lab', 1))).status, 200);
  });
});
