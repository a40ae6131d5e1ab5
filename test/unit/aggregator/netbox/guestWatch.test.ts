import assert from 'node:assert/strict';
import type { ClusterPaths } from '../../../../src/aggregator/clusterPaths.ts';
import { GuestWatch } from '../../../../src/aggregator/netbox/guestWatch.ts';
import { emptyRecords } from '../../../../src/contract/model/fleet.ts';
import type { Guest } from '../../../../src/contract/model/guest.ts';
import { FakeClock } from '../../../support/fakeClock.ts';
import { buildCluster, buildGuest, buildNode } from '../../../support/fleetBuilders.ts';

/** Watches one cluster with so many nodes, each with one machine, and notes what is asked and seen. */
function watch(nodeCount: number, get: ClusterPaths['get']) {
  const clock = new FakeClock();
  const asked: string[] = [];
  const seen: Guest[] = [];
  const names = Array.from({ length: nodeCount }, (_, index) => `pve${index + 1}`);
  const records = {
    ...emptyRecords(),
    clusters: [buildCluster('prod')],
    nodes: names.map((name) => buildNode(name)),
    guests: names.map((node, index) => buildGuest(101 + index, { node, status: 'running' })),
  };
  const paths = (key: string): ClusterPaths => ({
    key,
    get: (path) => {
      asked.push(path);
      return get(path);
    },
  });
  const guestWatch = new GuestWatch({
    collector: { readers: [{ key: 'prod' } as never], records: () => records, paths },
    clock,
    onLook: (guests) => seen.push(...guests),
  });
  guestWatch.start();
  return { clock, asked, seen, records, guestWatch };
}

describe('a watch over guests', () => {
  it('sees within five seconds what the list of the cluster does not show yet', async () => {
    let status = 'running';
    const { clock, seen, records, guestWatch } = watch(1, async () => [
      { vmid: 101, name: 'web', status, cpus: 2 },
    ]);
    await clock.advance(100);
    assert.equal(seen.at(-1)?.status, 'running');
    status = 'stopped';
    await clock.advance(5_000);
    assert.equal(seen.at(-1)?.status, 'stopped');
    // A record that changes for another reason meanwhile does not bring the old state back.
    const [guest = assert.fail()] = records.guests;
    assert.equal(guest.status, 'running');
    assert.equal(guestWatch.latest(guest).status, 'stopped');
    guestWatch.dispose();
    await clock.advance(60_000);
    assert.equal(clock.pendingTimers, 0);
  });

  it('asks a node that does not answer once, and goes on with the others', async () => {
    const { clock, asked, guestWatch } = watch(2, (path) =>
      path.startsWith('/nodes/pve1/') ? new Promise(() => undefined) : Promise.resolve([]),
    );
    await clock.advance(9_000);
    assert.deepEqual(asked, ['/nodes/pve1/qemu', ...Array(3).fill('/nodes/pve2/qemu')]);
    guestWatch.dispose();
  });

  it('goes by the list of the cluster where a node refuses its own', async () => {
    let works = true;
    const { clock, seen, guestWatch } = watch(1, async () => {
      if (!works) throw new Error('no');
      return [{ vmid: 101, status: 'stopped' }];
    });
    await clock.advance(100);
    assert.equal(seen.at(-1)?.status, 'stopped');
    works = false;
    await clock.advance(4_000);
    assert.equal(seen.at(-1)?.status, 'running');
    guestWatch.dispose();
  });

  it('asks the nodes of a large cluster in turn, 25 a second, each of them once in four seconds at most', async () => {
    const { clock, asked, guestWatch } = watch(60, async () => []);
    await clock.advance(1_000);
    assert.ok(asked.length <= 30, `${asked.length} were asked in the first second`);
    await clock.advance(2_900);
    assert.equal(new Set(asked).size, 60);
    assert.equal(asked.length, 60);
    await clock.advance(4_000);
    assert.equal(asked.length, 120);
    guestWatch.dispose();
  });

  it('asks no node of a fleet whose lists tell as soon', async () => {
    const { clock, asked, guestWatch } = watch(201, async () => []);
    await clock.advance(60_000);
    assert.deepEqual(asked, []);
    guestWatch.dispose();
  });
});
