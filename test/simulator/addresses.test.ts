import assert from 'node:assert/strict';
import { type SimulatorOptions, startSimulator } from '../../src/simulator/simulator.ts';
import { call } from './support/call.ts';

describe('the addresses that a client can follow', () => {
  const simulations: Record<string, SimulatorOptions> = {
    'the default clusters': { past: true, backupServers: true },
    'generated clusters': { clusters: 2, nodes: 4 },
  };
  for (const [title, options] of Object.entries(simulations))
    it(`are loopback addresses in ${title}`, async () => {
      const simulator = await startSimulator({ ...options, http: true, noActivity: true });
      try {
        for (const { url, token, nodes } of simulator.clusters) {
          const rows = async (route: string) =>
            (
              await call(`${url}/api2/json${route}`, { headers: { authorization: `PVEAPIToken=${token}` } })
            ).rows();
          const addresses = [
            ...(await rows('/cluster/status')).map(({ ip }) => ip),
            ...(await rows('/cluster/config/nodes')).map((row) => row.ring0_addr),
            ...(await rows(`/nodes/${nodes[0]}/network`)).map(({ address }) => address),
            ...(await rows('/storage')).filter(({ type }) => type === 'pbs').map(({ server }) => server),
          ].filter((address) => address !== undefined);
          assert.ok(addresses.length > nodes.length);
          for (const address of addresses) assert.match(String(address), /^127\./);
        }
      } finally {
        await simulator.close();
      }
    });
});
