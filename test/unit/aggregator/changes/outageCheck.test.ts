import assert from 'node:assert/strict';
import { readOutageInputs } from '../../../../src/aggregator/changes/checks/guards/nodes/readOutageInputs.ts';
import type { WorkInProgress } from '../../../../src/aggregator/changes/facts/clusterAccess.ts';
import type { Quorum } from '../../../../src/contract/model/cluster.ts';
import { checkOutage, type OutageInputs, toOutageInputs } from '../../../../src/ha/prediction/checkOutage.ts';
import { type FakeLayout, httpError, readCeph, responsesOf } from '../../../support/fakeCeph.ts';
import { FakeClock } from '../../../support/fakeClock.ts';
import { service, snapshotWith } from '../../ha/snapshotBuilders.ts';

/** Lists the risks of powering off a node, such as `quorum`, `uncertain quorum` or `temporary migration`. */
function risksOf(inputs: OutageInputs, node = 'pve1'): string[] {
  return checkOutage(inputs, node).risks.map(
    ({ kind, certain, temporary }) => `${certain ? '' : 'uncertain '}${temporary ? 'temporary ' : ''}${kind}`,
  );
}

const names = ['pve1', 'pve2', 'pve3'];
const failure = httpError(500, 'failed');
const clusterRow = { type: 'cluster', id: 'cluster', name: 'lab', quorate: 1, nodes: 3 };
const nodeRows = names.map((name, index) => ({
  type: 'node',
  id: `node/${name}`,
  name,
  nodeid: index + 1,
  online: 1,
}));
const statusWithout = (offline: string) => [
  clusterRow,
  ...nodeRows.map((row) => ({ ...row, online: Number(row.name !== offline) })),
];
const votesOf = (...votes: string[]) =>
  names.map((name, index) => ({ name, node: name, nodeid: `${index + 1}`, quorum_votes: votes[index] }));

/** The responses of three healthy nodes without Ceph, by a pattern of their path. */
const healthyResponses: Record<string, unknown> = {
  '/cluster/status': [clusterRow, ...nodeRows],
  '/config/nodes': votesOf('1', '1', '1'),
  '/qdevice': {},
  '/cluster/resources': [],
  '/manager_status': { manager_status: { service_status: {} }, quorum: { quorate: '1' } },
  '/ceph': httpError(500, 'binary not installed: /usr/bin/ceph-mon'),
  '/status': { uptime: 1_000 },
  '/time': { time: 1_800_000_000 },
  '/tasks': [],
  '^/storage': [],
};

interface Situation {
  readonly responses?: Record<string, unknown>;
  readonly work?: Partial<WorkInProgress> | Error;
  readonly knownDevice?: Quorum['device'];
}

function read({ responses = {}, work = {}, knownDevice }: Situation): Promise<OutageInputs> {
  const entries = [...Object.entries(responses), ...Object.entries(healthyResponses)];
  const api = {
    async get(path: string) {
      const [, response] = entries.find(([pattern]) => new RegExp(pattern).test(path)) ?? assert.fail(path);
      if (response instanceof Error) throw response;
      return response;
    },
    write: () => assert.fail('The check must not write.'),
    async readWorkInProgress() {
      if (work instanceof Error) throw work;
      return { updatingNode: null, shuttingDownNodes: [], migrations: [], ...work };
    },
  };
  return readOutageInputs({ api, knownQuorumDevice: () => knownDevice }, new FakeClock());
}

