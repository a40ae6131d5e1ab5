import assert from 'node:assert/strict';
import { type FleetBackups, fleetBackupsSchema } from '../../../src/contract/model/storage/backupCoverage.ts';
import { parseResponse } from '../../support/parseResponse.ts';
import { type Service, startService } from '../harness.ts';

describe('GET /fleet/backups', () => {
  let service: Service;
  before(async () => {
    service = await startService({ simulator: { clusters: ['lab', 'prod'] } });
  });
  after(() => service.stop());

  /** Repeats the request until nothing is still being read. */
  async function read(query = ''): Promise<FleetBackups> {
    for (;;) {
      const reply = parseResponse(fleetBackupsSchema, (await service.request(`/fleet/backups${query}`)).body);
      const isRead = reply.guests.every(
        ({ state, snapshots, storages }) =>
          state !== 'unknown' && snapshots !== null && storages.every(({ content }) => content !== 'unknown'),
      );
      if (isRead && reply.clusters.every(({ unknown }) => unknown.length === 0)) return reply;
      await service.collector.refresh(undefined, true);
    }
  }

  it('lists the jobs, backups and snapshots of every guest', async () => {
    const { guests, clusters } = await read();
    assert.equal(guests.length, service.collector.snapshot().guests.length);
    // The job of `lab` writes to a directory that is no storage.
    assert.deepEqual(
      [...new Set(guests.map(({ cluster, state }) => `${cluster} ${state}`))],
      ['lab noJob', 'prod ok'],
    );
    assert.deepEqual(
      clusters.map(({ jobs }) => jobs?.map(({ storage }) => storage)),
      [[null], ['pbs']],
    );
    const database = guests.find(({ cluster, vmid }) => cluster === 'lab' && vmid === 103);
    assert.deepEqual(
      database?.snapshots?.map(({ name, ageSeconds }) => [name, Math.floor((ageSeconds ?? 0) / 3_600 + 0.1)]),
      [
        ['before-upgrade', 50],
        ['nightly', 9],
      ],
    );
    assert.deepEqual(
      guests
        .find(({ cluster }) => cluster === 'prod')
        ?.storages.map(({ storage, count, verification }) => [storage, count, verification]),
      [['pbs', 1, 'notVerified']],
    );
  });

  it('selects one guest', async () => {
    const { guests } = await read('?cluster=lab&vmid=103');
    assert.deepEqual(
      guests.map(({ cluster, vmid }) => [cluster, vmid]),
      [['lab', 103]],
    );
  });

  it('rejects an unknown cluster and an invalid VMID', async () => {
    assert.equal((await service.request('/fleet/backups?cluster=nowhere')).status, 404);
    assert.equal((await service.request('/fleet/backups?vmid=web')).status, 422);
  });
});
