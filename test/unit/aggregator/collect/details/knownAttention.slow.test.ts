import assert from 'node:assert/strict';
import type { Attention } from '../../../../../src/contract/alarms/attentionRoutes.ts';
import { advisoryMessages } from '../../../../../src/domain/alarms/advisories/advisoryMessages.ts';
import { perform } from '../../../../support/alarmLifecycle/scenario.ts';
import { attentionScenarios } from '../../../../support/alarmLifecycle/scenarios/attentionScenarios.ts';
import { Site } from '../../../../support/alarmLifecycle/site.ts';
import { endTask, minuteMs, restartAggregator, wait } from '../../../../support/alarmLifecycle/steps.ts';
import { clusterKey } from '../../../../support/alarmSimulation/simulatedCluster.ts';

describe('the known items that need attention', () => {
  let site: Site;
  let readCount: number;
  const start = async (guests: number) => {
    site = new Site({ guests, storage: 'local-zfs' });
    readCount = 0;
    site.responseEdits.set('snapshots', (rows) => {
      readCount += 1;
      return Array.isArray(rows) ? rows.map((row) => ({ ...row, snaptime: 1_000 })) : rows;
    });
    await perform(site, [restartAggregator, wait(20_000)]);
  };
  afterEach(() => site.dispose());
  const read = (query = 'cached=true') => site.request<Attention>('GET', `/fleet/attention?${query}`);
  const withOldSnapshots = async () =>
    (await read()).items.find(({ kind }) => kind === 'oldSnapshots')?.vmids ?? [];

  it('cost a limited number of reads, and say that the other guests are not checked', async () => {
    await start(130);
    const first = await read();
    await site.run(minuteMs);
    assert.equal(readCount, 100);
    const gap = advisoryMessages.guestsNotChecked({ count: 30 });
    assert.ok(first.notChecked.some(({ reason }) => reason === gap));
    await read();
    await site.run(minuteMs);
    await read();
    assert.equal(readCount, 130);
  });

  it('are read again after an hour, or for a caller that gives a maximum age', async () => {
    await start(6);
    await perform(site, [() => read(), wait(minuteMs), () => read('maxAgeSeconds=0')]);
    assert.equal(readCount, 12);
    site.clock.sleep(60 * minuteMs);
    await perform(site, [wait(20_000), () => read()]);
    assert.equal(readCount, 18);
  });

  const isListed = async (kind: string) => (await read()).items.some((item) => item.kind === kind);

  it("follow a snapshot's new description after Refresh, although no task reports it", async () => {
    await start(6);
    await perform(site, attentionScenarios.expiredSnapshots.fault);
    assert.ok(await isListed('expiredSnapshots'));
    for (const snapshot of site.guest(101).snapshots.values()) Object.assign(snapshot, { description: '' });
    await site.request('POST', '/fleet/refresh');
    assert.equal(await isListed('expiredSnapshots'), false);
    await read();
    assert.equal(readCount, 12);
  });

  it('include a new kernel after ten minutes', async () => {
    await start(6);
    await perform(site, [() => read(), attentionScenarios.rebootPending.fault, wait(20_000)]);
    assert.ok(await isListed('rebootPending'));
  });

  for (const kind of ['qemu', 'lxc'])
    it(`follow the snapshots that another user takes and deletes of a ${kind} guest`, async () => {
      await start(12);
      const { vmid, node } =
        site.aggregator.collector.records(clusterKey)?.guests.find((guest) => guest.kind === kind) ??
        assert.fail();
      const path = `/nodes/${node}/${kind}/${vmid}/snapshot`;
      assert.deepEqual(await withOldSnapshots(), []);
      await perform(site, [() => site.operatorApi.write('POST', path, { snapname: 'old' }), wait(40_000)]);
      assert.deepEqual(await withOldSnapshots(), [vmid]);
      await perform(site, [
        () => site.guest(vmid).snapshots.clear(),
        endTask(vmid, kind === 'qemu' ? 'qmdelsnapshot' : 'vzdelsnapshot', 'OK'),
        wait(40_000),
      ]);
      assert.deepEqual([await withOldSnapshots(), readCount], [[], 14]);
    });
});
