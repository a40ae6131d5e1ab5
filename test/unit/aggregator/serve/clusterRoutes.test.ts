import assert from 'node:assert/strict';
import { apiErrorMessages } from '../../../../src/aggregator/serve/apiErrorMessages.ts';
import { FakeReader, failed, read } from './fakeCollector.ts';
import { startTestServer } from './harness.ts';

type Row = Record<string, unknown>;

const clusterRow = { id: 'cluster', type: 'cluster', name: 'pve-lab', nodes: 2, quorate: 1, version: 7 };
const node = (name: string, change: Row = {}): Row => ({
  id: `node/${name}`,
  type: 'node',
  name,
  ip: '10.0.0.1',
  level: '',
  local: 0,
  nodeid: 1,
  online: 1,
  ...change,
});

describe('GET /proxmox/cluster/status', () => {
  async function status(...readers: FakeReader[]): Promise<Row[]> {
    return (await startTestServer(readers).request('/proxmox/cluster/status')).body as Row[];
  }

  it('returns one object per cluster with the documented fields', async () => {
    const address = { endpointId: 4, host: 'pve1.example', port: 8006 };
    const [row] = await status(new FakeReader('lab', { status: read(clusterRow, node('pve1')) }, [address]));
    assert.deepEqual(row, {
      id: 'cluster',
      name: 'pve-lab',
      type: 'cluster',
      mode: 'cluster',
      nodes: 2,
      quorate: true,
      version: 7,
      site_id: null,
      site_slug: null,
      site_name: null,
      tenant_id: null,
      tenant_slug: null,
      tenant_name: null,
      node_list: [
        {
          id: 'node/pve1',
          name: 'pve1',
          type: 'node',
          ip: '10.0.0.1',
          level: '',
          local: false,
          nodeid: 1,
          online: true,
        },
      ],
      error: null,
      endpoint_name: 'lab',
      db_endpoint_id: 4,
      endpoint_source: 'database',
      domain: 'pve1.example',
      ip_address: null,
      http_port: 8006,
      node_device_name_template: null,
    });
  });

  it('reports the first address of a cluster, even an unreachable one', async () => {
    const addresses = [
      { endpointId: 7, host: 'fd00::1', port: 443 },
      { endpointId: 8, host: 'pve2.example', port: 8006 },
    ];
    const [good, bad] = await status(
      new FakeReader('lab', { status: read(clusterRow, node('pve1')) }, addresses),
      new FakeReader('gone', { status: failed('no answer') }, addresses),
    );
    for (const row of [good, bad])
      assert.deepEqual(
        [row?.db_endpoint_id, row?.ip_address, row?.domain, row?.http_port],
        [7, 'fd00::1', null, 443],
      );
    assert.equal(bad?.endpoint_name, 'gone');
  });

  it('keeps a missing quorum flag null and a false one false', async () => {
    const { quorate: _quorate, ...unreported } = clusterRow;
    const rows = await status(
      new FakeReader('a', { status: read(unreported, node('pve1'), node('pve2')) }),
      new FakeReader('b', { status: read({ ...clusterRow, quorate: 0 }, node('pve1')) }),
    );
    assert.deepEqual(
      rows.map((row) => row.quorate),
      [null, false],
    );
  });

  it('reports a single node as standalone and quorate', async () => {
    const alone = node('edge1', { local: 1, nodeid: 0 });
    const [row] = await status(new FakeReader('edge', { status: read(alone) }));
    assert.deepEqual(
      [row?.id, row?.mode, row?.quorate, row?.nodes, row?.version],
      ['cluster/edge', 'standalone', true, 1, 0],
    );
  });

  it('reports an incomplete status as a cluster with unknown quorum', async () => {
    const alone = node('pve1', { local: 1, nodeid: 0 });
    const rows = await status(
      new FakeReader('a', { status: read({ ...alone, nodeid: 3 }) }),
      new FakeReader('b', { status: { state: 'read', rows: [alone], malformed: 3 } }),
      new FakeReader('c', { status: read(alone, { type: 7 }) }),
    );
    assert.deepEqual(
      rows.map((row) => [row.mode, row.quorate]),
      [
        ['cluster', null],
        ['cluster', null],
        ['cluster', null],
      ],
    );
  });

  it('fills in defaults for a node row, and treats a missing flag as offline', async () => {
    const [row] = await status(
      new FakeReader('lab', { status: read(clusterRow, { type: 'node', name: 'pve1' }) }),
    );
    assert.deepEqual(row?.node_list, [
      { id: null, name: 'pve1', type: 'node', ip: '', level: null, local: false, nodeid: 0, online: false },
    ]);
  });

  it('reports an error for a status with malformed rows', async () => {
    const rows = await status(
      new FakeReader('a', { status: { state: 'read', rows: [clusterRow, node('pve1')], malformed: 1 } }),
      new FakeReader('b', { status: read(clusterRow, node('pve1'), { type: 'node', name: 7 }) }),
    );
    assert.deepEqual(
      rows.map((row) => [row.quorate, row.error]),
      Array.from({ length: 2 }, () => [true, apiErrorMessages.malformedEntries({ count: 1 })]),
    );
  });

  it('returns an error row for a failed cluster along with the others', async () => {
    const rows = await status(
      new FakeReader('down', { status: failed('connection refused') }),
      new FakeReader('secret', {
        status: failed('permission denied', { code: 'forbidden', httpStatus: 403 }),
      }),
      new FakeReader('lab', { status: read(clusterRow) }),
    );
    assert.deepEqual(
      rows.map((row) => [row.name, row.mode, row.quorate, row.nodes, row.error]),
      [
        ['down', null, null, null, 'connection refused'],
        ['secret', 'restricted', null, null, 'permission denied'],
        ['pve-lab', 'cluster', true, 2, null],
      ],
    );
  });
});

