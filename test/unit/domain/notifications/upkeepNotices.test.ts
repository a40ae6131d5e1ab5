import assert from 'node:assert/strict';
import { buildGuest, buildStorage, buildTies } from '../../../support/fleetBuilders.ts';
import { openNotices } from './support.ts';

const upid = 'UPID:pve1:1:1:1:vzdump:101:root@pam:';

describe('notices of what fails overnight', () => {
  it('lead to the log of a failed backup, and to the storage that is full', async () => {
    const bench = await openNotices();
    const endMs = bench.clock.now();
    bench.change(
      {
        failedBackups: [
          {
            upid,
            node: 'pve1',
            vmid: 101,
            endMs,
            status: 'job errors',
            hasFailed: true,
            guests: null,
            mayBeFewer: false,
          },
        ],
      },
      { storages: [buildStorage('local-lvm', { usedRatio: 0.97 })] },
    );
    await bench.pass(30_000);
    const buttons = bench
      .reported()
      .flatMap(({ buttons: list }) => list.map(({ label, argument }) => [label, argument]));
    assert.deepEqual(
      buttons.filter(([label]) => label !== 'Open HA Status'),
      [
        ['Open Task Log', { connectionId: 'c0', cluster: 'prod', upid }],
        ['Open Storage', 'storage:c0.prod/local-lvm@pve1'],
      ],
    );
    bench.close();
  });

  it('give each of two full storages its own figure, and call none of their guests down', async () => {
    const bench = await openNotices();
    const ties = buildTies({ storages: [{ name: 'fast', shared: false, use: 'disk' }] });
    bench.change(
      {},
      {
        storages: [buildStorage('fast', { usedRatio: 0.97 }), buildStorage('slow', { usedRatio: 0.91 })],
        guests: [buildGuest(101, { ties })],
      },
    );
    await bench.pass(30_000);
    assert.match(
      bench.texts()[0] ?? '',
      /^prod: storage fast on pve1 97 % full \(1 guest about to stop\), storage slow on pve1 91 % full /,
    );
    bench.close();
  });

  it('tell replications that fail', async () => {
    const bench = await openNotices();
    bench.change({
      failedReplications: [{ id: '101-0', vmid: 101, target: 'pve2', error: 'no route', lastSyncMs: null }],
    });
    await bench.pass(10_000);
    assert.match(
      bench.texts()[0] ?? '',
      /^prod: replication to pve2 failed, 1 guest without a new copy\. At least one was never copied\./,
    );
    bench.close();
  });
});
