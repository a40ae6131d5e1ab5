import assert from 'node:assert/strict';
import { FakeClock } from '../../support/fakeClock.ts';
import { type Service, startService } from '../harness.ts';

describe('requests to Proxmox', () => {
  let service: Service;
  beforeEach(async () => {
    service = await startService({
      simulator: { clusters: 2, nodes: 3, guests: 60, ha: 50 },
      clock: new FakeClock(),
    });
  });
  afterEach(() => service.stop());

  const callsPerCluster = (): number[] =>
    [...service.simulator.requests.values()].map((log) => log.counts.sinceReset);

  it('number at most five per cluster for a summary, regardless of the number of resources', async () => {
    const { body } = await service.request('/proxmox/cluster/ha/summary');
    assert.equal((body as { resources: unknown[] }).resources.length, 100);
    for (const [name, log] of service.simulator.requests) {
      assert.ok(log.counts.sinceReset <= 5, `${name}: ${JSON.stringify(log.counts.byPath)}`);
    }
  });

  it('are shared by concurrent requests', async () => {
    await Promise.all(Array.from({ length: 10 }, () => service.request('/proxmox/cluster/ha/summary')));
    for (const calls of callsPerCluster()) assert.ok(calls > 0 && calls <= 5, String(calls));
  });

  it('are not sent while idle', async () => {
    await service.request('/proxmox/cluster/ha/summary');
    for (const log of service.simulator.requests.values()) log.reset();
    assert.equal((await service.request('/health')).status, 200);
    assert.equal((await service.request('/version')).status, 200);
    assert.deepEqual(callsPerCluster(), [0, 0]);
  });
});
