import assert from 'node:assert/strict';
import { HttpFailure } from '../../../../../src/http/httpFailure.ts';
import { buildGuest, buildStorage } from '../../../../support/fleetBuilders.ts';
import { BackupCluster, nightly } from './backupCluster.ts';

const listPath = '/nodes/pve1/storage/pbs/content';
const configPath = '/nodes/pve1/qemu/101/config';
const volumes = [{ volid: 'pbs:101', vmid: 101, ctime: 20, format: 'pbs-vm' }];

function createCluster(): BackupCluster {
  const cluster = new BackupCluster();
  const storages = [buildStorage('pbs', { node: null, nodes: ['pve1'], content: ['backup'] })];
  cluster.records = { ...cluster.records, guests: [buildGuest(101, { node: 'pve1' })], storages };
  cluster.permissions = { '/': { 'Datastore.Allocate': 1, 'Sys.Audit': 1 } };
  cluster.jobs = [nightly];
  cluster.responses.set(listPath, volumes);
  return cluster;
}

/** Keeps the requests for a path waiting, and returns the function that answers them. */
function delayResponse(cluster: BackupCluster, path: string): (response: unknown) => void {
  let respond: (response: unknown) => void = () => undefined;
  cluster.responses.set(
    path,
    new Promise((resolve) => {
      respond = resolve;
    }),
  );
  return respond;
}

/** Runs three rounds, and returns whether the backups are pending and how many guests are not checked. */
async function poll(cluster: BackupCluster): Promise<unknown[]> {
  for (let round = 0; round < 3; round++)
    await Promise.all([cluster.tracker.readAll(), cluster.clock.advance(5_000)]);
  const { isPending = false, uncheckedCount } = cluster.tracker.summary.status ?? assert.fail();
  return [isPending, uncheckedCount];
}

describe("a cluster's backups", () => {
  it('are pending until a slow storage has been listed', async () => {
    const cluster = createCluster();
    const respond = delayResponse(cluster, listPath);
    assert.deepEqual(await poll(cluster), [true, 1]);
    respond([]);
    assert.deepEqual(await poll(cluster), [false, 0]);
  });

  it('are pending until the first inspection has ended, even if it fails', async () => {
    const cluster = createCluster();
    // The fixture's privileges would count as a change in every round.
    cluster.permissions = null;
    const respond = delayResponse(cluster, configPath);
    assert.deepEqual(await poll(cluster), [true, 1]);
    respond(Promise.reject(new HttpFailure('httpError', '', 'no such guest')));
    assert.deepEqual(await poll(cluster), [false, 1]);
  });

  it('are not pending if the token may not list them', async () => {
    const cluster = createCluster();
    cluster.permissions = { '/': { 'Sys.Audit': 1 } };
    cluster.responses.set(listPath, []);
    assert.deepEqual(await poll(cluster), [false, 1]);
  });

  it('are not pending if no node can list the storage', async () => {
    const cluster = createCluster();
    const storages = cluster.records.storages.map((row) => ({ ...row, unresponsiveNodes: ['pve1'] }));
    cluster.records = { ...cluster.records, storages };
    assert.deepEqual(await poll(cluster), [false, 1]);
  });
});
