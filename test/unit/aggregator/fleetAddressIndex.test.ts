import assert from 'node:assert/strict';
import { FleetAddressIndex } from '../../../src/aggregator/collect/details/fleetAddressIndex.ts';
import { GuestConfigCache } from '../../../src/aggregator/collect/guestConfigs/guestConfigCache.ts';
import { emptyRecords } from '../../../src/contract/model/fleet.ts';
import { FakeClock } from '../../support/fakeClock.ts';
import { buildCluster, buildGuest, buildNode } from '../../support/fleetBuilders.ts';

/** Creates an index over a cluster whose guests have the static addresses 10.0.x.y, and records all requests. */
function open(count: number) {
  const clock = new FakeClock();
  const calls: string[] = [];
  const records = {
    ...emptyRecords(),
    clusters: [buildCluster()],
    nodes: [buildNode('pve1')],
    guests: Array.from({ length: count }, (_, index) => buildGuest(100 + index, { status: 'stopped' })),
  };
  const get = async (path: string): Promise<unknown> => {
    calls.push(path);
    const vmid = Number(path.split('/')[4]);
    return {
      digest: 'x',
      scsi0: 'ceph:disk,size=8G',
      net0: `virtio=BC:24:11:00:00:${String(vmid % 100).padStart(2, '0')},bridge=vmbr0`,
      ipconfig0: `ip=10.0.${Math.floor(vmid / 250)}.${vmid % 250}/16,ip6=FD00:0::${vmid}/64`,
    };
  };
  const connection = { cache: new GuestConfigCache({ get, clock, random: () => 0.5 }) };
  const fleetIndex = new FleetAddressIndex({
    records: (key) => (key === 'prod' ? records : null),
    guestConfigCache: () => connection.cache,
  });
  return {
    clock,
    calls,
    fleetIndex,
    records,
    connection,
    find: (address: string) => fleetIndex.search(address, ['prod']),
  };
}

describe('guest search by address', () => {
  it('reads up to 100 guests per second and finds each as soon as it is read', async () => {
    const { clock, calls, fleetIndex, find } = open(1_000);
    assert.deepEqual(await find('10.0.'), { hits: [], total: 0, totalGuests: 1_000, loadedGuests: 0 });
    await clock.advance(1_000);
    assert.ok(calls.length > 80 && calls.length <= 104, `${calls.length} in a second`);
    await clock.advance(11_000);
    const { hits, total, loadedGuests } = await find('10.0.');
    assert.deepEqual([hits.length, total, loadedGuests], [200, 1_000, 1_000]);
    assert.deepEqual((await find('10.0.0.10')).hits.map(({ vmid }) => vmid).slice(0, 2), [100, 101]);
    assert.equal((await find('FD00:0::105')).hits[0]?.vmid, 105);
    assert.equal((await find('BC:24:11:00:00:05')).total, 10);
    fleetIndex.dispose();
    assert.equal(clock.pendingTimers, 0);
  });

  it('stops reading when searches stop, and drops the index after an hour', async () => {
    const { clock, calls, find, records } = open(10);
    await find('10.0.');
    await clock.advance(2 * 60_000);
    const read = calls.length;
    await clock.advance(45 * 60_000);
    assert.equal(calls.length, read);
    assert.equal((await find('10.0.')).loadedGuests, 10);
    records.guests = records.guests.slice(1);
    assert.equal((await find('10.0.')).total, 9);
    await clock.advance(62 * 60_000);
    assert.equal(clock.pendingTimers, 0);
    assert.equal((await find('10.0.')).loadedGuests, 0);
  });

  it('waits for all guests at the throttled rate, up to a timeout', async () => {
    const { clock, calls, fleetIndex } = open(300);
    const waits = { short: false, long: false };
    const clusterIndex = fleetIndex.open('prod');
    void clusterIndex?.waitUntilIdle(1_000).then(() => {
      waits.short = true;
    });
    void clusterIndex?.waitUntilIdle(10_000).then(() => {
      waits.long = true;
    });
    await clock.advance(1_000);
    assert.ok(calls.length <= 104, `${calls.length} in a second`);
    assert.deepEqual(waits, { short: true, long: false });
    await clock.advance(2_500);
    assert.deepEqual([calls.length, waits.long], [300, true]);
    fleetIndex.dispose();
  });

  it('rebuilds the index when the cluster is removed and added again', async () => {
    const { clock, connection, fleetIndex, find } = open(10);
    await find('10.0.');
    await clock.advance(1_000);
    assert.equal((await find('10.0.')).loadedGuests, 10);
    let requests = 0;
    const get = async (): Promise<unknown> => {
      requests += 1;
      return { digest: 'x' };
    };
    connection.cache = new GuestConfigCache({ get, clock, random: () => 0.5 });
    assert.equal((await find('10.0.')).loadedGuests, 0);
    await clock.advance(1_000);
    assert.equal(requests, 10);
    assert.equal((await find('10.0.')).total, 0);
    fleetIndex.dispose();
    assert.equal(clock.pendingTimers, 0);
  });

  it('reads a guest again after it starts or stops', async () => {
    const { clock, calls, find, records } = open(3);
    await find('10.0.');
    await clock.advance(1_000);
    calls.length = 0;
    records.guests = [buildGuest(100, { status: 'running' }), ...records.guests.slice(1)];
    await find('10.0.');
    await clock.advance(1_000);
    assert.deepEqual(calls, ['/nodes/pve1/qemu/100/config?current=1']);
  });
});
