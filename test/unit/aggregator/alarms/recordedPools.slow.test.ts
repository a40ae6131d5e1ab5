import assert from 'node:assert/strict';
import { StorageForecastReader } from '../../../../src/aggregator/collect/details/storageForecasts.ts';
import { diskAlarmMessages as messages } from '../../../../src/domain/alarms/rules/diskAlarmMessages.ts';
import { isJsonObject } from '../../../../src/pve/values.ts';
import type { AlarmScenario } from '../../../support/alarmSimulation/alarmScenario.ts';
import {
  type Replies,
  readRecording,
  useRecordedSites,
} from '../../../support/alarmSimulation/recordedSite.ts';

const warning = 'zfsPoolUnhealthy warning';

function poolReplies(name: string): Replies {
  const details = readRecording('pool-details')[name];
  assert.ok(isJsonObject(details));
  return {
    '/nodes/pve1/disks/zfs': [{ name: 'tank', health: details.state, size: 1e12, free: 9e11 }],
    '/nodes/pve1/disks/zfs/tank': details,
  };
}

function runStates({ engine: { model }, clusterId }: AlarmScenario): unknown[] {
  return [100, 101].map((vmid) => model.index(clusterId).health(model.guestId(clusterId, vmid))?.runState);
}

describe('recorded pools and disks', () => {
  const watch = useRecordedSites();
  const watchPool = async (first: string) => {
    const replies = poolReplies(first);
    const site = await watch('ssd-wear-counts-up', replies);
    site.takeSent();
    const change = async (name: string): Promise<string[]> => {
      Object.assign(replies, poolReplies(name));
      await site.run(150_000);
      return site.takeSent();
    };
    return { site, change };
  };

  for (const [name, ...alarms] of [
    ['backup-in-same-pool'],
    ['two-nodes-healthy'],
    ['replication-schedule-now'],
    ['ssd-wear-counts-up'],
    ['ssd-wear-wraps', 'diskWornOut warning'],
    ['pool-filled-by-other-dataset', 'storageFull warning'],
    ['pool-filled-by-snapshots', 'storageFull critical'],
    ['pool-suspended', 'zfsPoolUnhealthy critical'],
  ] as const)
    it(`${name} raises and sends ${alarms[0] ?? 'nothing'}`, async () => {
      const site = await watch(name);
      await site.expectAfter(1, ...alarms);
      assert.equal(site.takeSent().length, alarms.length);
      for (const { guests } of site.alarms('storageFull')) assert.equal(guests.length, 2);
      const state = name === 'pool-suspended' ? 'frozen' : 'running';
      assert.deepEqual(runStates(site), [state, state]);
    });

  for (const [names, alarms, sentence] of [
    [['mirror', 'special-log-cache', 'scrub-running', 'features-not-enabled', 'raidz-expanding'], []],
    [['attach-resilver', 'replacing-healthy-disk', 'checksum-after-reboot', 'resumed'], []],
    [['disk-faulted', 'disk-removed', 'disk-missing-at-boot'], [warning], messages.noRedundancy()],
    [
      ['raidz2-one-lost', 'log-lost', 'cache-lost', 'spare-in-use'],
      [warning],
      messages.redundancyLeft({ count: 1 }),
    ],
    [['replacing-faulted-disk'], [warning], messages.resilverProgress({ percent: '0%' })],
    [['raidz2-two-lost'], [warning, warning], messages.noRedundancy()],
    [['checksum-few'], ['zfsErrors warning']],
    [['data-errors'], ['zfsErrors critical']],
  ] as const)
    for (const name of names)
      it(`the pool ${name} raises ${alarms[0] ?? 'nothing'}`, async () => {
        const { site } = await watchPool(name);
        await site.expectAfter(0, ...alarms);
        if (sentence !== undefined)
          assert.ok(site.alarms('zfsPoolUnhealthy')[0]?.explanation.includes(sentence));
      });

  it('a second failed disk is sent, and so is each repair', async () => {
    const { change } = await watchPool('raidz2-one-lost');
    assert.deepEqual(await change('raidz2-two-lost'), ['started zfsPoolUnhealthy']);
    assert.deepEqual(await change('raidz2-one-lost'), ['resolved zfsPoolUnhealthy']);
    assert.deepEqual(await change('mirror'), ['resolved zfsPoolUnhealthy']);
  });

  it('a disk that returns is resolved only after its resilver', async () => {
    const { change } = await watchPool('disk-removed');
    assert.deepEqual(await change('disk-back-resilvering'), []);
    assert.deepEqual(await change('disk-back-resilvering'), []);
    assert.deepEqual(await change('mirror'), ['resolved zfsPoolUnhealthy']);
  });

  it('the errors of a disk are not resolved when it fails', async () => {
    const { change } = await watchPool('checksum-few');
    assert.deepEqual(await change('disk-faulted'), ['started zfsPoolUnhealthy']);
  });

  it('a damaged pool that vanishes is worse, not resolved', async () => {
    const site = await watch('pool-vanishes');
    site.takeSent();
    await site.expectAfter(5, 'zfsPoolUnhealthy critical');
    assert.deepEqual(site.takeSent(), ['worsened zfsPoolUnhealthy']);
  });

  it('a vanished pool is resolved once its storage is removed', async () => {
    const replies: Replies = {};
    const site = await watch('pool-suspended', replies);
    replies['/nodes/pve1/disks/zfs'] = [];
    await site.expectAfter(3, 'zfsPoolUnhealthy critical');
    site.takeSent();
    const onLvm = readRecording('pool-vanishes');
    for (const path of ['/storage', '/cluster/resources', '/nodes/pve1/disks/lvmthin'])
      replies[path] = onLvm[path];
    await site.run(180_000);
    assert.deepEqual(site.takeSent(), ['resolved zfsPoolUnhealthy']);
  });

  it('a full thin pool that fails is an outage of its guests', async () => {
    const site = await watch('thin-pool-fails');
    await site.expectAfter(1, 'storageUnavailable critical');
    assert.deepEqual(site.takeSent(), ['started storageFull', 'started storageUnavailable']);
    assert.deepEqual(runStates(site), ['frozen', 'frozen']);
  });

  it('a failing disk keeps its incident under a new name, which another disk cannot take', async () => {
    const disk = (devpath: string, serial: string) => ({ devpath, serial, health: 'FAILED!' });
    const replies = { '/nodes/pve1/disks/list': [disk('/dev/sda', 'A')] };
    const site = await watch('ssd-wear-counts-up', replies);
    const change = async (...disks: ReturnType<typeof disk>[]): Promise<string[]> => {
      site.takeSent();
      replies['/nodes/pve1/disks/list'] = disks;
      await Promise.all([site.collector.refresh(undefined, true), site.run(60_000)]);
      return site.takeSent();
    };
    assert.deepEqual(await change(disk('/dev/sdb', 'A')), []);
    assert.deepEqual(await change(disk('/dev/sdb', 'A'), disk('/dev/sda', 'B')), ['started diskFailing']);
  });

  it('a pool that other datasets fill has four days left', async () => {
    const { collector, clock } = await watch('pool-filled-by-other-dataset');
    const { storages } = await new StorageForecastReader(collector, clock).read(['sim']);
    assert.equal(storages.find(({ name }) => name === 'local-zfs')?.daysLeft, 4);
  });
});
