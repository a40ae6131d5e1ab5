import assert from 'node:assert/strict';
import { createFleetCollector } from '../../../../src/aggregator/collect/fleetCollector.ts';
import { delay } from '../../../../src/base/clock.ts';
import { nullLogger } from '../../../../src/base/logger.ts';
import { FakeClock } from '../../../support/fakeClock.ts';
import {
  CollectedCluster,
  createReader,
  FakeProxmox,
  failure,
  healthyLists,
  type ListPath,
  never,
  rowsOf,
} from './harness.ts';

/** Returns one address for each node of a cluster. */
function nodes(): [FakeProxmox, FakeProxmox, FakeProxmox] {
  const of = (name: string): FakeProxmox => {
    const lists = healthyLists();
    for (const row of rowsOf(lists['/cluster/status']))
      if (row.type === 'node') row.local = row.name === name ? 1 : 0;
    for (const row of rowsOf(lists['/cluster/ha/status/current'])) if (row.type === 'quorum') row.node = name;
    return new FakeProxmox(lists, `${name}:8006`);
  };
  return [of('n1'), of('n2'), of('n3')];
}

const serverError = (status: number, message = 'Connection refused') =>
  failure(status === 500 ? 'httpError' : 'nodeUnreachable', message, status);

function answer(proxmox: FakeProxmox, with_: unknown, paths?: readonly ListPath[]): void {
  for (const path of paths ?? (Object.keys(proxmox.lists) as ListPath[])) proxmox.lists[path] = with_;
}

/** Returns a response that fails after a delay. */
const late = (clock: FakeClock, delayMs: number, error: Error): PromiseLike<never> => ({
  // Each request awaits it again and gets its own delay.
  // biome-ignore lint/suspicious/noThenProperty: the harness awaits what it answers.
  then: (_resolve, reject) => {
    clock.setTimeout(() => reject?.(error), delayMs);
    return never as never;
  },
});

const roundMs = 5_000;

describe('failure of the preferred address', () => {
  const failureModes: readonly (readonly [string, (first: FakeProxmox, clock: FakeClock) => void])[] = [
    ['it is powered off', (first) => answer(first, never)],
    [
      'it refuses connections',
      (first) => {
        first.forcedError = failure('connectionRefused');
      },
    ],
    [
      'its cluster file system is down and every request returns 500',
      (first) => answer(first, serverError(500)),
    ],
    [
      'it was reinstalled and rejects the token',
      (first) => {
        first.forcedError = failure('unauthorized', 'no such token', 401);
      },
    ],
    [
      'every request returns 500 after 3s',
      (first, clock) => answer(first, late(clock, 3_000, serverError(500))),
    ],
    [
      'its API daemon is down and local requests return 595',
      (first) => answer(first, serverError(595), ['/cluster/status', '/cluster/config/nodes']),
    ],
    [
      'its API daemon hangs',
      (first) => answer(first, never, ['/cluster/status', '/cluster/ha/status/current']),
    ],
    ['another service responds with malformed data', (first) => answer(first, [{ type: 7, name: {} }])],
    [
      'only the HA status fails',
      (first) => answer(first, serverError(500, 'ipcc_send_rec failed'), ['/cluster/ha/status/current']),
    ],
  ];
  for (const [mode, die] of failureModes) {
    it(`fails over within one round and one second when ${mode}`, async () => {
      const clock = new FakeClock();
      const [first, second] = nodes();
      const collector = createFleetCollector({
        readers: [createReader([first, second], clock)],
        clock,
        logger: nullLogger,
        random: () => 0.5,
        pollIntervalMs: roundMs,
      });
      collector.watch();
      await clock.advance(2 * roundMs + 1);
      const cluster = () => collector.snapshot().clusters[0];
      assert.equal(cluster()?.quorum.respondingNode, 'n1');
      const diedMs = clock.now();
      die(first, clock);
      await clock.advance(roundMs + 1_000);
      assert.equal(cluster()?.quorum.respondingNode, 'n2');
      assert.ok((cluster()?.freshness.lastSuccessMs ?? 0) > diedMs);
      assert.equal(cluster()?.freshness.error, null);
      await clock.advance(2 * roundMs);
      assert.deepEqual(
        cluster()?.endpoints.map(({ state }) => state),
        ['failing', 'responding'],
      );
      collector.dispose();
    });
  }
});

describe('a rejected credential', () => {
  const refused = async (canLockAccount: boolean) => {
    const clock = new FakeClock();
    const addresses = nodes();
    const collector = createFleetCollector({
      readers: [createReader(addresses, clock, 'x', canLockAccount)],
      clock,
      logger: nullLogger,
      random: () => 0.5,
      pollIntervalMs: roundMs,
    });
    collector.watch();
    await clock.advance(2 * roundMs + 1);
    for (const address of addresses) {
      address.forcedError = failure('unauthorized', 'no', 401);
      address.calls.length = 0;
    }
    await clock.advance(10 * 60_000);
    const error = collector.snapshot().clusters[0]?.freshness.error;
    collector.dispose();
    return { code: error?.code, calls: addresses.map(({ calls }) => calls.length) };
  };

  it('is not tried at other addresses if that could lock the account', async () => {
    const { code, calls } = await refused(true);
    assert.equal(code, 'unauthorized');
    assert.deepEqual(calls.slice(1), [0, 0]);
  });

  it('is tried occasionally at other addresses if it cannot lock the account', async () => {
    const { code, calls } = await refused(false);
    assert.equal(code, 'unauthorized');
    for (const count of calls.slice(1)) assert.ok(count >= 2 && count <= 25, calls.join());
  });
});

