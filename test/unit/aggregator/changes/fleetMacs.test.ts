import assert from 'node:assert/strict';
import { FleetMacReader } from '../../../../src/aggregator/changes/checks/restore/fleetMacs.ts';
import type { IntentCluster } from '../../../../src/aggregator/changes/facts/clusterAccess.ts';
import { FakeClock } from '../../../support/fakeClock.ts';

describe('the search for MAC addresses', () => {
  function setUp(get: (path: string) => Promise<unknown>, knownVmids: readonly number[]) {
    const clock = new FakeClock();
    const cluster: IntentCluster = {
      key: 'lab',
      endpointIds: [],
      users: [],
      api: { get, write: () => assert.fail(), onlyMyGuests: true },
      get deleteClient() {
        return assert.fail();
      },
    };
    const reader = new FleetMacReader({
      clock,
      runs: undefined,
      isUnreachable: () => true,
      readLastKnown: async () => new Map(knownVmids.map((vmid) => [vmid, []])),
    });
    return { clock, read: () => reader.read([cluster], 'lab') };
  }

  it('gives up after two seconds on an unreachable cluster that never listed guests', async () => {
    const { clock, read } = setUp(() => new Promise(() => undefined), []);
    const result = read();
    await clock.advance(2_000);
    assert.deepEqual(await result, { owners: [], unknownVmids: [] });
  });

  it('reads the unknown guests of a large fleet first, and its running guests once a minute', async () => {
    const vmids = Array.from({ length: 600 }, (_, index) => 100 + index);
    const reads: number[] = [];
    const { clock, read } = setUp(
      async (path) => {
        if (path.startsWith('/cluster/resources'))
          return vmids.map((vmid) => ({
            id: `qemu/${vmid}`,
            type: 'qemu',
            node: 'a',
            vmid,
            status: vmid === 100 ? 'stopped' : 'running',
          }));
        if (!path.endsWith('/pending')) return [];
        reads.push(Number(path.split('/')[4]));
        return [{ key: 'digest', value: 'a' }];
      },
      vmids.slice(0, -1),
    );
    await read();
    assert.equal(reads.splice(0)[0], 699);
    assert.equal((await read()).owners.length, 600);
    assert.deepEqual(reads.splice(0), [100]);
    await clock.advance(61_000);
    await read();
    assert.equal(reads.length, 600);
  });
});
