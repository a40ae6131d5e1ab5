import assert from 'node:assert/strict';
import { HttpFailure } from '../../../../../src/http/httpFailure.ts';
import { FakeCeph, httpError } from '../../../../support/fakeCeph.ts';
import { buildError } from '../../../../support/fleetBuilders.ts';

const notInstalled = httpError(500, 'binary not installed: /usr/bin/ceph-mon');
const noResponse = new Promise(() => undefined);

describe('the Ceph poller', () => {
  const requestsIn = async (ceph: FakeCeph, seconds: number): Promise<string[]> => {
    ceph.requests.length = 0;
    await ceph.run(seconds);
    return ceph.requests;
  };

  it('sends nothing to a cluster without a Ceph storage', async () => {
    const ceph = new FakeCeph({ storages: [{ storage: 'nas', type: 'nfs' }] });
    assert.deepEqual([await requestsIn(ceph, 60), ceph.poller.record], [[], null]);
  });

  it('sends at most eight requests a minute to an idle cluster, and keeps its record', async () => {
    const ceph = new FakeCeph({ nodes: ['pve1', 'pve2', 'pve3', 'pve4', 'pve5'] });
    await ceph.run(60);
    const { record } = ceph;
    assert.ok((await requestsIn(ceph, 600)).length <= 80);
    assert.equal(ceph.record, record);
  });

  it('uses another node if the connected one has no Ceph, and does not ask it again', async () => {
    const ceph = new FakeCeph({
      responses: { '/cluster/ceph/status': notInstalled, '/pve1/ceph/status': notInstalled },
    });
    await ceph.run(5);
    assert.deepEqual([ceph.record.state, ceph.record.osds?.length], ['read', 3]);
    assert.ok((await requestsIn(ceph, 60)).every((path) => path.startsWith('/nodes/pve2/')));
  });

  it('distinguishes missing Ceph, a missing privilege and a timeout', async () => {
    const states = [];
    for (const error of [
      notInstalled,
      httpError(403, 'Permission check failed'),
      httpError(500, 'got timeout'),
    ]) {
      const ceph = new FakeCeph({ responses: { '/status': error } });
      await ceph.round();
      states.push(ceph.record.state);
    }
    assert.deepEqual(states, ['notInstalled', 'forbidden', 'failed']);
  });

  it('reports a missing privilege while the cluster status is forbidden', async () => {
    const ceph = new FakeCeph();
    await ceph.run(5);
    const { cluster } = ceph;
    const status = {
      ...cluster.sections.status,
      state: 'failed',
      error: buildError({ code: 'forbidden' }),
    } as const;
    ceph.cluster = { ...cluster, sections: { ...cluster.sections, status } };
    await ceph.run(5);
    assert.equal(ceph.record.state, 'forbidden');
    ceph.cluster = cluster;
    await ceph.run(5);
    assert.equal(ceph.record.state, 'read');
  });

  it('keeps the last status after a timeout, and tries another node next', async () => {
    const ceph = new FakeCeph();
    await ceph.run(5);
    ceph.layout = { responses: { '/cluster/ceph/status': httpError(500, 'got timeout') } };
    await ceph.run(15);
    assert.deepEqual([ceph.record.state, ceph.record.status?.health], ['failed', 'ok']);
    await ceph.run(15);
    assert.equal(ceph.record.state, 'read');
  });

  it('excuses one lost connection, but not two', async () => {
    const ceph = new FakeCeph();
    await ceph.run(5);
    ceph.layout = { responses: { '/status': new HttpFailure('connectionReset', 'pve1:8006', 'reset') } };
    await ceph.run(15);
    assert.equal(ceph.record.state, 'read');
    await ceph.run(5);
    assert.equal(ceph.record.state, 'failed');
  });

  it('does not present a status from before a pause as current', async () => {
    const ceph = new FakeCeph();
    await ceph.run(5);
    await ceph.clock.advance(3_600_000);
    ceph.layout = { responses: { '/status': noResponse } };
    await ceph.run(5);
    assert.equal(ceph.record.state, 'pending');
  });

  it('takes the stopped OSDs from the status while the OSD list hangs', async () => {
    const ceph = new FakeCeph();
    await ceph.run(5);
    ceph.layout = {
      down: [1],
      hasManager: false,
      checks: { OSD_DOWN: { details: ['osd.1 (root=default,host=pve2) is down'] } },
      responses: { '/osd': noResponse },
    };
    await ceph.run(20);
    assert.deepEqual(
      ceph.record.osds?.map(({ down }) => down),
      [0, 1, 0],
    );
    assert.deepEqual(
      ceph.record.osds?.map(({ downIds }) => downIds),
      [undefined, [1], undefined],
    );
  });

  it('reads the status at once when a node leaves, even if a request is hanging', async () => {
    const ceph = new FakeCeph({ responses: { '/status': noResponse } });
    await ceph.run(5);
    ceph.layout = { offline: ['pve3'], down: [2] };
    await ceph.round();
    assert.equal(ceph.record.status?.osdsUp, 2);
  });
});
