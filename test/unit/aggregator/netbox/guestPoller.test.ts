import assert from 'node:assert/strict';
import type { ClusterApiClient } from '../../../../src/aggregator/collect/clusterApiClient.ts';
import { GuestPoller } from '../../../../src/aggregator/netbox/read/guestPoller.ts';
import { emptyRecords } from '../../../../src/contract/model/fleet.ts';
import type { Guest } from '../../../../src/contract/model/guests/guest.ts';
import { FakeClock } from '../../../support/fakeClock.ts';
import { buildCluster, buildGuest, buildNode } from '../../../support/fleetBuilders.ts';

/** Polls one cluster with this many nodes, each with one VM, and records the requests and results. */
function startPoller(nodeCount: number, get: ClusterApiClient['get']) {
  const clock = new FakeClock();
  const requests: string[] = [];
  const seen: Guest[] = [];
  const names = Array.from({ length: nodeCount }, (_, index) => `pve${index + 1}`);
  const records = {
    ...emptyRecords(),
    clusters: [buildCluster('prod')],
    nodes: names.map((name) => buildNode(name)),
    guests: names.map((node, index) => buildGuest(101 + index, { node, status: 'running' })),
  };
  const paths = (key: string): ClusterApiClient => ({
    key,
    get: (path) => {
      requests.push(path);
      return get(path);
    },
  });
  const poller = new GuestPoller({
    collector: { readers: [{ key: 'prod' } as never], records: () => records, apiClient: paths },
    clock,
    onPoll: (guests) => seen.push(...guests),
  });
  poller.start();
  return { clock, asked: requests, seen, records, guestWatch: poller };
}

describe('the guest poller', () => {
  it("detects a change within five seconds, before the cluster's list shows it", async () => {
    let status = 'running';
    const {
      clock,
      seen,
      records,
      guestWatch: poller,
    } = startPoller(1, async () => [{ vmid: 101, name: 'web', status, cpus: 2 }]);
    await clock.advance(100);
    assert.equal(seen.at(-1)?.status, 'running');
    status = 'stopped';
    await clock.advance(5_000);
    assert.equal(seen.at(-1)?.status, 'stopped');
    // A record that changes for another reason must not restore the old status.
    const [guest = assert.fail()] = records.guests;
    assert.equal(guest.status, 'running');
    assert.equal(poller.latest(guest).status, 'stopped');
    poller.dispose();
    await clock.advance(60_000);
    assert.equal(clock.pendingTimers, 0);
  });

  it('sends only one request to an unresponsive node, and keeps polling the others', async () => {
    const {
      clock,
      asked: requests,
      guestWatch: poller,
    } = startPoller(2, (path) =>
      path.startsWith('/nodes/pve1/') ? new Promise(() => undefined) : Promise.resolve([]),
    );
    await clock.advance(9_000);
    assert.deepEqual(requests, ['/nodes/pve1/qemu', ...Array(3).fill('/nodes/pve2/qemu')]);
    poller.dispose();
  });

  it("falls back to the cluster's list if a node's request fails", async () => {
    let works = true;
    const {
      clock,
      seen,
      guestWatch: poller,
    } = startPoller(1, async () => {
      if (!works) throw new Error('no');
      return [{ vmid: 101, status: 'stopped' }];
    });
    await clock.advance(100);
    assert.equal(seen.at(-1)?.status, 'stopped');
    works = false;
    await clock.advance(4_000);
    assert.equal(seen.at(-1)?.status, 'running');
    poller.dispose();
  });

  it('polls at most 25 nodes per second, and each node at most every four seconds', async () => {
    const { clock, asked: requests, guestWatch: poller } = startPoller(60, async () => []);
    await clock.advance(1_000);
    assert.ok(requests.length <= 30, `${requests.length} requests in the first second`);
    await clock.advance(2_900);
    assert.equal(new Set(requests).size, 60);
    assert.equal(requests.length, 60);
    await clock.advance(4_000);
    assert.equal(requests.length, 120);
    poller.dispose();
  });

  it('does not poll a fleet of more than 200 nodes', async () => {
    const { clock, asked: requests, guestWatch: poller } = startPoller(201, async () => []);
    await clock.advance(60_000);
    assert.deepEqual(requests, []);
    poller.dispose();
  });
});
