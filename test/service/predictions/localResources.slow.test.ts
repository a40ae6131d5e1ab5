import assert from 'node:assert/strict';
import type { GuestLocalResources } from '../../../src/contract/model/guests/guestLocalResources.ts';
import type { Fault } from '../../../src/simulator/faults/fault.ts';
import { callDeadlineMs, type Service, serviceKey, startService, until } from '../harness.ts';

/** Opens a fleet stream and returns a function that closes it. */
async function openStream(service: Service): Promise<() => void> {
  const abort = new AbortController();
  await fetch(`${service.url}/fleet/stream`, {
    headers: { 'x-proxbox-api-key': serviceKey },
    signal: abort.signal,
  });
  return () => abort.abort();
}

function localResourcesOf(service: Service): Map<number, GuestLocalResources> {
  return new Map(
    service.collector
      .snapshot()
      .guests.flatMap(({ vmid, localResources }) =>
        localResources === null ? [] : [[vmid, localResources]],
      ),
  );
}

const managedOn = (service: Service, node: string): number[] =>
  service.collector
    .snapshot()
    .guests.filter((guest) => guest.haManaged === 'managed' && guest.node === node)
    .map(({ vmid }) => vmid);

const configCalls = (service: Service): number =>
  [...service.simulator.requests.values()]
    .flatMap((log) => Object.entries(log.counts.byPath))
    .reduce((sum, [path, count]) => sum + (path.endsWith('/config') && /qemu|lxc/.test(path) ? count : 0), 0);

describe('the local resources of guests', () => {
  let service: Service;
  let end: () => void = () => undefined;
  afterEach(async () => {
    end();
    end = () => undefined;
    await service.stop();
  });

  it('are read while a stream is open, once per HA guest and stopped guest, and at most twice per guest for the history and its next start', async () => {
    service = await startService({ simulator: { clusters: ['lab'] } });
    end = await openStream(service);
    await until(
      () => localResourcesOf(service).size > 0 && localResourcesOf(service).size === managed().length,
    );
    function managed(): number[] {
      return ['pve1', 'pve2', 'pve3'].flatMap((node) => managedOn(service, node));
    }
    // Stopped guests are read to check whether they start at boot.
    const off = service.collector
      .snapshot()
      .guests.filter(
        (guest) => !guest.template && guest.status === 'stopped' && guest.haManaged !== 'managed',
      );
    const read = managed().length + off.length + service.collector.snapshot().guests.length;
    await until(() => configCalls(service) >= read);
    const rounds = (): number =>
      service.simulator.requests.get('lab')?.counts.byPath['GET /cluster/status'] ?? 0;
    const before = rounds();
    await until(() => rounds() > before + 2);
    assert.ok(configCalls(service) <= read + service.collector.snapshot().guests.length);
    const localResources = localResourcesOf(service);
    assert.deepEqual(localResources.get(101)?.storages, [{ name: 'nas', shared: true, use: 'disk' }]);
    assert.deepEqual(localResources.get(104)?.storages[0], {
      name: 'local-zfs',
      shared: false,
      use: 'disk',
      sizeBytes: 32 * 2 ** 30,
    });
    const [node] = service.collector.snapshot().nodes;
    assert.deepEqual(
      node?.storages?.map(({ name, shared }) => [name, shared]),
      [
        ['local', false],
        ['local-zfs', false],
        ['nas', true],
      ],
    );
  });

  it('are not read for a fleet snapshot or an HA summary', async () => {
    service = await startService({ simulator: { clusters: 1, nodes: 3, guests: 60, ha: 50 } });
    await service.request('/fleet');
    await service.request('/proxmox/cluster/ha/summary');
    await service.request('/fleet');
    assert.equal(configCalls(service), 0);
    for (const log of service.simulator.requests.values())
      assert.equal(log.counts.byPath['GET /cluster/replication'], undefined);
  });

  it('are read on demand for the guests that a prediction affects', async () => {
    service = await startService({ simulator: { clusters: ['lab'] } });
    const reply = await fetch(`${service.url}/fleet/what-if`, {
      method: 'POST',
      headers: { 'x-proxbox-api-key': serviceKey },
      body: JSON.stringify({ cluster: 'lab', nodes: ['pve2'] }),
    });
    assert.equal(reply.status, 200);
    assert.deepEqual([...localResourcesOf(service).keys()].sort(), managedOn(service, 'pve2').sort());
    const { guests } = service.collector.snapshot();
    const affected = guests.filter(({ node, template }) => node === 'pve2' && !template);
    // Any running guest may serve the cluster's network storage.
    const possibleServers = guests.filter(({ status }) => status === 'running');
    assert.equal(configCalls(service), affected.length + possibleServers.length);
  });

  for (const kind of [
    'hang',
    '500',
    '401',
    'brokenJson',
    'halfBody',
    'html',
    'wrongTypes',
    'refuse',
  ] as const)
    it(`stay unknown on a node whose configurations fail with ${kind}, without delaying anything else`, async () => {
      service = await startService({ simulator: { clusters: ['lab', 'prod'] } });
      const fault: Fault = { kind, path: '/nodes/pve2' };
      await service.fault('lab', fault);
      end = await openStream(service);
      const isKnown = (vmid: number): boolean => localResourcesOf(service).has(vmid);
      await until(() => managedOn(service, 'px-02').length > 0 && managedOn(service, 'px-02').every(isKnown));
      // A rejected credential applies to all nodes, so the whole cluster backs off.
      if (kind !== '401')
        await until(() => ['pve1', 'pve3'].every((node) => managedOn(service, node).every(isKnown)));
      assert.deepEqual(managedOn(service, 'pve2').filter(isKnown), []);
      const cluster = service.collector.snapshot().clusters.find(({ key }) => key === 'lab');
      assert.deepEqual([cluster?.freshness.error, cluster?.quorum.state], [null, 'quorate']);
      assert.ok(Date.now() - (cluster?.freshness.lastSuccessMs ?? 0) < 2 * callDeadlineMs + 1_000);
      assert.equal(cluster?.endpoints[0]?.state, 'responding');
    });
});
