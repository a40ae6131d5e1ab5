import assert from 'node:assert/strict';
import type { FailedBackup } from '../../../../src/contract/model/failedBackup.ts';
import { buildGuest, buildLostNode } from '../../../support/fleetBuilders.ts';
import { openAlarms } from './support.ts';

const day = 86_400_000;

describe('alarms of upkeep', () => {
  it('name a failed backup with the guests that it should have saved', async () => {
    const bench = await openAlarms();
    const failed: FailedBackup = {
      upid: 'UPID:pve3:1',
      node: 'pve3',
      vmid: null,
      endMs: bench.clock.now(),
      status: 'job errors',
      hasFailed: true,
      guests: null,
      mayBeFewer: false,
    };
    await bench.change({ failedBackups: [failed] });
    assert.deepEqual(bench.news(), ['backup on pve3 failed · up to 3 guests not backed up']);
    const [alarm] = bench.alarms();
    assert.deepEqual(alarm?.actions[0]?.action, { kind: 'taskLog', id: alarm?.clusterId, upid: failed.upid });
    await bench.change({
      failedBackups: [{ ...failed, guests: [{ vmid: 102, reason: 'VM is locked (snapshot)' }] }],
    });
    assert.deepEqual(bench.news(), ['backup on pve3 failed · 1 guest not backed up']);
    assert.deepEqual(
      bench.alarms()[0]?.guests.map(({ label }) => label),
      ['102 cad-licence'],
    );
    assert.match(bench.alarms()[0]?.meaning ?? '', /"VM is locked \(snapshot\)"/);
    await bench.change({
      failedBackups: [{ ...failed, guests: [{ vmid: 102, reason: 'timeout' }], mayBeFewer: true }],
    });
    assert.deepEqual(bench.news(), ['backup on pve3 failed · up to 1 guest not backed up']);
    await bench.change({ failedBackups: [{ ...failed, vmid: 105 }] });
    assert.deepEqual(bench.news(), ['backup of 105 ci-runner failed']);
    assert.deepEqual(bench.alarms()[0]?.actions.at(-1)?.action, {
      kind: 'operate',
      verb: 'backup',
      ids: ['guest:c0.prod/105'],
    });
    await bench.change({ failedBackups: null });
    assert.deepEqual(bench.news(), []);
    bench.close();
  });

  it('name the node to which replication fails, unless that is lost', async () => {
    const bench = await openAlarms();
    const nowMs = bench.clock.now();
    const failedReplications = [102, 105].map((vmid, index) => ({
      id: `${vmid}-0`,
      vmid,
      target: 'pve2',
      error: 'No route to host',
      lastSyncMs: nowMs - (index + 1) * 3_600_000,
    }));
    await bench.change({ failedReplications });
    assert.deepEqual(bench.news(), ['replication to pve2 failed · 2 guests without a new copy']);
    const [alarm] = bench.alarms();
    assert.match(alarm?.meaning ?? '', /oldest copy is 2 h old.*No route to host/);
    assert.deepEqual(
      alarm?.guests.map(({ label }) => label),
      ['102 cad-licence', '105 ci-runner'],
    );
    await bench.change({ failedReplications }, { nodes: [buildLostNode('pve2', nowMs)] });
    assert.doesNotMatch(bench.news().join(), /replication/);
    bench.close();
  });

  it('name guests that did not start with their node, each once', async () => {
    const bench = await openAlarms();
    const sinceMs = bench.clock.now();
    const off = { status: 'stopped', node: 'pve1', haManaged: 'notManaged' } as const;
    const guests = [101, 105, 106].map((vmid) => buildGuest(vmid, { ...off, name: `g${vmid}` }));
    await bench.change({ missedStarts: [105, 106, 999], unaskedStops: [{ vmid: 105, sinceMs }] }, { guests });
    assert.deepEqual(bench.news().sort(), [
      'g105 stopped by itself 1 s · 1 guest down',
      'g106 did not start with its node 0 s · 1 guest down',
    ]);
    await bench.change({ missedStarts: [106] }, { guests: [buildGuest(106, { ...off, status: 'running' })] });
    assert.doesNotMatch(bench.news().join(), /g106/);
    bench.close();
  });

  it('warn of a certificate two weeks before it runs out, and louder afterwards', async () => {
    const bench = await openAlarms();
    const at = async (leftMs: number): Promise<string[]> => {
      await bench.change({ certificateEndMs: bench.clock.now() + leftMs });
      return bench.news();
    };
    assert.deepEqual(await at(15 * day), []);
    assert.deepEqual(await at(10 * day), ['certificate of pve1 expires in 9 d']);
    assert.match((await at(-3 * day))[0] ?? '', /^certificate of pve1 expired 3 d ago · clients refuse it$/);
    await bench.change({ certificateEndMs: bench.clock.now() - day, certificateNode: 'pve3' });
    assert.match(bench.news()[0] ?? '', /^certificate of pve3 expired/);
    bench.close();
  });

  it('name a guest that stopped by itself, unless HA looks after it', async () => {
    const bench = await openAlarms();
    const sinceMs = bench.clock.now();
    const off = [103, 105].map((vmid) => buildGuest(vmid, { status: 'stopped', node: 'pve3' }));
    const guests = off.map((guest) =>
      guest.vmid === 105 ? { ...guest, name: 'ci-runner', haManaged: 'notManaged' as const } : guest,
    );
    await bench.change({ unaskedStops: [103, 105].map((vmid) => ({ vmid, sinceMs })) }, { guests });
    assert.ok(bench.news().includes('ci-runner stopped by itself 1 s · 1 guest down'), bench.news().join());
    bench.close();
  });
});
