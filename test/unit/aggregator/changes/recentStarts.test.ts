import assert from 'node:assert/strict';
import { isBootStartPending } from '../../../../src/aggregator/changes/facts/cluster/nodeActivity.ts';
import { assessDrain } from '../../../../src/aggregator/changes/workflows/operations/drainPlan.ts';
import { FakeClock } from '../../../support/fakeClock.ts';
import { FakeCluster } from './fakeCluster.ts';

describe('recent and upcoming starts', () => {
  it('are in the drain plan before the resource list shows them', async () => {
    const cluster = new FakeCluster();
    cluster.change(106, null);
    cluster.set('/nodes/pve1/qemu', [{ vmid: 105, status: 'running' }]);
    cluster.set('/nodes/pve1/lxc', []);
    cluster.set('/nodes/pve1/qemu/105/migrate', {});
    const drain = await assessDrain(cluster.api, 'pve1', new FakeClock(), null);
    assert.deepEqual(
      drain?.plan.steps.map(({ vmid }) => vmid),
      [105],
    );
  });

  it('are expected after a boot until its startall task has ended or is overdue', async () => {
    const cluster = new FakeCluster();
    const isPending = (uptime: number, endtime: number) => {
      cluster.set('/nodes/pve1/status', { uptime });
      cluster.set('/nodes/pve1/time', { time: 10_000 });
      cluster.set('/nodes/pve1/tasks', [
        {
          upid: 'UPID:pve1:1:2:3:startall::root@pam:',
          type: 'startall',
          user: 'root@pam',
          starttime: endtime,
          endtime,
        },
      ]);
      return isBootStartPending(cluster.api, 'pve1');
    };
    assert.equal(await isPending(30, 5_000), true);
    assert.equal(await isPending(30, 9_990), false);
    assert.equal(await isPending(900, 5_000), false);
  });
});
