import assert from 'node:assert/strict';
import { judgeListings } from '../../../src/aggregator/collect/backups/judgeBackups.ts';
import { collectMessages } from '../../../src/aggregator/collect/collectMessages.ts';
import { detailReadMessages } from '../../../src/aggregator/collect/detailReadMessages.ts';
import { readGuestBackups } from '../../../src/aggregator/collect/details/guestBackups.ts';
import { readGuestFacts } from '../../../src/aggregator/collect/details/guestFacts.ts';
import { readNodeTasks } from '../../../src/aggregator/collect/tasks/nodeTasks.ts';
import { emptyRecords } from '../../../src/contract/model/fleet.ts';
import type { Guest } from '../../../src/contract/model/guests/guest.ts';
import { guestBackupsSchema, guestFactsSchema } from '../../../src/contract/model/guests/guestFacts.ts';
import { noReplication } from '../../../src/contract/model/replicationOf.ts';
import { FakeClock } from '../../support/fakeClock.ts';
import {
  buildCluster,
  buildGuest,
  buildNode,
  buildOfflineNode,
  buildReplicationJob,
} from '../../support/fleetBuilders.ts';
import { messagePattern } from '../../support/messagePattern.ts';
import { failure } from './collect/harness.ts';

const nic = 'virtio=BC:24:11:00:00:01,bridge=vmbr0';
const card = (address: string) => ({
  name: 'ens18',
  'hardware-address': 'bc:24:11:00:00:01',
  'ip-addresses': [{ 'ip-address': address, prefix: 24 }],
});

async function factsOf(responses: Readonly<Record<string, unknown>>, guest: Partial<Guest> = {}) {
  const clock = new FakeClock();
  const requested: string[] = [];
  const get = async (path: string): Promise<unknown> => {
    requested.push(path);
    const response = responses[path] ?? failure('httpError', `no ${path}`, 500);
    if (response instanceof Error) throw response;
    return response;
  };
  const jobs = [
    buildReplicationJob(101, { failCount: 2, error: 'no route', lastSyncMs: null }),
    buildReplicationJob(102),
  ];
  const records = {
    ...emptyRecords(),
    clusters: [{ ...buildCluster(), replication: { ...noReplication, jobs } }],
    nodes: [buildNode('pve1'), buildOfflineNode('pve2', clock.now())],
    guests: [buildGuest(101, guest)],
  };
  const paths = { key: 'prod', get };
  const facts = {
    ...(await readGuestBackups(paths, records, 101, clock, async (listings) =>
      judgeListings(listings, { isPresumedOwn: true }),
    )),
    ...(await readGuestFacts(paths, records, 101, clock)),
  };
  const schema = guestFactsSchema.extend(guestBackupsSchema.shape);
  return { facts: schema.parse(JSON.parse(JSON.stringify(facts))), asked: requested };
}

