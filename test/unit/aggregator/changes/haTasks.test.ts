import assert from 'node:assert/strict';
import { findFailedHaTask } from '../../../../src/aggregator/changes/execution/tasks/haTasks.ts';
import { FakeClock } from '../../../support/fakeClock.ts';
import { FakeCluster } from './fakeCluster.ts';

const upid = 'UPID:pve1:0001:0002:69200000:hamigrate:105:root@pam:';

describe('the task that HA started for an operation', () => {
  const guest = { node: 'pve1', vmid: 105 };
  let cluster: FakeCluster;
  let clock: FakeClock;

  beforeEach(() => {
    cluster = new FakeCluster();
    clock = new FakeClock();
    cluster.setNodeClock('pve1', clock, 3_600);
    const status = `/nodes/pve1/tasks/${encodeURIComponent(upid)}/status`;
    cluster.set(status, { status: 'stopped', exitstatus: 'no route to host' });
  });

  /** Lists a failed migration that started this many seconds ago by its node's clock. */
  const failedAgo = (seconds: number): void => {
    const starttime = Math.floor(clock.now() / 1000) + 3_600 - seconds;
    cluster.set('/nodes/pve1/tasks', [{ upid, type: 'qmigrate', starttime, endtime: starttime + 2 }]);
  };

  it('is not one that failed shortly before the operation', async () => {
    failedAgo(25);
    assert.equal(await findFailedHaTask(cluster.api, guest, ['qmigrate'], { elapsedSeconds: 5 }), null);
  });

  it('is found even when the node responds slowly', async () => {
    const sentMs = clock.now();
    failedAgo(0);
    const api = {
      ...cluster.api,
      get: async (path: string) => {
        await clock.advance(3_000);
        return cluster.api.get(path);
      },
    };
    const sent = {
      get elapsedSeconds() {
        return (clock.now() - sentMs) / 1000;
      },
    };
    assert.equal((await findFailedHaTask(api, guest, ['qmigrate'], sent))?.upid, upid);
  });

  it('is one that failed afterward, even when HA started it late', async () => {
    failedAgo(5);
    assert.match(
      (await findFailedHaTask(cluster.api, guest, ['qmigrate'], { elapsedSeconds: 35 }))?.message ?? '',
      /no route to host/,
    );
  });
});