describe('the outage check of a live cluster', () => {
  it('finds no risk in a healthy cluster', async () => assert.deepEqual(risksOf(await read({})), []));

  const unconfirmedNode = ['uncertain quorum', 'uncertain migration'];
  const everything = ['uncertain quorum', 'uncertain ceph_io', 'uncertain migration'];
  const unreadable: [input: string, path: string, response: unknown, risks: string[]][] = [
    ['the members', '/cluster/status', failure, everything],
    ['one member', '/cluster/status', [clusterRow, ...nodeRows, 7], everything],
    ['the quorum flag', '/cluster/status', nodeRows, ['uncertain quorum']],
    ['the votes', '/config/nodes', failure, ['uncertain quorum']],
    ['one row of the votes', '/config/nodes', [...votesOf('1', '1', '1'), 7], ['uncertain quorum']],
    ["one node's votes", '/config/nodes', votesOf('1', 'many', '1'), ['uncertain quorum']],
    ['the quorum device', '/qdevice', failure, ['uncertain quorum']],
    ['the storages', '/cluster/resources', failure, ['uncertain ceph_io']],
    ['one storage', '/cluster/resources', [7], ['uncertain ceph_io']],
    ["HA's migrations", '/manager_status', failure, ['uncertain migration']],
    ["another node's status", 'pve2/status', failure, unconfirmedNode],
    ["another node's time", 'pve2/time', failure, unconfirmedNode],
    ["another node's last shutdown", 'pve2/tasks.*stopall', failure, unconfirmedNode],
    ["another node's running tasks", 'pve2/tasks.*active', failure, ['uncertain migration']],
  ];
  for (const [input, path, response, risks] of unreadable)
    it(`reports a risk if it cannot read ${input}`, async () =>
      assert.deepEqual(risksOf(await read({ responses: { [path]: response } })), risks));

  it('reports a risk if it cannot read the store', async () =>
    assert.deepEqual(risksOf(await read({ work: new Error('store is down') })), ['uncertain migration']));

  it('counts the migrations and shutdowns that only the store knows', async () => {
    const work = { shuttingDownNodes: ['pve2'], migrations: [{ vmid: 100, source: 'pve3', target: 'pve1' }] };
    assert.deepEqual(risksOf(await read({ work })), ['quorum', 'temporary migration']);
  });

  it('does not list a node as shutting down once it is offline or removed', async () => {
    const { shuttingDownNodes } = await read({
      responses: { '/cluster/status': statusWithout('pve2') },
      work: { shuttingDownNodes: ['pve2', 'pve3', 'removed'] },
    });
    assert.deepEqual(shuttingDownNodes, ['pve3']);
  });

  it('counts the votes and the state of each node separately', async () => {
    const weighted = await read({ responses: { '/config/nodes': votesOf('1', '1', '3') } });
    assert.deepEqual(risksOf(weighted, 'pve1'), []);
    assert.deepEqual(risksOf(weighted, 'pve3'), ['quorum']);
    assert.deepEqual(risksOf(await read({ responses: { '/cluster/status': statusWithout('pve3') } })), [
      'quorum',
    ]);
  });

  it('still expects the votes of a quorum device whose daemon has stopped', async () => {
    const knownDevice = {
      state: 'connected',
      votes: 2,
      algorithm: 'LMS',
      host: null,
      rawState: null,
    } as const;
    assert.deepEqual(risksOf(await read({ knownDevice })), ['quorum']);
    const responses = { '/qdevice': { State: 'Connected', Algorithm: 'LMS' } };
    assert.deepEqual(risksOf(await read({ knownDevice, responses })), []);
  });

  it('is certain of the risk in a cluster that has no quorum', async () => {
    const responses = { '/cluster/status': [{ ...clusterRow, quorate: 0 }, ...nodeRows] };
    assert.deepEqual(risksOf(await read({ responses })), ['quorum']);
  });

  it('protects a Ceph pool that no storage uses', async () => {
    const responses = responsesOf({ storages: [], pools: [{ name: 'external', size: 2 }] });
    assert.deepEqual(risksOf(await read({ responses })), ['ceph_io']);
  });

  it('does not take a standalone node for another one', async () => {
    const inputs = await read({
      responses: { '/cluster/status': [{ ...nodeRows[0], nodeid: 0, local: 1 }] },
    });
    assert.equal(inputs.cluster.mode, 'standalone');
    assert.deepEqual(risksOf(inputs, 'pve1'), []);
    assert.deepEqual(risksOf(inputs, 'pve2'), ['uncertain quorum']);
  });
});

describe('the risks of an outage', () => {
  const risksWith = async (inputs: Partial<OutageInputs>) => risksOf({ ...(await read({})), ...inputs });

  it('include a migration whose target is unknown, but none between other nodes', async () => {
    const migration = { vmid: 100, source: 'pve2' };
    assert.deepEqual(await risksWith({ migrations: [{ ...migration, target: null }] }), [
      'uncertain temporary migration',
    ]);
    assert.deepEqual(await risksWith({ migrations: [{ ...migration, target: 'pve3' }] }), []);
  });

  it("include HA's migrations in a snapshot", () => {
    const snapshot = snapshotWith({ resources: [{ ...service(102, 'pve2'), target: 'pve1' }] });
    assert.deepEqual(risksOf(toOutageInputs(snapshot)), ['temporary migration']);
  });

  it('stay certain when another node is unconfirmed', async () => {
    const unconfirmedNodes = ['pve3'];
    assert.deepEqual(await risksWith({ shuttingDownNodes: ['pve2'], unconfirmedNodes }), ['quorum']);
    const degraded = await read({ responses: { '/cluster/status': statusWithout('pve2') } });
    assert.deepEqual(risksOf({ ...degraded, unconfirmedNodes }), ['quorum']);
  });

  for (const list of ['shuttingDownNodes', 'unconfirmedNodes'])
    it(`are uncertain if one of the ${list} has unknown votes`, async () => {
      const nodes = names.map((name) => ({ name, online: true, votes: name === 'pve2' ? null : 1 }));
      assert.deepEqual(await risksWith({ nodes, [list]: ['pve2'] }), ['uncertain quorum']);
    });

  it('count the Ceph daemons of an offline node as lost before Ceph does', async () => {
    const degraded = await read({ responses: { '/cluster/status': statusWithout('pve2') } });
    assert.deepEqual(risksOf({ ...degraded, ceph: await readCeph() }), ['quorum', 'ceph_io']);
  });

  const layouts: [title: string, layout: FakeLayout, risks: string[]][] = [
    ['is healthy', {}, []],
    ['will block', { quorum: ['pve1', 'pve2'] }, ['ceph_io']],
    ['may block', { pools: [{ name: 'vms', size: 2, pgCount: 6 }] }, ['ceph_io']],
    [
      'is recovering',
      { pgs: { 'active+clean': 31, 'active+recovering+degraded': 1 } },
      ['temporary ceph_io'],
    ],
    ['cannot be read', { responses: { '/ceph/status': failure } }, ['uncertain ceph_io']],
    [
      'is external',
      {
        storages: [{ storage: 'remote', type: 'rbd', pool: 'vms', monhost: '192.0.2.1' }],
        responses: { '/ceph/status': healthyResponses['/ceph'] },
      },
      [],
    ],
    ['has an unknown problem', { checks: { FUTURE_CHECK: {} } }, ['uncertain ceph_health']],
  ];
  for (const [title, layout, risks] of layouts)
    it(`reflect that Ceph ${title}`, async () =>
      assert.deepEqual(await risksWith({ ceph: await readCeph(layout) }), risks));
});