describe('guest facts', () => {
  const base = '/nodes/pve1/qemu/101';
  const all = { '/': { 'Sys.Audit': 1 }, '/storage': { 'Datastore.Allocate': 1 } };
  const backup = (volid: string, ctime: number, vmid = 101) => ({
    volid,
    vmid,
    ctime,
    size: 5,
    format: 'zst',
  });
  const responses = {
    [`${base}/config?current=1`]: { digest: 'x', net0: nic, agent: '1' },
    [`${base}/agent/network-get-interfaces`]: { result: [card('10.0.0.5')] },
    [`${base}/agent/get-host-name`]: { result: { 'host-name': 'db' } },
    [`${base}/agent/get-osinfo`]: { result: { 'pretty-name': 'Debian GNU/Linux 13' } },
    '/storage': [
      { storage: 'pbs', type: 'pbs', content: 'backup', shared: 1 },
      { storage: 'ceph', type: 'rbd', content: 'images' },
    ],
    '/access/permissions': all,
    '/nodes/pve1/storage/pbs/content?content=backup&vmid=101': [
      backup('pbs:a', 100),
      { ...backup('pbs:b', 200), verification: { state: 'ok' } },
      backup('pbs:c', 300, 102),
    ],
  };

  it('include addresses, guest agent data, backups and replication', async () => {
    const { facts } = await factsOf(responses);
    assert.deepEqual(facts.nics, [{ name: 'net0', mac: 'BC:24:11:00:00:01', addresses: ['10.0.0.5/24'] }]);
    assert.deepEqual(
      [facts.agent, facts.hostName, facts.osName],
      ['responding', 'db', 'Debian GNU/Linux 13'],
    );
    assert.deepEqual(facts.backups, [
      {
        storage: 'pbs',
        takenAtSeconds: 200,
        sizeBytes: 5,
        verification: 'ok',
        verdict: 'usable',
        volume: 'pbs:b',
      },
      {
        storage: 'pbs',
        takenAtSeconds: 100,
        sizeBytes: 5,
        verification: null,
        verdict: 'usable',
        volume: 'pbs:a',
      },
    ]);
    assert.deepEqual([facts.hasAllBackups, facts.count], [true, 2]);
    assert.deepEqual(
      facts.replications?.map(({ target, failures, error, lastSyncSeconds }) => [
        target,
        failures,
        error,
        lastSyncSeconds,
      ]),
      [['pve2', 2, 'no route', null]],
    );
  });

  it('include a bridge with its own MAC address, but not the networks of a container runtime', async () => {
    const inside = (name: string, mac: string, address: string) => ({
      ...card(address),
      name,
      'hardware-address': mac,
    });
    const result = [
      { ...card('10.0.0.5'), 'ip-addresses': [] },
      inside('br0', '36:a5:00:00:00:01', '10.0.0.6'),
      inside('docker0', '02:42:00:00:00:01', '172.17.0.1'),
    ];
    const { facts } = await factsOf({ ...responses, [`${base}/agent/network-get-interfaces`]: { result } });
    assert.deepEqual(
      facts.nics.map(({ name, addresses }) => [name, addresses]),
      [
        ['net0', []],
        ['br0', ['10.0.0.6/24']],
      ],
    );
  });

  it('distinguish an unresponsive agent from a forbidden, disabled or stopped one', async () => {
    const agent = async (change: object, guest = {}) =>
      (await factsOf({ ...responses, ...change }, guest)).facts.agent;
    const interfaces = `${base}/agent/network-get-interfaces`;
    assert.equal(
      await agent({ [interfaces]: failure('httpError', 'QEMU guest agent is not running', 500) }),
      'unresponsive',
    );
    assert.equal(
      await agent({ [interfaces]: failure('nodeUnreachable', 'no route to host', 595) }),
      'unknown',
      'the node is unresponsive, not the guest',
    );
    assert.equal(
      await agent({ [interfaces]: failure('forbidden', 'Permission check failed', 403) }),
      'forbidden',
    );
    assert.equal(await agent({ [`${base}/config?current=1`]: { digest: 'x' } }), 'off');
    assert.equal(await agent({}, { status: 'stopped' }), 'stopped');
  });

  it('mark backups as incomplete if some may be hidden, and fail independently', async () => {
    const { facts } = await factsOf({
      ...responses,
      '/access/permissions': {},
      [`${base}/config?current=1`]: undefined,
    });
    assert.equal(facts.hasAllBackups, false);
    assert.equal(facts.guestInfoError?.code, 'httpError');
    assert.equal(facts.replications?.length, 1);
    const none = (await factsOf({})).facts;
    assert.deepEqual([none.backups, none.nics], [null, []]);
  });

  it("report an error while the guest's node is unknown", async () => {
    const { facts, asked: requested } = await factsOf(responses, { node: null });
    assert.match(facts.guestInfoError?.message ?? '', messagePattern(detailReadMessages.guestNodeUnknown));
    assert.match(facts.replicationError?.message ?? '', messagePattern(detailReadMessages.guestNodeUnknown));
    assert.ok(requested.every((path) => !path.includes('/nodes//')));
  });

  it('are not requested from an offline node', async () => {
    const { facts, asked: requested } = await factsOf(responses, { node: 'pve2' });
    assert.deepEqual(
      [facts.guestInfoError?.message, facts.replicationError?.message],
      Array(2).fill(collectMessages.nodeOffline({ node: 'pve2' })),
    );
    assert.ok(requested.every((path) => !path.startsWith('/nodes/pve2')));
  });
});

describe('failed tasks', () => {
  it('report a malformed response instead of an empty list', async () => {
    const records = { ...emptyRecords(), nodes: [buildNode('pve1'), buildNode('pve2')] };
    const get = async (path: string): Promise<unknown> =>
      path.startsWith('/nodes/pve1/') ? { data: [] } : [];
    const query = { failedSinceSeconds: 0, node: undefined };
    const { tasks, unreadableNodes: unread } = await readNodeTasks(
      { key: 'prod', get },
      records,
      query,
      new FakeClock(),
    );
    assert.deepEqual(tasks, []);
    assert.deepEqual(
      unread.map(({ node, error }) => [node, error.code]),
      [['pve1', 'unexpectedShape']],
    );
  });
});
