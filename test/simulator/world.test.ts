import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:net';
import { startSimulator } from '../../src/simulator/simulator.ts';
import { FakeClock } from '../support/fakeClock.ts';
import { call } from './support/call.ts';

describe('simulated worlds', () => {
  const clock = new FakeClock();

  it('hostile names are generated only on request and reach the API unchanged', async () => {
    const plain = await startSimulator({ clock, http: true, clusters: ['lab'] });
    const hostile = await startSimulator({ clock, http: true, clusters: ['lab'], hostileNames: true });
    const names = async ({ clusters: [cluster] }: typeof plain): Promise<string> => {
      const headers = { authorization: `PVEAPIToken=${cluster?.token}` };
      return (await call(`${cluster?.url}/api2/json/cluster/resources`, { headers })).body;
    };
    assert.equal((await names(plain)).includes('<img'), false);
    const text = await names(hostile);
    assert.ok(text.includes('<img src=x onerror=alert(1)>') && text.includes('поставка-数据库-🦊'));
    await Promise.all([plain.close(), hostile.close()]);
  });

  it('guests migrate at random unless the world is calm', async () => {
    const live = await startSimulator({ clock, http: true, clusters: ['prod'] });
    const noActivity = await startSimulator({ clock, http: true, clusters: ['prod'], noActivity: true });
    await clock.advance(30 * 60_000);
    const moves = ({ world }: typeof live): number => {
      const { tasks, nodes } = world.cluster('prod').world;
      return [...nodes.keys()]
        .flatMap((node) => tasks.listByNode(node))
        .filter(({ type }) => type.endsWith('migrate')).length;
    };
    assert.ok(moves(live) >= 3);
    assert.equal(moves(noActivity), 0);
    const states = live.world.cluster('prod').world.store.managerStatus?.service_status ?? {};
    assert.equal(
      Object.values(states).some(({ state }) => state === 'error' || state === 'recovery'),
      false,
    );
    await Promise.all([live.close(), noActivity.close()]);
  });

  it('the speed factor shortens all delays', async () => {
    const fast = await startSimulator({ clock, http: true, clusters: ['prod'], noActivity: true, speed: 20 });
    await clock.advance(2000);
    fast.world.command('prod', (behavior, nowMs) => behavior.setNodePower('px-05', false, nowMs));
    await clock.advance(9000);
    const record = fast.world.cluster('prod').world.store.managerStatus?.service_status['vm:1031'];
    assert.equal(record?.state, 'started');
    assert.notEqual(record?.node, 'px-05');
    await fast.close();
  });

  it('ports are assigned in order: first listeners, admin, further listeners', async () => {
    const base = await freePortRange();
    const simulator = await startSimulator({
      clock,
      http: true,
      port: base,
      clusters: ['lab', 'prod'],
      listenersPerCluster: 2,
    });
    const ports = simulator.clusters.flatMap(({ endpoints }) =>
      endpoints.map(({ url }) => Number(new URL(url).port)),
    );
    assert.deepEqual(ports, [base, base + 3, base + 1, base + 4]);
    assert.equal(Number(new URL(simulator.admin.url).port), base + 2);
    await simulator.close();
  });

  it('a port that is in use fails the start with a clear error and leaves nothing open', async () => {
    const first = await startSimulator({ clock, http: true, clusters: ['lab'] });
    const port = Number(new URL(first.clusters[0]?.url ?? '').port);
    await assert.rejects(startSimulator({ clock, http: true, clusters: ['lab'], port }), /EADDRINUSE/);
    await first.close();
  });

  it('a large cluster computes its response once per step', async () => {
    const large = await startSimulator({
      clock,
      http: true,
      clusters: 1,
      nodes: 32,
      guests: 10_000,
      ha: 500,
      noActivity: true,
    });
    const [cluster] = large.clusters;
    const headers = { authorization: `PVEAPIToken=${cluster?.token}` };
    const path = `${cluster?.url}/api2/json/cluster/resources?type=vm`;
    const first = await call(path, { headers });
    assert.equal(first.rows().length, 10_000);
    assert.equal((await call(path, { headers })).body, first.body);
    await clock.advance(10_000);
    assert.notEqual((await call(path, { headers })).body, first.body);
    await large.close();
  });
});

/** Finds a range of free ports below the ephemeral range, where the system will not assign them to others. */
async function freePortRange(count = 5): Promise<number> {
  for (let base = 20_000 + (process.pid % 1_000) * 10; ; base += count) {
    const servers = Array.from({ length: count }, () => createServer());
    const listening = await Promise.allSettled(
      servers.map((server, at) => once(server.listen(base + at, '127.0.0.1'), 'listening')),
    );
    await Promise.all(servers.map((server) => new Promise((resolve) => server.close(resolve))));
    if (listening.every(({ status }) => status === 'fulfilled')) return base;
  }
}
