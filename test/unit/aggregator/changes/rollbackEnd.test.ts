import assert from 'node:assert/strict';
import type { GoodEnd } from '../../../../src/aggregator/changes/approvals/actions/guardedAction.ts';
import { rollBackGuest } from '../../../../src/aggregator/changes/approvals/actions/rollBackGuest.ts';
import { readLiveGuest } from '../../../../src/aggregator/changes/approvals/guestSnapshot.ts';
import type { DeletionRecord } from '../../../../src/aggregator/store/deletionRepository.ts';
import { HttpFailure } from '../../../../src/http/httpFailure.ts';
import { FakeClock } from '../../../support/fakeClock.ts';
import { FakeCluster } from './fakeCluster.ts';

/** What is told of a guest that ran before its rollback. */
describe('the end of a rollback', () => {
  let cluster: FakeCluster;
  let clock: FakeClock;
  beforeEach(() => {
    cluster = new FakeCluster();
    clock = new FakeClock();
    cluster.tellsTime('pve1', clock);
    cluster.set('/nodes/pve1/tasks', []);
  });

  const of = async (kind: 'qemu' | 'lxc', vmid: number): Promise<DeletionRecord> => {
    const live = await readLiveGuest(cluster.api, kind, vmid, 0);
    assert.ok(!('gone' in live));
    const { snapshot, node } = live;
    return { ...{ kind, vmid, node, snapshot }, was_running: 1, target: { name: 's' } } as DeletionRecord;
  };
  const seen = (sinceEndS: number): GoodEnd => ({ warnings: 0, sinceS: sinceEndS + 5, sinceEndS });

  it('is waited for while the guest may still come up, and not for ever', async () => {
    const record = await of('qemu', 105);
    assert.equal(await rollBackGuest.endWell(record, seen(60), cluster), null);
    assert.deepEqual(await rollBackGuest.endWell(record, seen(200), cluster), {
      outcome: 'done_with_warnings',
      message: 'The guest was rolled back. It ran before and is stopped now. Start it.',
    });
  });

  it('is waited for as long as the start is under way', async () => {
    const record = await of('qemu', 105);
    const upid = 'UPID:pve1:0001:0002:69200000:qmstart:105:root@pam:';
    cluster.set('/nodes/pve1/tasks', [{ upid, type: 'qmstart', starttime: clock.now() / 1000 }]);
    const status = `/nodes/pve1/tasks/${encodeURIComponent(upid)}/status`;
    cluster.set(status, { status: 'running' });
    assert.equal(await rollBackGuest.endWell(record, seen(500), cluster), null);
    const starttime = clock.now() / 1000;
    cluster.set('/nodes/pve1/tasks', [{ upid, type: 'qmstart', starttime, endtime: starttime }]);
    cluster.set(status, { status: 'stopped', exitstatus: 'got timeout' });
    assert.match(
      (await rollBackGuest.endWell(record, seen(500), cluster))?.message ?? '',
      /stopped now\. Start it\. Its task on pve1 failed: got timeout\./,
    );
  });

  it('says that nobody knows whether the guest runs when it cannot be read', async () => {
    const record = await of('qemu', 105);
    cluster.set('/cluster/resources', new HttpFailure('timeout', 'lab', 'no answer'));
    assert.equal(await rollBackGuest.endWell(record, seen(60), cluster), null);
    assert.match(
      (await rollBackGuest.endWell(record, seen(200), cluster))?.message ?? '',
      /rolled back\. It ran before, and whether it runs again cannot be read: no answer/,
    );
  });

  it('is no refusal where only the start was refused', async () => {
    const record = await of('lxc', 201);
    const live = await readLiveGuest(cluster.api, 'lxc', 201, 0);
    assert.ok(!('gone' in live));
    const end = (message: string) =>
      rollBackGuest.judge(record, live, { kind: 'task_failed', message }, cluster);
    assert.deepEqual(await end('CT 201 already running'), {
      outcome: 'done_with_warnings',
      message: 'The guest was rolled back, and something failed after it: CT 201 already running. It runs.',
    });
    assert.equal((await end("snapshot 's' does not exist")).outcome, 'refused');
  });
});