describe('GET /proxmox/cluster/resources', () => {
  const resources = [
    {
      id: 'qemu/100',
      type: 'qemu',
      vmid: 100,
      cpu: 0,
      template: 0,
      'cgroup-mode': 2,
      diskread: 5,
      hastate: 'started',
    },
    { id: 'lxc/200', type: 'lxc', vmid: 200 },
    { id: 'node/pve1', type: 'node', node: 'pve1', uptime: 12 },
    { id: 'storage/pve1/local', type: 'storage', storage: 'local' },
    { id: 'sdn/pve1/zone', type: 'sdn' },
    { id: 'qemu/100', type: 'qemu', vmid: 100 },
  ];

  it('converts flags to booleans, and omits those that Proxmox omits', async () => {
    const storage = { id: 'storage/pve1/local', type: 'storage', storage: 'local' };
    const rows = [
      { ...storage, shared: 0 },
      { ...storage, id: 'storage/pve1/ceph', shared: 1 },
      { id: 'qemu/100', type: 'qemu', vmid: 100, template: 0 },
    ];
    const server = startTestServer([new FakeReader('lab', { resources: read(...rows) })]);
    const [{ lab }] = (await server.request('/proxmox/cluster/resources')).body as [{ lab: Row[] }];
    assert.deepEqual(
      lab.map((row) => [row.shared, row.template]),
      [
        [false, undefined],
        [true, undefined],
        [undefined, false],
      ],
    );
  });

  it('returns one map per cluster with all documented keys, extra keys and unique IDs', async () => {
    const { request: ask } = startTestServer([new FakeReader('lab', { resources: read(...resources) })]);
    const body = (await ask('/proxmox/cluster/resources')).body as Record<string, Row[]>[];
    assert.deepEqual(Object.keys(body[0] ?? {}), ['lab']);
    const rows = body[0]?.lab ?? [];
    assert.equal(rows.length, 5);
    const { 'cgroup-mode': kebab, diskread, template, ...published } = rows[0] ?? {};
    assert.deepEqual([kebab, diskread, template], [2, 5, false]);
    assert.deepEqual(Object.keys(published).sort(), [
      'cgroup_mode',
      'content',
      'cpu',
      'disk',
      'hastate',
      'id',
      'level',
      'maxcpu',
      'maxdisk',
      'maxmem',
      'mem',
      'name',
      'node',
      'plugintype',
      'pool',
      'status',
      'storage',
      'type',
      'uptime',
      'vmid',
    ]);
    assert.equal(published.cpu, 0);
    assert.equal(published.cgroup_mode, 2);
    assert.equal(published.pool, null);
  });

  for (const [type, ids] of Object.entries({
    vm: ['qemu/100', 'lxc/200'],
    node: ['node/pve1'],
    storage: ['storage/pve1/local'],
    sdn: ['sdn/pve1/zone'],
  })) {
    it(`filters by type=${type}`, async () => {
      const { request: ask } = startTestServer([new FakeReader('lab', { resources: read(...resources) })]);
      const body = (await ask(`/proxmox/cluster/resources?type=${type}`)).body as Record<string, Row[]>[];
      assert.deepEqual(
        body[0]?.lab?.map((row) => row.id),
        ids,
      );
    });
  }

  it('rejects an unknown type without echoing it', async () => {
    const reply = await startTestServer([]).request('/proxmox/cluster/resources?type=hunter2secret');
    assert.equal(reply.status, 422);
    assert.ok(!reply.text.includes('hunter2secret'));
  });

  it('keeps two clusters with the same Proxmox name separate', async () => {
    const a = new FakeReader('a', { resources: read({ id: 'qemu/1' }) });
    const b = new FakeReader('b', { resources: read({ id: 'qemu/1' }) });
    a.pveName = 'pve';
    b.pveName = 'pve';
    const { body } = await startTestServer([a, b]).request('/proxmox/cluster/resources');
    assert.equal((body as unknown[]).length, 2);
  });

  it('returns an error row for a failed cluster along with the others', async () => {
    const { request: ask } = startTestServer([
      new FakeReader('down', { resources: failed('boom') }),
      new FakeReader('lab', { resources: read(...resources) }),
    ]);
    const body = (await ask('/proxmox/cluster/resources?type=vm')).body as Record<string, Row[]>[];
    assert.deepEqual([body[0]?.down?.[0]?.status, body[0]?.down?.[0]?.error], ['error: boom', 'boom']);
    assert.equal(body[1]?.lab?.length, 2);
  });

  it('appends an error row if the list has malformed entries', async () => {
    const reader = new FakeReader('lab', { resources: { state: 'read', rows: resources, malformed: 1 } });
    const { body } = await startTestServer([reader]).request('/proxmox/cluster/resources?type=vm');
    const rows = (body as Record<string, Row[]>[])[0]?.lab ?? [];
    assert.deepEqual(
      rows.map((row) => row.status ?? row.id),
      ['qemu/100', 'lxc/200', `error: ${apiErrorMessages.malformedEntries({ count: 1 })}`],
    );
  });
});