describe('an address that fails for one path', () => {
  it('stays preferred if the path fails everywhere, and backs off from the others', async () => {
    const all = nodes();
    const cluster = new CollectedCluster(...all);
    await cluster.round();
    for (const node of all) node.lists['/cluster/ha/rules'] = serverError(500, 'broken configuration');
    for (const node of all) node.calls.length = 0;
    for (let round = 0; round < 5; round += 1) await cluster.round();
    assert.equal(cluster.cluster.quorum.respondingNode, 'n1');
    assert.deepEqual(
      cluster.cluster.endpoints.map(({ state }) => state),
      ['responding', 'standby', 'standby'],
    );
    assert.equal(all[1].calls.filter((path) => path === '/cluster/ha/rules').length, 1);
    assert.equal(cluster.section('haRules').error?.httpStatus, 500);
    assert.equal(cluster.cluster.freshness.error, null);
  });

  it('does not flap with an address that fails for another path', async () => {
    const [first, second] = nodes();
    const cluster = new CollectedCluster(first, second);
    await cluster.round();
    first.lists['/cluster/ha/rules'] = serverError(500);
    second.lists['/cluster/ha/resources'] = serverError(500);
    const answering: unknown[] = [];
    for (let round = 0; round < 8; round += 1) {
      await cluster.round();
      answering.push(cluster.cluster.quorum.respondingNode);
    }
    // The first round started at the original address.
    assert.deepEqual(new Set(answering.slice(1)), new Set(['n2']));
  });

  it('does not fail over to an address that lacks the list', async () => {
    const [first, second] = nodes();
    const cluster = new CollectedCluster(first, second);
    await cluster.round();
    first.lists['/cluster/ha/rules'] = serverError(500);
    second.lists['/cluster/ha/rules'] = failure('httpError', 'not implemented', 501);
    await cluster.round();
    assert.equal(cluster.cluster.quorum.respondingNode, 'n1');
  });

  it('returns to standby once the path works again', async () => {
    const [first, second] = nodes();
    const cluster = new CollectedCluster(first, second);
    await cluster.round();
    const rows = first.lists['/cluster/ha/status/current'];
    first.lists['/cluster/ha/status/current'] = serverError(595);
    await cluster.round();
    assert.equal(cluster.cluster.endpoints[0]?.state, 'failing');
    first.lists['/cluster/ha/status/current'] = rows;
    for (let round = 0; round < 8; round += 1) await cluster.round();
    assert.deepEqual(
      cluster.cluster.endpoints.map(({ state }) => state),
      ['standby', 'responding'],
    );
  });
});

describe('a request for an unresponsive node', () => {
  it('fails over if the address itself is unresponsive', async () => {
    const [first, second] = nodes();
    const cluster = new CollectedCluster(first, second);
    await cluster.round();
    answer(first, never);
    Object.assign(first.lists, { '/nodes/n2/tasks': failure('timeout') });
    Object.assign(second.lists, { '/nodes/n2/tasks': ['a task'] });
    const { endpoints } = cluster.collector.reader;
    const tasks = endpoints.get('/nodes/n2/tasks');
    await cluster.clock.advance(2_000);
    assert.deepEqual(await tasks, ['a task']);
    assert.equal(endpoints.preferredIndex, 1);
  });

  for (const error of [serverError(595), failure('timeout'), serverError(500)]) {
    it(`does not affect the health of the address (${error.code} ${error.httpStatus ?? ''})`, async () => {
      const [first, second] = nodes();
      const cluster = new CollectedCluster(first, second);
      await cluster.round();
      Object.assign(first.lists, { '/nodes/n3/qemu/100/config': error });
      const { endpoints } = cluster.collector.reader;
      await assert.rejects(endpoints.get('/nodes/n3/qemu/100/config'), error);
      assert.deepEqual([endpoints.preferredIndex, endpoints.describe()[0]?.state], [0, 'responding']);
      assert.ok(!second.calls.includes('/nodes/n3/qemu/100/config'));
    });
  }
});

describe('a slow address with quorum', () => {
  it('is not replaced by the address of an isolated node', async () => {
    const [first, second] = nodes();
    for (const row of rowsOf(second.lists['/cluster/status'])) if (row.type === 'cluster') row.quorate = 0;
    const collected = new CollectedCluster(first, second);
    await collected.round();
    const status = first.lists['/cluster/status'];
    first.lists['/cluster/status'] = delay(collected.clock, 3_000).then(() => status);
    await Promise.all([collected.collector.round(), collected.clock.advance(4_000)]);
    assert.equal(collected.cluster.quorum.respondingNode, 'n1');
  });
});