describe('GET /proxmox/nodes/', () => {
  const nodes = read(
    { node: 'pve10', status: 'offline' },
    {
      node: 'pve2',
      status: 'online',
      cpu: 0,
      maxcpu: 8,
      mem: 1.5,
      maxmem: 3,
      ssl_fingerprint: 'AB',
      uptime: 9,
    },
  );

  it('returns all nodes in natural order by cluster name, with no metrics for offline nodes', async () => {
    const { body } = await startTestServer([new FakeReader('lab', { nodes })]).request('/proxmox/nodes/');
    assert.deepEqual(body, [
      {
        lab: {
          node: 'pve2',
          status: 'online',
          cpu: 0,
          level: null,
          maxcpu: 8,
          maxmem: 3,
          mem: 1.5,
          ssl_fingerprint: 'AB',
          uptime: 9,
          disk: null,
          maxdisk: null,
        },
      },
      {
        lab: {
          node: 'pve10',
          status: 'offline',
          cpu: null,
          level: null,
          maxcpu: null,
          maxmem: null,
          mem: null,
          ssl_fingerprint: null,
          uptime: null,
          disk: null,
          maxdisk: null,
        },
      },
    ]);
  });

  it('accepts the path without a trailing slash', async () => {
    const { request: ask } = startTestServer([new FakeReader('lab', { nodes })]);
    assert.equal((await ask('/proxmox/nodes')).text, (await ask('/proxmox/nodes/')).text);
  });

  it('returns an error row for a failed cluster along with the others', async () => {
    const readers = [new FakeReader('down', { nodes: failed('boom') }), new FakeReader('lab', { nodes })];
    const { body } = await startTestServer(readers).request('/proxmox/nodes/');
    const [entry, ...others] = body as Record<string, Row>[];
    assert.deepEqual([entry?.down?.node, entry?.down?.status], [null, 'error: boom']);
    assert.equal(others.length, 2);
  });
});

describe('a request for which no selected cluster responds', () => {
  for (const path of ['/proxmox/cluster/status', '/proxmox/cluster/resources', '/proxmox/nodes/']) {
    it(`fails at ${path}, so that the nodes do not appear deleted`, async () => {
      const down = new FakeReader('down', {
        status: failed('boom'),
        resources: failed('boom'),
        nodes: failed('boom'),
      });
      const { request: ask } = startTestServer([down, new FakeReader('lab')]);
      const reply = await ask(`${path}?name=down`);
      assert.equal(reply.status, 502);
      assert.deepEqual(reply.body, {
        message: apiErrorMessages.clustersUnreachable({ clusters: 'down' }),
        detail: 'down: boom',
        python_exception: null,
      });
      assert.equal((await ask(path)).status, 200);
      assert.deepEqual((await startTestServer([]).request(path)).body, []);
    });
  }
});
